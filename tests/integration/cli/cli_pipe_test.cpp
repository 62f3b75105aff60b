// valkeyxx pipe: what becomes of the commands of a file.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <functional>
#include <sstream>
#include <string>
#include <vector>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/system/process.hpp"
#include "testing/system/socket.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::cli_pipe_test {

namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;

using command_words = std::vector<std::string>;

std::string resp(const command_words& words) {
    std::string text = "*" + std::to_string(words.size()) + "\r\n";
    for (const auto& word : words) text += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    return text;
}

std::size_t kib_of(pid_t pid, const std::string& field) {
    std::ifstream file("/proc/" + std::to_string(pid) + "/status");
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with(field + ":")) return std::stoul(line.substr(field.size() + 1));
    }
    throw std::runtime_error("no " + field);
}

struct servers {
    valkey_cluster cluster{{.shards = 3, .replicas = 0}};
    valkey_server single{};
    void wait() {
        single.wait();
        cluster.wait();
    }
};
const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().cluster;
}

std::int64_t keys() {
    valkeyxx::cluster c{nodes().url()};
    return c.execute(raw<std::int64_t>("DBSIZE"));
}

class cli_pipe : public ::testing::Test {
  protected:
    void SetUp() override { nodes().flush_all(); }

    std::string file_with(const std::string& text) {
        const std::string path = folder_.file("commands");
        std::ofstream{path, std::ios::binary} << text;
        return path;
    }

    program_result pipe(const std::string& input, const arguments& words = {}, const std::string& url = nodes().url()) {
        arguments all{"pipe", "--url", url, file_with(input)};
        all.insert(all.end(), words.begin(), words.end());
        return testing::cli(all);
    }

    temp_dir folder_;
};

// A run whose input comes by a named pipe, as this program writes it.
class slow_run {
  public:
    explicit slow_run(const temp_dir& folder, const arguments& words = {}) : output_{folder.file("output")} {
        const std::string path = folder.file("fifo");
        if (::mkfifo(path.c_str(), 0600) != 0) throw std::system_error(errno, std::generic_category(), "mkfifo");
        arguments all{VALKEYXX_CLI, "pipe", "--url", nodes().url(), path};
        all.insert(all.end(), words.begin(), words.end());
        program_.start({all, output_, folder.path()});
        // Without the program at the other end this fails, and does not wait.
        poll_until("the program to open its input", [&] {
            input_ = unique_fd{::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)};
            return static_cast<bool>(input_);
        });
        ::fcntl(input_.get(), F_SETFL, 0);
    }

    void write(std::string_view text) {
        while (!text.empty()) {
            const auto count = ::write(input_.get(), text.data(), text.size());
            if (count < 0) throw std::system_error(errno, std::generic_category(), "write");
            text.remove_prefix(static_cast<std::size_t>(count));
        }
    }
    void end_input() { input_.reset(); }
    int unread() const {
        int bytes = -1;
        if (::ioctl(input_.get(), FIONREAD, &bytes) != 0)
            throw std::system_error(errno, std::generic_category(), "ioctl");
        return bytes;
    }
    pid_t pid() { return program_.pid(); }
    /// How it ended, and all it said.
    std::string end() {
        poll_until(
            "its end", [&] { return !program_.running(); }, 30s);
        std::ifstream file(output_);
        return program_.end_text() + "\n" + std::string{std::istreambuf_iterator<char>{file}, {}};
    }

  private:
    std::string output_;
    process program_{};
    unique_fd input_{};
};

TEST_F(cli_pipe, runs_lines_and_arrays) {
    const std::string value = "a\r\nb\0\xff"s;
    EXPECT_EQ(pipe("SET one 1\n" + resp({"SET", "two", value}) + "\nINCRBY one 41\nSET three \"\\x00 '\"\n"),
              success("4 commands, 0 errors (0 may have run)\n"));
    valkeyxx::cluster c{nodes().url()};
    EXPECT_EQ(c.execute(commands::get("one")), "42");
    EXPECT_EQ(c.execute(commands::get("two")), value);
    EXPECT_EQ(c.execute(commands::get("three")), "\0 '"s);
    EXPECT_EQ(pipe(""), success("0 commands, 0 errors (0 may have run)\n"));
}

TEST_F(cli_pipe, reads_stdin) {
    const std::string command = "printf 'SET a 1\\nSET b 2\\n' | " VALKEYXX_CLI " pipe --url " + nodes().url();
    const auto expected = success("2 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(run_program({"/bin/sh", "-c", command}), expected);
    EXPECT_EQ(run_program({"/bin/sh", "-c", command + " -"}), expected);
    EXPECT_EQ(keys(), 2);
    const auto closed = run_program({"/bin/sh", "-c", VALKEYXX_CLI " pipe --url " + nodes().url() + " <&-"});
    EXPECT_EQ(closed, failure("cannot read stdin: Bad file descriptor"));
}

TEST_F(cli_pipe, runs_on_one_server_and_in_one_of_its_databases) {
    valkey_server& server = world<servers>().single;
    EXPECT_EQ(pipe("SET a 1\n", {}, url_of(server.port())).exit_code, 0);
    EXPECT_EQ(pipe("SET a 3\n", {}, url_of(server.port()) + "/3").exit_code, 0);
    EXPECT_EQ(server.admin()({"GET", "a"}), "1");
    auto admin = server.admin();
    admin({"SELECT", "3"});
    EXPECT_EQ(admin({"GET", "a"}), "3");
}

TEST_F(cli_pipe, keeps_the_order_of_each_key) {
    std::string input;
    for (int i = 0; i < 3000; ++i) input += "APPEND {t}key" + std::to_string(i % 3) + " " + std::to_string(i) + ",\n";
    EXPECT_EQ(pipe(input, {"--chunk", "7"}).exit_code, 0);
    std::string expected;
    for (int i = 1; i < 3000; i += 3) expected += std::to_string(i) + ",";
    valkeyxx::cluster c{nodes().url()};
    EXPECT_EQ(c.execute(commands::get("{t}key1")), expected);
}

TEST_F(cli_pipe, counts_errors_by_kind_and_tells_the_first_ten) {
    std::string input = "SADD s m\n\n";
    for (int i = 0; i < 15; ++i) input += "INCR s\n";
    input += "MSET a 1 b 2\nSUBSCRIBE c\nSET after 1\n";
    const auto found = pipe(input, {"--json"});
    EXPECT_EQ(found.exit_code, 1);
    const auto report = parsed(found.out);
    EXPECT_EQ(report["commands"], 19);
    EXPECT_EQ(report["bytes"], input.size());
    EXPECT_EQ(report["errors"]["total"], 17);
    EXPECT_EQ(report["errors"]["may_have_run"], 0);
    EXPECT_EQ(report["errors"]["by_kind"].dump(),
              R"({"cross_slot":1,"invalid_argument":1,"server_error:WRONGTYPE":15})");
    EXPECT_GT(report["seconds"], 0.0);
    EXPECT_GT(report["per_second"], 0.0);
    EXPECT_EQ(std::count(found.err.begin(), found.err.end(), '\n'), 11) << found.err;
    EXPECT_EQ(found.err.find("valkeyxx: command 2 (line 3, byte 10): INCR at 127.0.0.1:"), 0U) << found.err;
    EXPECT_TRUE(found.err.ends_with("valkeyxx: 7 more errors\n")) << found.err;
    EXPECT_EQ(keys(), 2);
}

TEST_F(cli_pipe, counts_only_so_many_kinds_of_errors_by_name) {
    std::string input;
    for (int i = 0; i < 80; ++i) input += "EVAL \"return redis.error_reply('E" + std::to_string(i) + " x')\" 0\n";
    const auto errors = parsed(pipe(input, {"--json"}).out)["errors"];
    EXPECT_EQ(errors["total"], 80);
    EXPECT_EQ(errors["by_kind"].size(), 65U);
    EXPECT_EQ(errors["by_kind"]["server_error:E63"], 1);
    EXPECT_EQ(errors["by_kind"]["other"], 16);
}

TEST_F(cli_pipe, counts_apart_what_may_have_run) {
    valkey_server& silent = nodes().node_serving(key_slot("counter"));
    slow_run run{folder_, {"--deadline", "2s"}};
    run.write("INCR counter\n");
    poll_until("a connection", [] { return keys() == 1; });
    silent.admin()({"PING"});  // A server can report the key before it has sent the reply to INCR.
    silent.pause();
    run.write("INCR counter\nINCR counter\n");
    run.end_input();
    const auto said = run.end();
    nodes().heal();
    EXPECT_EQ(said.find("exit code 1\nvalkeyxx: command 2 (line 2, byte 13): INCR at 127.0.0.1:"), 0U) << said;
    EXPECT_TRUE(said.ends_with("\n3 commands, 2 errors (2 may have run)\n")) << said;
}

TEST_F(cli_pipe, limits_commands_that_block) {
    const auto limit = "?command_timeout=" + std::to_string(stretched(1s).count()) + "ms";
    const auto found = pipe("BLPOP q 0\nSET after 1\n", {}, nodes().url() + limit);
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_TRUE(found.out.starts_with("2 commands, 1 errors (")) << found.out;
    EXPECT_EQ(found.err.find("valkeyxx: command 1 (line 1, byte 0): BLPOP at 127.0.0.1:"), 0U) << found.err;
}

TEST_F(cli_pipe, ends_at_a_malformed_command_after_those_before_it) {
    const auto found = pipe("SET a 1\nSET b 2\n*1\r\n$x\r\nSET c 3\n");
    EXPECT_EQ(found.exit_code, 1);
    EXPECT_EQ(found.out, "2 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(found.err, "valkeyxx: " + folder_.file("commands") +
                             ": line 4, byte 20: expected a number and CR LF after '$'\n"
                             "valkeyxx: only the first 16 bytes of the input were sent\n");
    EXPECT_EQ(keys(), 2);
}

TEST_F(cli_pipe, refuses_what_cannot_be) {
    expect_failure(testing::cli({"pipe", "--url", nodes().url(), "/nowhere"}), "cannot open /nowhere",
                   "No such file or directory");
    expect_failure(pipe("", {"--chunk", "0"}), "--chunk", "(see valkeyxx pipe --help)");
    expect_failure(testing::cli({"pipe"}), "no server is given", "(see valkeyxx pipe --help)");
    const auto folder = testing::cli({"pipe", "--url", nodes().url(), "/"});
    EXPECT_EQ(folder.exit_code, 1);
    EXPECT_EQ(folder.out, "0 commands, 0 errors (0 may have run)\n");
    EXPECT_EQ(folder.err.find("valkeyxx: cannot read /: Is a directory\n"), 0U) << folder.err;
}

TEST_F(cli_pipe, shows_how_far_it_is_and_leaves_nothing_of_it) {
    std::string input;
    for (int i = 0; i < 20'000; ++i) input += "SET key" + std::to_string(i) + " v\n";
    const auto found = pipe(input, {"--progress"});
    EXPECT_EQ(found.out, "20000 commands, 0 errors (0 may have run)\n");
    EXPECT_NE(found.err.find(" commands, "), std::string::npos) << found.err;
    EXPECT_NE(found.err.find(" %"), std::string::npos) << found.err;
    EXPECT_TRUE(found.err.ends_with("\r\x1b[K")) << found.err;
    EXPECT_EQ(pipe(input).err, "") << "stderr is no terminal";
}

// While it waits for input nothing is left under way, and what came is at the servers.
TEST_F(cli_pipe, loads_100_000_commands_in_bounded_memory) {
    slow_run run{folder_};
    constexpr int count = 100'000;
    const std::string value(500, 'v');
    std::string input;
    for (int i = 0; i < count; ++i) {
        const std::string key = "key" + std::to_string(i);
        input += i % 2 == 0 ? resp({"SET", key, value}) : "SET " + key + " " + value + "\n";
    }
    run.write(input);
    poll_until("all keys", [] { return keys() == count; });
    const auto most = kib_of(run.pid(), "VmHWM");
    EXPECT_LT(most, sanitized ? 1'000'000U : 24'000U) << "KiB, of an input of " << input.size() << " bytes";
    run.write("GET key1");
    run.end_input();
    EXPECT_EQ(run.end(), "exit code 0\n100001 commands, 0 errors (0 may have run)\n");
}

TEST_F(cli_pipe, says_how_far_it_came_when_it_is_interrupted) {
    slow_run run{folder_};
    run.write("SET a 1\nSET b 2\nSET c");  // 16 bytes, and a command that is not complete
    poll_until("both keys", [] { return keys() == 2; });
    ::kill(run.pid(), SIGINT);
    EXPECT_EQ(run.end(),
              "exit code 1\nvalkeyxx: interrupted; only the first 16 bytes of the input were sent\n"
              "2 commands, 0 errors (0 may have run)\n");
}

// At a silent server, each transaction and each chunk takes until its deadline.
TEST_F(cli_pipe, begins_nothing_after_an_interruption) {
    valkey_server& silent = nodes().node_serving(key_slot("a"));
    const temp_dir other;
    slow_run transactions{folder_, {"--deadline", "2s"}};
    slow_run chunks{other, {"--deadline", "2s", "--chunk", "1"}};
    transactions.write("SET a 1\n");
    chunks.write("SET {a}b 1\n");
    poll_until("both keys", [] { return keys() == 2; });
    silent.pause();
    std::string groups;
    std::string lines;
    for (int i = 0; i < 40; ++i) {
        groups += "MULTI\nINCR a\nEXEC\n";
        lines += "INCR {a}b\n";
    }
    // At once: the program reads more only when it has run what it has read.
    transactions.write(groups);
    chunks.write(lines);
    poll_until("all to be read", [&] { return transactions.unread() + chunks.unread() == 0; });
    for (slow_run* const run : {&transactions, &chunks}) ::kill(run->pid(), SIGINT);
    for (slow_run* const run : {&transactions, &chunks}) {
        const auto said = run->end();
        EXPECT_NE(said.find("valkeyxx: interrupted; "), std::string::npos) << said;
        EXPECT_LT(std::stoi(said.substr(said.rfind('\n', said.size() - 2) + 1)), 20) << said;
    }
    nodes().heal();
}

// A server that is silent for a while: what is under way is waited for, and nothing else is sent.
TEST_F(cli_pipe, tells_what_was_under_way_when_it_is_interrupted) {
    valkey_server& silent = nodes().node_serving(key_slot("counter"));
    slow_run run{folder_, {"--chunk", "10"}};
    std::string input;
    for (int i = 0; i < 5000; ++i) input += "INCR counter\n";
    run.write("INCR counter\n");
    poll_until("the first one", [&] { return keys() == 1; });
    silent.pause();
    run.write(input);
    poll_until("all to be read, so that some is under way", [&] { return run.unread() == 0; });
    ::kill(run.pid(), SIGINT);
    silent.resume();
    const auto said = run.end();
    valkeyxx::cluster c{nodes().url()};
    const auto counted = std::stoul(c.execute(commands::get("counter")).value());
    EXPECT_EQ(said, "exit code 1\nvalkeyxx: interrupted; only the first " + std::to_string(counted * 13) +
                        " bytes of the input were sent\n" + std::to_string(counted) +
                        " commands, 0 errors (0 may have run)\n");
    EXPECT_LT(counted, 5001U);
    nodes().heal();
}

}  // namespace
}  // namespace valkeyxx::testing::cli_pipe_test
