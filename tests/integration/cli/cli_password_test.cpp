// Where the program takes a password from, and that it warns of those that others can read.
#include <gtest/gtest.h>

#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <string>

#include "integration/fixtures/processes/cli_program.hpp"
#include "support/saved_text.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/process.hpp"
#include "testing/system/socket.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cli_password_test {
namespace {

using namespace std::string_literals;

struct servers {
    valkey_server locked{{.password = "open sesame"}};
    void wait() { locked.wait(); }
};
const auto registered = use_world<servers>();

std::string url(const std::string& user = "") {
    return "valkey://" + user + "127.0.0.1:" + std::to_string(world<servers>().locked.port());
}

// A command that asks a single server, too.
program_result count_keys(const arguments& options) {
    arguments words{"scan", "--count-only"};
    words.insert(words.end(), options.begin(), options.end());
    return cli(words);
}

TEST(cli_password, is_the_first_line_of_a_file) {
    const temp_dir folder;
    const auto file = folder.file("password");
    for (const std::string text : {"open sesame", "open sesame\n", "open sesame\r\n", "\xEF\xBB\xBFopen sesame\n",
                                   "open sesame\rand what it is for\r", "open sesame\nand what it is for\n"}) {
        std::ofstream{file} << text;
        EXPECT_EQ(count_keys({"--url", url(), "--password-file", file}), success("0\n")) << text;
        EXPECT_EQ(count_keys({"--url", url(), "--user", "default", "--password-file", file}), success("0\n")) << text;
        EXPECT_EQ(count_keys({"--url", url("default@"), "--password-file", file}), success("0\n")) << text;
    }
}

TEST(cli_password, is_converted_by_the_mark_of_its_file) {
    const temp_dir folder;
    const auto file = folder.file("password");
    for (const bool big_endian : {false, true}) {
        std::ofstream{file} << in_units_of(2, big_endian, "\ufeffopen sesame\r\nand what it is for\r\n") << "?";
        EXPECT_EQ(count_keys({"--url", url(), "--password-file", file}), success("0\n")) << big_endian;
    }
}

TEST(cli_password, that_is_not_in_its_file_is_missed_by_the_files_name) {
    const temp_dir folder;
    const auto why = [&](const std::string& name) { return count_keys({"--url", url(), "--password-file", name}).err; };
    const auto file = folder.file("password");
    EXPECT_EQ(why(file), "valkeyxx: the password file " + file + " cannot be read: No such file or directory\n");
    EXPECT_EQ(why(folder.path()), "valkeyxx: the password file " + folder.path() + " cannot be read: Is a directory\n");
    std::ofstream{file} << "\n";
    EXPECT_EQ(why(file), "valkeyxx: the first line of the password file " + file + " cannot be used: it is empty\n");
    std::ofstream{file} << "o\0p\0"s;
    EXPECT_EQ(why(file), "valkeyxx: " + file +
                             ": line 1, byte 1: the text has zero bytes; if it is in UTF-16, save it as UTF-8\n");
    std::ofstream{file} << "\xFF\xFEo";
    EXPECT_TRUE(why(file).starts_with("valkeyxx: " + file + ": line 1, byte 2: the input ends within a character"));
    std::ofstream{file} << std::string(200'000, 'x');
    EXPECT_TRUE(why(file).ends_with(" is longer than 64 KiB; is it the right file?\n"));
}

TEST(cli_password, on_the_command_line_is_warned_of) {
    const auto open = count_keys({"--url", url(":open%20sesame@")});
    EXPECT_EQ(open.out, "0\n");
    EXPECT_NE(open.err.find("warning: other users of this machine can see a password"), std::string::npos) << open.err;
    EXPECT_EQ(cli({"scan", "--count-only"}, stdout_is::pipe, {"VALKEY_URL=" + url(":open%20sesame@")}), success("0\n"));
}

TEST(cli_password, of_two_options_is_refused) {
    expect_failure(count_keys({"--url", url(), "-a", "x", "--askpass"}), "--pass excludes --askpass", "--help)");
    expect_failure(count_keys({"--url", url(), "-a", "x", "--password-file", "f"}), "--pass excludes", "--help)");
    expect_failure(count_keys({"--url", url(), "--user", ""}), "--user: the value is empty", "--help)");
}

TEST(cli_password, leaves_the_list_of_processes_wherever_it_stands) {
    if (!std::ifstream{"/proc/self/cmdline"}) GTEST_SKIP() << "the system has no /proc";
    const temp_dir folder;
    process program;
    program.start({{VALKEYXX_CLI, "exec", "--url=" + url(":sesame@"), "-a", "open sesame", "--no-auth-warning", "-r",
                    "-1", "-i", "0.1", "ACL", "SETUSER", "ada", ">sesame"},
                   folder.file("out"),
                   folder.path()});
    poll_until("a reply", [&] { return !lines_of(folder.file("out")).empty(); });
    EXPECT_EQ(lines_of(folder.file("out")).front(), "OK");
    std::string listed;
    std::getline(std::ifstream{"/proc/" + std::to_string(program.pid()) + "/cmdline"}, listed);
    std::erase(listed, '\0');
    EXPECT_EQ(listed, VALKEYXX_CLI "exec");
}

// The program has a terminal of its own, and gets what is typed as soon as it asks.
std::string typed_at_the_terminal(const std::string& answer, int& exit_code) {
    const std::string program = VALKEYXX_CLI;
    const std::string server = url();
    int terminal = -1;
    const pid_t child = ::forkpty(&terminal, nullptr, nullptr, nullptr);
    if (child == 0) {
        ::execl(program.c_str(), program.c_str(), "scan", "--count-only", "--askpass", "--url", server.c_str(),
                nullptr);
        ::_exit(127);
    }
    const unique_fd ours{terminal};
    std::string shown;
    bool answered = false;
    for (std::array<char, 256> part;;) {
        const auto n = ::read(ours.get(), part.data(), part.size());
        if (n <= 0) break;  // a terminal whose program has ended says EIO
        shown.append(part.data(), static_cast<std::size_t>(n));
        if (answered || shown.find("Password: ") == std::string::npos) continue;
        answered = true;
        EXPECT_EQ(::write(ours.get(), answer.data(), answer.size()), static_cast<ssize_t>(answer.size()));
    }
    int status = 0;
    EXPECT_EQ(::waitpid(child, &status, 0), child);
    exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    return shown;
}

TEST(cli_password, is_asked_for_at_the_terminal_and_not_shown) {
    int exit_code = -1;
    EXPECT_EQ(typed_at_the_terminal("open sesamme\x7F\x7F\x65\n", exit_code), "Password: \r\n0\r\n");
    EXPECT_EQ(exit_code, 0);
    EXPECT_EQ(typed_at_the_terminal("open\3", exit_code), "Password: \r\nvalkeyxx: interrupted\r\n");
    EXPECT_EQ(exit_code, 1);
    EXPECT_EQ(typed_at_the_terminal("\n", exit_code), "Password: \r\nvalkeyxx: no password was given\r\n");
}

}  // namespace
}  // namespace valkeyxx::testing::cli_password_test
