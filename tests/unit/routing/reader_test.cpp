// Which node of a shard answers a read, by each policy and by how its nodes are.
#include "routing/reads/reader_choice.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "routing/reads/reader_ranking.hpp"

namespace valkeyxx::routing::reader_test {
namespace {

using namespace std::chrono_literals;
using ports = std::map<int, int>;  // how many reads each has answered
using time_point = read_promise::time_point;

constexpr time_point start{1h};

struct reader_test : ::testing::Test {
    router r{1};
    offset_samples samples;

    // The primary 1 in zone a, and its replicas 11 in zone a and 12 in zone b.
    void SetUp() override {
        adopt(99);
        set_readers_watched(r, id(1), true);
    }
    void adopt(std::uint16_t last_slot) {
        const auto node = [](int port, const std::string& zone) {
            return node_info{.id = "id" + std::to_string(port), .address = at(port), .availability_zone = zone};
        };
        r.adopt(
            shard_map{
                {{.primary = node(1, "a"), .replicas = {node(11, "a"), node(12, "b")}, .slots = {{0, last_slot}}}}},
            r.tick());
    }
    static endpoint at(int port) { return {"10.0.0.1", static_cast<std::uint16_t>(port)}; }
    node_id id(int port) { return r.intern(at(port)); }
    void rounds(int count) {
        for (int i = 0; i < count; ++i) begin_round_of_readers(r, id(1));
    }
    // With its whole share, if it is well.
    void is(int port, health how) {
        r.set_health(id(port), how);
        rounds(4);
    }
    void answers_in(int port, int ms) {
        for (int i = 0; i < 40; ++i) r.status(id(port)).answered(std::chrono::milliseconds{ms}, 0);  // smoothed
    }
    void takes(int port, std::chrono::milliseconds latency, std::size_t times = latency_floor::samples) {
        for (std::size_t i = 0; i < times; ++i) r.reads_of(id(port)).latency.measured(latency);
        compare_readers(r, id(port));
    }
    // The primary has had the offset n after n seconds.
    void sample_until(int last) {
        for (int n = 0; n <= last; ++n) {
            const auto then = start + std::chrono::seconds{n};
            samples.add({"history", n}, {.asked = then, .term = r.reads_of(id(1)).term}, then);
        }
    }
    void reports(int port, int offset, time_point asked) {
        r.reads_of(id(port)).progress.reported({"history", offset}, asked);
        r.reads_of(id(port)).progress.compare(samples);
        compare_readers(r, id(port));
    }
    ports reads(read_from how, int count) {
        ports answered;
        for (int i = 0; i < count; ++i) ++answered[r.at(choose_reader(r, 7, how).node).port];
        return answered;
    }
    std::pair<int, read_reason> promised(const read_promise& promise, read_from how = read_from::prefer_replica) {
        const reader chosen = choose_reader(r, 7, how, promise);
        return {r.at(chosen.node).port, chosen.reason};
    }
};

TEST_F(reader_test, of_a_slot_that_nobody_serves_is_nobody) {
    EXPECT_EQ(choose_reader(r, 100, read_from::primary).node, no_node);
    EXPECT_EQ(choose_reader(r, 100, read_from::prefer_replica).node, no_node);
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

TEST_F(reader_test, is_not_a_replica_that_is_much_slower_than_another) {
    r.set_own_zone("a");
    takes(12, 2ms);
    takes(11, 15ms);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}})) << "within the margin";
    takes(11, 200ms, latency_floor::samples - 1);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}})) << "single slow commands";
    takes(11, 200ms, 1);
    for (const read_from how : {read_from::prefer_replica, read_from::round_robin, read_from::random,
                                read_from::lowest_latency, read_from::same_zone}) {
        EXPECT_FALSE(reads(how, 30).contains(11));
    }
    EXPECT_EQ(read_share_of(r, id(11)), 0);
}

TEST_F(reader_test, is_the_primary_only_if_the_replicas_are_very_much_slower) {
    takes(1, 1ms);
    for (const int port : {11, 12}) takes(port, 90ms);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
    for (const int port : {11, 12}) takes(port, 200ms);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{1, 4}}));
    EXPECT_EQ(choose_reader(r, 7, read_from::prefer_replica).reason, read_reason::no_replica);
    takes(1, 150ms);
    rounds(4);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}})) << "the primary is no better";
}

TEST_F(reader_test, stays_a_replica_whose_reads_are_expensive_but_whose_check_is_quick) {
    takes(1, 1ms);
    for (const int port : {11, 12}) {
        r.reads_of(id(port)).latency.checked(1ms);
        takes(port, 500ms, 10);
    }
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
}

TEST_F(reader_test, is_not_judged_by_replies_that_have_waited_for_the_client) {
    takes(12, 1ms);
    for (int i = 0; i < 20; ++i) {
        r.reads_of(id(11)).latency.checked_within(std::chrono::milliseconds{900 - i});
        compare_readers(r, id(11));
        ASSERT_EQ(read_share_of(r, id(11)), 1) << i;
    }
}

TEST_F(reader_test, is_tried_again_when_nothing_has_measured_it_for_long) {
    takes(11, 200ms);
    for (int i = 0; i <= latency_floor::rounds_kept; ++i) {
        takes(12, 1ms);
        EXPECT_EQ(read_share_of(r, id(11)), 0);
        rounds(1);
    }
    EXPECT_EQ(read_share_of(r, id(11)), 0.125);
}

TEST_F(reader_test, is_not_a_slow_primary) {
    takes(11, 1ms);
    takes(1, 50ms);
    EXPECT_EQ(reads(read_from::round_robin, 6), (ports{{11, 3}, {12, 3}}));
}

TEST_F(reader_test, is_not_a_node_whose_commands_time_out_unless_that_holds_for_all) {
    const auto overload = [this](int port) {
        r.status(id(port)).limit().answered(1ms, 1);
        ASSERT_TRUE(r.status(id(port)).too_late(100ms, start));
    };
    overload(11);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{12, 4}}));
    overload(12);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{1, 4}}));
    overload(1);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
}

TEST_F(reader_test, gets_its_share_back_in_steps) {
    is(12, health::silent);
    takes(1, 1ms);
    takes(11, 200ms);
    takes(11, 1ms, 1);
    rounds(1);
    for (const int share : {1, 2, 4, 8, 8}) {
        EXPECT_EQ(read_share_of(r, id(11)), share / 8.0);
        EXPECT_EQ(reads(read_from::prefer_replica, 80)[11], 10 * share);
        rounds(1);
    }
}

TEST_F(reader_test, has_its_whole_share_if_it_has_recovered_while_nobody_watched) {
    set_readers_watched(r, id(1), false);
    r.set_health(id(11), health::silent);
    EXPECT_EQ(read_share_of(r, id(11)), 1) << "no check would ever correct a 0";
    r.set_health(id(11), health::well);
    set_readers_watched(r, id(1), true);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
}

TEST_F(reader_test, is_any_replica_that_is_well_if_the_primary_is_gone_whatever_its_share) {
    is(1, health::silent);
    is(12, health::silent);
    r.set_health(id(11), health::silent);
    r.set_health(id(11), health::well);
    EXPECT_EQ(reads(read_from::prefer_replica, 16), (ports{{11, 16}}));
}

TEST_F(reader_test, is_another_replica_in_place_of_one_that_is_far_behind) {
    r.set_own_zone("a");
    sample_until(10);
    reports(12, 10, start + 10s);
    reports(11, 7, start + 10s);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}})) << "2 s";
    reports(11, 6, start + 10s);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{12, 4}}));
    EXPECT_EQ(reads(read_from::round_robin, 6), (ports{{1, 2}, {12, 4}})) << "the primary gets no more";
    EXPECT_EQ(reads(read_from::same_zone, 4), (ports{{12, 4}}));
    reports(11, 7, start + 10s);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{12, 4}})) << "not back at the same limit";
    reports(11, 8, start + 10s);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
}

TEST_F(reader_test, is_a_replica_that_is_far_behind_if_no_other_is_better) {
    sample_until(60);
    for (const int port : {11, 12}) reports(port, 1, start + 60s);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 2}, {12, 2}}));
    reports(12, 60, start + 60s);
    is(12, health::silent);
    EXPECT_EQ(reads(read_from::prefer_replica, 4), (ports{{11, 4}}));
}

TEST_F(reader_test, does_not_get_all_reads_of_a_replica_that_is_behind_as_soon_as_it_is_back) {
    sample_until(60);
    reports(11, 1, start + 60s);
    r.set_health(id(12), health::silent);
    r.set_health(id(12), health::well);
    reports(12, 60, start + 60s);
    ports answered = reads(read_from::prefer_replica, 80);
    EXPECT_EQ(answered[1], 0);
    EXPECT_GE(answered[12], 10);
    EXPECT_LE(answered[12], 20);
    rounds(4);
    EXPECT_EQ(reads(read_from::prefer_replica, 8), (ports{{12, 8}}));
    EXPECT_EQ(read_share_of(r, id(11)), 0);
    takes(11, 1ms);
    r.status(id(12)).limit().answered(1ms, 1);
    ASSERT_TRUE(r.status(id(12)).too_late(100ms, start));
    EXPECT_EQ(read_share_of(r, id(11)), 1) << "no other replica can take its reads";
}

TEST_F(reader_test, shows_its_lag_only_while_the_report_is_recent) {
    sample_until(10);
    reports(11, 4, start + 10s);
    const replica_progress& progress = r.reads_of(id(11)).progress;
    EXPECT_EQ(progress.recent_lag(start + 12s), 5s);
    EXPECT_EQ(progress.recent_lag(start + 14s), std::nullopt);
}

TEST_F(reader_test, is_a_replica_only_if_it_is_known_to_keep_the_promise) {
    using answer = std::pair<int, read_reason>;
    const auto now = start + 10s;
    EXPECT_EQ(promised({.now = now}), answer(1, read_reason::unknown));
    sample_until(10);
    reports(11, 9, now);
    reports(12, 8, now);
    for (int i = 0; i < 4; ++i) {
        EXPECT_EQ(promised({.now = now, .bound = now - 1500ms}), answer(11, read_reason::replica));
        EXPECT_EQ(promised({.now = now, .own_write = now - 1500ms}), answer(11, read_reason::replica));
    }
    EXPECT_EQ(promised({.now = now, .bound = now - 500ms}), answer(1, read_reason::staleness));
    EXPECT_EQ(promised({.now = now, .own_write = now - 1s}), answer(1, read_reason::own_write)) << "the same time";
    EXPECT_EQ(promised({.now = now, .bound = now - 5s, .own_write = now}), answer(1, read_reason::own_write));
    EXPECT_EQ(promised({.now = now + replica_progress::report_lasts + 1ms}), answer(1, read_reason::unknown));
}

TEST_F(reader_test, keeps_the_promise_if_the_primary_is_gone) {
    const auto now = start + 10s;
    sample_until(10);
    reports(11, 9, now);
    is(1, health::silent);
    is(11, health::cut_off);
    is(12, health::cut_off);
    EXPECT_EQ(promised({.now = now, .bound = now - 2s}).first, 11);
    EXPECT_EQ(promised({.now = now, .bound = now - 500ms}).first, 1);
}

TEST_F(reader_test, is_the_primary_for_a_promise_after_it_has_got_a_slot) {
    const auto now = start + 10s;
    const auto is_known = [&] { return promised({.now = now}).second == read_reason::replica; };
    const auto learn = [&] {
        sample_until(10);
        reports(11, 10, now);
        ASSERT_TRUE(is_known());
    };
    learn();
    adopt(99);
    adopt(50);
    EXPECT_TRUE(is_known()) << "the same slots, and fewer";
    adopt(51);
    EXPECT_FALSE(is_known());
    learn();
    r.moved(200, id(1));
    EXPECT_FALSE(is_known());
    learn();
    ASSERT_TRUE(r.promoted(id(12)));
    EXPECT_FALSE(is_known());
    ASSERT_TRUE(r.promoted(id(1)));
    EXPECT_FALSE(is_known()) << "the same primary as before";
    learn();
    is(11, health::silent);
    is(11, health::well);
    EXPECT_FALSE(is_known());
}

}  // namespace
}  // namespace valkeyxx::routing::reader_test
