// Each command has a decision on the nodes that it concerns, and that agrees with what the servers say of it.
#include "command_core/reach_table.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string_view>
#include <vector>

#include "command_core/module_table.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::reach_table_test {
namespace {

using enum command_reach;

std::vector<listed_command> with_modules() {
    std::vector<listed_command> all{command_table().begin(), command_table().end()};
    for (std::size_t row = 0; row < module_commands.size(); ++row)
        all.push_back(info_of(static_cast<command_id>(first_module_id + row)));
    return all;
}

TEST(reach_table, decides_on_each_command) {
    for (const listed_command& info : with_modules()) {
        EXPECT_NE(info.reach, undecided) << info.name << ": add it to a row of reach_table.hpp";
        if (info.reach == keys || info.reach == unreplicated) {
            EXPECT_FALSE(info.keys.empty()) << info.name;
        }
        EXPECT_EQ(info.reach == cursor, info.name.ends_with("SCAN")) << info.name;
        if (info.reads_at_primary()) {
            EXPECT_TRUE(info.has(command_flags::readonly)) << info.name;
        }
    }
}

TEST(reach_table, lists_no_command_twice) {
    std::set<std::string_view> seen;
    for_each_listed_reach([&](std::string_view name, command_reach) { EXPECT_TRUE(seen.insert(name).second) << name; });
}

TEST(reach_table, asks_for_a_decision_on_a_new_command_without_keys_or_with_a_changing_reply) {
    listed_command added = info_of(command_id::get);
    EXPECT_EQ(usual_reach(added), keys);
    added.tips = info_of(command_id::hscan).tips;
    EXPECT_EQ(usual_reach(added), undecided);
    EXPECT_EQ(usual_reach(info_of(command_id::time)), undecided);
}

TEST(reach_table, differs_from_the_tips_only_for_a_reason) {
    for (const listed_command& info : with_modules()) {
        // One node would know only its own subscribers, and might have no key.
        if (info.name.starts_with("PUBSUB ") || info.id == command_id::randomkey) continue;
        const bool has_joint_reply = info.response != response_policy::special && info.reach != own_connection;
        EXPECT_EQ(info.reach == all_shards || info.reach == running_script,
                  has_joint_reply && info.request == request_policy::all_shards)
            << info.name;
        EXPECT_EQ(info.reach == all_nodes || info.reach == all_servers,
                  has_joint_reply && info.request == request_policy::all_nodes)
            << info.name;
        if (info.how != handling::ordinary && info.keys.empty()) {
            EXPECT_EQ(info.reach, own_connection) << info.name;
        }
    }
}

TEST(reach_table, agrees_with_the_rules_for_slots_as_arguments) {
    for (const listed_command& info : command_table()) {
        if (!info.name.starts_with("CLUSTER ")) continue;
        const std::vector<std::string_view> words{"CLUSTER", info.name.substr(8), "1", "STABLE"};
        EXPECT_EQ(encoded_command{words}.facts().route != key_route::any, info.reach == by_arguments) << info.name;
    }
}

}  // namespace
}  // namespace valkeyxx::reach_table_test
