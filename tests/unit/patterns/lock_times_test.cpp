// How long a holder counts on its lease, and how long the attempts to get one may take.
#include "patterns/lock/lock_times.hpp"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace valkeyxx::patterns::locking::lock_times_test {
namespace {

using namespace std::chrono_literals;

constexpr time_point start{1h};

TEST(lease_terms, end_a_hundredth_early_and_warn_before_that) {
    const lease_term term{start, 30s};
    EXPECT_EQ(term.end(), start + 29700ms);
    EXPECT_EQ(term.warn_at(), start + 23700ms);
    EXPECT_EQ(term.renew_at(), start + 9700ms);
}

TEST(lease_terms, do_not_overflow) {
    for (const milliseconds lease : {no_lease, milliseconds::max()}) {
        lease_term term{start, lease};
        term.prolonged(start, term.end(), milliseconds::max());
        EXPECT_EQ(term.warn_at(), time_point::max());
        EXPECT_TRUE(term.is_shortened_by(start, 10s));
        term.shorten(start, 10s);
        EXPECT_EQ(term.warn_at(), start + 7900ms);
    }
}

TEST(lease_terms, never_outlast_the_key_whenever_lost_commands_arrive) {
    for (unsigned seed = 0; seed < 2000; ++seed) {
        std::mt19937 dice{seed};
        time_point time = start;
        time_point expiry = start + 1s;  // at the server
        lease_term term{start, 1s};
        std::vector<milliseconds> late;
        for (int step = 0; step < 40 && time < term.end(); ++step) {
            const time_point sent = time;
            time += milliseconds{dice() % 30};
            const milliseconds lease{1 + dice() % 2000};
            const auto choice = dice() % 4;
            if (choice == 0) {
                expiry = std::max(expiry, time + lease);
                term.renewed(sent, lease);
            } else if (choice == 1) {
                expiry += lease;
                term.prolonged(sent, term.end(), lease);
            } else if (choice == 2) {
                term.shorten(sent, lease);
                term.may_be_shortened_to(lease);
                late.push_back(lease);
            } else if (!late.empty()) {
                expiry = time + late[dice() % late.size()];
            }
            ASSERT_LE(term.end(), expiry) << "seed " << seed;
        }
    }
}

TEST(patience_terms, give_the_first_attempt_a_second) {
    for (const milliseconds patience : {milliseconds::min(), 0ms, 200ms}) {
        EXPECT_EQ(patience_term(start, patience).deadline(start, 100ms), start + 1s);
    }
}

TEST(patience_terms, end_an_attempt_with_the_patience_or_the_lease) {
    patience_term term{start, 30s};
    EXPECT_EQ(term.deadline(start, 10s), start + 10s);
    EXPECT_EQ(term.deadline(start, no_lease), start + 30s);
    EXPECT_EQ(term.deadline(start + 25s, 10s), start + 30s);
    EXPECT_EQ(term.deadline(start + 30s, 10s), start + 30250ms);
    term.answered_in(300ms);
    EXPECT_EQ(term.deadline(start + 30s, 10s), start + 30600ms);
    EXPECT_EQ(patience_term(start, milliseconds::max()).deadline(start, no_lease), time_point::max());
}

}  // namespace
}  // namespace valkeyxx::patterns::locking::lock_times_test
