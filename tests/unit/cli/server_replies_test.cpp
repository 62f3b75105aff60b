// Reading and joining what nodes report.
#include "cli/connection/server_replies.hpp"

#include <gtest/gtest.h>

#include <array>

#include "cli/connection/survey_merge.hpp"

namespace valkeyxx::testing::server_replies_test {
namespace {

TEST(server_replies, info_fields_are_whole_names) {
    const std::string_view info = "role:master\r\nmax_used:1\r\nused_peak:2\r\nused:3";
    EXPECT_EQ(cli::info_field(info, "role"), "master");
    EXPECT_EQ(cli::info_number(info, "used"), 3);
    EXPECT_EQ(cli::info_number(info, "role"), std::nullopt);
}

TEST(server_replies, cluster_nodes_has_addresses_and_open_slots_and_may_be_malformed) {
    const auto nodes = cli::read_cluster_nodes(
        "a :7000@17000,one.test,shard-id=5 myself,master - 0 0 3 connected 0-9 12 9-1 16384 - [5->-b] [20-<-b]\n"
        "too short\n"
        "b :0@0 slave,fail,noaddr a 0 0 x disconnected\n"
        "c fd00::1:7001@17001,,tls-port=0 master - 0 0 1 connected\n",
        {.host = "seed.test"});
    ASSERT_EQ(nodes.size(), 3U);
    EXPECT_EQ(nodes[0].address.text(), "seed.test:7000");
    EXPECT_EQ(nodes[0].hostname, "one.test");
    EXPECT_EQ(nodes[0].slots, (std::vector<valkeyxx::slot_range>{{0, 9}, {12, 12}}));
    ASSERT_EQ(nodes[0].open_slots.size(), 2U);
    EXPECT_FALSE(nodes[0].open_slots[0].is_importing);
    EXPECT_TRUE(nodes[0].open_slots[1].is_importing);
    EXPECT_EQ(nodes[1].address.host, "");
    EXPECT_EQ(nodes[1].primary_id, "a");
    EXPECT_EQ(nodes[2].address.text(), "[fd00::1]:7001");
    EXPECT_EQ(nodes[2].hostname, "");
}

TEST(server_replies, a_slot_that_two_nodes_claim_belongs_to_the_higher_epoch) {
    cli::node_visits visits;
    const auto add = [&visits](const std::string& id, const std::string& rest) {
        const endpoint at{.host = id, .port = 1};
        const auto line = id + " " + at.text() + "@2 myself,master - 0 0 " + rest;
        visits[at] = {.address = at, .is_in_cluster = true, .id = id, .view = cli::read_cluster_nodes(line, at)};
        return &std::as_const(visits).at(at);
    };
    const auto nodes =
        cli::merge_cluster(visits, std::array{add("old", "1 connected 0-99"), add("new", "2 connected 0-9")});
    ASSERT_EQ(nodes.size(), 2U);
    EXPECT_EQ(nodes[0].listed.id, "new");
    EXPECT_EQ(nodes[1].listed.slots, (std::vector<valkeyxx::slot_range>{{10, 99}}));
}

}  // namespace
}  // namespace valkeyxx::testing::server_replies_test
