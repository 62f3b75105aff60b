// Calls beside a pipeline that has more commands than the limits allow.
#include <deque>
#include <string>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::large_pipeline_test {
namespace {

struct large_pipeline {
    static constexpr int size = 2000;

    static pipeline increments() {
        pipeline all;
        for (int i = 0; i < size; ++i) all.add(incr("b"));
        return all;
    }
    static bool is_refused(const pending<pipeline_result>& p) {
        return p.get().failed(0) && p.get().failure(0) == errc::queue_full;
    }
};

void run_beside_others(const layout& kind, client_kind by, const char* limit) {
    deployment servers{kind};
    either_client c{by, servers.settings(limit)};
    call(c, get("b")).value();
    const pipeline bulk = large_pipeline::increments();
    std::deque<pending<pipeline_result>> large;
    std::deque<pending_text> reads;
    for (int i = 0; i < 10; ++i, pass(1ms)) {
        large.push_back(start(c, bulk));
        reads.push_back(start(c, get("b")));
    }
    for (const auto& each : large) EXPECT_TRUE(each.get().ok());
    for (std::size_t i = 0; i < reads.size(); ++i) {
        ASSERT_EQ(ending_of(reads[i].get()), "ok");
        if (by == asynchronous) {
            EXPECT_EQ(*reads[i].get(), std::to_string((i + 1) * large_pipeline::size));
        }
    }
}

TEST(large_pipeline, makes_no_other_call_fail) {
    for (const char* const limit : {"max_in_flight=320", "max_bytes_in_flight=8000", "max_in_flight_per_shard=160"}) {
        for (const layout& kind : {one_server, three_shards}) {
            for (const client_kind by : {synchronous, asynchronous}) {
                SCOPED_TRACE(::testing::Message{} << limit << ", " << kind << ", " << by);
                run_scenario([&] { run_beside_others(kind, by, limit); });
            }
        }
    }
}

SCENARIO(large_pipeline, what_waits_behind_it_is_bounded) {
    deployment servers{one_server};
    async_client c{servers.settings("max_in_flight=320&command_timeout=30s")};
    call(c, get("b")).value();
    const pipeline bulk = increments();
    std::deque<pending<pipeline_result>> large;
    std::deque<pending_text> reads;
    for (int i = 0; i < 20; ++i) large.push_back(start(c, bulk));
    for (int i = 0; i < 30; ++i) reads.push_back(start(c, get("b")));
    EXPECT_EQ(std::ranges::count_if(large, is_refused), 5);
    EXPECT_EQ(std::ranges::count_if(reads, [](const pending_text& read) { return read.get().has_value(); }), 20);
}

SCENARIO(large_pipeline, with_small_commands_before_large_ones_makes_no_other_call_fail) {
    deployment servers{one_server};
    async_client c{servers.settings("max_bytes_in_flight=8000")};
    call(c, get("b")).value();
    pipeline bulk = increments();
    for (int i = 0; i < 100; ++i) bulk.add(set("a", std::string(1000, 'x')));
    const auto large = start(c, bulk);
    std::deque<pending_text> reads;
    for (; !large.has_ended(); pass(1ms)) reads.push_back(start(c, get("b")));
    for (const auto& read : reads) ASSERT_EQ(ending_of(read.get()), "ok");
}

SCENARIO(large_pipeline, does_not_lift_the_limit_of_another_shard) {
    deployment servers{three_shards};
    async_client c{servers.settings("max_in_flight_per_shard=160")};
    call(c, get("a")).value();
    const pipeline bulk = increments();
    const auto large = start(c, bulk);
    std::deque<pending_text> reads;
    for (int i = 0; i < 1000; ++i) reads.push_back(start(c, get("a")));
    EXPECT_LE(std::ranges::count_if(reads, [](const pending_text& read) { return read.get().has_value(); }), 2 * 160);
    EXPECT_TRUE(large.get().ok());
}

SCENARIO_FOR(large_pipeline, calls_for_a_shard_that_hangs_are_refused, const layout& kind, one_server, three_shards) {
    deployment servers{kind};
    async_client c{servers.settings("max_in_flight=320")};
    call(c, get("b")).value();
    servers.primary().stop();
    const pipeline bulk = increments();
    const auto first = start(c, bulk);
    pass(2s);
    EXPECT_EQ(ending_of(call(c, get("b"))), "queue_full, not run");
    EXPECT_TRUE(is_refused(start(c, bulk)));
    if (kind.shards != 0) {
        EXPECT_EQ(ending_of(call(c, get("a"))), "ok");
    }
    EXPECT_FALSE(first.get().ok());
}

}  // namespace
}  // namespace valkeyxx::scenarios::large_pipeline_test
