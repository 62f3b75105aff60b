// Which cached reads have to wait for writes in progress.
#include "features/caching/open_writes.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstddef>
#include <deque>
#include <string>
#include <utility>

namespace valkeyxx::features::open_writes_test {
namespace {

struct writes_in_progress : ::testing::Test {
    const void* begin(command<value> write) {
        const encoded_command& kept = commands.emplace_back(std::move(write)).encoded();
        writes.add(&kept, kept.facts(), kept.bytes(), true);
        return &kept;
    }
    bool reach(const std::string& key) {
        const auto read = raw("GET", key);
        return writes.reach(read.encoded().facts(), read.encoded().bytes());
    }

    std::deque<command<value>> commands;
    open_writes writes;
};

TEST_F(writes_in_progress, reach_a_key_until_the_last_one_ends) {
    const void* const first = begin(raw("SET", "a", "1"));
    EXPECT_TRUE(reach("a"));
    const void* const second = begin(raw("DEL", "a", "b"));
    writes.remove(first);
    EXPECT_TRUE(reach("a"));
    EXPECT_FALSE(reach("c"));
    writes.remove(second);
    writes.remove(second);
    EXPECT_FALSE(reach("a"));
}

TEST_F(writes_in_progress, may_end_in_any_order_before_a_read) {
    std::deque<const void*> all;
    for (int i = 0; i < 10'000; ++i) all.push_back(begin(raw("INCR", std::to_string(i))));
    for (std::size_t i = all.size(); i != 0; i -= 2) writes.remove(all[i - 1]);
    for (int i = 0; i < 10'000; ++i) ASSERT_EQ(reach(std::to_string(i)), i % 2 == 0);
}

TEST_F(writes_in_progress, reach_every_key_with_a_script_of_the_user) {
    const void* const call = begin(raw("EVAL", "return 1", 1, "a"));
    EXPECT_TRUE(reach("b"));
    writes.remove(call);
    EXPECT_FALSE(reach("b"));
}

TEST_F(writes_in_progress, reach_the_keys_of_each_command_of_a_group) {
    const std::array group{raw("INCR", "a"), raw("INCR", "b")};
    writes.add_group(&group, std::array{group[0].encoded().bytes(), group[1].encoded().bytes()});
    EXPECT_TRUE(reach("b"));
    EXPECT_FALSE(reach("c"));
    writes.remove(&group);
    EXPECT_FALSE(reach("b"));
}

}  // namespace
}  // namespace valkeyxx::features::open_writes_test
