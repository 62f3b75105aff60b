// The consumer for streams, with many pending entries, large ones, and a group that disappears.
#include <signal.h>  // NOLINT(modernize-deprecated-headers): <csignal> need not have the functions of POSIX

#include "integration/patterns/running_consumer.hpp"

namespace valkeyxx::testing::consumer_backlog_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

class consumer_backlog : public consumer_fixture {
  public:
    consumer_backlog() { options.check_interval = 1h; }

    /// The entries 0-1, 0-2 ..., which have been idle for an hour.
    void add_pending(int count, const std::string& owner) {
        db.execute(xgroup_create("jobs", "g", "0", {.create_stream = true}));
        db.execute("EVAL",
                   "for i = 1, ARGV[1] do redis.call('XADD', KEYS[1], '0-' .. i, 'n', i) "
                   "redis.call('XREADGROUP', 'GROUP', 'g', ARGV[2], 'STREAMS', KEYS[1], '>') "
                   "redis.call('XCLAIM', KEYS[1], 'g', ARGV[2], 0, '0-' .. i, 'IDLE', 3600000, 'JUSTID') end",
                   1, "jobs", count, owner);
    }
};
INSTANTIATE_TEST_SUITE_P(each, consumer_backlog, ::testing::Bool(), kind_of_client);

TEST_P(consumer_backlog, entries_that_fail_again_at_once_do_not_keep_others_from_their_turn) {
    options.concurrency = 4;
    options.max_attempts = 1'000'000;
    add_pending(60, "valkeyxx:1:0:retry");
    const running_consumer consumer{
        *this, options, [](const job& one) { return *one.field<int>("n") <= 30 ? fail(one) : succeed(one); }};
    poll_until("the later entries", [&] { return lag().pending == 30; });
}

TEST_P(consumer_backlog, trimmed_entries_do_not_wait_for_the_next_check) {
    add_pending(450, "valkeyxx:1:10::dead");
    db.execute(xtrim("jobs", {.max_length = 1}));
    const running_consumer consumer{*this, options, expect_attempt(2)};
    await_all_finished();
    await_error("0-449 of the stream 'jobs' was deleted or trimmed");
    EXPECT_EQ(runs, 1);
}

TEST_P(consumer_backlog, entries_that_run_one_at_a_time_do_not_wait_for_the_next_check) {
    options.concurrency = 8;
    options.max_attempts = 2;
    add_pending(10, "valkeyxx:1:10::dead");
    const running_consumer consumer{*this, options, expect_attempt(2)};
    await_all_finished();
    EXPECT_EQ(runs, 10);
}

TEST_P(consumer_backlog, batch_above_the_limit_for_replies_gets_smaller) {
    const std::string url = servers.url(std::string{patient} + "&max_reply_bytes=65536");
    db = cluster{url};
    async_db = async_cluster{url};
    options.concurrency = 12;
    for (int i = 0; i < 12; ++i) db.execute(xadd("jobs", {{"n", std::string(20'000, 'x')}}));
    const running_consumer consumer{*this, options, hold_and(expect_attempt(1))};
    held.await_entry(12);
    held.release();
    await_all_finished();
    await_error("max_reply_bytes");
}

TEST_P(consumer_backlog, group_that_is_destroyed_fails_the_run_and_no_finished_job_runs_again) {
    options.check_interval = 10ms;
    add();
    running_consumer consumer{*this, options, expect_attempt(1)};
    await_all_finished();
    db.execute(xgroup_destroy("jobs", "g"));
    EXPECT_NE(consumer.join().error().text().find("the group 'g' of the stream 'jobs' has disappeared"),
              std::string::npos);
    EXPECT_EQ(runs, 1);
    EXPECT_TRUE(db.execute(xinfo_groups("jobs")).empty());
}

TEST_P(consumer_backlog, job_that_another_consumer_has_finished_does_not_run_again_after_trimming) {
    options.check_interval = 10ms;
    add();
    if (db.execute(xinfo_stream("jobs")).entries_added == 0) GTEST_SKIP() << "needs a server that counts added entries";
    running_consumer busy{*this, options, hold_and(expect_attempt(1))};
    held.await_entry();
    const std::string second = add();
    db.execute(xreadgroup("g", "other", "jobs", ">"));
    db.execute(xack("jobs", "g", second));
    db.execute(xtrim("jobs", {.max_length = 1}));
    db.execute(xgroup_destroy("jobs", "g"));
    held.release();
    EXPECT_FALSE(busy.join());
    EXPECT_EQ(runs, 1);
}

TEST_P(consumer_backlog, stream_that_is_deleted_and_filled_again_gets_a_new_group) {
    options.check_interval = 10ms;
    db.execute(xadd("jobs", "1-1", {{"n", "1"}}));
    const running_consumer consumer{*this, options, expect_attempt(1)};
    await_all_finished();
    transaction anew;
    anew.add(del("jobs"));
    anew.add(xadd("jobs", "2-1", {{"n", "2"}}));
    db.execute(anew).throw_first_error();
    await_all_finished();
    EXPECT_EQ(runs, 2);
    await_error("It is created again");
}

TEST_P(consumer_backlog, job_does_not_acknowledge_another_entry_with_its_id) {
    options.check_interval = 10ms;
    options.concurrency = 2;
    held_call second;
    db.execute(xadd("jobs", "1-1", {{"n", "1"}}));
    const running_consumer consumer{*this, options, [&](const job& one) {
                                        (*one.field<int>("n") == 1 ? held : second).enter();
                                        return succeed(one);
                                    }};
    held.await_entry();
    db.execute(del("jobs"));
    await_error("It is created again");
    db.execute(xadd("jobs", "1-1", {{"n", "2"}}));
    second.await_entry();
    held.release();
    add();
    second.await_entry(2);  // so the first job has left its room
    EXPECT_EQ(pending().size(), 2U);
    second.release();
    await_all_finished();
}

TEST(consumer_threads, have_the_signal_mask_of_the_caller) {
    client db{fresh<local_server>().url(patient)};
    db.execute(xadd("jobs", {{"n", "1"}}));
    group_consumer consumer{db, "jobs", "g"};
    sigset_t of_job{};
    std::async(std::launch::async, [&] {
        sigset_t own{};
        sigemptyset(&own);
        sigaddset(&own, SIGUSR1);
        pthread_sigmask(SIG_SETMASK, &own, nullptr);
        consumer.run([&](const job&) {
            pthread_sigmask(SIG_SETMASK, nullptr, &of_job);
            consumer.stop();
        });
    }).get();
    EXPECT_EQ(sigismember(&of_job, SIGUSR1), 1);
    EXPECT_EQ(sigismember(&of_job, SIGTERM), 0);
}

}  // namespace
}  // namespace valkeyxx::testing::consumer_backlog_test
