// What others wrote stays text: keys, messages and errors do nothing to a terminal, and invent no lines.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/processes/cli_program.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing::cli_text_test {

namespace {

using namespace std::string_literals;

struct servers {
    valkey_server single{};
    void wait() {
        single.wait();
        auto admin = single.admin();
        admin({"SET", hostile, hostile});
        admin({"SET", "caf\xc3\xa9", "1"});
    }
    // NOLINTNEXTLINE(misc-misleading-bidirectional): the program must escape the character that turns the text around
    const std::string hostile = "\x1b]0;owned\x07\nuser:1\xc2\x9b\xe2\x80\xae";
};
[[maybe_unused]] const auto registered = use_world<servers>();

std::string url() {
    return url_of(world<servers>().single.port());
}

std::string sorted_lines(const std::string& text) {
    std::vector<std::string> lines;
    for (std::size_t at = 0; at < text.size();) {
        const auto end = text.find('\n', at);
        lines.push_back(text.substr(at, end - at + 1));
        at = end + 1;
    }
    std::sort(lines.begin(), lines.end());
    std::string all;
    for (const auto& line : lines) all += line;
    return all;
}

constexpr auto quoted = R"("\x1b]0;owned\a\nuser:1\xc2\x9b\xe2\x80\xae")";

TEST(cli_text, keys_are_quoted_on_a_terminal_as_valkey_cli_does) {
    const auto shown = cli({"scan", "--url", url()}, stdout_is::terminal);
    EXPECT_EQ(sorted_lines(shown.out), quoted + "\ncaf\xc3\xa9\n"s);
    EXPECT_EQ(cli({"scan", "--url", url(), "--match", "*own*", "--json"}).out,
              "\"\\u001b]0;owned\\u0007\\nuser:1\\u009b\\u202e\"\n");
    const auto counts = cli({"scan", "--url", url(), "--count-by-prefix", "user"}, stdout_is::terminal);
    EXPECT_EQ(counts.out.find('\x1b'), std::string::npos) << counts;
}

TEST(cli_text, a_key_of_one_word_is_quoted_if_it_would_control_the_terminal) {
    auto admin = world<servers>().single.admin();
    admin({"SELECT", "2"});
    admin({"SET", "\x1b[2J", "1"});
    const auto shown = cli({"--url", url(), "-n", "2", "scan"}, stdout_is::terminal);
    EXPECT_EQ(sorted_lines(shown.out), "\"\\x1b[2J\"\n");
    admin({"FLUSHDB"});
}

TEST(cli_text, no_key_is_printed_as_two) {
    const auto run = [](arguments words) {
        words.insert(words.begin(), {"--url", url(), "-n", "1"});
        return cli(words);
    };
    auto admin = world<servers>().single.admin();
    admin({"SELECT", "1"});
    const std::string whole = "tmp \t\"\\\xc3\x85\xff";
    admin({"SET", whole, "1"});
    EXPECT_EQ(run({"scan", "--json"}), success("\"tmp \\t\\\"\\\\\xc3\x85\\udcff\"\n"));
    for (const std::string& end : {"\n"s, "\r"s, "\v"s, "\f"s, "\x1e"s, "\0"s, "\xc2\x85"s, "\xe2\x80\xa8"s}) {
        admin({"SET", "tmp" + end + "user:1", "1"});
        auto expected = failure("keys with a line end or a zero byte are left out: 1; --json prints them");
        expected.out = whole + "\n";
        EXPECT_EQ(run({"scan"}), expected);
        const std::string counts = run({"scan", "--count-by-prefix"}).out;
        EXPECT_NE(counts.find("1  \"tmp\\"), std::string::npos) << counts;
        expect_failure(run({"keys", "*"}), "the key \"tmp\\", "--help)");
        expect_failure(run({"SCAN", "0"}), "the key \"tmp\\", "--help)");
        admin({"DEL", "tmp" + end + "user:1"});
    }
    admin({"RENAME", whole, "tmp\nuser:1"});
    expect_failure(run({"RANDOMKEY"}), "the key \"tmp\\", "--help)");
    admin({"RENAME", "tmp\nuser:1", whole});
    EXPECT_EQ(run({"KEYS", "*"}), success(whole + "\n"));
}

TEST(cli_text, csv_has_the_stored_bytes_except_on_a_terminal) {
    const std::string& hostile = world<servers>().hostile;
    EXPECT_EQ(cli({"--url", url(), "--csv", "KEYS", "*own*"}), success('"' + hostile + "\"\r\n"));
    EXPECT_EQ(cli({"--url", url(), "--csv", "--all-nodes", "ECHO", "a\\\"b"}).out,
              '"' + world<servers>().single.address() + "\",\"a\\\"\"b\"\r\n");
    const auto shown = cli({"--url", url(), "--csv", "GET", hostile}, stdout_is::terminal);
    EXPECT_TRUE(shown.out.starts_with(quoted)) << shown;
}

TEST(cli_text, errors_are_one_line) {
    const auto refused = cli({"exec", "--url", url(), world<servers>().hostile, "x"});
    EXPECT_EQ(refused.exit_code, 1);
    EXPECT_EQ(std::count(refused.err.begin(), refused.err.end(), '\n'), 1) << refused.err;
    EXPECT_EQ(refused.err.find('\x1b'), std::string::npos) << refused.err;
    const auto option = cli({"exec", "--url", url(), "--\x1b[2J"});
    EXPECT_EQ(option.err.find('\x1b'), std::string::npos) << option.err;
}

// A proxy, or a server that somebody has taken over, may tell anything of its cluster.
TEST(cli_text, what_nodes_tell_of_each_other_is_too) {
    fake_node node;
    const told_node odd{resp::bulk("\x1b]0;owned\x07\n127.0.0.1:1  primary  up"), 1};
    const told_node nameless{resp::null(), 2};
    const told_node wide{resp::bulk(std::string(10'000, 'w')), 3};
    node.list_slots({slots_of(0, 99, {node.here()}), slots_of(100, 199, {odd}), slots_of(200, 299, {nameless}),
                     slots_of(300, 16383, {wide})});
    const auto shown = cli({"topology", "--deadline", "2s", "--url", url_of(static_cast<std::uint16_t>(node.port()))});
    EXPECT_EQ(shown.out.find('\x1b'), std::string::npos) << shown;
    EXPECT_EQ(shown.out.find("\n127.0.0.1:1 "), std::string::npos) << shown;
    EXPECT_NE(shown.out.find("\n100 of 16384 slots are served\n"), std::string::npos) << shown;
    EXPECT_LT(shown.out.size(), 12'000U) << "one long name does not widen all rows";
}

}  // namespace
}  // namespace valkeyxx::testing::cli_text_test
