// The consumer for streams, while servers fail.
#include "integration/patterns/running_consumer.hpp"

namespace valkeyxx::testing::consumer_outage_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

class consumer_outage : public consumer_fixture {};
INSTANTIATE_TEST_SUITE_P(each, consumer_outage, ::testing::Bool(), kind_of_client);

TEST_P(consumer_outage, stop_does_not_wait_for_a_primary_that_hangs) {
    options.timeout = options.check_interval = 1h;
    options.stop_timeout = 50ms;
    options.concurrency = 2;
    add();
    running_consumer consumer{*this, options, hold_and(succeed)};
    held.await_entry();
    servers.hang_primary("jobs");
    consumer.stop();
    held.release();
    EXPECT_TRUE(consumer.join());
    await_error("did not answer within stop_timeout");
}

TEST_P(consumer_outage, job_is_interrupted_by_its_own_clock_if_no_renewal_is_answered) {
    options.lease = 200ms;
    options.stop_timeout = 10ms;
    add();
    const running_consumer consumer{*this, options, hold_and([&](const job& one) {
                                        EXPECT_THROW(one.throw_if_interrupted(), exception);
                                        return fail(one);
                                    })};
    held.await_entry();
    servers.hang_primary("jobs");
    await_error("was not renewed within its lease");
    held.release();
    await_error("no such user");
}

TEST_P(consumer_outage, other_streams_go_on_while_a_shard_hangs) {
    options.timeout = stretched(500ms);
    add("a");
    const running_consumer consumer{*this, options, hold_and(succeed), {"a", "b"}};
    held.await_entry();
    servers.hang_primary("a");
    held.release();
    await_error("EVAL");
    for (int i = 0; i < 100; ++i) add("b");
    await_all_finished("b");
    servers.revive("a");
    await_all_finished("a");
    EXPECT_EQ(held.entered(), 101);
}

TEST_P(consumer_outage, entry_of_a_lost_reply_runs_at_once_and_keeps_its_attempt) {
    options.max_attempts = 1;
    add();
    servers.lose_next_reply("EVAL *XREADGROUP* 1 jobs g * 1");
    const running_consumer consumer{*this, options, expect_attempt(1)};
    await_all_finished();
    EXPECT_EQ(servers.lost_replies(), 1);
    EXPECT_EQ(runs, 1);
}

TEST_P(consumer_outage, lost_reply_does_not_make_two_dead_letters) {
    options.max_attempts = 1;
    add();
    servers.lose_next_reply("EVAL *dead:reason* 2");
    {
        const running_consumer consumer{*this, options, fail};
        await_all_finished();
    }
    EXPECT_EQ(servers.lost_replies(), 1);
    EXPECT_EQ(dead_letters().size(), 1U);
}

TEST_P(consumer_outage, full_memory_delays_only_the_dead_letters) {
    options.max_attempts = 1;
    options.lease = 100ms;
    const std::string bad = add();
    add();
    const running_consumer consumer{*this, options,
                                    hold_and([&](const job& one) { return one.id == bad ? fail(one) : succeed(one); })};
    held.await_entry();
    servers.fill_memory("jobs");
    held.release();
    await_error("the dead-letter stream refuses it");
    held.await_entry(2);
    servers.free_memory("jobs");
    await_all_finished();
    EXPECT_EQ(dead_letters().size(), 1U);
}

TEST_P(consumer_outage, entry_that_gets_the_id_of_one_that_a_failover_lost_still_runs) {
    options.delete_finished = true;
    servers.stall_replication("jobs");
    db.execute(xadd("jobs", "1-1", {{"n", "lost, with its group"}}));
    const running_consumer consumer{*this, options, hold_and(succeed)};
    held.await_entry();
    servers.kill_primary("jobs");
    servers.fail_over("jobs");
    EXPECT_EQ(db.execute(xlen("jobs")), 0);
    db.execute(xadd("jobs", "1-1", {{"n", "another"}}));
    db.execute(xgroup_create("jobs", "g", "0"));
    held.release();
    held.await_entry(2);
}

TEST_P(consumer_outage, failover_that_loses_the_group_but_not_the_entries_fails_the_run) {
    db.execute(xadd("jobs", {{"n", "1"}}).confirmed_by(1));
    servers.stall_replication("jobs");
    running_consumer consumer{*this, options, expect_attempt(1)};
    await_all_finished();
    servers.kill_primary("jobs");
    servers.fail_over("jobs");
    EXPECT_NE(consumer.join().error().text().find("has disappeared"), std::string::npos);
    EXPECT_EQ(runs, 1);
}

TEST_P(consumer_outage, creates_the_group_again) {
    const running_consumer consumer{*this, options, expect_attempt(1)};
    for (int i = 0; i < 2; ++i) {
        db.execute(xadd("jobs", std::to_string(i + 1) + "-0", {{"n", "7"}}));
        await_all_finished();
        db.execute(del("jobs"));
    }
    EXPECT_EQ(runs, 2);
}

}  // namespace
}  // namespace valkeyxx::testing::consumer_outage_test
