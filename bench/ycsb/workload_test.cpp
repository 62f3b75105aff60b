// Tests of the distribution of operations, the check of replies, and the times at which calls are due.
#include "ycsb/workload.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace valkeyxx::bench::ycsb::workload_test {
namespace {

constexpr int draws = 500'000;

/// The sum of 1 / n^0.99 for n from 1 to `last`; from 1,000 on as an integral.
double weight_up_to(double last) {
    double sum = 0;
    for (int n = 1; n <= std::min(last, 1000.0); ++n) sum += std::pow(n, -0.99);
    return last <= 1000 ? sum : sum + (std::pow(last + 0.5, 0.01) - std::pow(1000.5, 0.01)) / 0.01;
}

double share_of_ranks_below(double limit) {
    int below = 0;
    for (int i = 0; i < draws; ++i) below += static_cast<double>(zipfian_rank((i + 0.5) / draws)) < limit ? 1 : 0;
    return static_cast<double>(below) / draws;
}

TEST(ycsb_keys, ranks_follow_zipfs_law_for_ten_billion_items) {
    const double all = weight_up_to(1e10);
    for (const double limit : {1.0, 2.0}) EXPECT_NEAR(share_of_ranks_below(limit), weight_up_to(limit) / all, 1e-5);
    for (const double limit : {10.0, 1e3, 1e6, 1e9})
        EXPECT_NEAR(share_of_ranks_below(limit), weight_up_to(limit) / all, 0.008) << limit;
    EXPECT_EQ(share_of_ranks_below(1e10), 1);
}

TEST(ycsb_keys, records_have_the_names_that_ycsb_gives_them) {
    const records all;
    EXPECT_EQ(all.name(0), "user6284781860667377211");
    EXPECT_EQ(all.name(1), "user8517097267634966620");
    EXPECT_EQ(all.name(2), "user1820151046732198393");
}

TEST(ycsb_keys, the_first_ranks_are_scattered_and_every_record_is_used) {
    operations drawn{50, 0};
    std::vector<int> counts(key_count);
    for (int i = 0; i < draws; ++i) ++counts.at(drawn.next().record);
    EXPECT_NEAR(counts[scrambled(0) % key_count], 0.0378 * draws, 0.001 * draws);
    EXPECT_NEAR(counts[scrambled(1) % key_count], 0.0190 * draws, 0.001 * draws);
    EXPECT_GT(std::ranges::min(counts), 0);
}

TEST(ycsb_operations, updates_have_their_share_and_write_all_fields_equally_often) {
    for (const unsigned percent : {5U, 50U}) {
        operations drawn{percent, 3};
        std::array<int, fields.size()> updates{};
        for (int i = 0; i < draws; ++i) {
            if (const operation o = drawn.next(); o.is_update) ++updates.at(o.field);
        }
        const double expected = draws * (percent / 100.0) / fields.size();
        for (const int count : updates) EXPECT_NEAR(count, expected, 0.08 * expected);
    }
}

TEST(ycsb_operations, they_differ_between_threads_and_not_between_runs) {
    const auto first_of = [](std::size_t thread) {
        operations drawn{50, thread};
        std::array<std::uint32_t, 20> chosen{};
        for (std::uint32_t& record : chosen) record = drawn.next().record;
        return chosen;
    };
    EXPECT_EQ(first_of(1), first_of(1));
    EXPECT_NE(first_of(1), first_of(2));
}

TEST(ycsb_check, only_the_whole_record_passes) {
    const records all;
    std::vector<std::pair<std::string_view, std::string_view>> reply;
    for (std::size_t i = fields.size(); i-- > 0;) reply.emplace_back(fields[i], all.value(7, i));
    EXPECT_EQ(reply[0].second.size(), 100U);
    EXPECT_TRUE(is_record(all, 7, reply));
    EXPECT_FALSE(is_record(all, 8, reply));

    const auto passes_after = [&](auto change) {
        auto changed = reply;
        change(changed);
        return is_record(all, 7, changed);
    };
    EXPECT_FALSE(passes_after([](auto& r) { r.pop_back(); }));
    EXPECT_FALSE(passes_after([](auto& r) { r.push_back(r[0]); }));
    EXPECT_FALSE(passes_after([](auto& r) { r[1] = r[0]; }));
    EXPECT_FALSE(passes_after([](auto& r) { r[1].second = r[0].second; }));
    EXPECT_FALSE(passes_after([](auto& r) { r[1].second.remove_suffix(1); }));
    EXPECT_FALSE(passes_after([](auto& r) { r[0].first = "other9"; }));
    EXPECT_FALSE(passes_after([](auto& r) { r[0].first = ""; }));
}

TEST(ycsb_schedule, the_threads_take_turns_at_equal_intervals) {
    const schedule plan{.rate = 20'000, .calls = 101, .threads = 8};
    std::map<std::uint64_t, std::size_t> callers;
    for (std::size_t thread = 0; thread < plan.threads; ++thread)
        plan.follow(thread, 777, [&](std::uint64_t due) { EXPECT_TRUE(callers.emplace(due, thread).second); });
    ASSERT_EQ(callers.size(), 101U);
    for (std::uint64_t i = 0; i < 101; ++i) EXPECT_EQ(callers.at(777 + i * 50'000), i % 8);
}

TEST(ycsb_schedule, rounding_does_not_add_up_in_an_hour) {
    const schedule plan{.rate = 96'000, .calls = 0, .threads = 32};
    EXPECT_EQ(plan.due(0, 3600 * 3000), 3'600'000'000'000U);
}

TEST(ycsb_schedule, some_threads_have_no_call_if_there_are_few) {
    const schedule plan{.rate = 10, .calls = 3, .threads = 8};
    EXPECT_EQ(plan.calls_of(2), 1U);
    EXPECT_EQ(plan.calls_of(3), 0U);
}

}  // namespace
}  // namespace valkeyxx::bench::ycsb::workload_test
