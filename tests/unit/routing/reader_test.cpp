// Which node of a shard answers a read, by each policy and by how its nodes are.
#include "routing/router.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>

namespace valkeyxx::routing::reader_test {
namespace {

using ports = std::map<int, int>;  // how many reads each has answered

struct reader_test : ::testing::Test {
    router r{1};

    // The primary 1 in zone a, and its replicas 11 in zone a and 12 in zone b.
    void SetUp() override {
        const auto node = [](int port, const std::string& zone) {
            return node_info{.id = "id" + std::to_string(port), .address = at(port), .availability_zone = zone};
        };
        r.adopt(shard_map{{{.primary = node(1, "a"), .replicas = {node(11, "a"), node(12, "b")}, .slots = {{0, 99}}}}},
                r.tick());
    }
    static endpoint at(int port) { return {"10.0.0.1", static_cast<std::uint16_t>(port)}; }
    void is(int port, health how) { r.set_health(r.intern(at(port)), how); }
    void answers_in(int port, int ms) {
        for (int i = 0; i < 40; ++i)
            r.status(r.intern(at(port))).answered(std::chrono::milliseconds{ms}, 0);  // smoothed
    }
    ports reads(read_from how, int count) {
        ports answered;
        for (int i = 0; i < count; ++i) ++answered[r.at(r.reader(7, how)).port];
        return answered;
    }
};

TEST_F(reader_test, of_a_slot_that_nobody_serves_is_nobody) {
    EXPECT_EQ(r.reader(100, read_from::primary), no_node);
    EXPECT_EQ(r.reader(100, read_from::prefer_replica), no_node);
}

TEST_F(reader_test, is_the_primary_unless_replicas_are_asked_for) {
    EXPECT_EQ(reads(read_from::primary, 6), (ports{{1, 6}}));
}

TEST_F(reader_test, changes_with_each_read) {
    EXPECT_EQ(reads(read_from::prefer_replica, 6), (ports{{11, 3}, {12, 3}}));
    EXPECT_EQ(reads(read_from::round_robin, 6), (ports{{1, 2}, {11, 2}, {12, 2}}));
    const ports by_chance = reads(read_from::random, 600);
    for (const int port : {1, 11, 12}) EXPECT_GT(by_chance.at(port), 100) << port;
}

TEST_F(reader_test, is_a_node_that_is_well) {
    for (const health bad : {health::silent, health::cut_off}) {
        is(12, bad);
        EXPECT_EQ(reads(read_from::prefer_replica, 6), (ports{{11, 6}}));
        EXPECT_EQ(reads(read_from::round_robin, 6), (ports{{1, 3}, {11, 3}}));
        is(11, bad);
        EXPECT_EQ(reads(read_from::prefer_replica, 6), (ports{{1, 6}})) << "the primary, if no replica is left";
        is(11, health::well);
        is(12, health::well);
    }
    EXPECT_EQ(reads(read_from::prefer_replica, 6), (ports{{11, 3}, {12, 3}}));
}

TEST_F(reader_test, is_a_replica_that_was_cut_off_if_the_primary_is_gone) {
    is(1, health::silent);
    is(11, health::cut_off);
    is(12, health::silent);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 4}}));
    is(11, health::silent);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{1, 4}})) << "nobody is left: the primary may come back";
}

TEST_F(reader_test, is_the_quickest_one_that_is_well) {
    answers_in(1, 5);
    answers_in(11, 3);
    answers_in(12, 1);
    EXPECT_EQ(reads(read_from::lowest_latency, 3), (ports{{12, 3}}));
    is(12, health::silent);
    EXPECT_EQ(reads(read_from::lowest_latency, 3), (ports{{11, 3}}));
    answers_in(1, 2);
    EXPECT_EQ(reads(read_from::lowest_latency, 3), (ports{{1, 3}}));
}

TEST_F(reader_test, is_in_the_clients_zone_first_a_replica_then_the_primary) {
    r.set_own_zone("a");
    EXPECT_EQ(reads(read_from::same_zone, 4), (ports{{11, 4}}));
    is(11, health::silent);
    EXPECT_EQ(reads(read_from::same_zone, 4), (ports{{1, 4}}));
    is(1, health::silent);
    EXPECT_EQ(reads(read_from::same_zone, 4), (ports{{12, 4}})) << "another zone, if there is nobody in this one";
}

}  // namespace
}  // namespace valkeyxx::routing::reader_test
