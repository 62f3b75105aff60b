// valkeyxx scan: keys on stdout, and after an interruption a way to go on.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <string>
#include <utility>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/process.hpp"
#include "testing/system/socket.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::cli_scan_test {

namespace {

using namespace std::chrono_literals;
using namespace commands;

struct servers {
    valkey_cluster cluster{{.shards = 3, .replicas = 0}};
    valkey_server single{};
    void wait() {
        single.wait();
        cluster.wait();
        fill();
    }
    void fill() {
        valkeyxx::cluster c{cluster.url() + "?command_timeout=60s"};  // for a sanitizer on a busy machine
        pipeline batch;
        for (int i = 0; i < 20'000; ++i) {
            batch.add(set((i % 4 == 0 ? "user:" : "order:") + std::to_string(i), "v"));
        }
        batch.add(set("plain", "v"));
        batch.add(sadd("members", {"m"}));
        c.execute(batch).throw_first_error();
    }
};
const auto registered = use_world<servers>();

program_result scan(const arguments& words, const std::string& url = world<servers>().cluster.url()) {
    arguments all{"scan", "--url", url};
    all.insert(all.end(), words.begin(), words.end());
    return cli(all);
}

std::set<std::string> lines(const std::string& text) {
    std::istringstream in{text};
    std::set<std::string> all;
    for (std::string line; std::getline(in, line);) all.insert(line);
    return all;
}

TEST(cli_scan, prints_the_keys) {
    const auto all = scan({"--parallel", "3"});
    EXPECT_EQ(all.exit_code, 0);
    EXPECT_EQ(all.err, "");
    EXPECT_EQ(lines(all.out).size(), 20'002U);
    EXPECT_EQ(lines(scan({"--match", "user:*", "--unique"}).out).size(), 5000U);
    EXPECT_EQ(scan({"--type", "set"}), success("members\n"));
    EXPECT_EQ(scan({"--type", "set", "--json"}), success("\"members\"\n"));
}

TEST(cli_scan, counts_the_keys) {
    EXPECT_EQ(scan({"--count-only"}), success("20002\n"));
    EXPECT_EQ(scan({"--count-only", "--json", "--match", "user:*"}), success("{\"keys\":5000}\n"));
    EXPECT_EQ(scan({"--count-by-prefix"}), success("15000  order:\n"
                                                   " 5000  user:\n"
                                                   "    2  (none)\n"
                                                   "20002  in all\n"));
    EXPECT_EQ(scan({"--count-by-prefix", "r:", "--json"}),
              success("{\"keys\":20002,\"by_prefix\":{\"orde\":15000,\"use\":5000,\"\":2}}\n"));
}

TEST(cli_scan, scans_a_single_server_too) {
    valkey_server& server = world<servers>().single;
    server.admin()({"SET", "one", "v"});
    EXPECT_EQ(scan({}, url_of(server.port())), success("one\n"));
}

TEST(cli_scan, refuses_what_cannot_be) {
    expect_failure(scan({"--count", "0"}), "--count", "(see valkeyxx scan --help)");
    expect_failure(scan({"--cursor", "77"}), "the scan's cursor cannot be used", "over all keys");
}

// With a step for each key it is under way long enough.
TEST(cli_scan, says_where_to_go_on_when_it_is_interrupted) {
    const temp_dir folder;
    const std::string output = folder.file("output");
    process program;
    program.start(
        {{VALKEYXX_CLI, "scan", "--count", "1", "--url", world<servers>().cluster.url()}, output, folder.path()});
    poll_until("some keys", [&] { return lines_of(output).size() > 100; });
    ::kill(program.pid(), SIGINT);
    poll_until("its end", [&] { return !program.running(); });
    EXPECT_EQ(program.end_text(), "exit code 1");
    const auto said = lines_of(output);
    const std::string before = "valkeyxx: the scan ended early; continue it with --cursor ";
    ASSERT_EQ(said.back().substr(0, before.size()), before);
    const std::set<std::string> first(said.begin(), std::prev(said.end()));
    ASSERT_LT(first.size(), 20'002U) << "it was not interrupted";
    auto all = lines(scan({"--cursor", said.back().substr(before.size())}).out);
    EXPECT_LT(all.size(), 20'002U);
    all.insert(first.begin(), first.end());
    EXPECT_EQ(all.size(), 20'002U);
}

// A server whose scan finds nothing and never ends.
answer search_forever(const fake_server::request& r) {
    if (auto greeting = answer_greeting(r)) return *std::move(greeting);
    if (is_command(r, "ECHO")) return resp::bulk(r.at(1));
    if (is_command(r, "INFO")) return resp::bulk("# Server\r\nrun_id:" + std::string(40, '1') + "\r\n");
    if (is_command(r, "SCAN")) return resp::array({resp::bulk("1"), resp::array({})});
    return resp::error("ERR This instance has cluster support disabled");
}

TEST(cli_scan, ends_at_a_signal_while_no_key_matches) {
    fake_server server{fake_server::handler{search_forever}};
    const temp_dir folder;
    const std::string output = folder.file("output");
    process program;
    program.start({{VALKEYXX_CLI, "scan", "--match", "none*", "--url", url_of(server.port())}, output, folder.path()});
    poll_until("the scan", [&] {
        const auto all = server.requests();
        return std::any_of(all.begin(), all.end(), [](const auto& r) { return is_command(r, "SCAN"); });
    });
    ::kill(program.pid(), SIGTERM);
    poll_until("its end", [&] { return !program.running(); });
    EXPECT_EQ(program.end_text(), "exit code 1");
    const auto said = lines_of(output);
    ASSERT_EQ(said.size(), 1U);
    EXPECT_EQ(said.front().find("valkeyxx: the scan ended early; continue it with --cursor "), 0U) << said.front();
}

TEST(cli_scan, ends_at_a_signal_while_nobody_reads_its_output) {
    const temp_dir folder;
    const std::string path = folder.file("pipe");
    ASSERT_EQ(::mkfifo(path.c_str(), 0600), 0);
    const unique_fd both_ends{::open(path.c_str(), O_RDWR | O_CLOEXEC)};
    ASSERT_TRUE(both_ends);
    process program;
    program.start({{VALKEYXX_CLI, "scan", "--url", world<servers>().cluster.url()}, path, folder.path()});
    int full = 0;  // times in a row: then the program is waiting
    poll_until("the pipe to stay full", [&] {
        pollfd room{both_ends.get(), POLLOUT, 0};
        full = ::poll(&room, 1, 0) == 0 ? full + 1 : 0;
        return full == 20;
    });
    ::kill(program.pid(), SIGTERM);
    poll_until("its end", [&] { return !program.running(); });
    EXPECT_EQ(program.end_text(), "signal " + std::to_string(SIGTERM));
}

}  // namespace
}  // namespace valkeyxx::testing::cli_scan_test
