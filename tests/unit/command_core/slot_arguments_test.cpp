// Where commands go that name slots or nodes, given by words or by their typed functions.
#include "command_core/slot_arguments.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/commands/cluster_admin.hpp>

namespace valkeyxx::slot_arguments_test {
namespace {

using namespace commands;
using words = std::vector<std::string_view>;

/// "slot 5", or the name of the route.
std::string route_of(const command_facts& facts) {
    switch (facts.route) {
        case key_route::slot:
            return "slot " + std::to_string(facts.slot);
        case key_route::any:
            return "any";
        case key_route::owners:
            return "owners";
        case key_route::named_node:
            return "named node";
        default:
            return "keys";
    }
}

std::string route_of(const words& request) {
    return route_of(encoded_command{std::span<const std::string_view>{request}}.facts());
}

template <class R>
std::string route_of(const command<R>& c) {
    return route_of(c.encoded().facts());
}

constexpr std::array<std::uint16_t, 2> two_slots{5, 9000};
constexpr std::array<slot_range, 1> one_range{slot_range{0, 16383}};

TEST(slot_arguments, slot_leads_to_its_primary) {
    EXPECT_EQ(route_of(words{"CLUSTER", "COUNTKEYSINSLOT", "5"}), "slot 5");
    EXPECT_EQ(route_of(words{"cluster", "getkeysinslot", "16383", "10"}), "slot 16383");
    EXPECT_EQ(route_of(words{"CLUSTER", "FLUSHSLOT", "0", "ASYNC"}), "slot 0");
    EXPECT_EQ(route_of(words{"CLUSTER", "SETSLOT", "5", "migrating", "id"}), "slot 5");
    EXPECT_EQ(route_of(words{"CLUSTER", "SETSLOT", "5", "STABLE"}), "slot 5");
    EXPECT_EQ(route_of(cluster_countkeysinslot(5)), "slot 5");
    EXPECT_EQ(route_of(cluster_getkeysinslot(6, 10)), "slot 6");
    EXPECT_EQ(route_of(cluster_flushslot(7)), "slot 7");
    EXPECT_EQ(route_of(cluster_setslot_migrating(8, "id")), "slot 8");
    EXPECT_EQ(route_of(cluster_setslot_stable(9)), "slot 9");
}

TEST(slot_arguments, several_slots_lead_to_their_primaries) {
    EXPECT_EQ(route_of(words{"CLUSTER", "DELSLOTS", "5"}), "owners");
    EXPECT_EQ(route_of(words{"CLUSTER", "DELSLOTSRANGE", "5", "7"}), "owners");
    EXPECT_EQ(route_of(words{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "5", "7", "NODE", "id"}), "owners");
    EXPECT_EQ(route_of(cluster_delslots(two_slots)), "owners");
    EXPECT_EQ(route_of(cluster_delslotsrange(one_range)), "owners");
    EXPECT_EQ(route_of(cluster_migrateslots(one_range, "id")), "owners");
}

TEST(slot_arguments, what_changes_the_node_that_runs_it_needs_its_name) {
    EXPECT_EQ(route_of(words{"CLUSTER", "SETSLOT", "5", "IMPORTING", "id"}), "named node");
    EXPECT_EQ(route_of(words{"CLUSTER", "SETSLOT", "5", "node", "id"}), "named node");
    EXPECT_EQ(route_of(cluster_setslot_importing(5, "id")), "named node");
    EXPECT_EQ(route_of(cluster_setslot_node(5, "id")), "named node");
    EXPECT_EQ(route_of(cluster_addslots(two_slots)), "named node");
    EXPECT_EQ(route_of(cluster_addslotsrange(one_range)), "named node");
    EXPECT_EQ(route_of(cluster_replicate("id")), "named node");
    EXPECT_EQ(route_of(cluster_replicate_no_one()), "named node");
    EXPECT_EQ(route_of(words{"CLUSTER", "RESET"}), "named node");
    EXPECT_EQ(route_of(words{"cluster", "reset", "hard"}), "named node");
    EXPECT_EQ(route_of(cluster_reset()), "named node");
    EXPECT_EQ(route_of(words{"CLUSTER", "FLUSHSLOTS"}), "named node");
    EXPECT_EQ(route_of(cluster_flushslots()), "named node");
    EXPECT_EQ(route_of(cluster_cancelslotmigrations()), "named node");
}

TEST(slot_arguments, other_questions_and_invalid_slots_go_to_any_node) {
    EXPECT_EQ(route_of(words{"CLUSTER", "INFO"}), "any");
    EXPECT_EQ(route_of(words{"CLUSTER", "FORGET", "id"}), "any");
    EXPECT_EQ(route_of(words{"CLUSTER", "KEYSLOT", "k"}), "any");
    EXPECT_EQ(route_of(words{"CLUSTER", "COUNTKEYSINSLOT"}), "any");
    EXPECT_EQ(route_of(words{"CLUSTER", "ADDSLOTS"}), "any");
    EXPECT_EQ(route_of(words{"CLUSTER", "SETSLOT", "5"}), "any");
    for (const std::string_view slot : {"16384", "-1", "5x", "", "99999999999"}) {
        EXPECT_EQ(route_of(words{"CLUSTER", "COUNTKEYSINSLOT", slot}), "any") << slot;
    }
    EXPECT_EQ(route_of(cluster_countkeysinslot(16384)), "any");
}

TEST(slot_arguments, named_slots_are_read_and_written_in_the_same_form) {
    const std::vector<words> requests{
        {"CLUSTER", "DELSLOTS", "5", "5", "7"},
        {"CLUSTER", "DELSLOTSRANGE", "5", "7", "16383", "16383"},
        {"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "4", "9", "9", "NODE", "x", "SLOTSRANGE", "5", "5", "NODE", "y"},
    };
    for (const words& request : requests) {
        const auto id = find_command(request[0], request[1])->id;
        const auto slots = read_named_slots(id, request);
        ASSERT_TRUE(slots) << request[1];
        const auto written = slot_arguments(id, *slots);
        EXPECT_EQ(words(written.begin(), written.end()), words(request.begin() + 2, request.end())) << request[1];
    }
}

TEST(slot_arguments, incomplete_lists_of_slots_are_not_read) {
    const auto reads = [](const words& request) {
        return read_named_slots(find_command(request[0], request[1])->id, request).has_value();
    };
    EXPECT_FALSE(reads({"CLUSTER", "DELSLOTS"}));
    EXPECT_FALSE(reads({"CLUSTER", "DELSLOTS", "1", "x"}));
    EXPECT_FALSE(reads({"CLUSTER", "DELSLOTSRANGE", "1"}));
    EXPECT_FALSE(reads({"CLUSTER", "DELSLOTSRANGE", "7", "5"}));
    EXPECT_FALSE(reads({"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "1", "2"}));
    EXPECT_FALSE(reads({"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "NODE", "x"}));
    EXPECT_FALSE(reads({"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "1", "2", "NODE"}));
    EXPECT_FALSE(reads({"CLUSTER", "MIGRATESLOTS", "RANGE", "1", "2", "NODE", "x"}));
}

}  // namespace
}  // namespace valkeyxx::slot_arguments_test
