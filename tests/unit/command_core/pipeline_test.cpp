// The list of commands and an unused result; what executing makes of them needs a client.
#include <valkeyxx/pipeline.hpp>

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <type_traits>

#include <valkeyxx/commands.hpp>

namespace valkeyxx::pipeline_test {
namespace {

using namespace commands;

TEST(pipeline, hands_out_typed_places_in_order) {
    pipeline batch;
    EXPECT_TRUE(batch.empty());
    const auto hits = batch.add(incr("hits"));
    const auto name = batch.add(get("user:1"));
    const auto again = batch.add(get("user:1"));
    static_assert(std::is_same_v<decltype(hits), const pipeline::handle<std::int64_t>>);
    static_assert(std::is_same_v<decltype(name), const pipeline::handle<std::optional<std::string>>>);
    EXPECT_EQ(hits.index, 0U);
    EXPECT_EQ(name.index, 1U);
    EXPECT_EQ(again.index, 2U);
    EXPECT_EQ(batch.size(), 3U);
    EXPECT_FALSE(batch.empty());
}

TEST(pipeline, starts_anew_when_cleared) {
    pipeline batch;
    batch.add(incr("a"));
    batch.add(incr("b"));
    batch.clear();
    EXPECT_TRUE(batch.empty());
    EXPECT_EQ(batch.add(incr("c")).index, 0U);
}

TEST(pipeline, is_a_value) {
    pipeline batch;
    batch.add(incr("a"));
    pipeline copy = batch;
    copy.add(incr("b"));
    EXPECT_EQ(batch.size(), 1U);
    EXPECT_EQ(copy.size(), 2U);
    batch = std::move(copy);
    EXPECT_EQ(batch.size(), 2U);
}

TEST(pipeline, keeps_its_bytes_when_they_grow_or_are_copied) {
    const auto text_of = [](const detail::command_bytes& b) { return std::string_view{b.data(), b.size()}; };
    detail::command_bytes bytes;
    detail::command_bytes assigned;
    std::string expected;
    for (std::size_t size = 0; size < 150; ++size) {
        const std::string more(size, static_cast<char>('a' + size % 26));
        const std::string padded = more + std::string(detail::padded_size, '-');
        bytes.reserve(bytes.size() + size);
        bytes.append_in_room(size % 2 == 0 ? more : std::string_view{padded}.substr(0, size), size % 2 != 0);
        expected += more;
        assigned = bytes;
        ASSERT_EQ(text_of(bytes), expected);
        ASSERT_EQ(text_of(assigned), expected);
        ASSERT_EQ(text_of(detail::command_bytes{bytes}), expected);
    }
    const detail::command_bytes moved = std::move(bytes);
    EXPECT_EQ(text_of(moved), expected);
    bytes.reserve(5);  // a pipeline that was moved from is empty
    bytes.append_in_room("again", false);
    EXPECT_EQ(text_of(bytes), "again");
}

TEST(pipeline_result, holds_nothing_before_it_is_used) {
    pipeline_result result;
    EXPECT_EQ(result.size(), 0U);
    EXPECT_TRUE(result.ok());
    EXPECT_NO_THROW(result.throw_first_error());
    EXPECT_EQ(result.first_failed(), std::nullopt);
    pipeline_result moved = std::move(result);
    EXPECT_EQ(moved.size(), 0U);
    result = std::move(moved);
    EXPECT_TRUE(result.ok());
    static_assert(!std::is_copy_constructible_v<pipeline_result>);
}

}  // namespace
}  // namespace valkeyxx::pipeline_test
