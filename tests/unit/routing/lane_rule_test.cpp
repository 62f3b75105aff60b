// Which lane gets a command, and when a command has parts in several lanes.
#include "routing/lanes/lane_rule.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::routing::lane_rule_test {
namespace {

constexpr auto first = lane_rule::first;

TEST(lane_rule, gives_each_lane_an_equal_range_of_slots) {
    for (const std::size_t lanes : {1U, 2U, 3U, 4U, 7U, 64U}) {
        const lane_rule rule{lanes, true};
        std::vector<std::size_t> slots(lanes);
        std::size_t last = 0;
        for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
            const std::size_t lane = rule.of(slot);
            ASSERT_LT(lane, lanes);
            ASSERT_GE(lane, last) << "slot " << slot << " is not next to the others of its lane";
            last = lane;
            ++slots[lane];
        }
        for (const std::size_t count : slots) EXPECT_NEAR(static_cast<double>(count), 16384.0 / double(lanes), 1.0);
    }
}

TEST(lane_rule, commands_with_a_slot_go_to_its_lane) {
    const lane_rule rule{4, true};
    const auto lane = rule.of(key_slot("user:1"));
    EXPECT_EQ(rule.of(raw("GET", "user:1").encoded().facts()), lane);
    EXPECT_EQ(rule.of(raw("MGET", "{user:1}a", "{user:1}b").encoded().facts()), lane);
    EXPECT_EQ(rule.of(raw("BLPOP", "user:1", "0").encoded().facts()), lane);
    EXPECT_EQ(rule.of(raw("MODULE.SET", "user:1", "x").encoded().facts()), lane) << "its first argument is its key";
    EXPECT_EQ(rule.of(raw("CLUSTER", "COUNTKEYSINSLOT", "16383").encoded().facts()), 3U);
}

TEST(lane_rule, commands_without_a_slot_go_to_the_first_lane) {
    const lane_rule rule{4, true};
    for (const auto& c : {raw("PING"), raw("FLUSHALL"), raw("CONFIG", "GET", "port"), raw("EVAL", "return 1", "0")}) {
        EXPECT_EQ(rule.of(c.encoded().facts()), first) << c.encoded().name();
    }
}

TEST(lane_rule, commands_that_are_split_have_several_lanes) {
    const lane_rule cluster{4, true};
    const lane_rule server{4, false};
    const auto deletion = raw("DEL", "a", "b");
    EXPECT_EQ(cluster.of(deletion.encoded().facts()), std::nullopt);
    EXPECT_EQ(cluster.of(across_slots(raw("MGET", "a", "b")).encoded().facts()), std::nullopt);
    EXPECT_NE(cluster.of(raw("MGET", "a", "b").encoded().facts()), std::nullopt) << "the client refuses it";
    EXPECT_EQ(server.of(deletion.encoded().facts()), server.of(key_slot("a")));
}

TEST(lane_rule, targets_decide_if_they_name_a_slot_or_nodes) {
    const lane_rule rule{4, true};
    const auto read = raw("GET", "user:1");
    const auto lane_on = [&](const target& to) { return rule.of(read.encoded().facts(), &to); };
    EXPECT_EQ(lane_on(on_primary()), rule.of(key_slot("user:1")));
    EXPECT_EQ(lane_on(on_replica()), rule.of(key_slot("user:1")));
    EXPECT_EQ(lane_on(on_slot(16'383)), 3U);
    EXPECT_EQ(lane_on(on_slot(16'384)), first) << "the client refuses it";
    EXPECT_EQ(lane_on(on_all_nodes()), first);
    EXPECT_EQ(lane_on(on(endpoint{"10.0.0.1", 6379})), first);
}

}  // namespace
}  // namespace valkeyxx::routing::lane_rule_test
