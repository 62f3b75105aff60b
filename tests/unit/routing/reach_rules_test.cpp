// Which commands fail rather than reach fewer nodes than they are meant for.
#include "routing/fanout/reach_rules.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::reach_rules_test {
namespace {

TEST(reach_rules, a_connection_to_the_only_server_serves_every_command) {
    for (const listed_command& each : command_table()) EXPECT_FALSE(needs_other_nodes(each, other_nodes::none));
}

TEST(reach_rules, users_concern_the_replicas_of_any_primary_and_settings_only_those_in_a_cluster) {
    EXPECT_TRUE(needs_other_nodes(info_of(command_id::acl_deluser), other_nodes::replicas));
    EXPECT_FALSE(needs_other_nodes(info_of(command_id::config_set), other_nodes::replicas));
    EXPECT_TRUE(needs_other_nodes(info_of(command_id::config_set), other_nodes::of_cluster));
    EXPECT_FALSE(needs_other_nodes(info_of(command_id::flushall), other_nodes::replicas));
    EXPECT_TRUE(needs_other_nodes(info_of(command_id::flushall), other_nodes::of_cluster));
}

TEST(reach_rules, a_session_in_a_cluster_may_prepare_its_own_node) {
    for (const command_id id : {command_id::ping, command_id::script_load, command_id::script_exists, command_id::info})
        EXPECT_FALSE(needs_other_nodes(info_of(id), other_nodes::of_cluster)) << info_of(id).name;
}

TEST(reach_rules, no_command_with_keys_or_for_several_nodes_needs_a_target) {
    for (const listed_command& each : command_table()) {
        const bool has_its_nodes = !each.keys.empty() || each.reach >= command_reach::shard_channels;
        EXPECT_FALSE(has_its_nodes && may_need_target(each)) << each.name;
    }
}

}  // namespace
}  // namespace valkeyxx::routing::reach_rules_test
