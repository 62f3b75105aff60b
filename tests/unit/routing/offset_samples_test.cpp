// What the offsets of a primary prove about a replica, and how often they are sampled.
#include "routing/reads/offset_samples.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <random>
#include <vector>

#include "routing/reads/sample_pace.hpp"

namespace valkeyxx::routing::offset_samples_test {
namespace {

using namespace std::chrono_literals;
using time_point = offset_samples::time_point;

constexpr time_point start{1h};

struct offset_samples_test : ::testing::Test {
    offset_samples samples;

    void add(const stream_position& at, std::chrono::milliseconds after) {
        samples.add(at, {.asked = start + after}, start + after + 1ms);
    }
    [[nodiscard]] std::optional<time_point> watermark(const stream_position& replica) const {
        const auto reached = samples.reached_by(replica);
        return reached ? std::optional{reached->asked} : std::nullopt;
    }
};

TEST_F(offset_samples_test, a_replica_has_what_came_before_the_latest_question_whose_offset_it_has) {
    EXPECT_EQ(watermark({"a", 100}), std::nullopt);
    add({"a", 100}, 0s);
    add({"a", 200}, 1s);
    add({"a", 200}, 2s);
    add({"a", 300}, 3s);
    EXPECT_EQ(watermark({"a", 99}), std::nullopt);
    EXPECT_EQ(watermark({"a", 199}), start);
    EXPECT_EQ(watermark({"a", 200}), start + 2s);
    EXPECT_EQ(watermark({"a", 5000}), start + 3s);
}

TEST_F(offset_samples_test, offsets_of_another_or_an_unknown_history_prove_nothing) {
    add({"a", 100}, 0s);
    EXPECT_EQ(watermark({"b", 100}), std::nullopt);
    EXPECT_EQ(watermark({"", 100}), std::nullopt);
    EXPECT_TRUE(samples.is_foreign({"b", 100}));
    EXPECT_FALSE(samples.is_foreign({"", 100}));
    add({"b", 150}, 1s);
    EXPECT_EQ(watermark({"a", 200}), std::nullopt);
    EXPECT_EQ(watermark({"b", 120}), std::nullopt) << "the first sample was of the old history";
    add({"", 200}, 2s);
    EXPECT_FALSE(samples.can_prove());
    EXPECT_EQ(watermark({"", 200}), std::nullopt);
    EXPECT_EQ(samples.lag_of({"", 100}, start + 5s), 2999ms) << "the lag needs no proof";
}

TEST_F(offset_samples_test, the_lag_begins_with_the_first_write_that_is_missing) {
    EXPECT_EQ(samples.lag_of({"a", 0}, start), std::nullopt);
    add({"a", 100}, 0s);
    add({"a", 100}, 60s);
    EXPECT_EQ(samples.lag_of({"a", 100}, start + 61s), 0s) << "an idle primary";
    add({"a", 101}, 62s);
    add({"a", 101}, 70s);
    EXPECT_EQ(samples.lag_of({"a", 100}, start + 61s), 0s) << "asked before the write";
    EXPECT_EQ(samples.lag_of({"a", 100}, start + 70s), 7999ms);
    EXPECT_EQ(samples.lag_of({"b", 500}, start + 70s), 69999ms);
}

TEST_F(offset_samples_test, thinning_out_never_overstates_and_keeps_every_age_roughly) {
    std::mt19937 dice{7};
    std::vector<time_point> asked;
    std::chrono::milliseconds after{0};
    for (std::int64_t offset = 0; offset < 5000; ++offset) {
        after += std::chrono::milliseconds{5 + dice() % 100};
        add({"a", offset}, after);
        asked.push_back(start + after);
    }
    const time_point now = asked.back() + 1ms;
    for (std::size_t i = 0; i + 1 < asked.size(); ++i) {
        const stream_position replica{"a", static_cast<std::int64_t>(i)};
        const time_point known = watermark(replica).value_or(time_point::max());
        ASSERT_LE(known, asked[i]);
        ASSERT_LE(now - known, (now - asked[i]) * 3 / 2 + 110ms) << i;
        const auto lag = samples.lag_of(replica, now).value_or(24h);
        ASSERT_LE(lag, now - asked[i + 1]);
        ASSERT_GE(lag, (now - asked[i + 1]) / 2 - 110ms) << i;
    }
}

TEST(sample_pace, follows_the_shortest_bound_and_never_costs_more_than_the_reads) {
    sample_pace pace;
    pace.sampled(start);
    EXPECT_FALSE(pace.is_due(start + 1h, 3)) << "no read needs it";
    pace.has_bound(3s);
    pace.has_bound(300ms);
    EXPECT_FALSE(pace.is_due(start + 1h, 3));
    pace.has_bound(3s);
    EXPECT_FALSE(pace.is_due(start + 99ms, 3));
    EXPECT_TRUE(pace.is_due(start + 100ms, 3));

    pace.sampled(start + 100ms);
    for (int i = 0; i < 1000; ++i) pace.missed_own_write();
    EXPECT_FALSE(pace.is_due(start + 149ms, 3));
    EXPECT_TRUE(pace.is_due(start + 150ms, 3));
}

}  // namespace
}  // namespace valkeyxx::routing::offset_samples_test
