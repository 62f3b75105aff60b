// Answers that name a hundred thousand nodes. No time is asserted: work that grows with the square of their
// number would take longer than CTest allows.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "routing/router.hpp"
#include "support/sanitizer.hpp"
#include "support/wire.hpp"
#include "topology/cluster_reply.hpp"
#include "topology/node_index.hpp"
#include "topology/sentinel_discovery.hpp"

#include <valkeyxx/commands/cluster_admin.hpp>
#include <valkeyxx/topology_change.hpp>

namespace valkeyxx::topology::many_nodes_test {
namespace {

using testing::array;
using testing::bulk;
using testing::integer;
using testing::reply_from;

constexpr int many = testing::sanitized ? 10'000 : 100'000;

endpoint address(int number) {
    const auto byte = [number](int shift) { return std::to_string((number >> shift) & 255); };
    return {"10." + byte(16) + "." + byte(8) + "." + byte(0), 6379};
}

// Each node twice, as where a shard has several ranges.
shard_map with_replicas(int from, bool with_ids) {
    std::string replicas;
    for (int i = from; i < from + many; ++i) {
        const endpoint at = address(i);
        replicas += with_ids ? array({bulk(at.host), integer(at.port), bulk("id" + std::to_string(i))})
                             : array({bulk(at.host), integer(at.port)});
    }
    const std::string primary = array({bulk("primary"), integer(6379), bulk("head")});
    const auto range = [&](int first, int last) {
        return "*" + std::to_string(3 + many) + "\r\n" + integer(first) + integer(last) + primary + replicas;
    };
    const value reply = reply_from("*2\r\n" + range(0, 99) + range(100, 16383));
    auto map = read_cluster_slots(reply, "asked");
    EXPECT_TRUE(map);
    return map ? *std::move(map) : shard_map{};
}

TEST(many_nodes, of_one_shard_are_read_listed_and_compared) {
    for (const bool with_ids : {true, false}) {
        const shard_map before = with_replicas(0, with_ids);
        ASSERT_EQ(before.shards().size(), 1U);
        EXPECT_EQ(before.shards()[0].replicas.size(), std::size_t{many});
        EXPECT_EQ(before.nodes().size(), std::size_t{many} + 1);
        const topology_change change = compare(before, with_replicas(1, with_ids));
        EXPECT_EQ(change.came, std::vector{address(many)});
        EXPECT_EQ(change.left, std::vector{address(0)});
    }
}

TEST(many_nodes, are_taken_over_by_a_router_up_to_its_limit) {
    const shard_map map = with_replicas(0, true);
    routing::router r{1};
    r.adopt(map, r.tick());
    const auto members = r.members().size();
    EXPECT_GT(members, 1000U);
    r.adopt(map, r.tick());
    EXPECT_EQ(r.members().size(), members);
    EXPECT_EQ(r.snapshot().nodes().size(), members);
}

// One shard for each slot.
shard_map of_lone_slots(int first_node) {
    std::string ranges;
    for (int slot = 0; slot < slot_count; ++slot) {
        const endpoint at = address(first_node + slot);
        ranges += array({integer(slot), integer(slot), array({bulk(at.host), integer(at.port), bulk(at.host)})});
    }
    const value reply = reply_from("*16384\r\n" + ranges);
    return *read_cluster_slots(reply, "asked");
}

TEST(many_nodes, that_all_lose_their_slots_are_each_told_of_once) {
    routing::router r{1};
    r.adopt(of_lone_slots(0), r.tick());
    EXPECT_TRUE(r.take_departures().empty());
    r.adopt(of_lone_slots(slot_count), r.tick());
    const auto departures = r.take_departures();
    ASSERT_EQ(departures.size(), std::size_t{slot_count});
}

TEST(many_nodes, of_cluster_shards_are_read) {
    std::string nodes;
    for (int i = 0; i < many; ++i) {
        nodes += array({bulk("id"), bulk(std::to_string(i)), bulk("port"), integer(6379), bulk("ip"),
                        bulk(address(i).host), bulk("role"), bulk("replica")});
    }
    const value reply = reply_from("*1\r\n*4\r\n" + bulk("slots") + array({integer(0), integer(16383)}) +
                                   bulk("nodes") + "*" + std::to_string(many) + "\r\n" + nodes);
    const auto shards = decode<std::vector<commands::cluster_shard>>(reply);
    ASSERT_TRUE(shards) << shards.error().message();
    EXPECT_EQ(shards->at(0).nodes.size(), std::size_t{many});
}

TEST(many_nodes, that_sentinels_name_are_counted_for_each_of_them) {
    const std::vector<endpoint> sentinels{{"a", 1}, {"b", 1}, {"c", 1}};
    sentinel_discovery discovery{sentinels, {}};
    const sentinel_discovery::time_point now{};
    sentinel_report report;
    report.primary = endpoint{"primary", 6379};
    report.state.flags.primary = true;
    report.state.address = *report.primary;
    for (int i = 0; i < many; ++i) {
        report.replicas.emplace_back();
        report.replicas.back().address = address(i);
        report.replicas.back().announced = true;
        report.peers.emplace_back();
        report.peers.back().address = address(i);
    }
    discovery.begin(now);
    for (const endpoint& at : sentinels) {
        report.id = at.host;
        EXPECT_FALSE(discovery.answered(at, report, now));
        // Half of them are known to the first one alone.
        if (&at == &sentinels.front()) report.replicas.resize(many / 2);
    }
    for (const endpoint& other : discovery.take_called_in()) discovery.failed(other, "it is not there");
    ASSERT_EQ(discovery.next(now).what, sentinel_discovery::what::verify);
    discovery.role_told(*report.primary, sentinel_discovery::role::primary);
    ASSERT_EQ(discovery.next(now).what, sentinel_discovery::what::adopt);
    EXPECT_EQ(discovery.found()->replicas.size(), std::size_t{many} / 2);
}

TEST(node_index, finds_by_id_and_where_one_has_none_by_address) {
    node_index index;
    index.add({.id = "a", .address = {"one", 1}}, 0);
    index.add({.id = "", .address = {"two", 1}}, 1);
    index.add({.id = "b", .address = {"one", 1}}, 2);
    index.add({.id = "c", .address = {"two", 1}}, 3);
    EXPECT_EQ(index.find({.id = "b", .address = {"elsewhere", 1}}), 2U);
    EXPECT_EQ(index.find({.id = "d", .address = {"one", 1}}), std::nullopt);
    EXPECT_EQ(index.find({.id = "", .address = {"one", 1}}), 0U);
    EXPECT_EQ(index.find({.id = "c", .address = {"two", 1}}), 1U);
    EXPECT_EQ(index.find({.id = "", .address = {"one", 2}}), std::nullopt);
}

}  // namespace
}  // namespace valkeyxx::topology::many_nodes_test
