// Ranges in a set of slots.
#include "routing/slot_set.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>

namespace valkeyxx::routing::slot_set_test {
namespace {

TEST(slot_set, a_range_has_exactly_its_slots) {
    constexpr std::array<std::uint16_t, 8> bounds{0, 1, 62, 63, 64, 65, 200, slot_count - 1};
    for (const std::uint16_t first : bounds) {
        for (const std::uint16_t last : bounds) {
            slot_set at_once = slot_set::of(7);
            slot_set one_by_one = at_once;
            at_once.insert(first, last);
            for (std::uint16_t slot = first; slot <= last; ++slot) one_by_one.insert(slot);
            EXPECT_TRUE(at_once == one_by_one) << first << " to " << last;
        }
    }
}

}  // namespace
}  // namespace valkeyxx::routing::slot_set_test
