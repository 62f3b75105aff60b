// A fault for each finding of doctor whose advice has commands. `make soak ONLY=advice` runs all of them; otherwise a
// few run.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "cli/doctor/rules/finding_kind.hpp"
#include "integration/cli/advice_trial.hpp"
#include "support/features.hpp"
#include "testing/tls/certificates.hpp"

namespace valkeyxx::testing::cli_advice_test {

namespace {

using namespace doctoring;
using namespace std::chrono_literals;

struct trial {
    std::string finding;
    std::string name;
    std::function<void()> run;

    friend std::ostream& operator<<(std::ostream& to, const trial& one) { return to << one.name; }
};

struct trials {
    std::vector<trial> list;

    template <class Servers>
    void add(const fault<Servers>& one) {
        const auto name = Servers::kind + ("_" + one.finding) + (one.variant.empty() ? "" : "_" + one.variant);
        list.push_back({one.finding, name, [one] { advice_trial{one, false}.run(); }});
        if (one.changes_roles)
            list.push_back({one.finding, name + "_and_a_dead_primary", [one] { advice_trial{one, true}.run(); }});
    }
};

// The primary dies after a write that one replica has missed.
template <class Servers>
void lag_behind(Servers& servers, const valkey_server& primary, const valkey_server& late, const valkey_server& other) {
    configure(late, "masterauth", "wrong");
    tell(late, "CLIENT KILL TYPE master");
    servers.write(primary, "{b}late");
    await_copy(primary, other);
    servers.kill_primary();
    configure(late, "masterauth", "");
}

void add_cluster_members(trials& all) {
    all.add<ill_cluster>({.finding = "failover_disabled", .cause = &ill_cluster::bar_failover, .changes_roles = true});
    all.add<ill_cluster>({.finding = "node_down",
                          .cause =
                              [](ill_cluster& c) {
                                  c.node(7).kill9();
                                  c.node(8).kill9();
                              },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "node_reset",
                          .cause = [](ill_cluster& c) { tell(c.node(5), "CLUSTER RESET HARD"); },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "replica_missing",
                          .cause = [](ill_cluster& c) { tell(c.node(5), "CLUSTER RESET SOFT"); },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "node_forgotten",
                          .cause = [](ill_cluster& c) { tell(c.node(2), "CLUSTER FORGET " + c.id_of(c.node(5))); },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "majority_lost",
                          .cause =
                              [](ill_cluster& c) {
                                  c.tell_all("SAVE");
                                  c.node(0).kill9();
                                  c.node(1).kill9();
                              },
                          .advice = "Bring the primaries back",
                          .by_hand =
                              [](ill_cluster& c) {
                                  c.node(0).restart();
                                  c.node(1).restart();
                              }});
    all.add<ill_cluster>(
        {.finding = "primary_unavailable", .variant = "without_a_majority", .cause = [](ill_cluster& c) {
             c.node(0).kill9();
             c.node(1).kill9();
         }});
    all.add<ill_cluster>({.finding = "primary_unavailable",
                          .variant = "with_a_late_replica",
                          .cause = [](ill_cluster& c) { lag_behind(c, c.node(0), c.node(3), c.node(6)); }});
    all.add<ill_cluster>(
        {.finding = "wrong_address",
         .cause =
             [](ill_cluster& c) { configure(c.node(4), "cluster-announce-port", std::to_string(c.node(0).port())); },
         .advice = "Correct its cluster-announce",
         .by_hand = [](ill_cluster& c) { tell(c.node(4), "CONFIG SET cluster-announce-port 0"); }});
    all.add<ill_cluster>(
        {.finding = "bus_broken",
         .cause =
             [](ill_cluster& c) {
                 configure(c.node(4), "cluster-announce-bus-port", std::to_string(c.unused.number()));
             },
         .advice = "cluster-announce-bus-port",
         .by_hand = [](ill_cluster& c) { tell(c.node(4), "CONFIG SET cluster-announce-bus-port 0"); }});
    all.add<ill_cluster>({.finding = "failover_slow",
                          .cause = [](ill_cluster& c) { c.tell_all("CONFIG SET cluster-node-timeout 600000"); },
                          .advice = "Lower the setting on every node",
                          .by_hand = [](ill_cluster& c) { c.tell_all("CONFIG SET cluster-node-timeout 15000"); }});
}

// A node that hears of a slot from its owner corrects its view. A node that waits for a PONG sends no more PINGs.
void assign_slot_wrongly(ill_cluster& c) {
    c.tell_all("CONFIG SET cluster-node-timeout 120000");
    c.tell_all("DEBUG DROP-CLUSTER-PACKET-FILTER 1");  // PONG
    const auto has_open_ping = ::testing::ContainsRegex(c.id_of(c.node(1)) + " [^ ]+ master - [1-9]");
    for (const int i : {0, 3, 6})
        poll_until(
            "the last PING",
            [&] {
                return ::testing::Value(c.node(i).admin()({"CLUSTER", "NODES"}), has_open_ping);
            },
            60s);
    tell(c.node(1), "CLUSTER SETSLOT 3300 NODE " + c.id_of(c.node(2)));
}

void uncover_slot(ill_cluster& c) {
    poll_until("all nodes to lack the slot", [&] {
        int had_it = 0;
        for (int i = 0; i < c.size(); ++i)
            had_it += c.node(i).admin().call({"CLUSTER", "DELSLOTS", "3300"}).is_error() ? 0 : 1;
        return had_it == 0;
    });
}

void take_empty_slots(ill_cluster& c) {
    tell(c.node(0), "CLUSTER DELSLOTSRANGE 0 2799");
    tell(c.node(1), "CLUSTER DELSLOTSRANGE 8000 10799");
    auto link = c.node(2).admin();
    link({"MULTI"});
    for (const char* word : {"DELSLOTSRANGE", "ADDSLOTSRANGE"}) link({"CLUSTER", word, "0", "2799", "8000", "10799"});
    link({"CLUSTER", "BUMPEPOCH"});
    link({"EXEC"});
    c.wait_ok();
}

void add_cluster_slots(trials& all) {
    all.add<ill_cluster>({.finding = "slots_open",
                          .cause =
                              [](ill_cluster& c) {
                                  c.begin_migration(3300, c.node(1));
                                  c.migrate_keys(3300, c.node(1), 1);
                              },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "keys_stranded",
                          .cause =
                              [](ill_cluster& c) {
                                  c.begin_migration(3300, c.node(1));
                                  c.migrate_keys(3300, c.node(1), 1);
                                  c.cancel_migration(3300, c.node(1));
                              },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "slots_uncovered", .cause = uncover_slot, .changes_roles = true});
    all.add<ill_cluster>({.finding = "slots_uncovered",
                          .variant = "at_the_owner",
                          .cause = [](ill_cluster& c) { tell(c.node(0), "CLUSTER DELSLOTS 3300"); },
                          .changes_roles = true});
    all.add<ill_cluster>({.finding = "slots_disagree", .cause = assign_slot_wrongly, .afterwards = [](ill_cluster& c) {
                              c.tell_all("DEBUG DROP-CLUSTER-PACKET-FILTER -1");
                          }});
    all.add<ill_cluster>(
        {.finding = "slots_disagree",
         .variant = "by_a_repeated_command",
         .cause =
             [](ill_cluster& c) {
                 c.load.emplace(c.node(1), admin::request{"CLUSTER", "SETSLOT", "3300", "NODE", c.id_of(c.node(2))});
             },
         .advice = "tell the primaries",
         .by_hand = [](ill_cluster& c) { c.load.reset(); },
         .changes_roles = true});
    all.add<ill_cluster>(
        {.finding = "cluster_down",
         .cause = uncover_slot,
         .advice = "cluster-require-full-coverage no",
         .by_hand = [](ill_cluster& c) { c.tell_all("CONFIG SET cluster-require-full-coverage no"); }});
    all.add<ill_cluster>({.finding = "uneven_shards", .cause = take_empty_slots, .changes_roles = true});
}

struct renamed_service : ill_service {
    renamed_service() : ill_service{{"--rename-command", "CONFIG", "HIDDEN"}} {}
};

// An empty ID removes the line.
void restart_with_id(valkey_server& sentinel, const std::string& id) {
    sentinel.kill9();
    const auto path = sentinel.folder() + "/sentinel.conf";
    std::string text = id.empty() ? "" : "sentinel myid " + id + "\n";
    for (const std::string& line : lines_of(path)) {
        if (!line.starts_with("sentinel myid") && (id.empty() || !line.ends_with(id))) text += line + "\n";
    }
    std::ofstream{path} << text;
    sentinel.restart();
}

// Sentinels wait for four of these periods before they correct a role.
void detach_replica(ill_service& s) {
    s.tell_sentinels("SENTINEL DEBUG publish-period 10000");
    tell(s.server(3), "REPLICAOF NO ONE");
    s.write(s.server(0), "late");
    await_copy(s.server(0), s.server(1));
}

void add_service(trials& all) {
    all.add<ill_service>({.finding = "promotion_refused",
                          .cause =
                              [](ill_service& s) {
                                  for (int i = 0; i < s.servers(); ++i)
                                      tell(s.server(i), "ACL SETUSER default '-config|rewrite'");
                              },
                          .changes_roles = true});
    all.add<renamed_service>({.finding = "promotion_refused",
                              .variant = "by_a_new_name",
                              .cause = &ill_service::kill_primary,
                              .advice = "SENTINEL SET SERVICE rename-command OLD NEW",
                              .by_hand = [](renamed_service& s) {
                                  s.tell_sentinels("SENTINEL SET " + s.name() + " rename-command CONFIG HIDDEN");
                              }});
    all.add<ill_service>(
        {.finding = "node_down", .cause = [](ill_service& s) { s.server(3).kill9(); }, .changes_roles = true});
    all.add<ill_service>({.finding = "wrong_primary",
                          .cause = detach_replica,
                          .afterwards = [](ill_service& s) { s.tell_sentinels("SENTINEL DEBUG publish-period 500"); },
                          .changes_roles = true});
    all.add<ill_service>(
        {.finding = "primary_unavailable", .variant = "with_a_late_replica", .cause = [](ill_service& s) {
             s.tell_sentinels("SENTINEL SET " + s.name() + " quorum 9");
             configure(s.server(1), "replica-priority", "10");
             lag_behind(s, s.server(0), s.server(1), s.server(2));
         }});
    all.add<ill_service>({.finding = "failover_disabled",
                          .cause = [](ill_service& s) { s.tell_replicas("CONFIG SET replica-priority 0"); },
                          .changes_roles = true});
    all.add<ill_service>(
        {.finding = "vote_refused",
         .cause = [](ill_service& s) { s.tell_sentinels("ACL SETUSER default '-sentinel|is-master-down-by-addr'"); },
         .changes_roles = true});
    all.add<ill_service>({.finding = "sentinel_quorum",
                          .cause = [](ill_service& s) { s.tell_sentinels("SENTINEL SET " + s.name() + " quorum 9"); },
                          .changes_roles = true});
    all.add<ill_service>({.finding = "sentinel_blind",
                          .cause = [](ill_service& s) { tell(s.sentinel(1), "SENTINEL REMOVE " + s.name()); },
                          .changes_roles = true});
    all.add<ill_service>({.finding = "sentinels_disagree",
                          .cause =
                              [](ill_service& s) {
                                  tell(s.sentinel(1), "SENTINEL REMOVE " + s.name());
                                  tell(s.sentinel(1), "SENTINEL MONITOR " + s.name() + " 127.0.0.1 " +
                                                          std::to_string(s.server(3).port()) + " 3");
                                  tell(s.sentinel(1),
                                       "SENTINEL SET " + s.name() +
                                           " failover-timeout 3000 parallel-syncs 2 down-after-milliseconds " +
                                           std::to_string(stretched(3s).count()));
                              },
                          .changes_roles = true});
    all.add<ill_service>({.finding = "sentinel_id_shared",
                          .cause =
                              [](ill_service& s) {
                                  restart_with_id(s.sentinel(3), s.sentinel(2).admin()({"SENTINEL", "MYID"}));
                              },
                          .advice = "remove the line with myid",
                          .by_hand = [](ill_service& s) { restart_with_id(s.sentinel(3), ""); },
                          .changes_roles = true});
    all.add<ill_service>(
        {.finding = "settings_differ",
         .cause = [](ill_service& s) { tell(s.sentinel(1), "SENTINEL SET " + s.name() + " parallel-syncs 1"); },
         .advice = "SENTINEL SET",
         .by_hand = [](ill_service& s) { s.tell_sentinels("SENTINEL SET " + s.name() + " parallel-syncs 2"); }});
}

void replace_and_restart(ill_pair& p) {
    tell(p.replica, "REPLICAOF NO ONE");
    p.primary.restart();
    tell(p.primary, "REPLICAOF 127.0.0.1 " + std::to_string(p.replica.port()));
    p.seeds = url_at(p.replica) + "?replicas=" + p.primary.address();
}

void overflow_copies(ill_pair& p) {
    p.tell_all(
        "CONFIG SET repl-backlog-size 16384 rdb-key-save-delay 300000 client-output-buffer-limit 'replica 32kb 0 0'");
    p.load.emplace(p.primary, admin::request{"SET", "load", std::string(8000, 'v')});
    tell(p.primary, "DEBUG CHANGE-REPL-ID");
    tell(p.primary, "CLIENT KILL TYPE replica");
}

void add_replication(trials& all) {
    all.add<ill_pair>({.finding = "primary_unavailable", .cause = &ill_pair::kill_primary});
    all.add<ill_pair>({.finding = "node_down",
                       .cause = [](ill_pair& p) { p.replica.kill9(); },
                       .advice = "start it with its old files",
                       .by_hand = [](ill_pair& p) { p.replica.restart(); }});
    all.add<ill_pair>({.finding = "node_hung",
                       .cause = [](ill_pair& p) { p.primary.pause(); },
                       .advice = "let a replica take over",
                       .by_hand = replace_and_restart});
    all.add<ill_pair>({.finding = "clients_paused",
                       .variant = "for_all_commands",
                       .cause = [](ill_pair& p) { tell(p.primary, "CLIENT PAUSE 3600000 ALL"); },
                       .advice = "let a replica take over and restart",
                       .by_hand = replace_and_restart});
    all.add<ill_pair>(
        {.finding = "script_busy",
         .variant = "after_a_write",
         .cause =
             [](ill_pair& p) {
                 p.connect_to(p.primary).send({"EVAL", "redis.call('set', 'k', 1) while true do end", "0"});
             },
         .advice = "first let a replica take over",
         .by_hand = replace_and_restart});
    all.add<ill_pair>({.finding = "wrong_primary",
                       .cause = [](ill_pair& p) { tell(p.replica, "REPLICAOF NO ONE"); },
                       .changes_roles = true});
    all.add<ill_pair>({.finding = "wrong_primary",
                       .variant = "with_own_writes",
                       .cause =
                           [](ill_pair& p) {
                               tell(p.replica, "REPLICAOF NO ONE");
                               p.write(p.replica, "own");
                           },
                       .advice = "First copy what you need",
                       .by_hand =
                           [](ill_pair& p) {
                               const auto primary = " 127.0.0.1 " + std::to_string(p.primary.port());
                               tell(p.replica, "MIGRATE" + primary + " own 0 60000 COPY");
                               tell(p.replica, "REPLICAOF" + primary);
                           },
                       .changes_roles = true});
    all.add<ill_pair>({.finding = "sync_loop", .cause = overflow_copies});
    all.add<ill_pair>({.finding = "replica_unlinked",
                       .cause =
                           [](ill_pair& p) {
                               configure(p.primary, "rdb-key-save-delay", "3000000");
                               p.tell_all(
                                   "CONFIG SET repl-timeout 1 repl-diskless-sync yes repl-diskless-sync-delay 0");
                               tell(p.primary, "DEBUG CHANGE-REPL-ID");
                               tell(p.primary, "CLIENT KILL TYPE replica");
                           },
                       .advice = "repl-timeout on both",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET repl-timeout 60"); }});
    all.add<ill_pair>({.finding = "replica_differs",
                       .cause =
                           [](ill_pair& p) {
                               configure(p.replica, "replica-read-only", "no");
                               p.replica.admin()({"DEL", "{b}1"});
                           },
                       .advice = "restart the replica without its data files",
                       .by_hand =
                           [](ill_pair& p) {
                               p.replica.kill9();
                               std::filesystem::remove(p.replica.folder() + "/dump.rdb");
                               p.replica.restart();
                           }});
    all.add<ill_pair>(
        {.finding = "replication_login",
         .cause =
             [](ill_pair& p) {
                 p.tell_all("ACL SETUSER copier on '>right' +psync +replconf +ping");
                 p.tell_all("CONFIG RESETSTAT");  // for users_unsaved
                 tell(p.replica, "CONFIG SET masteruser copier masterauth wrong");
                 tell(p.primary, "CLIENT KILL TYPE replica");
             },
         .advice = "Set masterauth and masteruser",
         .by_hand = [](ill_pair& p) { tell(p.replica, "CONFIG SET masteruser copier masterauth right"); }});
    all.add<ill_pair>({.finding = "too_few_replicas",
                       .cause = [](ill_pair& p) { p.tell_all("CONFIG SET min-replicas-to-write 2"); },
                       .advice = "lower min-replicas-to-write",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET min-replicas-to-write 1"); }});
}

struct tls_pair : ill_pair {
    certificate_authority authority;
    reserved_port port;

    void install(int days) {
        const auto files = authority.issue("IP:127.0.0.1", days);
        tell(primary, "CONFIG SET tls-cert-file " + files.certificate + " tls-key-file " + files.key);
    }
    void listen_with_expired_certificate() {
        replica.kill9();
        install(-1);
        tell(primary, "CONFIG SET tls-auth-clients no tls-port " + std::to_string(port.number()));
        seeds = "valkeys://127.0.0.1:" + std::to_string(port.number()) + "?tls_ca=" + authority.file();
    }
};

void add_clients(trials& all) {
    all.add<ill_pair>(
        {.finding = "clients_paused", .cause = [](ill_pair& p) { tell(p.primary, "CLIENT PAUSE 3600000 WRITE"); }});
    all.add<ill_pair>({.finding = "script_busy", .cause = [](ill_pair& p) {
                           p.connect_to(p.primary).send({"EVAL", "while true do end", "0"});
                       }});
    all.add<ill_pair>(
        {.finding = "script_busy", .variant = "in_a_function", .cause = [](ill_pair& p) {
             p.primary.admin()(
                 {"FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() while true do end end)"});
             p.connect_to(p.primary).send({"FCALL", "f", "0"});
         }});
    all.add<ill_pair>(
        {.finding = "monitor_running", .cause = [](ill_pair& p) { p.connect_to(p.primary)({"MONITOR"}); }});
    all.add<ill_pair>({.finding = "client_buffers", .cause = [](ill_pair& p) {
                           p.connect_to(p.replica).send({"EVAL", "return string.rep('x', 40000000)", "0"});
                       }});
    all.add<ill_pair>({.finding = "clients_full",
                       .cause =
                           [](ill_pair& p) {
                               p.tell_all("CONFIG SET maxclients 100");
                               while (p.clients.size() < 90) p.connect_to(p.primary)({"PING"});
                           },
                       .advice = "raise maxclients",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET maxclients 500"); }});
    all.add<ill_pair>({.finding = "login_refused",
                       .cause = [](ill_pair& p) { configure(p.replica, "requirepass", "other"); },
                       .advice = "the same requirepass",
                       .by_hand = [](ill_pair& p) { tell(p.replica, "-a other CONFIG SET requirepass ''"); }});
    all.add<ill_pair>({.finding = "users_differ",
                       .cause = [](ill_pair& p) { tell(p.primary, "ACL SETUSER app on +get"); },
                       .advice = "repeat ACL SETUSER",
                       .by_hand =
                           [](ill_pair& p) {
                               EXPECT_TRUE(mentions(tell(p.primary, "ACL GETUSER app"), "+get"));
                               p.tell_all("ACL SETUSER app on +get");
                               p.tell_all("CONFIG RESETSTAT");  // for users_unsaved
                           }});
    all.add<ill_pair>({.finding = "users_unsaved",
                       .cause = [](ill_pair& p) { p.tell_all("ACL SETUSER app on +get"); },
                       .advice = "CONFIG RESETSTAT",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG RESETSTAT"); }});
    all.add<ill_pair>({.finding = "commands_refused",
                       .cause =
                           [](ill_pair& p) {
                               p.tell_all("ACL SETUSER default -incr");
                               p.load.emplace(p.primary, admin::request{"INCR", "n"});
                           },
                       .advice = "ACL LOG",
                       .by_hand =
                           [](ill_pair& p) {
                               EXPECT_TRUE(mentions(tell(p.primary, "ACL LOG"), "cmd=incr"));
                               p.load.reset();
                           }});
    all.add<tls_pair>({.finding = "certificate",
                       .cause = &tls_pair::listen_with_expired_certificate,
                       .advice = "CONFIG SET tls-cert-file FILE tls-key-file FILE",
                       .by_hand = [](tls_pair& p) { p.install(90); }});
}

// A folder in the place of its file makes the command fail.
void fail_to_save(const valkey_server& node, const std::string& command, const std::string& file) {
    const auto path = node.folder() + "/" + file;
    std::filesystem::remove(path);
    std::filesystem::create_directories(path);
    tell(node, command);
    poll_until("the save to fail", [&] { return bool{mentions(node.admin()({"INFO"}), "_status:err")}; });
    std::filesystem::remove(path);
}

void unlink_as_printed(ill_pair& p) {
    const auto begin = p.evidence.find('"');
    const auto name = p.evidence.substr(begin, p.evidence.rfind('"') + 1 - begin);
    EXPECT_EQ(paste("echo 'UNLINK " + name + "' | valkeyxx --url " + url_at(p.primary)).out, "1\n");
}

void add_resources(trials& all) {
    all.add<ill_pair>(
        {.finding = "save_failed", .cause = [](ill_pair& p) { fail_to_save(p.primary, "BGSAVE", "dump.rdb"); }});
    all.add<ill_pair>({.finding = "save_failed", .variant = "for_the_aof", .cause = [](ill_pair& p) {
                           fail_to_save(p.primary, "BGREWRITEAOF", "appendonlydir/appendonly.aof.1.base.rdb");
                       }});
    all.add<ill_pair>({.finding = "memory_full",
                       .cause = [](ill_pair& p) { p.tell_all("CONFIG SET maxmemory 1"); },
                       .advice = "Raise maxmemory",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET maxmemory 1gb"); }});
    all.add<ill_pair>({.finding = "evicting",
                       .cause =
                           [](ill_pair& p) {
                               p.tell_all("CONFIG SET maxmemory 8mb maxmemory-policy volatile-lru");
                               p.load.emplace(
                                   p.primary,
                                   admin::request{"EVAL", "redis.call('setex', redis.call('incr', 'n'), 20, ARGV[1])",
                                                  "0", std::string(10'000, 'v')});
                           },
                       .advice = "raise maxmemory",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET maxmemory 1gb"); }});
    all.add<ill_pair>({.finding = "big_keys",
                       .cause =
                           [](ill_pair& p) {
                               p.options.emplace_back("--big-keys");
                               tell(p.primary, "SETRANGE '{b}1 {b}2' 2000000 x");
                           },
                       .advice = "UNLINK",
                       .by_hand = unlink_as_printed});
    all.add<ill_pair>({.finding = "slow_commands",
                       .cause =
                           [](ill_pair& p) {
                               p.tell_all("CONFIG SET slowlog-log-slower-than 900000");
                               tell(p.primary, "DEBUG SLEEP 1");
                           },
                       .advice = "SLOWLOG RESET",
                       .by_hand =
                           [](ill_pair& p) {
                               EXPECT_TRUE(mentions(tell(p.primary, "SLOWLOG GET"), "SLEEP"));
                               tell(p.primary, "SLOWLOG RESET");
                           }});
    all.add<ill_pair>(
        {.finding = "overloaded",
         .cause =
             [](ill_pair& p) {
                 p.load.emplace(p.primary, admin::request{"SORT", "popular", "LIMIT", "0", "1"});
                 p.primary.admin()({"EVAL", "for i = 1, 100000 do redis.call('rpush', 'popular', i) end", "0"});
             },
         .advice = "valkeyxx sample --hot-keys",
         .by_hand =
             [](ill_pair& p) {
                 EXPECT_TRUE(mentions(paste("valkeyxx sample --hot-keys --url " + url_at(p.primary)).out, "popular"));
                 p.load.reset();
             }});
    all.add<ill_pair>({.finding = "settings_differ",
                       .cause = [](ill_pair& p) { configure(p.replica, "hz", "20"); },
                       .advice = "CONFIG SET",
                       .by_hand = [](ill_pair& p) { p.tell_all("CONFIG SET hz 10"); }});
}

std::vector<trial> all_trials() {
    trials all;
    for (const auto add :
         {add_cluster_members, add_cluster_slots, add_service, add_replication, add_clients, add_resources})
        add(all);
    return all.list;
}

std::vector<trial> chosen_trials() {
    const std::set<std::string> few{"cluster_primary_unavailable_with_a_late_replica",
                                    "service_promotion_refused_and_a_dead_primary",
                                    "server_primary_unavailable",
                                    "server_script_busy",
                                    "server_sync_loop",
                                    "server_wrong_primary_with_own_writes"};
    auto all = all_trials();
    // NOLINTNEXTLINE(concurrency-mt-unsafe): before any thread
    if (std::getenv("VALKEYXX_ALL_ADVICE") == nullptr)
        std::erase_if(all, [&](const trial& one) { return !few.contains(one.name); });
    return all;
}

bool counts_closed_buffers() {
    valkey_server server;
    server.wait();
    return mentions(server.admin()({"INFO"}), "client_output_buffer_limit_disconnections");
}

using cli_advice = ::testing::TestWithParam<trial>;
TEST_P(cli_advice, mends_it_and_keeps_the_data) {
    SKIP_WITHOUT("ACL DRYRUN");
    if (GetParam().finding == "sync_loop" && !counts_closed_buffers())
        GTEST_SKIP() << "the server does not count closed buffers";
    GetParam().run();
}
INSTANTIATE_TEST_SUITE_P(fault, cli_advice, ::testing::ValuesIn(chosen_trials()), ::testing::PrintToStringParamName());

// consult() checks the advice and the steps that depend on the state in the same way.
TEST(cli_advice_faults, exist_for_each_finding_with_commands) {
    using namespace valkeyxx::cli::doctor;
    const auto all = all_trials();
    for (int i = 0;; ++i) {
        const description about = describe(static_cast<finding_kind>(i));
        const std::string name{about.name};
        if (name.empty()) break;
        if (has_no_commands(name)) {
            expect_no_commands(std::string{about.advice});
        } else {
            EXPECT_NE(std::ranges::count(all, name, &trial::finding), 0) << name << " needs a fault";
        }
    }
}

TEST(cli_advice_steps, log_in_as_doctor_did_and_show_no_password) {
    certificate_authority authority;
    const auto own = authority.issue("DNS:client");
    const reserved_port port;
    valkey_server server{{.extra = calm(authority.server_arguments(port.number(), authority.issue("DNS:other"), "yes")),
                          .password = "x"}};
    server.wait();
    server.admin()({"ACL", "SETUSER", "op", "on", ">secret", "~*", "+@all"});
    std::ofstream{server.folder() + "/a file"} << "secret";
    const auto place = "127.0.0.1:" + std::to_string(port.number()) + "?tls_verify=chain&tls_ca=" + authority.file();
    const std::map<std::string, std::string> ways{
        {"VALKEY_URL=valkeys://op:secret@" + place, ""},
        {"VALKEYCLI_AUTH=secret", "--url 'valkeys://op@" + place + "'"},
        {"VALKEY_URL=" + url_at(server, "other:wrong@") + "/99",
         "-h 127.0.0.1 -p " + std::to_string(port.number()) + " -n 0 --user op --sni other --cacert " +
             authority.file() + " --password-file '" + server.folder() + "/a file'"}};
    const auto doctor = "valkeyxx doctor --json --deadline 60s --cert " + own.certificate + " --key " + own.key + " ";
    for (const auto& [variable, options] : ways) {
        auto monitor = server.admin();
        monitor({"MONITOR"});
        const auto run = paste(doctor + options, {variable});
        EXPECT_FALSE(mentions(run.out, "secret"));
        const auto report = parsed(run.out);
        std::string replies;
        for (const auto& finding : report.at("findings")) {
            for (const std::string step : finding.at("steps")) replies += paste(step, {variable}).out;
        }
        EXPECT_EQ(replies, "1\n") << run;
    }
}

}  // namespace

}  // namespace valkeyxx::testing::cli_advice_test
