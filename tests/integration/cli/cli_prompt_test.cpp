// The prompt in a pseudo-terminal.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/terminal_program.hpp"
#include "integration/testing/deployments.hpp"
#include "support/features.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing::cli_prompt_test {

namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

std::string url_at(const endpoint& node) {
    return "valkey://" + node.text() + "?" + patient;
}

std::string from(const endpoint& node) {
    return "(from " + node.text() + ")\n";
}

class user_at_prompt : public terminal_program {
  public:
    explicit user_at_prompt(const std::string& url, const arguments& environment = {})
        : terminal_program{{VALKEYXX_CLI, "--url", url}, {.environment = environment}} {
        await("> ");
    }

    /// Returns the lines between this one and the next prompt.
    std::string enter(const std::string& line) {
        type(line + "\r");
        await("\n");
        std::string shown = await("> ");
        std::erase(shown, '\r');
        return shown.substr(0, shown.rfind('\n') + 1);
    }
    std::string interrupt() {
        type("\3");
        return await("> ");
    }
};

void await_blocked(client& server, int count) {
    poll_until("blocked clients", [&] {
        return server.execute<std::string>("INFO", "clients").find("\nblocked_clients:" + std::to_string(count)) !=
               std::string::npos;
    });
}

TEST(cli_prompt, names_the_node_that_answered_and_outlasts_the_named_one) {
    auto& servers = fresh<local_cluster>();
    const endpoint named = servers.primary_of("a");
    user_at_prompt user{url_at(named)};
    EXPECT_EQ(user.enter("SET b 1"), "OK\n" + from(servers.primary_of("b")));
    EXPECT_THAT(user.enter("LPOP b"), StartsWith("(error) WRONGTYPE"));
    EXPECT_EQ(user.enter("MULTI"), "OK\n");
    EXPECT_EQ(user.enter("INCR a"), "QUEUED\n");
    servers.kill(named);
    servers.fail_over("a");
    EXPECT_EQ(user.enter("EXEC"), "1) (integer) 1\n" + from(servers.primary_of("a")));
    EXPECT_THAT(user.enter("CLIENT SETNAME night"), HasSubstr("other nodes of its cluster are used\nOK\n"));
    EXPECT_EQ(user.enter("GET a"), "\"1\"\n" + from(servers.primary_of("a")));
    EXPECT_THAT(user.enter("CONNECT " + named.text()), StartsWith("(error)"));
    EXPECT_EQ(user.enter("CONNECT 127.0.0.1 " + std::to_string(servers.primary_of("b").port)), "OK\n");
    EXPECT_EQ(user.enter("CLIENT GETNAME"), "\"night\"\n" + from(servers.primary_of("b")));
}

TEST(cli_prompt, follows_the_primary_of_a_service_in_the_selected_database) {
    local_sentinel servers{{.replicas = 1}};
    user_at_prompt user{servers.url(patient)};
    EXPECT_EQ(user.enter("SELECT 2"), "OK\n");
    user.enter("SET a 1");
    servers.kill_primary("a");
    servers.fail_over("a");
    EXPECT_EQ(user.enter("GET a"), "\"1\"\n" + from(servers.primary_of("a")));
    EXPECT_THAT(user.output(), HasSubstr("mymaster[2]> "));
}

TEST(cli_prompt, runs_nothing_of_a_transaction_with_a_mistake) {
    auto& servers = fresh<local_cluster>();
    user_at_prompt user{servers.url(patient)};
    for (const char* wrong :
         {"SET b 1", "MSET a 1 b 2", "GET", "GETT a", "SET a \"1", "SELECT 0", "MULTI", "MONITOR", "FLUSHALL"}) {
        user.enter("MULTI");
        EXPECT_THAT(user.output(), ::testing::EndsWith("(TX)> "));
        user.enter("SET a 1");
        EXPECT_THAT(user.enter(wrong), StartsWith("(error)")) << wrong;
        EXPECT_THAT(user.enter("EXEC"), StartsWith("(error) EXECABORT")) << wrong;
    }
    EXPECT_EQ(user.enter("EXEC"), "(error) ERR EXEC without MULTI\n");
    EXPECT_THAT(servers.keys(), ElementsAre());
}

TEST(cli_prompt, runs_a_transaction_only_while_its_watch_holds) {
    auto& servers = fresh<local_cluster>();
    user_at_prompt user{servers.url(patient)};
    const auto increment = [&user] {
        user.enter("MULTI");
        user.enter("INCR a");
        return user.enter("EXEC");
    };
    EXPECT_EQ(user.enter("WATCH a"), "OK\n");
    user.enter("SET a 5");
    EXPECT_EQ(increment(), "(nil)\n");
    user.enter("WATCH a");
    servers.cut_connections();
    EXPECT_THAT(increment(), StartsWith("(error)"));
    EXPECT_THAT(user.enter("WATCH a b"), HasSubstr("CROSSSLOT"));
    EXPECT_THAT(increment(), HasSubstr("EXECABORT"));
    user.enter("WATCH a");
    EXPECT_THAT(user.enter("SELECT 0"), HasSubstr("run UNWATCH first"));
    EXPECT_EQ(increment(), "1) (integer) 6\n" + from(servers.primary_of("a")));
}

TEST(cli_prompt, keeps_user_and_database_over_lost_connections_and_failed_changes) {
    local_server servers{{.password = "sesame"}};
    user_at_prompt user{url_at(servers.primary_of("a"))};
    EXPECT_THAT(user.enter("GET a"), HasSubstr("log in with AUTH"));
    EXPECT_EQ(user.enter("AUTH sesame"), "OK\n");
    EXPECT_EQ(user.enter("SELECT 3"), "OK\n");
    user.enter("HSET a f 1");
    EXPECT_THAT(user.enter("AUTH wrong"), HasSubstr("WRONGPASS"));
    EXPECT_THAT(user.enter("SELECT 99"), HasSubstr("out of range"));
    servers.cut_connections();
    EXPECT_EQ(user.enter("HGET a f"), "\"1\"\n");
    EXPECT_THAT(servers.keys(), ElementsAre());
    EXPECT_EQ(user.enter("RESET"), "RESET\n");
    EXPECT_THAT(user.enter("GET a"), HasSubstr("log in with AUTH"));
}

TEST(cli_prompt, ends_a_line_or_a_waiting_command_at_ctrl_c) {
    auto& servers = fresh<local_server>();
    client server{servers.url(patient)};
    for (const char* kind : {"TERM=xterm", "TERM=dumb"}) {
        user_at_prompt user{servers.url(patient), {kind}};
        user.type("dropped");
        user.await("dropped");
        user.interrupt();
        for (const char* waiting : {"WAIT 5 0\r", "BLPOP jobs 0\rSET later 1\r"}) {
            user.type(waiting);
            await_blocked(server, 1);
            EXPECT_THAT(user.interrupt(), HasSubstr("(interrupted"));
            await_blocked(server, 0);
            EXPECT_EQ(user.enter("2 EXISTS later"), "(integer) 0\n(integer) 0\n");
        }
    }
}

TEST(cli_prompt, prints_messages_and_monitored_commands_until_ctrl_c) {
    auto& servers = fresh<local_cluster>();
    cluster nodes{servers.url(patient)};
    user_at_prompt user{servers.url(patient)};
    user.type("psubscribe n*\r");
    user.await("1) \"psubscribe\"\r\n2) \"n*\"\r\n3) (integer) 1");
    nodes.execute("PUBLISH", "news", "\x1b[2J");
    user.await("1) \"pmessage\"\r\n2) \"n*\"\r\n3) \"news\"\r\n4) \"\\x1b[2J\"");
    user.interrupt();
    user.type("MONITOR\r");
    user.await("Reading messages");
    for (const std::string key : {"a", "b"}) {
        nodes.execute("GET", key);
        EXPECT_THAT(user.await(R"("GET" ")" + key), HasSubstr(servers.primary_of(key).text()));
    }
    user.interrupt();
    EXPECT_THAT(user.enter("GET a"), StartsWith("(nil)"));
}

TEST(cli_prompt, restores_the_terminal_however_it_ends) {
    auto& servers = fresh<local_server>();
    for (const char* keys : {"\4", "quit\r"}) {
        user_at_prompt user{servers.url(patient)};
        user.type(keys);
        EXPECT_EQ(user.exit_code(), 0);
        EXPECT_TRUE(user.is_restored());
    }
    for (const int number : {SIGTERM, SIGHUP}) {
        user_at_prompt user{servers.url(patient)};
        user.type(number == SIGTERM ? "Reading" : "MONITOR\r");
        user.await("Reading");
        user.signal(number);
        EXPECT_EQ(user.exit_code(), -number);
        EXPECT_TRUE(user.is_restored());
    }
}

TEST(cli_prompt, that_is_plain_refuses_a_line_that_the_terminal_has_cut) {
    auto& servers = fresh<local_server>();
    user_at_prompt user{servers.url(patient), {"TERM=dumb"}};
    user.type("SET a " + std::string(5000, 'x') + "\r");
    user.await("cuts lines");
    user.await("> ");
    EXPECT_EQ(user.enter("GET a"), "(nil)\n");
    EXPECT_THAT(user.output(), Not(HasSubstr("\x1b")));
}

#ifndef VALKEYXX_PLAIN_PROMPT

TEST(cli_prompt, completes_commands_and_options_and_hints_at_what_is_left) {
    SKIP_WITHOUT("COMMAND DOCS");
    user_at_prompt user{fresh<local_server>().url(patient)};
    const std::vector<std::pair<std::string, std::string>> shown_after{
        {"hgeta\t", "\x1b[2mkey\x1b"},
        {"CONFIG RE\t", "RESETSTAT  REWRITE"},
        {"hset k f v f", "\x1b[2m value [field value ...]\x1b"},
        {"set k v get ex ", "\x1b[2mseconds [NX|XX"},
        {"scan 0 count 5 \t", "MATCH  TYPE"},
        {"xread streams k ", "\x1b[2m[key ...] "},
    };
    for (const auto& [keys, shown] : shown_after) {
        user.type(keys);
        user.await(shown);
        user.type("\3");
        user.await("^C");
        user.await("> ");
    }
    user.enter("ZADD z 7 m");
    user.type("zrange z 0 0 w\t");
    user.await("ithscores");
    EXPECT_EQ(user.enter(""), "1) \"m\"\n2) \"7\"\n");
    EXPECT_THAT(user.enter("help get"), StartsWith("GET key\n"));
}

TEST(cli_prompt, takes_pasted_lines_and_utf8_as_they_are) {
    auto& servers = fresh<local_server>();
    user_at_prompt user{servers.url(patient), {"LC_ALL=C"}};
    const std::string large(6000, 'x');
    user.type("RPUSH\tl\t'a\tb'\r\n# it's a comment\nRPUSH l é日本\x7f🙂\rRPUSH l " + large + "\r");
    user.await("(integer) 3");
    user.await("> ");
    EXPECT_THAT(user.enter("RPUSH l caf\xe9"), HasSubstr("not UTF-8"));
    EXPECT_THAT(user.enter("SELECT 99\rDEL l"), HasSubstr("have not run"));
    EXPECT_THAT(user.enter("SET text \"one\rDEL l"), HasSubstr("have not run"));
    EXPECT_EQ(user.enter("LLEN l"), "(integer) 3\n");
    EXPECT_THAT(client{servers.url(patient)}.execute<std::vector<std::string>>("LRANGE", "l", 0, -1),
                ElementsAre("a\tb", "é日🙂", large));
}

TEST(cli_prompt, keeps_a_private_history_without_passwords) {
    const std::string url = fresh<local_server>().url(patient);
    const temp_dir folder;
    const std::string file = folder.file("history");
    std::ofstream{file} << std::string(3000, '\n');
    const arguments environment{"VALKEYXX_HISTFILE=" + file};
    user_at_prompt first{url, environment};
    for (const char* line : {"ECHO é", "AUTH default x", "AUHT x", " ECHO x", "CONFIG SET masterauth ''", "PING"})
        first.enter(line);
    const auto saved = lines_of(file);
    ASSERT_EQ(saved.size(), 1002U);
    EXPECT_EQ(saved[1000] + "," + saved[1001], "ECHO é,PING");
    using std::filesystem::perms;
    EXPECT_EQ(std::filesystem::status(file).permissions(), perms::owner_read | perms::owner_write);

    user_at_prompt second{url, environment};
    EXPECT_EQ(second.enter("\x1b[A\x1b[A"), "\"\\xc3\\xa9\"\n");
    second.type("\x12PI\r");
    second.await("PONG");
    const user_at_prompt third{url, {"VALKEYXX_HISTFILE=" + folder.path()}};
    EXPECT_THAT(third.output(), HasSubstr("the history is not saved"));
}

#endif

}  // namespace

}  // namespace valkeyxx::testing::cli_prompt_test
