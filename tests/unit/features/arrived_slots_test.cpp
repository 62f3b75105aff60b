// Which replies to CLUSTER NODES show that keys can have come to a primary after FLUSHALL.
#include "features/membership/arrived_slots.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "support/wire.hpp"

namespace valkeyxx::features::arrived_slots_test {
namespace {

// For the node with this ID, which lists these slots as its own.
std::optional<std::uint16_t> arrived_at(const std::string& id, const std::string& own) {
    const shard_map before{{{.primary = {.id = "a", .address = {"10.0.0.1", 1}},
                             .replicas = {{.id = "r", .address = {"10.0.0.3", 1}}},
                             .slots = {{0, 99}}},
                            {.primary = {.id = "b", .address = {"10.0.0.2", 1}}, .slots = {{100, slot_count - 1}}}}};
    const std::string nodes = "x 10.0.0.9:1@2 master - 0 0 1 connected 200\n" + id +
                              " 10.0.0.1:1@2 myself,master - 0 0 1 connected " + own + "\n";
    return arrived_slot(testing::reply_from(testing::bulk(nodes)), before);
}

TEST(arrived_slots, are_those_that_a_node_imports_or_has_gained) {
    EXPECT_EQ(arrived_at("a", "0-99 [100-<-b]"), 100);
    EXPECT_EQ(arrived_at("a", "0-99 16383"), 16383);
    EXPECT_EQ(arrived_at("new", "7"), 7);
}

TEST(arrived_slots, are_not_those_that_leave_or_that_a_promoted_replica_has) {
    EXPECT_EQ(arrived_at("a", "0-99"), std::nullopt);
    EXPECT_EQ(arrived_at("a", "0-50 [7->-b]"), std::nullopt);
    EXPECT_EQ(arrived_at("r", "0-99"), std::nullopt);
}

TEST(arrived_slots, matter_only_at_a_node_with_keys_in_any_database) {
    EXPECT_FALSE(lists_keys("# Keyspace\r\n"));
    EXPECT_TRUE(lists_keys("# Keyspace\r\ndb3:keys=1,expires=0,avg_ttl=0\r\n"));
}

}  // namespace
}  // namespace valkeyxx::features::arrived_slots_test
