// When a look-up of a host name may begin.
#include "io/lookup_turns.hpp"

#include <gtest/gtest.h>

#include <string>

namespace valkeyxx::io::lookup_turns_test {
namespace {

using namespace std::chrono_literals;

constexpr lookup_turns::time_point start{1000s};

TEST(lookup_turns, repeat_a_slow_lookup_a_few_times) {
    lookup_turns turns;
    const auto first = turns.begin("a", start);
    EXPECT_FALSE(turns.needs_another("a", start + 10ms));
    EXPECT_TRUE(turns.needs_another("b", start + 10ms));
    EXPECT_FALSE(turns.has_successor(first));
    for (const auto later : {1s, 2s, 3s}) {
        ASSERT_TRUE(turns.needs_another("a", start + later));
        EXPECT_FALSE(turns.has_successor(turns.begin("a", start + later)));
    }
    EXPECT_TRUE(turns.has_successor(first));
    EXPECT_FALSE(turns.needs_another("a", start + 1h));
    turns.end(first);
    EXPECT_TRUE(turns.needs_another("a", start + 1h));
}

TEST(lookup_turns, leave_room_beside_slow_lookups_up_to_a_limit) {
    lookup_turns turns;
    std::size_t begun = 0;
    while (turns.has_room()) turns.begin(std::to_string(begun++), start);
    EXPECT_EQ(begun, lookup_turns::most_in_all);
}

}  // namespace
}  // namespace valkeyxx::io::lookup_turns_test
