// The timeline of a benchmark, and its picture.
#include "cli/bench/bench_plot.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::cli::bench_plot_test {
namespace {

using namespace std::chrono_literals;

TEST(bench_timeline, a_long_run_keeps_each_outcome_in_its_period) {
    bench_timeline timeline{{}};
    for (auto at = 0s; at < 100s; ++at) {
        const bench_timeline::outcome one{bench_clock::time_point{at}, at, at != 3s};
        timeline.add({&one, 1});
    }
    const auto periods = timeline.periods(100s);
    EXPECT_LE(std::ssize(periods), bench_timeline::most_periods);
    std::uint64_t ops = 0;
    std::chrono::nanoseconds end{};
    for (const bench_period& one : periods) {
        EXPECT_EQ(one.from, end);
        EXPECT_EQ(one.errors, one.from <= 3s && 3s < one.to ? 1U : 0U);
        EXPECT_TRUE(one.ops == 0 || (one.from <= one.max && one.max < one.to));
        ops += one.ops;
        end = one.to;
    }
    EXPECT_EQ(ops, 99U);
    EXPECT_EQ(end, 100s);
}

TEST(bench_plot, a_run_without_successes_has_only_finite_numbers) {
    for (const auto lasted : {0ns, 1ns, 20'000'000ns}) {
        const std::string svg = to_svg("", {.lasted = lasted, .periods = bench_timeline{{}}.periods(lasted)});
        for (const char* wrong : {"nan", "inf", "class='failure'"}) EXPECT_EQ(svg.find(wrong), svg.npos) << svg;
    }
}

TEST(bench_plot, failures_are_marked_at_their_time_and_names_stay_text) {
    const std::string svg = to_svg("", {.tally = {.errors = 7, .by_kind = {{"<script>&\1", {7}}}},
                                        .lasted = 2s,
                                        .periods = {{.to = 1s, .ops = 1}, {.from = 1s, .to = 2s, .errors = 7}},
                                        .failovers = {{1s, "<b>:1"}}});
    for (const char* part :
         {"class='failure' x='472'", "class='failover' d='M472 ", "7 &lt;script&gt;&amp;\\x01", "to &lt;b&gt;:1"}) {
        EXPECT_NE(svg.find(part), svg.npos) << part;
    }
}

}  // namespace
}  // namespace valkeyxx::cli::bench_plot_test
