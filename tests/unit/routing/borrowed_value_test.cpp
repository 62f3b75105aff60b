#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <valkeyxx/borrowed.hpp>
#include <valkeyxx/pipeline.hpp>

namespace valkeyxx::routing::borrowed_value_test {
namespace {

using namespace std::literals;
namespace cmd = commands;

static_assert(std::is_constructible_v<borrowed, std::string&> && !std::is_constructible_v<borrowed, std::string>);
static_assert(std::is_constructible_v<borrowed, std::vector<char>&> &&
              !std::is_constructible_v<borrowed, std::vector<char>>);
static_assert(std::is_constructible_v<borrowed, std::vector<std::byte>&> &&
              !std::is_constructible_v<borrowed, std::vector<std::byte>>);
static_assert(std::is_constructible_v<borrowed, std::span<char>> &&
              std::is_constructible_v<borrowed, std::string_view>);
static_assert(!std::is_constructible_v<borrowed, char (&)[8]> &&
              !std::is_constructible_v<borrowed, std::array<char, 8>>);

template <class R>
void expect_same(const command<R>& referring, const command<R>& copying) {
    std::string room;
    const encoded_command& c = referring.encoded();
    EXPECT_EQ(detail::whole_request(c.bytes(), c.memory(), room), copying.encoded().bytes());
    EXPECT_EQ(c.facts().slot, copying.encoded().facts().slot);
    EXPECT_EQ(c.facts().repeatable, copying.encoded().facts().repeatable) << c.name();
    pipeline one;
    one.add(referring);
    EXPECT_EQ(one.bytes(), copying.encoded().bytes().size());
}

TEST(a_borrowed_value, gives_the_same_request_as_a_copied_one) {
    for (const std::size_t size : {0U, 1U, 9U, 10U, 99U, 100U, 100'000U}) {
        const std::string text(size, 'v');
        const borrowed bytes{text};
        expect_same(cmd::set("", bytes), cmd::set("", text));
        expect_same(cmd::set("k", bytes, 5s), cmd::set("k", text, 5s));
        expect_same(cmd::set("k", bytes, {.expiry = 5s}), cmd::set("k", text, {.expiry = 5s}));
        expect_same(cmd::hset("k", "", bytes), cmd::hset("k", "", text));
        expect_same(cmd::setrange("k", 7, bytes), cmd::setrange("k", 7, text));
        expect_same(raw<std::int64_t>("APPEND", "k", bytes).exactly_once("n", 1h),
                    cmd::append("k", text).exactly_once("n", 1h));
        expect_same(raw("rpush", "k", "", bytes, 3), raw("rpush", "k", "", text, 3));
    }
    expect_same(raw("SET", "k", "v", borrowed{"NX"sv}), raw("SET", "k", "v", "NX"));
}

TEST(a_borrowed_value, is_refused_where_the_client_has_to_read_it) {
    const borrowed bytes{"v"sv};
    EXPECT_THROW(static_cast<void>(raw("SET", bytes, "v")), exception);
    EXPECT_THROW(static_cast<void>(raw("MSET", "k", bytes)), exception);
    EXPECT_THROW(static_cast<void>(raw("HGET", "k", bytes)), exception);
    EXPECT_THROW(static_cast<void>(raw("BLPOP", "k", bytes)), exception);
    EXPECT_THROW(static_cast<void>(raw("EVAL", "return 1", 0, bytes)), exception);
    EXPECT_THROW(static_cast<void>(raw("UNKNOWN", "k", bytes)), exception);
}

TEST(a_command_with_a_buffer, is_never_plain_whatever_options_follow) {
    std::array<char, 8> buffer{};
    const auto filling = cmd::get("k").into(buffer);
    for (const auto& c : {filling, filling.cached(1s).at_most_stale(0s), filling.at_most_stale(0s).cached(1s),
                          raw("MEMORY", "USAGE", "k").into(buffer).cached(1s)}) {
        EXPECT_FALSE(detail::is_plain(c.encoded().facts(), c.encoded().options()));
        EXPECT_NE(c.encoded().memory(), nullptr);
    }
}

}  // namespace
}  // namespace valkeyxx::routing::borrowed_value_test
