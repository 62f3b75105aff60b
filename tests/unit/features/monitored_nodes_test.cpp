// Which nodes a monitor reports of, by its target and the topology.
#include "features/pubsub/monitored_nodes.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace valkeyxx::features::monitored_nodes_test {
namespace {

class monitored : public ::testing::Test {
  protected:
    monitored() {
        routes_.adopt(
            shard_map{{{.primary = {"1", {"a", 1}}, .replicas = {{"11", {"a", 11}}}, .slots = {{0, 7999}}},
                       {.primary = {"2", {"b", 2}}, .replicas = {{"22", {"b", 22}}}, .slots = {{8000, 16383}}}}},
            routes_.tick());
    }
    std::string of(const target& to) {
        EXPECT_TRUE(can_be_monitored(to));
        const auto found = find_monitored_nodes(routes_, to);
        std::string all;
        for (const routing::node_id node : found.nodes) all += routes_.at(node).text() + " ";
        for (const endpoint& node : found.missing) all += "no " + node.text() + " ";
        return all;
    }

    routing::router routes_{1};
};

TEST_F(monitored, are_those_that_the_target_selects) {
    EXPECT_EQ(of(on_all_nodes()), "a:1 b:2 a:11 b:22 ");
    EXPECT_EQ(of(on_all_primaries()), "a:1 b:2 ");
    EXPECT_EQ(of(on_primary()), "a:1 b:2 ");
    EXPECT_EQ(of(on_all_replicas()), "a:11 b:22 ");
    EXPECT_EQ(of(on_slot(9000)), "b:2 ");
    EXPECT_EQ(of(on({"b", 22})), "b:22 ");
    routes_.set_default_node(routes_.intern({"b", 2}));
    EXPECT_EQ(of(on_default_node()), "b:2 ");
}

TEST_F(monitored, nodes_that_are_named_twice_count_once_and_unknown_ones_are_told) {
    EXPECT_EQ(of(on(std::vector<endpoint>{{"a", 1}, {"c", 3}, {"a", 1}})), "a:1 no c:3 ");
}

TEST_F(monitored, a_target_that_changes_by_itself_is_none) {
    EXPECT_FALSE(can_be_monitored(on_random_node()));
    EXPECT_FALSE(can_be_monitored(target{target::where::by_command}));
    EXPECT_FALSE(can_be_monitored(on_slot(16384)));
}

}  // namespace
}  // namespace valkeyxx::features::monitored_nodes_test
