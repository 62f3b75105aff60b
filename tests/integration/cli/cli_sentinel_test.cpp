// The command-line program with sentinels: what they say, a failover, and exec at the primary.
#include <gtest/gtest.h>
#include <signal.h>

#include <fstream>
#include <optional>
#include <string>

#include "integration/fixtures/fakes/fake_service.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "integration/fixtures/processes/full_pipe.hpp"
#include "support/world.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/system/process.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_sentinel_test {
namespace {

using namespace std::chrono_literals;

struct servers {
    sentinel_set set{{.down_after = 10s}};
    void wait() { set.wait(); }
};
[[maybe_unused]] const auto registered = use_world<servers>();

sentinel_set& watched() {
    return world<servers>().set;
}

std::string at(const valkey_server& s) {
    return "127.0.0.1:" + std::to_string(s.port());
}

program_result sentinel(const arguments& words) {
    arguments all{"sentinel", "--url", watched().url()};
    all.insert(all.end(), words.begin(), words.end());
    return cli(all);
}

TEST(cli_sentinel, tells_the_primary_and_the_replicas) {
    EXPECT_EQ(sentinel({"primary"}), success(at(watched().primary()) + "\n"));
    EXPECT_EQ(parsed(sentinel({"primary", "--json"}).out)["primary"], at(watched().primary()));
    const auto listed = sentinel({"replicas"});
    EXPECT_EQ(listed.exit_code, 0) << listed;
    for (int i = 0; i < 2; ++i)
        EXPECT_NE(listed.out.find(at(watched().replica(i)) + "\n"), std::string::npos) << listed;
    EXPECT_EQ(parsed(sentinel({"--json", "replicas"}).out)["replicas"].size(), 2U);
}

TEST(cli_sentinel, pipe_loads_the_primary) {
    const temp_dir folder;
    std::ofstream{folder.file("commands")} << "SET piped 1\nINCR piped\n";
    EXPECT_EQ(cli({"pipe", "--url", watched().url(), folder.file("commands")}),
              success("2 commands, 0 errors (0 may have run)\n"));
    EXPECT_EQ(watched().primary().admin()({"GET", "piped"}), "2");
}

TEST(cli_sentinel, says_what_is_wrong) {
    const std::string none = "valkey+sentinel://127.0.0.1:1/mymaster";
    const auto gone = cli({"sentinel", "--url", none, "primary"});
    EXPECT_EQ(gone.exit_code, 1);
    EXPECT_EQ(gone.out, "");
    EXPECT_NE(gone.err.find("127.0.0.1:1"), std::string::npos) << gone.err;
    expect_failure(cli({"sentinel", "--url", "valkey://127.0.0.1:1", "primary"}), "no service is given",
                   "(see valkeyxx sentinel --help)");
    EXPECT_EQ(sentinel({}).exit_code, 1);
    const auto unknown = cli({"sentinel", "--url", watched().url() + "x", "replicas"});
    EXPECT_NE(unknown.err.find("No such master with that name"), std::string::npos) << unknown.err;
}

TEST(cli_sentinel, exec_runs_at_the_primary) {
    EXPECT_EQ(cli({"exec", "--url", watched().url(), "SET", "user:1", "ada"}), success("OK\n"));
    EXPECT_EQ(watched().primary().admin()({"GET", "user:1"}), "ada");
    EXPECT_EQ(cli({"exec", "--url", watched().url(), "GET", "user:1"}), success("ada\n"));
    const auto all = cli({"exec", "--json", "--all-nodes", "--url", watched().url(), "ROLE"});
    EXPECT_EQ(parsed(all.out).size(), 3U) << all;
}

TEST(cli_sentinel, fails_over_while_another_one_watches) {
    const temp_dir folder;
    const std::string path = folder.file("out");
    process watch;
    watch.start({{VALKEYXX_CLI, "sentinel", "--url", watched().url(), "watch", "--json"}, path, folder.path()});
    poll_until("the first line", [&] { return !lines_of(path).empty(); });
    const std::string old = at(watched().primary());
    EXPECT_EQ(parsed(lines_of(path)[0])["primary"], old);

    program_result done;
    poll_until("the sentinel to know a replica that it can promote", [&] {
        done = sentinel({"failover"});
        return done.err.find("NOGOODSLAVE") == std::string::npos;
    });
    EXPECT_EQ(done.exit_code, 0) << done;
    EXPECT_NE(done.out, old + "\n");
    poll_until("the change to be shown",
               [&] { return parsed(lines_of(path).back())["primary"].get<std::string>() + "\n" == done.out; });
    kill(watch.pid(), SIGINT);
    poll_until("the end", [&] { return !watch.running(); });
    EXPECT_EQ(watch.end_text(), "exit code 0");
    watched().heal();
}

TEST(cli_sentinel, reports_that_a_coordinated_failover_is_refused) {
    fake_server primary{primary_called("it")};
    const fake_sentinel only{
        '1', primary.port(), [](int, const fake_server::request& r) -> std::optional<answer> {
            if (r.back() != "COORDINATED") return std::nullopt;
            return answer{std::string{"-NOGOODPRIMARY Primary does not support FAILOVER command\r\n"}};
        }};
    const auto done = cli({"sentinel", "--url", url_of("127.0.0.1", only), "failover", "--coordinated"});
    EXPECT_NE(done.exit_code, 0) << done;
    EXPECT_NE(done.err.find("NOGOODPRIMARY"), std::string::npos) << done;
}

TEST(cli_sentinel, watch_ends_if_a_change_cannot_be_written_while_the_primary_is_silent) {
    fake_server primary{fake_server::handler{[usual = primary_called("it")](const fake_server::request& r) {
        return is_command(r, "ECHO") ? answer::silence() : usual(r);
    }}};
    const fake_sentinel only{'1', primary.port()};
    const auto run = cli({"sentinel", "--url", url_of("127.0.0.1", only), "watch"}, stdout_is::full_disk);
    EXPECT_EQ(run, failure("cannot write the result: No space left on device"));
}

// Sends the signal when a server has received `command`: the first output follows soon.
void expect_end_while_nobody_reads(const arguments& options, const std::string& command) {
    fake_server primary{primary_called("it")};
    fake_sentinel only{'1', primary.port()};
    const full_pipe unread;
    arguments line{VALKEYXX_CLI, "sentinel", "--url", url_of("127.0.0.1", only), "watch"};
    line.insert(line.end(), options.begin(), options.end());
    process watch;
    watch.start({line, unread.path(), unread.folder()});
    poll_until(command, [&] { return count_at(primary, command) + count_at(only.server(), command) > 0; });
    kill(watch.pid(), SIGTERM);
    poll_until("the end", [&] { return !watch.running(); });
}

TEST(cli_sentinel, watch_ends_at_a_signal_while_nobody_reads_its_output) {
    expect_end_while_nobody_reads({}, "ROLE");
}

TEST(cli_sentinel, watch_ends_at_a_signal_while_nobody_reads_its_log) {
    expect_end_while_nobody_reads({"--log", "-"}, "HELLO");
}

TEST(cli_sentinel, playground_brings_up_sentinels_and_takes_them_down) {
    const temp_dir folder;
    const std::string path = folder.file("out");
    process playground;
    playground.start({{VALKEYXX_CLI, "playground", "--sentinel"}, path, folder.path()});
    poll_until(
        "the URL", [&] { return !lines_of(path).empty(); }, 60s);
    const std::string line = lines_of(path)[0];
    ASSERT_TRUE(line.starts_with("URL valkey+sentinel://")) << line;
    EXPECT_EQ(cli({"exec", "--url", line.substr(4), "PING"}), success("PONG\n"));
    kill(playground.pid(), SIGTERM);
    poll_until("the end", [&] { return !playground.running(); });
    EXPECT_EQ(cli({"exec", "--url", line.substr(4), "PING"}).exit_code, 1);
}

}  // namespace
}  // namespace valkeyxx::testing::cli_sentinel_test
