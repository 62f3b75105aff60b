// How a program reads commands: lines and arrays, in any encoding, cut anywhere.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/output/text.hpp"
#include "cli/pipe/command_reader.hpp"
#include "support/saved_text.hpp"

namespace valkeyxx::testing::command_reader_test {

namespace {

using namespace std::string_literals;
using cli::command_reader;
using status = command_reader::status;

using command_words = std::vector<std::string>;

// Everything a reader finds, with its input in pieces of these sizes (the last one again and again).
struct readings {
    std::vector<command_words> commands{};
    std::vector<std::uint64_t> begins{};
    std::vector<std::uint64_t> lines{};
    std::string flaw{};  // "line 1, byte 3: ..."
    std::uint64_t end = 0;

    bool operator==(const readings&) const = default;
};

// Puts in what fits, at most `most` bytes, and takes it away from `input`.
void feed(command_reader& reader, std::string_view& input, std::size_t most) {
    const auto room = reader.room();
    const auto count = std::min({most, room.size(), input.size()});
    std::copy_n(input.data(), count, room.data());
    reader.add(count);
    input.remove_prefix(count);
}

// The next one, with as much input as it takes.
status next(command_reader& reader, std::string_view& input) {
    for (;;) {
        const auto found = reader.next();
        if (found != status::more) return found;
        if (input.empty()) reader.end_input();
        feed(reader, input, 65'536);
    }
}

readings read(std::string_view input, std::size_t first, std::size_t others, command_reader::limits limits = {}) {
    command_reader reader{limits};
    readings all;
    std::size_t most = first;
    for (;;) {
        const auto found = reader.next();
        if (found == status::command) {
            all.commands.emplace_back(reader.words().begin(), reader.words().end());
            all.begins.push_back(reader.begin().byte);
            all.lines.push_back(reader.begin().line);
        } else if (found == status::more) {
            if (input.empty()) {
                reader.end_input();
            } else {
                feed(reader, input, std::exchange(most, others));
            }
        } else {
            const auto& flaw = reader.flaw();
            if (found == status::malformed) {
                all.flaw = "line " + std::to_string(flaw.at.line) + ", byte " + std::to_string(flaw.at.byte) + ": " +
                           flaw.what;
                EXPECT_EQ(reader.next(), status::malformed) << "it lasts";
            }
            all.end = reader.end().byte;
            return all;
        }
    }
}

readings read(std::string_view input, command_reader::limits limits = {}) {
    return read(input, input.size(), input.size(), limits);
}

std::string flaw_of(std::string_view input, command_reader::limits limits = {}) {
    const auto whole = read(input, limits);
    EXPECT_EQ(read(input, 1, 1, limits).flaw, whole.flaw) << input;
    return whole.flaw;
}

std::string resp(const command_words& words) {
    std::string text = "*" + std::to_string(words.size()) + "\r\n";
    for (const auto& word : words) text += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    return text;
}

TEST(command_reader, reads_lines_as_valkey_cli_does) {
    const auto found =
        read("SET a b\n\n  \t \r\nset  'it\\'s \\n' \"\\x41\\xfF\\n\\\\\\\"\\$\\ \\/\"\r\nfoo\"bar\" x'y'\nGET \"\"");
    EXPECT_EQ(found.commands,
              (std::vector<command_words>{
                  {"SET", "a", "b"}, {"set", "it's \\n", "A\xff\n\\\"$ /"}, {"foobar", "xy"}, {"GET", ""}}));
    EXPECT_EQ(found.begins, (std::vector<std::uint64_t>{0, 15, 55, 69}));
    EXPECT_EQ(found.lines, (std::vector<std::uint64_t>{1, 4, 5, 6}));
    EXPECT_EQ(found.flaw, "");
    EXPECT_EQ(read("GET \x01x\x80\n").commands, (std::vector<command_words>{{"GET", "\x01x\x80"}}));
    EXPECT_EQ(read("").commands.size(), 0U);
    EXPECT_EQ(read("\r\n\n").end, 3U);
}

TEST(command_reader, reads_arrays_with_any_bytes) {
    const command_words odd{"SET", "", "\r\n*1\r\n$4\r\nPING\r\n\0\xff"s};
    const auto found = read(resp(odd) + "\r\n" + resp({"PING"}) + "GET a\n" + resp({"GET", "b"}));
    EXPECT_EQ(found.commands, (std::vector<command_words>{odd, {"PING"}, {"GET", "a"}, {"GET", "b"}}));
    EXPECT_EQ(found.lines, (std::vector<std::uint64_t>{1, 13, 16, 17}));
}

TEST(command_reader, does_not_care_where_its_input_is_cut) {
    const std::string input = resp({"SET", "k", std::string(300, 'x') + "\r\n"}) + "SET \"a b\" 'c'\r\n\n" +
                              resp({"GET", "\0\n"s}) + "GET \\x\nPING";
    const auto whole = read(input);
    EXPECT_EQ(whole.commands.size(), 5U);
    EXPECT_EQ(whole.end, input.size());
    for (std::size_t at = 1; at < input.size(); ++at) EXPECT_EQ(read(input, at, input.size()), whole) << at;
    for (const std::size_t piece : {1U, 2U, 3U, 7U}) EXPECT_EQ(read(input, piece, piece), whole) << piece;
}

// Only a line, which its end completes, can lack its end.
TEST(command_reader, notices_an_array_without_its_end) {
    const std::string before = "PING\n";
    const std::string array = resp({"SET", "k", "value"});
    for (std::size_t size = 1; size < array.size(); ++size) {
        const auto found = read(before + array.substr(0, size));
        EXPECT_EQ(found.flaw, "line 2, byte 5: the input ends within this command") << size;
        EXPECT_EQ(found.commands.size(), 1U);
        EXPECT_EQ(found.end, 5U) << "what was not given is not done with";
    }
}

TEST(command_reader, says_what_is_wrong_and_where) {
    EXPECT_EQ(flaw_of("PING\nSET \"a b\n"), "line 2, byte 9: this quote is not closed");
    EXPECT_EQ(flaw_of("SET 'a\\'"), "line 1, byte 4: this quote is not closed");
    EXPECT_EQ(flaw_of("SET \"a\"b\n"), "line 1, byte 7: the closing quote is followed by 'b', not by a space");
    EXPECT_EQ(flaw_of("*0\r\n"), "line 1, byte 0: this command is empty");
    EXPECT_EQ(flaw_of("*-1\r\n"), "line 1, byte 0: expected a number and CR LF after '*'");
    EXPECT_EQ(flaw_of("*\r\n"), "line 1, byte 0: expected a number and CR LF after '*'");
    EXPECT_EQ(flaw_of("*1x\r\n"), "line 1, byte 0: expected a number and CR LF after '*'");
    EXPECT_EQ(flaw_of("*1\n$4\nPING\n"),
              "line 1, byte 0: expected CR LF after '*' and its number: the line ends of this file were changed, "
              "which breaks RESP arrays");
    EXPECT_EQ(flaw_of("*1\r$4\rPING\r"), flaw_of("*1\n"));
    EXPECT_EQ(flaw_of("*1\r\r\n$4\r\r\nPING\r\r\n"), flaw_of("*1\n"));
    EXPECT_EQ(flaw_of("*" + std::string(100, '0')), "line 1, byte 0: expected a number and CR LF after '*'");
    EXPECT_EQ(flaw_of("*1\r\n+PING\r\n"), "line 2, byte 4: expected '$', found '+'");
    EXPECT_EQ(flaw_of("*1\r\n$-1\r\n"), "line 2, byte 4: expected a number and CR LF after '$'");
    EXPECT_EQ(flaw_of("*1\r\n$3\r\nPING\r\n"),
              "line 3, byte 11: expected CR LF after a word of 3 bytes: the file may have been edited or converted as "
              "text");
    EXPECT_EQ(flaw_of("*2\r\n$3\r\nGET\r\n\xff"), "line 4, byte 13: expected '$', found byte 0xff");
}

TEST(command_reader, refuses_huge_lengths_without_room_for_them) {
    EXPECT_EQ(flaw_of("*2147483648\r\n"), "line 1, byte 0: 2147483648 words exceed the limit of 2147483647");
    EXPECT_EQ(flaw_of("*99999999999999999999\r\n"),
              "line 1, byte 0: 99999999999999999999 words exceed the limit of 2147483647");
    EXPECT_EQ(flaw_of("*1\r\n$536870913\r\n"),
              "line 2, byte 4: 536870913 bytes exceed the limit of 536870912 (proto-max-bulk-len of the server)");

    // What is allowed is announced and does not come.
    std::string_view input = "*2147483647\r\n$536870912\r\nSET";
    command_reader reader;
    feed(reader, input, input.size());
    EXPECT_EQ(reader.next(), status::more);
    EXPECT_LT(reader.room().size(), 1'000'000U);

    const command_reader::limits low{.words = 3, .word_bytes = 10, .command_bytes = 40};
    EXPECT_EQ(read("SET k 0123456789\n" + resp({"SET", "k", "0123456789"}), low).commands.size(), 2U);
    EXPECT_EQ(flaw_of("SET k v NX\n", low), "line 1, byte 8: this line has more than 3 words");
    EXPECT_EQ(flaw_of("SET k 0123456789a\n", low), "line 1, byte 6: this word is longer than 10 bytes");
    EXPECT_EQ(flaw_of("\nSET" + std::string(38, ' ') + "\n", low), "line 2, byte 1: this line is longer than 40 bytes");
    EXPECT_EQ(flaw_of(resp({"0123456789", "0123456789", "0123456789"}), low),
              "line 1, byte 0: this command is longer than 40 bytes");
}

TEST(command_reader, asks_what_is_allowed_when_more_comes) {
    int asked = 0;
    const auto ask = [&] {
        ++asked;
        return command_reader::limits{.words = 3, .word_bytes = 20, .command_bytes = 100};
    };
    const auto last_of = [&](const std::string& text) {
        command_reader reader{{.words = 3, .word_bytes = 10, .command_bytes = 100}, ask};
        std::string_view input = text;
        auto found = status::command;
        while (found == status::command) found = next(reader, input);
        return found == status::end ? std::string{} : reader.flaw().what;
    };
    EXPECT_EQ(last_of("SET k 0123456789\n"), "");
    EXPECT_EQ(asked, 0);
    EXPECT_EQ(last_of("SET k 0123456789a\n" + resp({"SET", "k", "0123456789ab"})), "");
    EXPECT_EQ(asked, 1);
    EXPECT_EQ(last_of("SET k 0123456789a\nSET k 012345678901234567890\n"), "this word is longer than 20 bytes");
    EXPECT_EQ(asked, 2);
}

TEST(command_reader, gives_its_memory_away_with_a_command) {
    for (const std::string& value : {std::string{"v"}, std::string(3'000'000, 'v')}) {
        const std::string text = "GET a\nSET k " + value + "\n" + resp({"SET", "k", value}) + "GET b\n";
        std::string_view input = text;
        command_reader reader;
        EXPECT_EQ(next(reader, input), status::command);
        for (int i = 0; i < 2; ++i) {
            EXPECT_EQ(next(reader, input), status::command);
            std::vector<std::string_view> words{reader.words().begin(), reader.words().end()};
            const encoded_command made{reader.give_memory(), words};
            EXPECT_EQ(made.bytes(), resp({"SET", "k", value}));
        }
        EXPECT_EQ(next(reader, input), status::command);
        EXPECT_EQ(reader.words().back(), "b");
        EXPECT_EQ(reader.end().byte, text.size());
        EXPECT_EQ(next(reader, input), status::end);
    }
}

TEST(command_reader, grows_for_a_long_command_and_shrinks_again) {
    const std::string value(5'000'000, 'v');
    const std::string input = resp({"SET", "k", value}) + "SET k " + value + "\nPING\n";
    const auto whole = read(input, 65'536, 65'536);
    ASSERT_EQ(whole.commands.size(), 3U);
    EXPECT_EQ(whole.commands[0], (command_words{"SET", "k", value}));
    EXPECT_EQ(whole.commands[1], whole.commands[0]);
    EXPECT_EQ(whole.commands[2], command_words{"PING"});

    command_reader reader;
    std::string_view left = input;
    std::size_t largest = 0;
    for (auto found = reader.next(); !left.empty() || found == status::command; found = reader.next()) {
        if (found == status::more) feed(reader, left, 65'536);
        largest = std::max(largest, reader.room().size());
    }
    EXPECT_GT(largest, 1'000'000U);
    EXPECT_LT(reader.room().size(), 200'000U);
}

// The same text as an editor saves it that was told to use UTF-16.
std::string utf16(std::u16string_view text, bool big_endian, bool mark) {
    std::string out;
    const auto put = [&](char16_t unit) {
        const std::string bytes{static_cast<char>(unit & 0xff), static_cast<char>(unit >> 8U)};
        out += big_endian ? std::string{bytes.rbegin(), bytes.rend()} : bytes;
    };
    if (mark) put(0xfeff);
    for (const char16_t unit : text) put(unit);
    return out;
}

// Everything a reader finds, wherever its input is cut.
readings read_anyhow(std::string_view input) {
    const auto whole = read(input);
    for (std::size_t at = 1; at < input.size(); ++at) EXPECT_EQ(read(input, at, input.size()), whole) << at;
    EXPECT_EQ(read(input, 1, 1), whole);
    return whole;
}

const std::vector<command_words> two_commands{{"SET", "a", "1"}, {"SET", "b", "2"}};

TEST(command_reader, reads_any_ends_of_lines) {
    for (const std::string end : {"\n", "\r\n", "\r"}) {
        const auto found = read_anyhow(("SET a 1" + end).append("SET b 2").append(end));
        EXPECT_EQ(found.commands, two_commands);
        EXPECT_EQ(found.lines, (std::vector<std::uint64_t>{1, 2}));
        EXPECT_EQ(found.end, 14 + 2 * end.size());
    }
    EXPECT_EQ(read_anyhow("SET a 1\r\r\nSET b 2").commands, two_commands) << "converted twice";
}

TEST(command_reader, keeps_a_quoted_carriage_return) {
    const std::vector<command_words> expected{{"SET", "k", "x\ry\"\r", "it's\r"}, {"GET", "k"}};
    EXPECT_EQ(read_anyhow("SET k \"x\ry\\\"\r\" 'it\\'s\r'\rGET k\r").commands, expected);
}

TEST(command_reader, skips_comments) {
    const auto found = read_anyhow("# don't run this \"twice\nSET a 1\r\n  #SET a 2\r#\n#TS:1700000000\r\n" +
                                   resp({"SET", "b", "2"}) + "# the end");
    EXPECT_EQ(found.commands, two_commands);
    EXPECT_EQ(found.lines, (std::vector<std::uint64_t>{2, 6}));
    EXPECT_EQ(read("SET a #1 # 2\n").commands, (std::vector<command_words>{{"SET", "a", "#1", "#", "2"}}));
}

TEST(command_reader, passes_byte_order_marks) {
    const std::string mark = "\xef\xbb\xbf";
    EXPECT_EQ(read_anyhow(mark + "SET a 1\n" + mark + "SET b 2\n").commands, two_commands) << "two files in one";
    EXPECT_EQ(read_anyhow("SET a 1\n" + mark + mark + "SET b 2\n").commands, two_commands) << "an empty one between";
    const auto arrays = read_anyhow(mark + resp({"SET", "a", "1"}) + mark + resp({"SET", "b", "2"}));
    EXPECT_EQ(arrays.commands, two_commands);
    EXPECT_EQ(arrays.begins.front(), 3U);
    EXPECT_EQ(read(mark).commands.size(), 0U);
    EXPECT_EQ(read("SET a \"" + mark + "\"\n").commands, (std::vector<command_words>{{"SET", "a", mark}}));
}

TEST(command_reader, refuses_files_that_were_joined_without_a_line_end) {
    for (const std::string last : {"RPUSH l a", "RPUSH l a ", "RPUSH l \"a\"", "# the end", "  "}) {
        const std::string text = "PING\n" + last + "\ufeffRPUSH l b\n";
        EXPECT_EQ(flaw_of(text), "line 2, byte " + std::to_string(5 + last.size()) + ": " + cli::mark_within_line);
        const auto wide = read_anyhow(in_units_of(2, false, "\ufeff" + text));
        EXPECT_TRUE(wide.flaw.ends_with(cli::mark_within_line)) << last;
        EXPECT_EQ(wide.commands.size(), 1U);
    }
}

TEST(command_reader, refuses_utf8_after_utf16) {
    for (const bool big_endian : {false, true}) {
        for (const std::string last : {"RPUSH l a", "RPUSH l a\r\n", "# the end"}) {
            const auto wide = in_units_of(2, big_endian, "\ufeffPING\n" + last);
            for (const std::string more : {"SET b 2\n", "SET b 22\n", "ping\r\n", "SET z \u00fc\n"}) {
                const auto found = read_anyhow(wide + more);
                EXPECT_NE(found.flaw.find("UTF-8 seems to be appended"), std::string::npos) << last << more;
                EXPECT_EQ(found.commands.size(), last.ends_with('\n') ? 2U : 1U);
            }
        }
        // The bytes of the first three values include letters and white space of ASCII.
        for (const std::string value : {"\u4e0a\u6d77", "\u6570\u636e\u4e0d\u5b58\u5728", "\u6570\u636e\u5220\u9664",
                                        "\u5317\u4eac", "\u041c\u043e\u0441\u043a\u0432\u0430"}) {
            EXPECT_EQ(read_anyhow(in_units_of(2, big_endian, "\ufeffSET city " + value)).commands,
                      (std::vector<command_words>{{"SET", "city", value}}));
        }
    }
}

TEST(command_reader, refuses_an_unknown_escape_before_a_letter_or_digit) {
    EXPECT_EQ(flaw_of("PING\nSET p \"D:\\data\"\n"),
              R"(line 2, byte 14: a backslash before 'd' is no escape: write \\ for a backslash, \xHH for a byte, and )"
              "other characters as they are");
    for (const std::string rest : {"u00eb", "0", "101", "f", "N", "x", "x4", "x4g", "x-1", "X41", "\u00dcbung"}) {
        EXPECT_NE(flaw_of("SET k \"\\" + rest + "\"").find("is no escape"), std::string::npos) << rest;
        EXPECT_NE(flaw_of("\"SET k \"\"\\" + rest + "\"\"\"").find("is no escape"), std::string::npos) << rest;
        for (const std::string quote : {"'", ""}) {
            EXPECT_EQ(read(("SET k " + quote).append("\\").append(rest).append(quote)).commands,
                      (std::vector<command_words>{{"SET", "k", "\\" + rest}}));
        }
    }
}

TEST(command_reader, refuses_words_that_only_typographic_quotes_hold_together) {
    for (const std::string words :
         {"\u201ca b\u201d", "\u201ca b\u201d,", "\u2018it\u2019s a b\u2019 c", "\u201e a \u201c"}) {
        EXPECT_EQ(flaw_of("RPUSH l " + words),
                  R"(line 1, byte 8: typographic quotes do not keep words together: use "straight quotes")");
    }
    for (const std::string words :
         {"\u201ca\u201d \u201cb\u201d", "\"\u201ca b\u201d\"", "\u2019tis dogs", "a\u2019 b\u2019"})
        EXPECT_EQ(flaw_of("RPUSH l " + words), "") << words;
}

std::string random_word(std::mt19937& random) {
    static const std::vector<std::string> awkward{"\\", "\"", "'", " ", "\r",     "\n",    "x",
                                                  "n",  "4",  "#", "*", "\ufeff", "\u201c"};
    std::string word;
    for (auto left = random() % 8; left != 0; --left) {
        word += random() % 4 == 0 ? std::string(1, static_cast<char>(random())) : awkward[random() % awkward.size()];
    }
    return word;
}

TEST(command_reader, reads_back_any_words_that_the_program_has_quoted) {
    for (std::uint32_t seed = 0; seed < 200; ++seed) {
        std::mt19937 random{seed};
        std::vector<command_words> commands(5, {"RPUSH"});
        std::string text;
        for (auto& words : commands) {
            std::string line = words[0];
            for (int i = 0; i < 3; ++i) line += " " + cli::quoted_text(words.emplace_back(random_word(random)));
            text += random() % 2 == 0 ? line : "\"" + replaced(line, "\"", "\"\"") + "\"";
            text += random() % 2 == 0 ? "\n" : "\r\n";
        }
        for (const auto& saved : {text, in_units_of(2, seed % 2 == 0, "\ufeff" + text)}) {
            const auto found = read(saved, 1 + random() % 9, 1 + random() % 64);
            ASSERT_EQ(found.flaw, "") << "seed " << seed << ": " << text;
            ASSERT_EQ(found.commands, commands) << "seed " << seed << ": " << text;
        }
    }
}

TEST(command_reader, converts_text_by_its_mark) {
    const std::vector<command_words> expected{{"SET", "a", "\u00e9\u20ac\U0001f600"}, {"GET", "a"}};
    for (const bool big_endian : {false, true}) {
        const auto input = utf16(u"SET a \"\u00e9\u20ac\U0001f600\"\r\nGET a\r\n", big_endian, true);
        const auto found = read_anyhow(input);
        EXPECT_EQ(found.commands, expected);
        EXPECT_EQ(found.lines, (std::vector<std::uint64_t>{1, 2}));
        EXPECT_EQ(found.begins.back(), input.size() - 14) << "in bytes of the input";
        EXPECT_EQ(found.end, input.size());

        const auto utf32 = in_units_of(4, big_endian, "\ufeffSET a \u00e9\u20ac\nGET a\n");
        EXPECT_EQ(read_anyhow(utf32).commands,
                  (std::vector<command_words>{{"SET", "a", "\u00e9\u20ac"}, {"GET", "a"}}));
        EXPECT_EQ(read(utf32).end, utf32.size());
        EXPECT_EQ(read_anyhow(utf16(u"", big_endian, true)).end, 2U);
    }
    std::u16string many;
    for (int i = 0; i < 50'000; ++i) many += u"SET \u20ac\u20ac 1\n";
    EXPECT_EQ(read(utf16(many, false, true), 100'000, 100'000).commands.size(), 50'000U);
    const std::u16string growing(100'000, u'\u20ac');
    EXPECT_EQ(read(utf16(growing, true, true), 200'002, 200'002).commands.at(0).at(0).size(), 300'000U);
}

TEST(command_reader, returns_a_converted_command_before_the_input_ends) {
    command_reader reader;
    const auto bytes = utf16(u"PING\n", false, true);
    std::string_view input = bytes;
    feed(reader, input, input.size());
    EXPECT_EQ(reader.next(), status::command);
    EXPECT_EQ(reader.next(), status::more);
}

TEST(command_reader, keeps_bytes_that_only_begin_like_a_mark) {
    EXPECT_EQ(read_anyhow("\xff").commands, (std::vector<command_words>{{"\xff"}}));
    EXPECT_EQ(read_anyhow("\xfe a\n").commands, (std::vector<command_words>{{"\xfe", "a"}}));
    const command_words binary{"SET", "\xff\xfe", "a\0b\0"s};
    EXPECT_EQ(read_anyhow(resp(binary)).commands, std::vector<command_words>{binary});
}

TEST(command_reader, says_where_an_encoding_is_wrong) {
    const auto half = utf16(u"SET a 1\nSET b 2\n", false, true);
    EXPECT_EQ(flaw_of(half.substr(0, half.size() - 1)),
              "line 2, byte 32: the input ends within a character of UTF-16LE; get a complete copy, or remove what was "
              "appended in another encoding");
    for (const char16_t half_of_a_pair : {char16_t{0xd83d}, char16_t{0xde00}}) {
        const auto input = utf16(u"PING\nSET a "s + half_of_a_pair + u"x\n", true, true);
        EXPECT_EQ(flaw_of(input),
                  "line 2, byte 24: this is no character of UTF-16BE, which the byte-order mark announces; correct it, "
                  "or save the file as UTF-8");
        EXPECT_EQ(read_anyhow(input).commands, (std::vector<command_words>{{"PING"}}));
    }
}

TEST(command_reader, refuses_zero_bytes_outside_of_the_words_of_an_array) {
    const std::string zeros = ": this line has zero bytes; if it is in UTF-16, save it as UTF-8";
    const std::string in_line = zeros + R"(; in a value, write such a byte as "\x00")";
    EXPECT_EQ(flaw_of(utf16(u"SET a 1\r\n", false, false)), "line 1, byte 1" + in_line);
    EXPECT_EQ(flaw_of(utf16(u"# a\nSET a 1\n", true, false)), "line 1, byte 0" + in_line);
    EXPECT_EQ(flaw_of("SET a 1\n" + utf16(u"SET b 2\r\n", false, false)), "line 2, byte 9" + in_line);
    EXPECT_EQ(flaw_of(utf16(u"*1\r\n$4\r\nPING\r\n", false, false)), "line 1, byte 0" + zeros);
}

using doubts = std::map<cli::line_doubt, std::uint64_t>;

doubts doubts_about(std::string_view input) {
    command_reader reader;
    feed(reader, input, input.size());
    reader.end_input();
    while (reader.next() == status::command) continue;
    return reader.doubts().found();
}

TEST(command_reader, notices_lines_in_the_code_page_of_a_computer) {
    const auto first = [](std::uint64_t line) { return doubts{{cli::line_doubt::code_page, line}}; };
    EXPECT_EQ(doubts_about("SET a 1\nSET city Z\xfcrich\nSET b \x80\n"), first(2));
    EXPECT_EQ(doubts_about("SET a \xed\xa0\x80\n"), first(1)) << "a surrogate";
    EXPECT_EQ(doubts_about("SET a \xe0\x80\x80\n"), first(1)) << "an overlong form";
    EXPECT_EQ(doubts_about("SET city Z\xc3\xbcrich\nSET b \xe2\x82\xac \xf0\x9f\x98\x80\n"), doubts{});
    EXPECT_EQ(doubts_about(resp({"SET", "city", "Z\xfcrich"}) + "SET b \"\\xfc\"\n"), doubts{});
    EXPECT_EQ(doubts_about("# Z\xfcrich\n"), doubts{});
}

TEST(command_reader, notices_what_only_looks_like_quotes_and_blanks) {
    const doubts first{{cli::line_doubt::typographic, 1}};
    for (const std::string line : {"RPUSH l \xe2\x80\x9c\x61 b\xe2\x80\x9d", "RPUSH l \xe2\x80\x98\x61 b\xe2\x80\x99",
                                   "RPUSH l \xe2\x80\x9e\x61 b\xe2\x80\x9c", "RPUSH l a\xc2\xa0\x62",
                                   "RPUSH l \"x\" a\xe2\x80\xaf\x62", "SET\u3000k\u3000v"}) {
        EXPECT_EQ(doubts_about(line), first) << line;
    }
    for (const std::string line :
         {"SET a it\xe2\x80\x99s", "SET a \"\xe2\x80\x9cTo be\xe2\x80\x9d\xc2\xa0!\"",
          "SET a 'it\\'s \xe2\x80\x98so\xe2\x80\x99'", "SET a \xe2\x80\xa6", "SET a \xc3\xa0"}) {
        EXPECT_EQ(doubts_about(line), doubts{}) << line;
    }
}

TEST(command_reader, notices_separators_at_the_ends_of_all_lines) {
    const auto first = [](std::uint64_t line) { return doubts{{cli::line_doubt::separators, line}}; };
    EXPECT_EQ(doubts_about("# sheet\nSET a 1,\n\nSET b 2, \r\n"), first(2));
    EXPECT_EQ(doubts_about("SET a 1;\nSET b \"2\";\n"), first(1)) << "also if it cannot be read";
    for (const std::string text :
         {"SET a 1,\n", "SET a 1,\nSET b 2\n", "SET a 1,\nSET b 2;\n", "SET a 1\nSET b 2,\n"}) {
        EXPECT_EQ(doubts_about(text), doubts{}) << text;
    }
    EXPECT_EQ(doubts_about("SET a 1,\n" + resp({"SET", "b", "2"}) + "SET c 3,\n"), doubts{});
}

TEST(command_reader, takes_lines_out_of_the_cells_of_a_spreadsheet) {
    EXPECT_EQ(
        read_anyhow("\"\"\r\n\"#old\"\r\n\"SET a \"\"1\"\"\"\r\n\"# old, \"\"new\"\"\"\r\n  \"SET b 2\" \r\n").commands,
        two_commands);
    EXPECT_EQ(read("\"SET a \"\"x \\\"\"y\\\"\" \\x41\"\"\"\n").commands,
              (std::vector<command_words>{{"SET", "a", "x \"y\" A"}}));
    EXPECT_EQ(read("\"SET\" \"a\" \"1\"\n\"PING\"\n\"SET\" a \"\"\n").commands,
              (std::vector<command_words>{{"SET", "a", "1"}, {"PING"}, {"SET", "a", ""}}))
        << "usual quotes";
    EXPECT_EQ(flaw_of("PING\nSET a \"x\"\"y\"\n"),
              "line 2, byte 13: a quote within quotes needs a backslash before it");
    EXPECT_EQ(flaw_of("PING\n\"SET a \"\"x\"\"y\"\n"),
              "line 2, byte 5: the closing quote is followed by 'y', not by a space");
}

TEST(command_reader, knows_a_snapshot) {
    const std::string why = "line 1, byte 0: this is a snapshot (RDB), which has data instead of commands";
    EXPECT_EQ(flaw_of("REDIS0011\xfa\x09valkey-ver").substr(0, why.size()), why);
    EXPECT_EQ(flaw_of("VALKEY080\xfa\x09valkey-ver").substr(0, why.size()), why);
    EXPECT_EQ(read("REDIS and more\n").commands.size(), 1U);
}

}  // namespace
}  // namespace valkeyxx::testing::command_reader_test
