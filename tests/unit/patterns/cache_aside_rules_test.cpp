// How long cache-aside keeps a value, and which callers may share one.
#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "patterns/cache_aside/entry_commands.hpp"
#include "patterns/cache_aside/shared_misses.hpp"

namespace valkeyxx::patterns::caching::cache_aside_rules_test {
namespace {

using namespace std::chrono_literals;
using caller = shared_misses::caller;

TEST(cache_aside_rules, jitter_only_shortens_and_never_to_nothing) {
    base::random dice{1};
    std::set<std::chrono::milliseconds> seen;
    for (int i = 0; i < 500; ++i) seen.insert(fresh_time(false, {.ttl = 100ms}, dice));
    EXPECT_EQ(*seen.begin(), 90ms);
    EXPECT_EQ(*seen.rbegin(), 100ms);
    EXPECT_EQ(fresh_time(true, {.ttl = 1ms, .jitter_percent = 99}, dice), 1ms);
    EXPECT_EQ(fresh_time(true, {.absent_ttl = 0ms}, dice), 0ms);
}

TEST(cache_aside_rules, entry_is_fresh_then_stale_then_missing) {
    using at = std::chrono::system_clock::time_point;
    const entry_fields entry{"v", "valkeyxx-cache-1", "100", "200"};
    EXPECT_EQ(freshness_of(entry, at{99ms}), freshness::fresh);
    EXPECT_EQ(freshness_of(entry, at{100ms}), freshness::stale);
    EXPECT_EQ(freshness_of(entry, at{200ms}), freshness::missing);
    EXPECT_EQ(freshness_of({"v", "valkeyxx-cache-2", "100", "200"}, at{1ms}), freshness::missing);
    EXPECT_EQ(freshness_of({"v", "valkeyxx-cache-1", "soon", std::nullopt}, at{1ms}), freshness::missing);
}

TEST(cache_aside_rules, answer_serves_only_calls_that_began_before_it_was_valid) {
    shared_misses all;
    std::optional<caller> first{std::in_place, all, "k", time_point{1s}};
    caller early{all, "k", time_point{2s}};
    caller late{all, "k", time_point{4s}};
    EXPECT_TRUE(first->next(time_point{1s}, 1h).leads);
    const auto waiting = early.next(time_point{2s}, 1h);
    EXPECT_FALSE(waiting.leads || waiting.ready || waiting.changed.is_set());
    first->share({{cached_text{"v"}}, time_point{3s}});
    first.reset();
    EXPECT_TRUE(waiting.changed.is_set());
    EXPECT_TRUE(late.next(time_point{5s}, 1h).leads);
    EXPECT_TRUE(early.next(time_point{5s}, 1h).ready);
}

TEST(cache_aside_rules, leader_without_an_answer_wakes_one_caller_which_passes_that_on) {
    shared_misses all;
    std::optional<caller> leader{std::in_place, all, "k", time_point{}};
    std::optional<caller> cancelled{std::in_place, all, "k", time_point{}};
    std::optional<caller> successor{std::in_place, all, "k", time_point{}};
    caller last{all, "k", {}};
    EXPECT_TRUE(leader->next({}, 1h).leads);
    const event second = cancelled->next({}, 1h).changed;
    const event third = successor->next({}, 1h).changed;
    const event fourth = last.next({}, 1h).changed;
    leader.reset();
    EXPECT_TRUE(second.is_set());
    EXPECT_FALSE(third.is_set());
    cancelled.reset();
    EXPECT_TRUE(third.is_set());
    EXPECT_TRUE(successor->next({}, 1h).leads);
    EXPECT_FALSE(fourth.is_set());
    successor->share({{cached_text{"v"}}, time_point{1s}});
    successor.reset();
    EXPECT_TRUE(fourth.is_set());
    EXPECT_TRUE(last.next({}, 1h).ready);
}

TEST(cache_aside_rules, one_more_caller_leads_after_each_lease) {
    shared_misses all;
    caller first{all, "k", {}};
    caller second{all, "k", {}};
    caller third{all, "k", {}};
    EXPECT_TRUE(first.next({}, 3s).leads);
    EXPECT_TRUE((caller{all, "other", {}}.next({}, 3s).leads));
    EXPECT_TRUE(second.next(time_point{3s}, 3s).leads);
    EXPECT_EQ(third.next(time_point{3s}, 3s).until, time_point{6s});
}

TEST(cache_aside_rules, options_out_of_range_are_refused) {
    EXPECT_EQ(checked({.ttl = std::chrono::seconds::max()}).ttl, std::chrono::years{10});
    const std::vector<cache_aside_options> wrong{
        {.ttl = 0s},          {.absent_ttl = -1s}, {.jitter_percent = 100}, {.stale_for = -1s},
        {.confirmed_by = -1}, {.load_lease = 0s},  {.timeout = 0s},         {.invalidation_timeout = 0s}};
    for (const auto& options : wrong) EXPECT_THROW(static_cast<void>(checked(options)), exception);
}

}  // namespace
}  // namespace valkeyxx::patterns::caching::cache_aside_rules_test
