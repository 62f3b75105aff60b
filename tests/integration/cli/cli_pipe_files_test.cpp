// valkeyxx pipe with the files that people have: append-only files, dumps of several databases, tables by mistake.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/features.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_pipe_files_test {

namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

struct servers {
    valkey_server source{{.extra = {"--appendonly", "yes", "--aof-use-rdb-preamble", "no"}}};
    valkey_server single{};
    valkey_cluster cluster{{.shards = 2, .replicas = 0}};
    void wait() {
        source.wait();
        single.wait();
        cluster.wait();
    }
};
const auto registered = use_world<servers>();

class cli_pipe_file : public ::testing::Test {
  protected:
    void SetUp() override {
        single().admin()({"FLUSHALL"});
        world<servers>().cluster.flush_all();
    }

    static valkey_server& single() { return world<servers>().single; }
    static std::string get(int database, const std::string& key) {
        auto admin = single().admin();
        admin({"SELECT", std::to_string(database)});
        return admin({"GET", key});
    }

    program_result pipe(const std::string& text, const arguments& words = {}, const std::string& url = {}) {
        std::ofstream{file_, std::ios::binary} << text;
        return run(file_, words, url);
    }
    program_result on_stdin(const std::string& mode, const std::string& text) {
        std::ofstream{file_, std::ios::binary} << text;
        return run_program(
            {"sh", "-c", R"(cat "$3" | "$0" "$1" --url "$2")", VALKEYXX_CLI, mode, url_of(single().port()), file_});
    }
    static program_result run(const std::string& file, const arguments& words = {}, const std::string& url = {}) {
        arguments all{"pipe", "--url", url.empty() ? url_of(single().port()) : url, file};
        all.insert(all.end(), words.begin(), words.end());
        return cli(all);
    }
    static program_result clean(int commands) {
        return success(std::to_string(commands) + " commands, 0 errors (0 may have run)\n");
    }

    temp_dir folder_;
    std::string file_ = folder_.file("commands");
};

TEST_F(cli_pipe_file, loads_an_append_only_file_into_the_same_databases) {
    SKIP_WITHOUT("appendonlydir");
    auto admin = world<servers>().source.admin();
    admin({"SET", "config", "live"});
    admin({"SELECT", "3"});
    admin({"MULTI"});
    admin({"SET", "config", "test"});
    admin({"INCR", "n"});
    admin({"EXEC"});
    admin({"SELECT", "0"});
    admin({"SET", "after", "\r\n*1\r\n"});
    const std::string dir = world<servers>().source.folder();
    std::string loaded;
    for (const auto& entry : std::filesystem::directory_iterator(dir + "/appendonlydir")) {
        const std::string path = entry.path();
        if (path.ends_with(".incr.aof")) loaded = path;
    }
    ASSERT_NE(loaded, "") << dir;
    poll_until("the server to have written it", [&] {
        std::ifstream file{loaded, std::ios::binary};
        const std::string text{std::istreambuf_iterator<char>{file}, {}};
        return text.ends_with("\r\n*1\r\n\r\n");
    });
    const auto done = run(loaded);
    EXPECT_EQ(done.exit_code, 0) << done;
    EXPECT_EQ(done.err, "");
    EXPECT_EQ(get(0, "config"), "live");
    EXPECT_EQ(get(0, "after"), "\r\n*1\r\n");
    EXPECT_EQ(get(3, "config"), "test");
    EXPECT_EQ(get(3, "n"), "1");
}

TEST_F(cli_pipe_file, keeps_keys_of_an_append_only_file_whose_passed_expiry_is_extended) {
    file_ = folder_.file("1.incr.aof");
    const auto in_an_hour = std::to_string(std::time(nullptr) + 3600) + "000";
    EXPECT_EQ(pipe("SET n 1 PXAT 5\nINCR n\nPEXPIREAT n 6\nPEXPIREAT n " + in_an_hour + " GT\n" +
                   "MULTI\nSET old v\nPEXPIREAT old 5\nEXEC\nRENAME old new\nPERSIST new\n" + "SET large " +
                   std::string(5'000'000, 'x') + " PXAT 5\nPERSIST large\nSET gone v PXAT 5\nDEL gone\n"),
              clean(14));
    auto admin = single().admin();
    EXPECT_EQ(get(0, "n"), "2");
    EXPECT_NEAR(std::stod(admin({"TTL", "n"})), 3300, 300);
    EXPECT_EQ(admin({"TTL", "new"}), "-1");
    EXPECT_EQ(admin({"STRLEN", "large"}), "5000000");

    const auto base = pipe("SET expired 1 PXAT 5\nINCR expired\nRPUSH l a\nPEXPIREAT l 5\nLPOP l\nRPUSH l b\n");
    EXPECT_EQ(admin({"TTL", "l"}), "-1") << "it is another list";
    EXPECT_EQ(admin({"EXISTS", "expired"}), "0");
    EXPECT_NE(base.err.find("if a later file extends them"), std::string::npos) << base;
}

TEST_F(cli_pipe_file, passes_on_options_of_an_expiry_that_it_does_not_know) {
    file_ = folder_.file("1.incr.aof");
    const auto in_an_hour = std::to_string(std::time(nullptr) + 3600) + "000";
    const auto found = pipe("SET n 1 PXAT 5\nPERSIST n\nPEXPIREAT n " + in_an_hour + " UNHEARD\n");
    EXPECT_EQ(found.out, "3 commands, 1 errors (0 may have run)\n") << found.err;
    EXPECT_EQ(single().admin()({"TTL", "n"}), "-1");
}

TEST_F(cli_pipe_file, stops_other_input_before_a_command_that_needs_an_expired_key) {
    for (const char* mode : {"pipe", "prompt"}) {
        for (const std::string later : {"PERSIST k", "INCR k", "COPY k n", "MULTI\nSET n 1\nINCR k\nEXEC"}) {
            const auto done = on_stdin(mode, "SET k 1 PXAT 5\n" + later + "\nSET after 1\n");
            EXPECT_EQ(done.exit_code, 1) << mode << later;
            EXPECT_THAT(done.err,
                        HasSubstr(std::string{later.size() > 10 ? "line 4" : "line 2"} +
                                  ": this command needs a key that is lost, since its expiry time in line 1"));
            EXPECT_THAT(done.err, HasSubstr(mode == std::string{"pipe"} ? "the first 15 bytes" : "NAME.aof"));
            EXPECT_EQ(single().admin()({"EXISTS", "k", "n", "after"}), "0") << mode << later;
        }
    }
}

TEST_F(cli_pipe_file, succeeds_if_keys_have_only_expired) {
    const std::string text = "SET k v PXAT 5\nGET k\nSADD index k\nPEXPIREAT k 6\n";
    for (const char* mode : {"pipe", "prompt"}) {
        const auto done = on_stdin(mode, text);
        EXPECT_EQ(done.exit_code, 0) << done;
        EXPECT_THAT(done.err, HasSubstr("line 4 has passed, so such keys are gone"));
    }
}

TEST_F(cli_pipe_file, fails_if_a_later_file_or_command_may_have_extended_an_expiry) {
    const auto swapped = pipe("SET k v PXAT 5\nSWAPDB 0 1\nSELECT 1\nPERSIST k\n");
    EXPECT_EQ(swapped.exit_code, 1);
    EXPECT_THAT(swapped.err, HasSubstr("line 1 has passed, and perhaps others"));
    file_ = folder_.file("appendonly.aof.1.base.aof");
    const auto base = pipe("SET k v\nPEXPIREAT k 5\n");
    EXPECT_EQ(base.exit_code, 1);
    EXPECT_THAT(base.err, HasSubstr("join both"));
}

TEST_F(cli_pipe_file, fails_if_an_expiry_passes_while_its_extension_is_on_the_way) {
    const auto soon = std::to_string(std::time(nullptr) + 2);
    const auto done = pipe("SET k v EXAT " + soon + "\nDEBUG SLEEP 2.1\nPERSIST k\n", {"--deadline", "60s"});
    EXPECT_EQ(done.exit_code, 1);
    EXPECT_THAT(done.err, HasSubstr("in line 1 has passed"));
}

TEST_F(cli_pipe_file, stops_before_a_line_with_an_unknown_escape) {
    for (const char* mode : {"pipe", "prompt"}) {
        const auto done = on_stdin(mode, "SET a 'D:\\data'\nSET b \"D:\\data\"\nSET c 1\n");
        EXPECT_EQ(done.exit_code, 1);
        EXPECT_THAT(done.err, AllOf(HasSubstr("stdin: line 2"), HasSubstr("a backslash before 'd' is no escape")));
        EXPECT_EQ(get(0, "a"), "D:\\data");
        EXPECT_EQ(single().admin()({"DBSIZE"}), "1");
    }
}

TEST_F(cli_pipe_file, shortens_the_name_of_a_huge_unknown_command) {
    for (const char* mode : {"pipe", "prompt"}) {
        const auto done = on_stdin(mode, "PING\n" + std::string(100'000, 'x') + " a\n");
        EXPECT_THAT(done.err, HasSubstr("line 2"));
        EXPECT_TRUE(done.err.contains("unknown command") || !server_has("shortened names of unknown commands")) << done;
        EXPECT_LT(done.err.size(), 2000U);
    }
}

TEST_F(cli_pipe_file, of_a_script_is_told_of_a_missing_comma) {
    std::ofstream{file_} << "return ARGV[1] .. '!'";
    const std::string hint = "--eval has taken all words as keys";
    const auto& nodes = world<servers>().cluster.url();
    EXPECT_THAT(cli({"--url", nodes, "--eval", file_, "a", "b"}).err, AllOf(HasSubstr(hint), Not(HasSubstr("across"))));
    EXPECT_THAT(cli({"--url", url_of(single().port()), "--eval", file_, "a,", "b"}).err, HasSubstr(hint));
    EXPECT_THAT(cli({"--url", nodes, "--eval", file_, "a", "b", ",", "c"}).err,
                AllOf(HasSubstr("hash tag"), Not(HasSubstr(hint)), Not(HasSubstr("across"))));
}

TEST_F(cli_pipe_file, flushes_a_cluster_only_with_all_primaries) {
    auto& cluster = world<servers>().cluster;
    const auto value_of = [&](const std::string& key) {
        return cluster.node_serving(key_slot(key)).admin()({"GET", key});
    };
    for (const std::string& url : {cluster.url(), url_of(cluster.node(0).port())}) {
        for (const std::string flush : {"FLUSHALL", "MULTI\nSET a 3\nFLUSHALL\nEXEC"}) {
            const auto refused = pipe("SET a 1\nSET b 1\n" + flush + "\nSET a 2\n", {}, url);
            EXPECT_EQ(refused.exit_code, 1);
            EXPECT_THAT(refused.err,
                        AllOf(HasSubstr(flush.size() > 10 ? "line 5: " : "line 3: "), HasSubstr("first 16 bytes")));
            EXPECT_EQ(value_of("a") + value_of("b"), "11");
        }
        EXPECT_EQ(pipe("FLUSHALL\nINCRBY a 5\nINCRBY b 7\n", {"--all-primaries"}, url), clean(3));
        EXPECT_EQ(value_of("a") + value_of("b"), "57");
    }
}

TEST_F(cli_pipe_file, runs_the_commands_for_code_and_settings_on_all_primaries) {
    SKIP_WITHOUT("FUNCTION");
    auto& cluster = world<servers>().cluster;
    const std::string text = R"lines(FUNCTION LOAD "#!lua name=l\nredis.register_function('f', function() return 1 end)"
FCALL f 1 a
FCALL f 1 b
FUNCTION DELETE l
SCRIPT FLUSH
CONFIG SET maxmemory-samples 5
DBSIZE
)lines";
    EXPECT_EQ(pipe(text, {"--all-primaries"}, cluster.url()), clean(7));
}

TEST_F(cli_pipe_file, selects_databases_within_a_transaction_of_a_cluster) {
    SKIP_WITHOUT("cluster-databases");
    valkey_cluster cluster{{.shards = 2, .replicas = 0, .extra = {"--cluster-databases", "3"}}};
    cluster.wait();
    EXPECT_EQ(
        pipe("MULTI\nSET a 0\nSELECT 2\nSET a 2\nEXEC\nMULTI\nSET b 2\nSELECT 0\nSET b 0\nEXEC\n", {}, cluster.url()),
        clean(10));
    for (const std::string wrong : {"SELECT 2\nSET b x", "SELECT 3\nSET a x"}) {
        EXPECT_EQ(pipe("MULTI\nSET a x\n" + wrong + "\nEXEC\n", {}, cluster.url()).exit_code, 1);
    }
    for (const std::string key : {"a", "b"}) {
        auto admin = cluster.node_serving(key_slot(key)).admin();
        EXPECT_EQ(admin({"GET", key}), "0");
        admin({"SELECT", "2"});
        EXPECT_EQ(admin({"GET", key}), "2");
    }
}

TEST_F(cli_pipe_file, runs_each_command_in_the_database_that_is_selected) {
    single().admin()({"SET", "precious", "1"});
    EXPECT_EQ(pipe("SELECT 2\nFLUSHDB\nSET k two\nselect 0\nSET k zero\n"), clean(5));
    EXPECT_EQ(get(0, "precious"), "1");
    EXPECT_EQ(get(0, "k"), "zero");
    EXPECT_EQ(get(2, "k"), "two");
}

TEST_F(cli_pipe_file, sends_nothing_behind_a_select_that_fails) {
    const auto found = pipe("SET a 1\nSELECT 99\nFLUSHALL\nSET a 2\nSELECT 0\nSET b 1\n");
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "6 commands, 3 errors (0 may have run)\n");
    EXPECT_NE(found.err.find("valkeyxx: command 2 (line 2, byte 8): "), std::string::npos) << found.err;
    EXPECT_NE(found.err.find("DB index is out of range"), std::string::npos) << found.err;
    EXPECT_NE(found.err.find("command 3 (line 3, byte 18): not sent, because the SELECT in line 2 failed\n"),
              std::string::npos)
        << found.err;
    EXPECT_EQ(get(0, "a"), "1");
    EXPECT_EQ(get(0, "b"), "1");
    EXPECT_EQ(pipe("SELECT x\nSET a 3\n").out, "2 commands, 2 errors (0 may have run)\n");
    EXPECT_EQ(get(0, "a"), "1");
}

TEST_F(cli_pipe_file, refuses_databases_that_a_cluster_does_not_have) {
    auto& cluster = world<servers>().cluster;
    const auto found = pipe("SELECT 0\nSET a 0\nSELECT 1\nSET a 1\n", {}, cluster.url());
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "4 commands, 2 errors (0 may have run)\n") << found.err;
    EXPECT_NE(found.err.find("command 3 (line 3, "), std::string::npos) << found.err;
    EXPECT_EQ(cluster.node_serving(key_slot("a")).admin()({"GET", "a"}), "0");
}

TEST_F(cli_pipe_file, runs_transactions_as_a_whole) {
    EXPECT_EQ(pipe("MULTI\nSET a 1\nINCR a\nEXEC\nMULTI\nSET a 9\nDISCARD\nINCR a\n"), clean(8));
    EXPECT_EQ(get(0, "a"), "3");

    const auto refused = pipe("MULTI\nSET a 7\nSET a\nEXEC\nINCR a\n");
    EXPECT_EQ(refused.out, "5 commands, 1 errors (0 may have run)\n") << refused.err;
    EXPECT_NE(refused.err.find("command 1 (line 1, byte 0): "), std::string::npos) << refused.err;
    EXPECT_EQ(get(0, "a"), "4");

    const auto alone = pipe("EXEC\nSET b 1\n");
    EXPECT_EQ(alone.out, "2 commands, 1 errors (0 may have run)\n");
    EXPECT_NE(alone.err.find("EXEC without MULTI"), std::string::npos) << alone.err;
}

TEST_F(cli_pipe_file, runs_nothing_of_a_transaction_that_it_cannot_send_as_written) {
    const std::vector<std::pair<std::string, std::string>> inputs{
        {"MULTI\nSET a 1\nEXEC IFEQ version 1\n", "the EXEC in line 3 has arguments"},
        {"MULTI\nSET a 1\nSELECT 3\nSET a 1\nEXEC NX version\n", "the EXEC in line 5 has arguments"},
        {"MULTI now\nSET a 1\nEXEC\n", "the MULTI in line 1 has arguments"},
        {"MULTI now\nSET a 1\nDISCARD\n", "the MULTI in line 1 has arguments"},
        {"MULTI\nSET a 1\nDISCARD last\nSET a 2\nEXEC\n", "the DISCARD in line 3 has arguments"},
        {"MULTI\nSET a 1\nSELECT 3 now\nSELECT 0\nEXEC\n", "the SELECT in line 3 must have the number"},
        {"MULTI\nSET a 1\nRESET\nSELECT 3\nSET a 1\nEXEC\n", "the RESET in line 3 cannot be part"},
        {"MULTI\nSET a 1\nMULTI\nEXEC\n", "the MULTI in line 3 cannot be part"},
        {"MULTI\nSET a 1\nWATCH a\nEXEC\n", "the WATCH in line 3 cannot be part"},
    };
    int runs = 0;
    for (const auto& [text, why] : inputs) {
        const auto found = pipe(text + "SELECT 0\nMULTI\nINCR later\nEXEC\n");
        EXPECT_EQ(found.exit_code, 1) << text;
        EXPECT_TRUE(found.out.ends_with(" commands, 1 errors (0 may have run)\n")) << text << found;
        EXPECT_NE(found.err.find("the transaction has not run: " + why), std::string::npos) << found.err;
        for (const int database : {0, 3}) EXPECT_EQ(get(database, "a"), "") << text;
        EXPECT_EQ(get(0, "later"), std::to_string(++runs)) << text;
    }
    const auto open = pipe("MULTI\nDISCARD all\nSET a 1\n");
    EXPECT_NE(open.err.find("has no EXEC, and the DISCARD in line 2 has arguments"), std::string::npos) << open.err;
    EXPECT_EQ(get(0, "a"), "");
}

TEST_F(cli_pipe_file, runs_no_transaction_without_its_watch) {
    const std::string increment = "MULTI\nINCR a\nEXEC\n";
    const auto found = pipe("WATCH a\nSET a 5\n" + increment + increment);
    EXPECT_EQ(found.out, "8 commands, 2 errors (0 may have run)\n") << found.err;
    EXPECT_NE(found.err.find("it depends on the WATCH in line 1"), std::string::npos) << found.err;
    EXPECT_EQ(get(0, "a"), "6") << "only the second one has no condition";

    EXPECT_EQ(pipe("WATCH a\nUNWATCH\n" + increment + "WATCH a\nMULTI\nDISCARD\n" + increment).exit_code, 1);
    EXPECT_EQ(get(0, "a"), "8");
}

TEST_F(cli_pipe_file, runs_a_transaction_of_several_databases) {
    EXPECT_EQ(pipe("MULTI\nSELECT 4\nSET a 4\nSELECT 5\nSET a 5\nEXEC\nSET b 5\n"), clean(7));
    EXPECT_EQ(get(4, "a"), "4");
    EXPECT_EQ(get(5, "a"), "5");
    EXPECT_EQ(get(5, "b"), "5");
}

TEST_F(cli_pipe_file, runs_no_transaction_with_a_database_that_does_not_exist) {
    const std::vector<std::pair<std::string, std::string>> inputs{
        {"MULTI\nSET a 1\nSELECT 99\nSET a 2\nEXEC\n", "5 commands, 1 errors"},
        {"SELECT 99\nMULTI\nSET a 2\nSELECT 0\nSET b 1\nEXEC\n", "6 commands, 2 errors"},
        {"MULTI\nSET a 1\nSELECT x\nSET a 2\nSELECT 3\nSET b 1\nEXEC\n", "7 commands, 1 errors"},
        {"MULTI\nSELECT 99\nSET a 2\nSELECT 98\nSET b 2\nEXEC\n", "6 commands, 1 errors"},
    };
    for (const auto& [text, outcome] : inputs) {
        const auto found = pipe(text);
        EXPECT_EQ(found.exit_code, 1) << text;
        EXPECT_EQ(found.out, outcome + " (0 may have run)\n") << text << found.err;
        for (const int database : {0, 3}) {
            EXPECT_EQ(get(database, "a"), "") << text;
            EXPECT_EQ(get(database, "b"), "") << text;
        }
    }
    const auto last = pipe("MULTI\nSET a 1\nSELECT 99\nEXEC\nSET a 2\n");
    EXPECT_EQ(last.out, "5 commands, 2 errors (0 may have run)\n") << last.err;
    EXPECT_NE(last.err.find("command 4 (line 4, "), std::string::npos) << last.err;
    EXPECT_EQ(get(0, "a"), "1");
}

TEST_F(cli_pipe_file, leaves_out_a_transaction_that_does_not_end) {
    const auto found = pipe("SET a 1\nMULTI\nSET a 2\n");
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "1 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(found.err, "valkeyxx: " + file_ +
                             ": line 2: the transaction that starts here has no EXEC\n"
                             "valkeyxx: only the first 8 bytes of the input were sent\n");
    EXPECT_EQ(get(0, "a"), "1");
}

TEST_F(cli_pipe_file, refuses_a_transaction_of_several_slots_of_a_cluster) {
    auto& cluster = world<servers>().cluster;
    const auto found =
        pipe("SET a 1\nMULTI\nSET a 2\nSET b 2\nEXEC\nMULTI\nINCR a\nINCR {a}b\nEXEC\n", {}, cluster.url());
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "9 commands, 1 errors (0 may have run)\n");
    EXPECT_NE(found.err.find("command 2 (line 2, byte 8): "), std::string::npos) << found.err;
    EXPECT_EQ(cluster.node_serving(key_slot("a")).admin()({"GET", "a"}), "2");
}

TEST_F(cli_pipe_file, sends_nothing_if_the_server_does_not_say_whether_it_begins_with_a_command) {
    fake_server server{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        if (is_command(r, "ECHO")) return resp::bulk(r.at(1));
        if (is_command(r, "COMMAND")) return answer::silence();
        return resp::error("ERR This instance has cluster support disabled");
    }}};
    const auto found = pipe("id,name\nFLUSHALL\n", {"--deadline", "3s"}, url_of(server.port()));
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.err.find("valkeyxx: COMMAND"), 0U) << found.err;
    for (const auto& request : server.requests()) EXPECT_FALSE(is_command(request, "FLUSHALL"));
}

TEST_F(cli_pipe_file, stops_before_it_takes_a_table_for_commands) {
    single().admin()({"SET", "precious", "1"});
    const std::string table = "id,name\nFLUSHALL\n";
    const auto found = pipe(table);
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "0 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(found.err, "valkeyxx: " + file_ +
                             ": line 1 begins with \"id,name\", which is not a command of the server; use --force "
                             "to run the input anyway\n"
                             "valkeyxx: only the first 0 bytes of the input were sent\n");
    const std::string wide = "id,name" + std::string(5'000'000, ' ') + "\nFLUSHALL\n";  // is not sent with others
    EXPECT_EQ(pipe(wide).out, "0 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(get(0, "precious"), "1");
    EXPECT_EQ(pipe(table, {"--force"}).out, "2 commands, 1 errors (0 may have run)\n");
    EXPECT_EQ(get(0, "precious"), "");
    EXPECT_EQ(pipe("SET a 1\nid,name\nSET b 1\n").out, "3 commands, 1 errors (0 may have run)\n");
    EXPECT_EQ(get(0, "b"), "1");
}

TEST_F(cli_pipe_file, tells_of_lines_that_are_not_utf8) {
    const auto found = pipe("SET a 1\nSET city Z\xfcrich\n");
    EXPECT_EQ(found.exit_code, 0);
    EXPECT_EQ(found.err.find("valkeyxx: line 2 is not UTF-8 and was sent unchanged"), 0U) << found.err;
    EXPECT_EQ(get(0, "city"), "Z\xfcrich");
}

TEST_F(cli_pipe_file, shows_nothing_of_a_binary_file_that_a_terminal_would_obey) {
    for (const std::string text : {"\x1b]0;owned\x07\x9b\n", "PING\n\x1b[2J\x9b\x80 x\n"}) {
        const auto found = pipe(text);
        EXPECT_EQ(found.exit_code, 1);
        EXPECT_EQ(found.err.find_first_of("\x1b\x07\x9b\x80"), std::string::npos) << found.err;
    }
}

TEST_F(cli_pipe_file, needs_little_more_memory_for_a_large_value_than_it_has) {
    constexpr std::size_t size = 100'000'000;
    const std::string head = "*3\r\n$3\r\nSET\r\n$5\r\nlarge\r\n$" + std::to_string(size) + "\r\n";
    std::ofstream{file_, std::ios::binary} << head << std::string(size, 'v') << "\r\n*1\r\n$4\r\nPING\r\n";
    const std::string command = VALKEYXX_CLI " pipe --deadline 60s --url " + url_of(single().port()) + " " + file_;
    if (!sanitized) {
        EXPECT_EQ(run_program({"/bin/sh", "-c", "ulimit -v 200000; exec " + command}), clean(2));
        EXPECT_EQ(single().admin()({"STRLEN", "large"}), std::to_string(size));
        const auto refused = run_program({"/bin/sh", "-c", "ulimit -v 90000; exec " + command});
        EXPECT_EQ(refused.exit_code, 1);
        EXPECT_NE(refused.err.find("memory for"), std::string::npos) << refused.err;
    }
    EXPECT_EQ(run(file_, {"--deadline", "60s"}), clean(2));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_pipe_files_test
