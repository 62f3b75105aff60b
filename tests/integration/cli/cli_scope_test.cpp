// Commands stay at the named node from stdin, in pipe and at the prompt, whatever ran before.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/processes/cli_doctor_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "support/features.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::cli_scope_test {

namespace {

using doctoring::mentions;

program_result feed(const valkey_server& node, const std::string& mode, const std::string& lines) {
    return run_program({"sh", "-c", R"(printf %s "$1" | "$0" "$2" --deadline 60s -h 127.0.0.1 -p "$3")", VALKEYXX_CLI,
                        lines, mode, std::to_string(node.port())});
}

TEST(cli_scope, nothing_about_a_replica_follows_a_write_to_its_primary) {
    valkey_server primary;
    primary.wait();
    primary.admin()({"SET", "kept", "v"});
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
        replica.wait();
        poll_until("the link", [&] { return replica.replication().is_linked; });
        feed(replica, mode,
             "SET a 1\nconfig set hz 17\nFLUSHALL\nMULTI\nFLUSHDB\nEXEC\nEVAL \"redis.call('flushall')\" 0\nMULTI\nSET "
             "a 2\nCONFIG SET hz 18\nEXEC\nSHUTDOWN NOSAVE\n");
        poll_until("the replica to end", [&] { return !replica.is_running(); });
        EXPECT_EQ(primary.admin()({"GET", "kept"}), "v") << mode;
        EXPECT_EQ(primary.admin()({"CONFIG", "GET", "hz"}), "hz 10") << mode;
    }
}

TEST(cli_scope, renamed_commands_and_writes_after_a_promotion_do_not_reach_the_old_primary) {
    valkey_server primary{{.extra = {"--rename-command", "FLUSHDB", "zap"}}};
    valkey_server replica{{.extra = {"--rename-command", "FLUSHDB", "zap"}}};
    primary.wait();
    replica.wait();
    primary.admin()({"SET", "kept", "v"});
    for (const std::string& mode : arguments{"prompt", "pipe", "--node=" + replica.address()}) {
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
        poll_until("the link", [&] { return replica.replication().is_linked; });
        feed(replica, mode,
             "SET a 1\nzap\nWATCH a\nUNWATCH\nMULTI\nSET a 2\nzap\nEXEC\nREPLICAOF NO ONE\nSET kept mine\n");
        EXPECT_EQ(primary.admin()({"GET", "kept"}), "v") << mode;
        EXPECT_EQ(replica.admin()({"GET", "kept"}), "mine") << mode;
    }
}

TEST(cli_scope, a_cluster_is_emptied_only_from_a_primary_with_slots_and_the_prompt_asks_first) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();
    const valkey_server& spare = nodes.add_shard();
    auto other = nodes.node(0).admin();
    other({"SET", "b", "v"});
    for (const char* mode : {"prompt", "pipe"}) {
        EXPECT_TRUE(mentions(feed(spare, mode, "GET b\nflushall\n").err, "reached only " + spare.address()));
        EXPECT_EQ(feed(spare, mode,
                       "SCRIPT FLUSH\nSCRIPT LOAD 'return 1'\nEVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0\n")
                      .exit_code,
                  0)
            << mode;
        EXPECT_EQ(feed(nodes.node(1), mode, "CONFIG SET replica-priority 7\nCONFIG SET hz 11\n").exit_code, 0);
    }
    EXPECT_EQ(cli({"--url", nodes.url(), "CONFIG", "SET", "cluster-announce-ip", "127.0.0.1"}).exit_code, 1);
    EXPECT_TRUE(
        mentions(run_program({"sh", "-c", R"(echo SHUTDOWN | "$0" pipe --url "$1")", VALKEYXX_CLI, nodes.url()}).err,
                 "needs a node"));
    EXPECT_TRUE(mentions(feed(nodes.node(1), "pipe", "SCRIPT FLUSH\n").err, "is for all nodes"));
    EXPECT_EQ(other({"CONFIG", "GET", "replica-priority"}), "replica-priority 100");
    EXPECT_EQ(other({"CONFIG", "GET", "hz"}), "hz 11");
    EXPECT_EQ(cli({"--url", nodes.url(), "--deadline", "60s", "CONFIG", "SET", "replica-priority", "7"}).exit_code, 0);
    EXPECT_EQ(other({"CONFIG", "GET", "replica-priority"}), "replica-priority 7");

    terminal_program user{{VALKEYXX_CLI, "--deadline", "60s", "--url", url_of(nodes.node(1).port())}};
    for (const std::string answer : {"no", "yes"}) {
        user.await("> ");
        EXPECT_EQ(other({"DBSIZE"}), "1");
        user.type("FLUSHALL\r");
        EXPECT_TRUE(mentions(user.await("(yes/no)"), nodes.node(0).address()));
        user.type(answer + "\r");
    }
    user.await("OK");
    EXPECT_EQ(other({"DBSIZE"}), "0");
}

// What the prompt prints after the line, up to `end`.
std::string shown_at_prompt(arguments options, const std::string& line, const std::string& end) {
    options.insert(options.begin(), {VALKEYXX_CLI, "--deadline", "60s"});
    terminal_program user{options};
    user.await("> ");
    user.type(line + "\r");
    return user.await(end);
}

TEST(cli_scope, outside_of_a_cluster_the_question_names_replicas_only_if_an_option_selects_them) {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = std::chrono::minutes{3}}};
    set.wait();
    const std::string replica = set.server(1).address();
    const std::string listed = url_of(set.server(0).port()) + "?replicas=" + replica;
    for (const auto& [line, reply] : {std::pair{"ACL DELUSER former", "(integer) 0"}, {"SCRIPT FLUSH", "OK"}}) {
        const auto asked = shown_at_prompt({"--url", set.url()}, line, "(yes/no)");
        EXPECT_TRUE(mentions(asked, "would reach " + set.server(0).address()));
        EXPECT_FALSE(mentions(asked, replica)) << asked;
        EXPECT_FALSE(mentions(shown_at_prompt({"--url", listed}, line, reply), "would reach"));
        EXPECT_TRUE(mentions(shown_at_prompt({"--url", listed, "--all-nodes"}, line, "(yes/no)"), replica));
    }
}

TEST(cli_scope, without_hello_the_prompt_asks_unless_the_server_is_known_as_a_primary) {
    valkey_server primary{{.extra = {"--rename-command", "HELLO", "hidden"}}};
    valkey_server replica{{.extra = {"--rename-command", "HELLO", "hidden"}}};
    const auto flush = [](const valkey_server& node, const std::string& right, const std::string& end) {
        node.admin()({"ACL", "SETUSER", "app", "on", ">pw", "~*", "+@all", "-info", "-role", right});
        return shown_at_prompt({"--url", "valkey://app:pw@" + node.address()}, "FLUSHALL", end);
    };
    primary.wait();
    replica.wait();
    replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    poll_until("the link", [&] { return replica.replication().is_linked; });
    for (const char* right : {"+info", "+role"}) {
        EXPECT_FALSE(mentions(flush(primary, right, "OK"), "would reach")) << right;
        EXPECT_FALSE(mentions(flush(replica, right, "(yes/no)"), "if that is a replica")) << right;
    }
    EXPECT_TRUE(mentions(flush(replica, "+ping", "(yes/no)"), replica.address() + ", if that is a replica"));
}

struct reversible {
    std::string make;
    std::string undo;
    arguments question;
    std::string sign;  // in the reply, between the two commands

    [[nodiscard]] bool shows_at(const valkey_server& node) const {
        return node.admin()(question).find(sign) != std::string::npos;
    }
};

std::vector<reversible> reversibles() {
    return {{"ACL SETUSER former\n", "acl deluser former\n", {"ACL", "USERS"}, "former"},
            {"FUNCTION LOAD \"#!lua name=lib\\nredis.register_function('f',function()end)\"\n",
             "FUNCTION DELETE lib\n",
             {"INFO", "memory"},
             "number_of_functions:1"}};
}

TEST(cli_scope, what_was_made_through_a_replica_is_undone_through_it_but_not_through_a_node_without_slots) {
    SKIP_WITHOUT("FUNCTION");
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();
    const valkey_server& replica = nodes.add_replica(0);
    const valkey_server& spare = nodes.add_shard();
    for (const char* mode : {"prompt", "pipe"}) {
        for (const reversible& one : reversibles()) {
            SCOPED_TRACE(one.undo + mode);
            EXPECT_EQ(feed(replica, mode, one.make).exit_code, 0);
            feed(spare, mode, one.undo);
            EXPECT_TRUE(one.shows_at(nodes.node(0)) && one.shows_at(nodes.node(1)));
            const auto undone = feed(replica, mode, one.undo);
            EXPECT_EQ(undone.exit_code, 0) << undone;
            EXPECT_FALSE(one.shows_at(nodes.node(0)) || one.shows_at(nodes.node(1)));
            poll_until("the replica to lose it", [&] { return !one.shows_at(replica); });
        }
        // This would also remove the scripts of other programs, so it stays at the replica.
        const reversible loaded{"SCRIPT LOAD return\n", "SCRIPT FLUSH\n", {"INFO", "memory"}, "cached_scripts:1"};
        EXPECT_EQ(feed(replica, mode, loaded.make).exit_code, 0);
        EXPECT_EQ(feed(replica, mode, loaded.undo).exit_code, 0);
        EXPECT_TRUE(loaded.shows_at(nodes.node(0)) && loaded.shows_at(nodes.node(1)));
        EXPECT_FALSE(loaded.shows_at(replica));
    }
}

TEST(cli_scope, a_user_is_deleted_where_it_was_made_also_after_a_redirect_from_a_url) {
    valkey_server primary;
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(primary.port())}}};
    primary.wait();
    replica.wait();
    poll_until("the link", [&] { return replica.replication().is_linked; });
    primary.admin()({"ACL", "SETUSER", "former"});
    for (const char* mode : {"prompt", "pipe"}) {
        run_program({"sh", "-c", R"(printf %s "$1" | "$0" "$2" --deadline 60s --url "$3")", VALKEYXX_CLI,
                     "ACL SETUSER former\nACL SETUSER kept\nSET a 1\nACL DELUSER former\n", mode,
                     url_of(replica.port())});
        EXPECT_EQ(replica.admin()({"ACL", "USERS"}), "default kept") << mode;
        EXPECT_EQ(primary.admin()({"ACL", "USERS"}), "default former") << mode;
    }
}

TEST(cli_scope, flushall_at_an_unlisted_address_is_refused_unless_the_node_tells_its_id) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = std::chrono::seconds{15}}};
    nodes.wait();
    const fault_proxy spare{nodes.add_shard().port()};
    const fault_proxy primary{nodes.node(1).port()};
    const auto allow = [&nodes](const std::string& right) {
        for (int i = 0; i < nodes.size(); ++i)
            nodes.node(i).admin()({"ACL", "SETUSER", "app", "on", "nopass", "~*", "+flushall", right});
    };
    const auto flush = [](const std::string& mode, const std::string& server) {
        const std::string start = R"(echo FLUSHALL | VALKEYCLI_AUTH=x "$0" )" + mode + " --deadline 60s --user app ";
        return run_program({"sh", "-c", start + server + (mode == "exec" ? " FLUSHALL" : ""), VALKEYXX_CLI});
    };
    const auto keys = [&nodes] { return nodes.node(0).admin()({"DBSIZE"}) + nodes.node(1).admin()({"DBSIZE"}); };
    nodes.node(0).admin()({"SET", "b", "v"});
    nodes.node(1).admin()({"SET", "a", "v"});

    allow("+cluster|slots");
    for (const auto port : {spare.port(), primary.port()}) {
        for (const auto& server : {"-h 127.0.0.1 -p " + std::to_string(port), "--url " + url_of(port)}) {
            for (const char* mode : {"exec", "prompt", "pipe"}) {
                const auto done = flush(mode, server);
                EXPECT_EQ(done.exit_code, 1) << mode << done;
                EXPECT_TRUE(mentions(done.err + done.out, "+cluster|myid")) << mode;
                EXPECT_EQ(keys(), "11") << mode << done;
            }
        }
    }

    allow("+cluster|myid");
    EXPECT_EQ(flush("exec", "--url " + url_of(spare.port())).exit_code, 0);
    EXPECT_EQ(keys(), "11");
    EXPECT_EQ(flush("exec", "--url " + url_of(primary.port())).exit_code, 0);
    EXPECT_EQ(keys(), "00");
}

TEST(cli_scope, a_redirect_to_the_primary_is_reported_and_ends_with_a_promotion_in_a_transaction) {
    valkey_server primary;
    valkey_server replica;
    primary.wait();
    replica.wait();
    if (replica.admin().call({"CLIENT", "CAPA", "redirect"}).is_error()) GTEST_SKIP() << "the server does not redirect";
    const auto follow = [&] {
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
        poll_until("the link", [&] { return replica.replication().is_linked; });
    };
    for (const char* mode : {"prompt", "pipe"}) {
        follow();
        EXPECT_TRUE(mentions(feed(replica, mode, "SET a 1\nMULTI\nREPLICAOF NO ONE\nEXEC\nSET a 2\n").err,
                             primary.address() + ", not by"));
        EXPECT_EQ(primary.admin()({"GET", "a"}), "1") << mode;
        EXPECT_EQ(replica.admin()({"GET", "a"}), "2") << mode;
    }
    follow();
    terminal_program user{{VALKEYXX_CLI, "--deadline", "60s", "--url", url_of(replica.port())}};
    user.await("> ");
    for (const auto& [line, reply] :
         {std::pair{"MULTI\r", "(TX)> "}, {"FLUSHALL\r", "(yes/no)"}, {"no\r", "(TX)> "}, {"EXEC\r", "EXECABORT"}}) {
        user.type(line);
        user.await(reply);
    }
    EXPECT_EQ(primary.admin()({"DBSIZE"}), "1");
}

TEST(cli_scope, nothing_reaches_the_old_primary_after_the_replica_got_another_one) {
    valkey_server former;
    valkey_server next;
    valkey_server replica;
    for (valkey_server* node : {&former, &next, &replica}) node->wait();
    if (replica.admin().call({"CLIENT", "CAPA", "redirect"}).is_error()) GTEST_SKIP() << "the server does not redirect";
    const auto target = " 127.0.0.1 " + std::to_string(next.port()) + "\n";
    for (const char* mode : {"prompt", "pipe"}) {
        for (const std::string& change : {"REPLICAOF" + target, "MULTI\nslaveof" + target + "EXEC\n"}) {
            replica.insist({"REPLICAOF", "127.0.0.1", std::to_string(former.port())});
            poll_until("the link", [&] { return replica.replication().is_linked; });
            const auto done = feed(replica, mode, "SET a 1\n" + change + "SET a 2\n");
            EXPECT_EQ(former.admin()({"GETDEL", "a"}), "1") << mode << change << done;
            EXPECT_EQ(next.admin()({"GETDEL", "a"}), "2") << mode << change << done;
        }
    }
}

TEST(cli_scope, a_script_for_a_single_server_goes_on_after_it_has_set_a_password) {
    for (const char* mode : {"prompt", "pipe"}) {
        valkey_server server;
        server.wait();
        EXPECT_EQ(
            feed(server, mode, "CONFIG SET requirepass x\nSET a 1\nFLUSHALL\nINFO\nMULTI\nSET a 2\nEXEC\n").exit_code,
            0)
            << mode;
    }
}

TEST(cli_scope, stdin_warns_as_pipe_does_also_if_a_line_stops_the_run) {
    valkey_server server;
    server.wait();
    for (const char* mode : {"prompt", "pipe"}) {
        const auto said = feed(server, mode, "SET a M\xfcn\nPEXPIREAT a 5\nPERSIST a\nSET b O'Brien\n").err;
        EXPECT_TRUE(mentions(said, "not UTF-8"));
        EXPECT_TRUE(mentions(said, "expiry time"));
    }
}

}  // namespace

}  // namespace valkeyxx::testing::cli_scope_test
