// Breaks each condition of a URL's promise, sees the problem in the report of doctor, follows its advice, and sees it
// gone. Each run of doctor takes a second, so conditions that do not affect each other are broken together.
#include <gtest/gtest.h>

#include <fstream>
#include <optional>
#include <regex>
#include <string>
#include <utility>

#include "integration/cli/advice_trial.hpp"
#include "integration/cli/repointed_replica.hpp"
#include "integration/fixtures/processes/cli_promise_program.hpp"
#include "support/features.hpp"

#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::cli_doctor_promise_test {

namespace {

using namespace doctoring;

constexpr const char* store = "?repeat=exactly_once&confirmed_by=1";
constexpr const char* keeps_writing = "no yes no";
constexpr const char* loses_nothing = "no no yes";

arguments durable(arguments more = {}) {
    more.insert(more.begin(), {"--appendonly", "yes", "--appendfsync", "always"});
    return calm(more);
}

arguments following(const valkey_server& primary, arguments more = {}) {
    more.insert(more.begin(), {"--replicaof", "127.0.0.1", std::to_string(primary.port())});
    return durable(more);
}

// These servers have no file for ACL SAVE. Only their counters of commands show doctor that users are unsaved.
void take_users_for_saved(const valkey_server& server) {
    server.admin()({"CONFIG", "RESETSTAT"});
}

void set_user(const valkey_server& server, arguments rules) {
    rules.insert(rules.begin(), {"ACL", "SETUSER"});
    server.admin()(rules);
    take_users_for_saved(server);
}

// In the shell in which doctor has run.
void run_steps(const promise_section& got, const nlohmann::json& problems) {
    for (const auto& problem : problems) {
        for (const std::string step : problem.at("steps")) {
            // A busy disk can hold a server for longer than the default deadline, and no step minds a second run.
            poll_until(step, [&] {
                const auto done = paste(step, {"VALKEY_URL=" + got.url});
                if (done.exit_code != 0) throw std::runtime_error{done.err};
                return true;
            });
        }
    }
}

void run_steps(const promise_section& got) {
    run_steps(got, got.all.at("problems"));
}

::testing::AssertionResult says(const promise_section& got, const std::string& problem, const std::string& part) {
    return mentions(got.problem(problem).dump(), part);
}

// The option that the advice says to set in the URL.
std::string advised_option(const promise_section& got, const std::string& problem) {
    const std::string advice = got.problem(problem).at("advice");
    std::smatch found;
    if (!std::regex_search(advice, found, std::regex{R"([Ss]et (\S+) in the URL)"})) throw std::runtime_error{advice};
    return found[1];
}

struct replicated_server {
    valkey_server primary{{.extra = durable()}};
    valkey_server replica{{.extra = following(primary)}};

    replicated_server() {
        primary.wait();
        replica.wait();
        await_copy(primary, replica);
    }
};

TEST(cli_doctor_promise, changes_the_exit_code_only_with_require) {
    const replicated_server servers;
    const std::string plain = url_at(servers.primary);
    EXPECT_TRUE(parsed(await_findings(plain, "").run.out).at("promise").is_null());
    expect_failure(cli({"doctor", "--url", plain, "--require", "no-loss"}),
                   "--require, --writer and --late-restart need", "(see valkeyxx doctor --help)");

    configure(servers.primary, "appendfsync", "everysec");
    EXPECT_TRUE(mentions(await_findings(plain + store, "").run.out, "not_persistent"));
    const auto refused = cli({"doctor", "--deadline", "20s", "--url", plain + store, "--require", "no-loss"});
    EXPECT_EQ(refused.exit_code, 4) << refused;
    EXPECT_TRUE(mentions(refused.out, "The promise of the URL has 1 problem."));
    EXPECT_TRUE(mentions(refused.out, "Writes can be lost if one server dies: yes"));
    EXPECT_TRUE(mentions(refused.out, " CONFIG SET appendfsync always\n"));

    configure(servers.primary, "maxmemory-policy", "allkeys-lru");  // differs from the replica's, and evicts nothing
    const arguments options{"--late-restart", "--require", "no-loss"};
    const auto met = await_promise(plain + store, loses_nothing, options).run;
    EXPECT_THAT(met.exit_code, ::testing::AnyOf(2, 3));
    EXPECT_TRUE(mentions(met.err, "--require no-loss is met"));
    const auto some =
        await_promise(plain + "?repeat=exactly_once&min_replicas_acknowledging=1", loses_nothing, options).run;
    EXPECT_EQ(some.exit_code, 4);
    EXPECT_TRUE(mentions(some.err, "a write without a record waits for no replica"));
}

TEST(cli_doctor_promise, mends_the_settings_and_the_url_of_a_single_server) {
    const replicated_server servers;
    const std::string plain = url_at(servers.primary);
    configure(servers.primary, "appendonly", "no");
    configure(servers.primary, "appendfsync", "everysec");
    configure(servers.primary, "no-appendfsync-on-rewrite", "yes");
    configure(servers.primary, "maxmemory", "1gb");
    configure(servers.primary, "maxmemory-policy", "volatile-lru");
    auto got = await_promise(plain + "?repeat=exactly_once", "yes yes yes: not_confirmed keys_evictable");
    EXPECT_EQ(advised_option(got, "not_confirmed"), "confirmed_by=1");

    got = await_promise(plain + "?repeat=exactly_once&min_replicas_acknowledging=3",
                        "yes yes yes: cannot_confirm not_persistent keys_evictable");
    EXPECT_TRUE(says(got, "cannot_confirm", "has 1 working replica, and writes wait for 3 replicas"));
    EXPECT_TRUE(says(got, "not_persistent", "has no-appendfsync-on-rewrite yes"));
    run_steps(got);
    await_promise(plain + "?repeat=exactly_once&" + advised_option(got, "cannot_confirm"), loses_nothing);
    await_promise(plain + store, loses_nothing);
}

// Whether the server has the fault depends on its version, so the restart decides what doctor must have said.
TEST(cli_doctor_promise, warns_if_a_restart_drops_the_writes_that_the_default_user_may_not_make) {
    SKIP_WITHOUT("ACL DRYRUN");
    const auto warns_and_loses = [](const char* default_user) {
        const temp_dir folder;
        const std::string users = folder.path() + "/users";
        std::ofstream{users} << "user app on >secret ~* &* +@all\nuser default " << default_user << '\n';
        valkey_server primary{{.extra = durable({"--aclfile", users})}};
        primary.wait();
        const valkey_server replica{{.extra = following(primary, {"--masteruser", "app", "--masterauth", "secret"})}};
        const std::string url = url_at(primary, "app:secret@") + store + "&command_timeout=60s";
        valkeyxx::client writer{url};
        writer.execute(commands::incr("count"));
        const bool warns = read_promise(url).summary.contains("writes_dropped_at_start");
        primary.restart();
        return std::pair{warns, writer.execute(commands::get("count")) != "1"};
    };
    const auto [warns, loses] = warns_and_loses("on nopass +ping");
    EXPECT_TRUE(warns || !loses);
    EXPECT_EQ(warns_and_loses("on nopass ~* +@all -debug"), std::pair(false, false));
}

TEST(cli_doctor_promise, gives_steps_for_the_default_user_that_outlast_a_restart) {
    SKIP_WITHOUT("ACL DRYRUN");
    const temp_dir folder;
    const std::string users = folder.path() + "/users";
    std::ofstream{users} << "user app on >secret ~* &* +@all\nuser default off\n";
    valkey_server primary{{.extra = durable({"--aclfile", users})}};  // The writer waits for it; wait() cannot log in.
    const valkey_server replica{
        {.extra = following(primary, {"--aclfile", users, "--masteruser", "app", "--masterauth", "secret"})}};
    const std::string url = url_at(primary, "app:secret@") + store + "&command_timeout=60s";
    valkeyxx::client writer{url};
    writer.execute(commands::incr("count"));
    if (const auto got = read_promise(url); got.summary.contains("writes_dropped_at_start")) {
        writer.execute(raw("ACL", "SETUSER", "default", "~*", "+@all"));
        EXPECT_TRUE(mentions(read_promise(url).all.dump(), "a restart would undo that"));
        run_steps(got);
    }
    await_promise(url, loses_nothing);
    primary.start();
    EXPECT_EQ(writer.execute(commands::get("count")), "1");
}

TEST(cli_doctor_promise, does_not_trust_rights_that_the_command_line_takes_away_at_a_restart) {
    SKIP_WITHOUT("ACL DRYRUN");
    valkey_server primary{{.extra = durable({"--user", "default", "on", "nopass", "~app:*", "&*", "+@all"})}};
    primary.wait();
    const valkey_server replica{{.extra = following(primary)}};
    const std::string url = url_at(primary) + store;
    const auto allow_all_keys = [&primary] { primary.admin()({"ACL", "SETUSER", "default", "~*"}); };
    allow_all_keys();
    valkeyxx::client writer{url + "&command_timeout=60s"};
    writer.execute(commands::incr("count"));
    const bool doubts = mentions(read_promise(url).all.dump(), "a restart would undo that");
    primary.restart();
    allow_all_keys();
    const bool loses = writer.execute(commands::get("count")) != "1";  // only on older servers
    EXPECT_TRUE(doubts || !loses);
}

TEST(cli_doctor_promise, takes_no_rewrite_for_safe_since_it_may_write_the_first_append_only_file) {
    const replicated_server servers;
    const std::string url = url_at(servers.primary) + store;
    const auto begin_file = [&servers](const char* microseconds_for_a_key) {
        configure(servers.primary, "appendonly", "no");  // ends a rewrite
        configure(servers.primary, "rdb-key-save-delay", microseconds_for_a_key);
        configure(servers.primary, "appendonly", "yes");
    };
    constexpr const char* endless = "600000000";
    servers.primary.admin()({"SET", "key", "value"});
    for (int round = 0; round < 2; ++round) {  // in the second, INFO has the size of the earlier file
        begin_file(endless);
        EXPECT_TRUE(says(await_promise(url, "yes yes yes: not_persistent"), "not_persistent", "has not finished"));
        begin_file("0");
        await_promise(url, loses_nothing);
    }
    // From now on, INFO does not show what has started a rewrite.
    servers.primary.admin()({"BGREWRITEAOF"});
    await_promise(url, loses_nothing);
    begin_file(endless);
    await_promise(url, "unknown unknown yes ?");
    begin_file("0");
    await_promise(url, loses_nothing);
}

TEST(cli_doctor_promise, mends_the_rights_of_the_writer_and_says_what_it_may_not_ask) {
    SKIP_WITHOUT("ACL DRYRUN");
    const replicated_server servers;
    const std::string url = url_at(servers.primary) + store + "&once_prefix=a*b:";
    const arguments as_app{"--writer", "app"};
    EXPECT_TRUE(says(await_promise(url, "no no yes: rights_missing", as_app), "rights_missing", "is missing or off"));
    for (const valkey_server* one : {&servers.primary, &servers.replica})
        set_user(*one, {"app", "on", ">secret", "~count", "+incr", "+get", "+ping"});
    const auto got = await_promise(url, "yes yes yes: rights_missing", as_app);
    EXPECT_TRUE(says(got, "rights_missing", "lacks +eval +evalsha +exists +info +pexpire +set +time +wait ~a"));
    run_steps(got);
    for (const valkey_server* one : {&servers.primary, &servers.replica}) take_users_for_saved(*one);
    await_promise(url, loses_nothing, as_app);

    // These rights are enough to write, but not to examine.
    const std::string own = url_at(servers.primary, "app:secret@") + store + "&once_prefix=a*b:&command_timeout=60s";
    EXPECT_EQ(valkeyxx::client{own}.execute(commands::incr("count")), 1);
    const auto blind = await_promise(own, "unknown unknown yes ?", {"--require", "no-loss"});
    EXPECT_EQ(blind.run.exit_code, 4);
    EXPECT_TRUE(mentions(blind.all.at("not_checked").dump(), "appendfsync"));
    EXPECT_TRUE(mentions(blind.all.at("not_checked").dump(), "the rights of the user"));
}

TEST(cli_doctor_promise, names_renamed_commands) {
    SKIP_WITHOUT("ACL DRYRUN");
    const reserved_port port;
    std::optional<valkey_server> primary;
    primary.emplace(
        server_options{.extra = durable({"--rename-command", "CONFIG", "HIDDEN", "--rename-command", "WAIT", ""}),
                       .port = port.number()});
    valkey_server replica{{.extra = following(*primary)}};
    primary->wait();
    const std::string url = url_at(*primary) + store;
    await_copy(*primary, replica);
    const auto got = await_promise(url, "unknown unknown yes: rights_missing ?");
    EXPECT_TRUE(says(got, "rights_missing", "has renamed or disabled wait"));
    primary.emplace(server_options{.extra = durable(), .port = port.number()});
    primary->wait();
    await_promise(url, loses_nothing);
}

// Nodes 0 to 2 are the primaries. The replicas of node 0 are 3 and 6.
TEST(cli_doctor_promise, mends_a_cluster) {
    valkey_cluster nodes{{.replicas = 2, .node_timeout = std::chrono::minutes{2}, .extra = durable()}};
    nodes.wait();
    const std::string url = url_at(nodes.node(0)) + store;
    configure(nodes.node(3), "cluster-replica-no-failover", "yes");
    for (const int i : {4, 7}) configure(nodes.node(i), "cluster-replica-no-failover", "yes");
    configure(nodes.node(5), "cluster-allow-replica-migration", "yes");
    configure(nodes.node(8), "min-replicas-to-write", "2");
    auto got = await_promise(
        url, "no yes yes; yes yes no: follower_barred no_failover more_replicas_required replica_migration");
    EXPECT_TRUE(says(got, "follower_barred", nodes.node(3).address()));
    EXPECT_TRUE(says(got, "no_failover", nodes.node(1).address()));
    EXPECT_EQ(advised_option(got, "follower_barred"), "confirmed_by=2");
    run_steps(got);
    EXPECT_TRUE(await_promise(url, keeps_writing).all.at("no_stop"));

    valkey_server outsider{{.extra = following(nodes.node(0))}};
    outsider.wait();
    nodes.begin_migration(16'000, nodes.node(1));
    got = await_promise(url, "yes yes no: follower_barred slot_moving");
    EXPECT_TRUE(says(got, "follower_barred", outsider.address()));
    outsider.kill9();
    nodes.finish_migration(16'000, nodes.node(1));
    await_promise(url, keeps_writing);
}

TEST(cli_doctor_promise, mends_a_cluster_of_two_shards) {
    valkey_cluster nodes{{.shards = 2, .node_timeout = std::chrono::minutes{2}, .extra = durable()}};
    nodes.wait();
    const std::string url = url_at(nodes.node(0)) + store;
    EXPECT_TRUE(says(await_promise(url, "no no yes: no_failover"), "no_failover", "at least three primaries"));
    nodes.move_slot(0, nodes.add_shard());
    await_promise(url, loses_nothing);
}

TEST(cli_doctor_promise, mends_a_sentinel_service) {
    sentinel_set set{{.replicas = 3, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    const std::string url = set.url() + store;
    configure(set.server(1), "replica-priority", "0");
    configure(set.server(2), "replica-priority", "10");
    for (const int i : {0, 1}) set.sentinel(i).kill9();
    const auto got = await_promise(url, "yes yes yes: follower_barred priorities_differ no_failover");
    EXPECT_TRUE(says(got, "follower_barred", set.server(1).address()));
    EXPECT_TRUE(says(got, "priorities_differ", set.server(3).address()));
    EXPECT_TRUE(says(got, "no_failover", "Start the sentinels that are down"));
    set.heal();
    run_steps(got);
    await_promise(url, keeps_writing);

    const reserved_port unused;
    const valkey_server hidden{
        {.extra = following(set.server(0), {"--replica-announce-port", std::to_string(unused.number())})}};
    const auto barred = await_promise(url, "yes yes no: follower_barred");
    EXPECT_TRUE(says(barred, "follower_barred", "cannot be reached by the sentinels"));
    await_promise(set.url() + "?" + advised_option(barred, "follower_barred"), keeps_writing);
}

TEST(cli_doctor_promise, mends_the_rights_of_sentinels) {
    SKIP_WITHOUT("ACL DRYRUN");
    sentinel_set set{{.sentinels = 1, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    set_user(set.server(1), {"default", "-slaveof"});
    const auto got = await_promise(set.url() + store, "no yes yes: no_failover");
    EXPECT_TRUE(says(got, "no_failover", "Run the steps of the findings promotion_refused"));
    run_steps(got, parsed(got.run.out).at("findings"));
    take_users_for_saved(set.server(1));
    await_promise(got.url, keeps_writing);
}

TEST(cli_doctor_promise, cannot_rule_out_a_stop_if_it_may_not_check_the_rights_of_sentinels) {
    SKIP_WITHOUT("ACL DRYRUN");
    sentinel_set set{{.sentinels = 1, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    for (const int i : {0, 1, 2}) {
        for (const char* user : {"doc", "app"}) set_user(set.server(i), {user, "on", ">pw", "~*", "+@all"});
    }
    const std::string url = "valkey+sentinel://doc:pw@" + set.sentinel(0).address() + "/" + set.name() + store;
    const arguments options{"--writer", "app", "--require", "no-stop"};
    set_user(set.server(1), {"doc", "-acl|dryrun"});
    await_promise(url, keeps_writing, options);  // ACL LIST shows that they have all rights
    set_user(set.server(1), {"default", "-slaveof"});
    for (const char* hidden : {"-acl|dryrun", "-client|list"}) {
        set_user(set.server(1), {"doc", "+@all", hidden});
        const auto got = await_promise(url, "no yes unknown ?", options);
        EXPECT_EQ(got.run.exit_code, 4) << hidden;
        EXPECT_TRUE(mentions(got.all.at("not_checked").dump(), "the rights of sentinels")) << hidden;
    }
}

TEST(cli_doctor_promise, sees_a_replica_that_is_down_and_then_has_never_synchronized) {
    SKIP_WITHOUT("ACL DRYRUN");  // the user will no longer have all rights
    sentinel_set set{{.replicas = 1, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    const std::string url = set.url() + store;
    set.server(1).kill9();
    EXPECT_TRUE(says(await_promise(url, "unknown unknown yes: cannot_confirm ?"), "cannot_confirm", "Bring back"));
    set_user(set.server(0), {"default", "-psync", "-sync"});
    set.server(1).restart();
    await_promise(url, "yes yes yes: cannot_confirm replica_unsynced");
    set_user(set.server(0), {"default", "+psync"});  // after SYNC, it would never confirm
    await_promise(url, loses_nothing);
}

TEST(cli_doctor_promise, sees_a_replica_with_the_data_of_another_primary) {
    SKIP_WITHOUT("ACL DRYRUN");  // the user will no longer have all rights
    sentinel_set set{{.replicas = 3, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    const std::string url = set.url() + store;
    set_user(set.server(0), {"default", "-psync", "-sync"});
    give_foreign_data(set.server(1), set.server(0));
    EXPECT_TRUE(says(await_promise(url, "yes yes no: replica_unsynced"), "replica_unsynced", set.server(1).address()));
    set_user(set.server(0), {"default", "+psync"});
    await_promise(url, keeps_writing);
}

TEST(cli_doctor_promise, cannot_tell_whose_data_the_only_replica_has_if_the_primary_refuses_info) {
    sentinel_set set{{.replicas = 1, .down_after = std::chrono::minutes{3}, .extra = durable()}};
    set.wait();
    set_user(set.server(0), {"default", "-psync", "-sync"});
    give_foreign_data(set.server(1), set.server(0));
    set_user(set.server(0), {"default", "-info"});
    await_promise(set.url() + store, "unknown unknown unknown ?");
}

}  // namespace

}  // namespace valkeyxx::testing::cli_doctor_promise_test
