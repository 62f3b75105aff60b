// How many entries a consumer takes, and what becomes of them.
#include "patterns/consumer/job_ledger.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace valkeyxx::patterns::consuming::job_ledger_test {
namespace {

using namespace std::chrono_literals;

held_jobs entry_of(std::size_t stream, const std::string& text = "d", int attempt = 1) {
    return {std::make_shared<held_job>(
        held_job{{.id = "1-1", .fields = {{"n", text}}, .attempt = attempt}, false, stream})};
}

TEST(job_ledger, streams_get_room_in_the_order_in_which_they_have_asked) {
    job_ledger ledger{3, {.concurrency = 2}};
    EXPECT_EQ(ledger.reserve(0), 2);
    EXPECT_EQ(ledger.reserve(2), 0);
    EXPECT_EQ(ledger.reserve(1), 0);
    EXPECT_EQ(ledger.admit(2, entry_of(0)).size(), 1U);
    EXPECT_EQ(ledger.reserve(0), 0);
    EXPECT_EQ(ledger.reserve(1), 0);
    EXPECT_EQ(ledger.next_in_line(), 2U);
    EXPECT_EQ(ledger.reserve(2), 1);
    EXPECT_FALSE(ledger.next_in_line());
}

TEST(job_ledger, unacknowledged_job_holds_up_only_its_own_stream) {
    job_ledger ledger{2, {}};
    const held_jobs first = ledger.admit(ledger.reserve(0), entry_of(0));
    ledger.succeed(*first.at(0));
    ledger.acknowledging(1);
    EXPECT_EQ(ledger.reserve(0), 0);
    EXPECT_EQ(ledger.reserve(1), 1);
    EXPECT_TRUE(ledger.admit(1, {}).empty());
    ledger.forget(first);
    EXPECT_EQ(ledger.reserve(0), 1);
}

TEST(job_ledger, single_stream_takes_entries_during_an_acknowledgement_unless_the_last_one_has_failed) {
    job_ledger ledger{1, {}};
    const held_jobs first = ledger.admit(ledger.reserve(0), entry_of(0));
    ledger.succeed(*first.at(0));
    EXPECT_EQ(ledger.reserve(0), 0);
    ledger.acknowledging(1);
    const held_jobs second = ledger.admit(ledger.reserve(0), entry_of(0, "next"));
    EXPECT_EQ(ledger.reserve(0), 0);
    ledger.succeed(*second.at(0));
    EXPECT_EQ(ledger.reserve(0), 0);
    ledger.acknowledged(false);
    ledger.acknowledging(2);
    EXPECT_EQ(ledger.reserve(0), 0);
    ledger.acknowledged(true);
    ledger.forget({first.at(0), second.at(0)});
    EXPECT_EQ(ledger.reserve(0), 1);
}

TEST(job_ledger, last_attempt_is_acknowledged_before_the_next_entry_is_taken) {
    job_ledger ledger{1, {.max_attempts = 2}};
    ledger.succeed(*ledger.admit(ledger.reserve(0), entry_of(0, "d", 2)).at(0));
    EXPECT_FALSE(ledger.acknowledging(1));
    EXPECT_EQ(ledger.reserve(0), 0);
}

TEST(job_ledger, entry_that_is_delivered_again_does_not_run_beside_itself) {
    job_ledger ledger{1, {.concurrency = 3}};
    EXPECT_EQ(ledger.admit(ledger.reserve(0), entry_of(0)).size(), 1U);
    EXPECT_EQ(ledger.admit(ledger.reserve(0), entry_of(0)).size(), 0U);
    EXPECT_EQ(ledger.admit(ledger.reserve(0), entry_of(0, "other fields")).size(), 1U);
    EXPECT_EQ(ledger.reserve(0), 1);
}

TEST(job_ledger, only_the_last_failure_is_final) {
    for (const int attempt : {1, 2}) {
        job_ledger ledger{1, {.max_attempts = 2}};
        const auto one = ledger.admit(ledger.reserve(0), entry_of(0, "d", attempt)).at(0);
        ledger.fail(*one, "why");
        EXPECT_EQ(one->state, attempt == 2 ? job_state::dead : job_state::retry);
    }
}

TEST(job_ledger, batches_grow_from_nothing_after_a_failure) {
    EXPECT_EQ(next_batch(64, false), 0);
    EXPECT_EQ(next_batch(0, true), 1);
    EXPECT_EQ(next_batch(64, true), 100);
    EXPECT_EQ((job_ledger{1, {.concurrency = 9}}.reserve(0, 2)), 2);
}

TEST(job_ledger, one_suspect_runs_at_a_time_over_all_streams) {
    job_ledger ledger{2, {.concurrency = 4}};
    const held_jobs one = entry_of(0);
    const held_jobs another = entry_of(1);
    one[0]->is_suspect = another[0]->is_suspect = true;
    EXPECT_EQ(ledger.admit(ledger.reserve(0), one), one);
    EXPECT_TRUE(ledger.admit(ledger.reserve(1), another).empty());
    ledger.succeed(*one[0]);
    EXPECT_EQ(ledger.admit(ledger.reserve(1), another), another);
}

TEST(job_ledger, job_is_interrupted_once_a_lease_after_its_last_renewal) {
    using at = std::chrono::steady_clock::time_point;
    job_ledger ledger{1, {.lease = 30s}};
    const held_jobs running = ledger.admit(ledger.reserve(0), entry_of(0));
    job_ledger::renew(running, at{10s});
    EXPECT_EQ(ledger.interrupt_late(at{39s}).next_look, at{40s});
    EXPECT_FALSE(running[0]->entry.interrupt.cancelled());
    EXPECT_EQ(ledger.interrupt_late(at{40s}).interrupted.size(), 1U);
    EXPECT_TRUE(ledger.interrupt_late(at{41s}).interrupted.empty());
    EXPECT_EQ(running[0]->state, job_state::running);  // a late renewal can still keep it
}

TEST(job_ledger, nothing_is_due_without_jobs) {
    using at = std::chrono::steady_clock::time_point;
    job_ledger ledger{1, {.lease = 30s}};
    EXPECT_EQ(ledger.renewal_of(0), at::max());
    EXPECT_EQ(ledger.interrupt_late(at{}).next_look, at::max());
    job_ledger::renew(ledger.admit(ledger.reserve(0), entry_of(0)), at{5s});
    EXPECT_EQ(ledger.renewal_of(0), at{15s});
}

TEST(job_ledger, pauses_double_up_to_their_limit) {
    constexpr auto last = std::numeric_limits<std::int64_t>::max();
    EXPECT_EQ(pause_after(1, {}), 1s);
    EXPECT_EQ(pause_after(4, {}), 8s);
    EXPECT_EQ(pause_after(last, {}), 5min);
    EXPECT_EQ(pause_after(last, {.retry_pause = 0s}), 0s);
}

TEST(job_ledger, options_out_of_range_are_refused) {
    check_consumer({"a"}, "g");
    EXPECT_EQ(checked({.lease = std::chrono::seconds::max()}).lease, std::chrono::years{10});
    EXPECT_THROW(check_consumer({}, "g"), exception);
    EXPECT_THROW(check_consumer({"a", "b", "a"}, "g"), exception);
    EXPECT_THROW(check_consumer({"a"}, ""), exception);
    const std::vector<consumer_options> wrong{{.concurrency = 0},  {.lease = 0s},        {.max_attempts = 0},
                                              {.retry_pause = 1h}, {.job_timeout = -1s}, {.check_interval = 0s},
                                              {.timeout = 0s},     {.stop_timeout = 0s}};
    for (const auto& options : wrong) EXPECT_THROW(static_cast<void>(checked(options)), exception);
}

}  // namespace
}  // namespace valkeyxx::patterns::consuming::job_ledger_test
