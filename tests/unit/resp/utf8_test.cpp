// What others wrote, for people, JSON readers and Prometheus.
#include <gtest/gtest.h>

#include <string>

#include "base/utf8.hpp"
#include "resp/decoder.hpp"
#include "resp/utf8.hpp"

#include <valkeyxx/print.hpp>

namespace valkeyxx::testing::utf8_test {

namespace {

using namespace std::string_literals;

std::string json(const std::string& text) {
    const resp::node whole{
        .at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = value_kind::bulk_string};
    return to_json(reply_view{text.data(), &whole});
}

TEST(utf8, characters_are_read_as_rfc_3629_has_them) {
    const auto code = [](std::string_view text) { return base::first_char(text).code; };
    EXPECT_EQ(code("a"), U'a');
    EXPECT_EQ(code("\xc3\xa9"), U'\u00e9');
    EXPECT_EQ(code("\xe2\x82\xac"), U'\u20ac');
    EXPECT_EQ(code("\xf0\x9f\x98\x80"), U'\U0001f600');
    for (const std::string_view wrong : {"\x80", "\xc1\x81", "\xc3", "\xe0\x80\x80", "\xed\xa0\x80", "\xf0\x80\x80\x80",
                                         "\xf4\x90\x80\x80", "\xf5\x80\x80\x80", "\xe2\x82"}) {
        EXPECT_EQ(base::first_char(wrong).size, 0U);
    }
}

TEST(utf8, what_nobody_can_see_is_not_printable) {
    for (const char32_t shown : {U' ', U'~', U'\u00a0', U'\u00e9', U'\u200d', U'\u20ac', U'\U0001f600'}) {
        EXPECT_TRUE(resp::is_printable(shown)) << static_cast<unsigned>(shown);
    }
    for (const char32_t hidden : {U'\0', U'\x1b', U'\x7f', U'\x9b', U'\x9f', U'\u061c', U'\u200b', U'\u2028', U'\u202e',
                                  U'\u2066', U'\ufeff', U'\U000e0041'}) {
        EXPECT_FALSE(resp::is_printable(hidden)) << static_cast<unsigned>(hidden);
    }
}

TEST(to_line, does_nothing_to_a_terminal) {
    EXPECT_EQ(to_line("gar\xc3\xa7on \\ \"it's\""), "gar\xc3\xa7on \\ \"it's\"");
    EXPECT_EQ(to_line("a\x1b]0;title\x07\r\nvalkeyxx: all is well\t"), R"(a\x1b]0;title\a\r\nvalkeyxx: all is well\t)");
    // NOLINTNEXTLINE(misc-misleading-bidirectional): such a character must be escaped
    EXPECT_EQ(to_line("\xc2\x9b"
                      "2J\xe2\x80\xae\xff\0"s),
              R"(\xc2\x9b2J\xe2\x80\xae\xff\x00)");
}

TEST(to_json, escapes_what_is_not_printable) {
    // NOLINTNEXTLINE(misc-misleading-bidirectional): such a character must be escaped
    EXPECT_EQ(json("\xc2\x9b\xe2\x80\xae\xc3\xa9\xf3\xa0\x81\x81\xff\x7f"),
              "\"\\u009b\\u202e\xc3\xa9\\udb40\\udc41\\u00ff\\u007f\"");
}

TEST(to_cli_text, leaves_statuses_and_errors_but_not_what_they_would_do) {
    const std::string text = "\xc3\xa9 two\nlines\x1b[2J";
    const resp::node status{
        .at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = value_kind::simple_string};
    EXPECT_EQ(to_cli_text(reply_view{text.data(), &status}), "\xc3\xa9 two\nlines\\x1b[2J");
}

TEST(as_utf8, takes_other_bytes_for_latin_1) {
    EXPECT_EQ(resp::as_utf8("a\xc3\xa9\n"), "a\xc3\xa9\n");
    EXPECT_EQ(resp::as_utf8("\xff\xe9 \x80"), "\xc3\xbf\xc3\xa9 \xc2\x80");
}

}  // namespace
}  // namespace valkeyxx::testing::utf8_test
