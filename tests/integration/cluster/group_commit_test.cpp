// config::confirmed_by, and what follows from writes that share their WAITs: order, connections, repeated writes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/metrics.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>

namespace valkeyxx::testing::group_commit_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

struct group_commit : replication_test {
    group_commit() {
        settings.confirmed_by = 1;
        settings.command_timeout = stretched(20s);
        settings.blocking_check_interval = 50ms;
    }

    template <class R>
    static void expect_unconfirmed(const result<R>& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error(), errc::timed_out) << r.error();
        EXPECT_EQ(r.error().executed(), executed::yes) << r.error();
        EXPECT_TRUE(r.error().may_have_run()) << r.error();
    }
    void use_user_without_info() {
        for (const valkey_server* const node : {&home, &home_replica, &other, &other_replica}) {
            node->admin()({"ACL", "SETUSER", "blind", "on", ">secret", "~*", "&*", "+@all", "-info"});
        }
        settings.username = "blind";
        settings.password = "secret";
    }
    [[nodiscard]] std::string beside(const std::string& name) const { return "{" + key + "}" + name; }

    // For calls that cannot be confirmed. In this time they must connect and get the reply of the primary.
    const std::chrono::milliseconds brief = 1s + stretched(250ms);
};

TEST_F(group_commit, covers_each_kind_of_write_of_its_client) {
    cluster c{settings};
    c.execute(rpush(beside("jobs"), "a"));
    const paused_node behind{home_replica};
    expect_unconfirmed(c.try_execute(set(key, "1").within(brief)));
    expect_unconfirmed(c.try_execute(incr(key).exactly_once().within(brief)));
    expect_unconfirmed(c.try_execute(incr(key).apart().within(brief)));
    expect_unconfirmed(c.try_execute(script{"return redis.call('INCR', KEYS[1])"}.call({key}).within(brief)));
    expect_unconfirmed(c.try_execute(across_slots(mset({{beside("x"), "1"}, {elsewhere, "1"}})).within(brief)));
    expect_unconfirmed(c.try_execute(raw("BLMOVE", beside("jobs"), beside("taken"), "LEFT", "LEFT", 1).within(brief)));
    transaction t;
    t.add(incr(key));
    t.within(brief);
    expect_unconfirmed(c.try_execute(t));

    session own = c.new_session();
    expect_unconfirmed(own.try_execute(incr(key).within(brief)));
    own.execute("MULTI");
    EXPECT_EQ(own.execute("INCR", key).text(), "QUEUED");
    expect_unconfirmed(own.try_execute(raw("EXEC").within(brief)));
    EXPECT_EQ(own.execute(get(key)), "7");

    rate_limiter limiter{c, beside("limit"), {.limit = 10, .period = 1s, .timeout = brief}};
    EXPECT_FALSE(limiter.try_take("ada").value().allowed);
}

TEST_F(group_commit, does_not_hold_up_reads_pops_releases_and_calls_that_opt_out) {
    for (const repeat_policy how : {repeat_policy::at_most_once, repeat_policy::exactly_once}) {
        settings.repeat = how;
        cluster c{settings};
        c.execute(rpush(beside("jobs"), "a", "b", "c"));
        lock held{c, beside("lock"), {.lease = 30s}};
        ASSERT_TRUE(held.try_acquire());
        const paused_node behind{home_replica};
        c.execute(set(key, "1").confirmed_by(0));
        EXPECT_EQ(c.execute(lpop(beside("jobs"))), "a");
        EXPECT_TRUE(c.execute(blpop(beside("jobs"), 1s)));
        EXPECT_TRUE(held.release());
        transaction reads;
        reads.add(get(key));
        EXPECT_TRUE(c.try_execute(reads));

        settings.command_timeout = stretched(1s);
        pipeline mixed;
        const auto counted = mixed.add(incr(key));
        const auto popped = mixed.add(lpop(beside("jobs")));
        const auto unconfirmed = mixed.add(incr(key).confirmed_by(0));
        const auto read = mixed.add(get(key));
        const auto done = cluster{settings}.execute(mixed);
        settings.command_timeout = stretched(20s);
        expect_unconfirmed(done[counted]);
        EXPECT_EQ(done[popped].value(), "c");
        EXPECT_EQ(done[unconfirmed].value(), 3);
        EXPECT_EQ(done[read].value(), "3");
    }
}

TEST_F(group_commit, keeps_the_order_of_calls_on_two_more_connections_while_the_replica_stalls) {
    settings.client_name = "grouped";
    settings.max_exclusive_connections = 1;
    async_cluster c{settings};
    std::vector<std::future<std::int64_t>> confirmed;
    home_replica.pause();
    for (std::int64_t round = 0; round < 200; ++round) {
        auto before = c.execute(get(key), use_future);
        for (int i = 0; i < 4; ++i) confirmed.push_back(c.execute(incr(key), use_future));
        auto unconfirmed = c.execute(incr(key).confirmed_by(0), use_future);
        auto after = c.execute(get(key), use_future);
        ASSERT_EQ(before.get().value_or("0"), std::to_string(5 * round));
        ASSERT_EQ(unconfirmed.get(), 5 * round + 5);
        ASSERT_EQ(after.get(), std::to_string(5 * round + 5));
    }
    EXPECT_EQ(confirmed.front().wait_for(0s), std::future_status::timeout);
    // With the shared one, and one for a question if the machine was busy.
    EXPECT_LE(clients_with(home, "name=grouped").size(), 4U);
    home_replica.resume();
    for (std::size_t i = 0; i < confirmed.size(); ++i) {
        ASSERT_EQ(confirmed[i].get(), static_cast<std::int64_t>(i + i / 4 + 1));
    }
}

TEST_F(group_commit, confirms_each_write_by_its_own_number_and_deadline) {
    async_cluster c{settings};
    auto impossible = c.try_execute(incr(key).confirmed_by(2).within(2 * brief), use_future);
    for (int i = 0; i < 50; ++i) c.execute(incr(key), use_future).get();
    const auto failed = impossible.get();
    expect_unconfirmed(failed);
    EXPECT_TRUE(failed.error().text().starts_with("1 of 2 replicas")) << failed.error();
}

TEST_F(group_commit, takes_the_writes_of_a_stream_in_their_order) {
    cluster c{settings};
    std::int64_t made = 0;
    const auto next = [&] { return ++made <= 5000 ? std::optional{incr(key)} : std::nullopt; };
    std::int64_t last = 0;
    execute_stream(c, next, [&](std::size_t, const result<std::int64_t>& r) { EXPECT_EQ(r.value(), ++last); });
    EXPECT_EQ(last, 5000);
    auto replica = home_replica.admin();
    replica({"READONLY"});
    EXPECT_EQ(replica({"GET", key}), "5000");
}

TEST_F(group_commit, does_not_confirm_a_second_attempt_before_the_replica_has_the_first) {
    cluster c{settings};
    const auto join = sadd(key, "ada");
    home_replica.pause();
    expect_unconfirmed(c.try_execute(join.within(brief)));
    expect_unconfirmed(c.try_execute(join.within(brief)));
    expect_unconfirmed(c.try_execute(join.apart().within(brief)));
    cut_clients(home);
    poll_until("a new connection", [&] { return c.try_execute(scard(key)).has_value(); });
    expect_unconfirmed(c.try_execute(join.within(brief)));
    home_replica.resume();
    EXPECT_EQ(c.execute(join), 0);
    forget_counts(nodes());
    EXPECT_EQ(c.execute(sadd(key, "grace")), 1);
    EXPECT_EQ(calls_of(home, "wait"), 1);  // a write that changes something needs no offsets
}

TEST_F(group_commit, does_not_confirm_a_write_that_changes_nothing_while_the_one_before_it_waits) {
    async_cluster c{settings};
    home_replica.pause();
    auto first = c.try_execute(sadd(key, "ada"), use_future);
    EXPECT_EQ(c.execute(scard(key), use_future).get(), 1);
    expect_unconfirmed(c.try_execute(sadd(key, "ada").apart().within(brief), use_future).get());
    home_replica.resume();
    EXPECT_TRUE(first.get());
}

TEST_F(group_commit, covers_a_write_that_shares_its_record_with_a_message) {
    settings.repeat = repeat_policy::exactly_once;
    settings.command_timeout = stretched(1s);
    cluster c{settings};
    const paused_node behind{home_replica};
    pipeline batch;
    const auto written = batch.add(set(key, "1"));
    batch.add(spublish(beside("news"), "changed"));
    expect_unconfirmed(c.execute(batch)[written]);
}

TEST_F(group_commit, leaves_room_for_reads_while_the_replica_stalls) {
    settings.max_in_flight = settings.max_in_flight_per_shard = 80;
    async_cluster c{settings};
    home_replica.pause();
    expect_unconfirmed(c.try_execute(incr(key).within(brief), use_future).get());
    std::vector<std::future<result<std::int64_t>>> waiting;
    for (int i = 0; i < 200; ++i) waiting.push_back(c.try_execute(incr(key), use_future));
    EXPECT_EQ(waiting.back().get().error(), errc::queue_full);
    EXPECT_EQ(c.execute(get(key), use_future).get(), "71");
    home_replica.resume();
    EXPECT_TRUE(waiting.front().get());
}

TEST_F(group_commit, lets_a_script_run_at_a_replica_that_its_target_names) {
    cluster c{settings};
    const auto all = c.execute_each(raw<std::int64_t>("EVAL", "return 7", 0), on_all_nodes());
    for (const auto& each : all) EXPECT_EQ(each.reply.value(), 7);
    EXPECT_GE(all.size(), 2U);
}

TEST_F(group_commit, needs_no_info_for_a_second_attempt_while_the_connection_of_the_first_is_open) {
    use_user_without_info();
    cluster c{settings};
    const auto join = sadd(key, "ada");
    home_replica.pause();
    expect_unconfirmed(c.try_execute(join.within(brief)));
    expect_unconfirmed(c.try_execute(join.within(brief)));
    home_replica.resume();
    EXPECT_EQ(c.execute(join), 0);

    const auto other_joins = sadd(key, "grace");
    {
        const paused_node behind{home_replica};
        expect_unconfirmed(c.try_execute(other_joins.within(brief)));
        cut_clients(home);
        poll_until("a new connection", [&] { return c.try_execute(scard(key)).has_value(); });
    }
    result<std::int64_t> again = 0;
    poll_until("an attempt on a new connection", [&] {
        again = c.try_execute(other_joins);
        return again || again.error() != errc::connection_lost;
    });
    ASSERT_FALSE(again);
    EXPECT_NE(again.error().text().find("+info"), std::string::npos) << again.error();
    EXPECT_EQ(c.execute(sadd(key, "edsger")), 1);  // a replica that has this has the others
    EXPECT_EQ(c.execute(other_joins), 0);
}

TEST_F(group_commit, confirms_a_write_that_had_to_block_only_when_the_replica_has_it) {
    async_cluster c{settings};
    const auto take = raw<std::string>("BLMOVE", beside("jobs"), beside("taken"), "LEFT", "RIGHT", 0);
    const auto take_when_blocked = [&](std::chrono::milliseconds limit) {
        auto taken = c.try_execute(take.within(limit), use_future);
        wait_for_blocked(home, 1);
        home.admin()({"RPUSH", beside("jobs"), "job"});
        return taken.get();
    };
    EXPECT_EQ(take_when_blocked(stretched(20s)).value(), "job");
    const paused_node behind{home_replica};
    expect_unconfirmed(take_when_blocked(2 * brief));
}

TEST_F(group_commit, polls_for_a_blocking_write_if_the_user_may_not_run_info) {
    use_user_without_info();
    cluster c{settings};
    c.execute(rpush(beside("jobs"), "job"));
    const auto take = raw<std::string>("BLMOVE", beside("jobs"), beside("taken"), "LEFT", "RIGHT", 1);
    forget_counts(nodes());
    EXPECT_EQ(c.execute(take), "job");
    EXPECT_EQ(calls_of(home, "blmove"), 0);
    EXPECT_EQ(calls_of(home, "lmove"), 1);

    c.execute(rpush(beside("jobs"), "job"));
    const paused_node behind{home_replica};
    expect_unconfirmed(c.try_execute(take.within(2 * brief)));
}

TEST_F(group_commit, does_not_repeat_a_set_after_a_later_write) {
    async_cluster c{settings};
    home_replica.pause();
    auto first = c.try_execute(set(key, "first").repeatable(), use_future);
    c.execute(set(key, "second").confirmed_by(0), use_future).get();
    cut_clients(home);
    const auto lost = first.get();
    home_replica.resume();
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run()) << lost.error();
    EXPECT_EQ(home.admin()({"GET", key}), "second");
}

TEST_F(group_commit, counts_for_the_limit_of_its_shard) {
    settings.max_in_flight = 40;
    async_cluster c{settings};
    c.execute(get(key), use_future).get();
    home_replica.pause();
    std::vector<std::future<result<std::int64_t>>> waiting;
    for (int i = 0; i < 20; ++i) waiting.push_back(c.try_execute(incr(key), use_future));
    EXPECT_EQ(c.try_execute(incr(key), use_future).get().error(), errc::queue_full);
    EXPECT_EQ(c.execute(get(key), use_future).get(), "20");
    EXPECT_EQ(c.execute(incr(elsewhere), use_future).get(), 1);
    home_replica.resume();
    for (auto& each : waiting) EXPECT_TRUE(each.get());
}

TEST(group_commit_without_blocking_checks, leaves_a_connection_that_dies_during_its_wait) {
    valkey_cluster nodes{{.shards = 1, .replicas = 1, .node_timeout = 60s, .proxies = true}};
    nodes.wait();
    config settings = with_usual_timers(config_for(nodes));
    settings.confirmed_by = 1;
    settings.command_timeout = stretched(1s);
    settings.blocking_check_interval = 0ms;
    async_cluster c{settings};
    poll_until("a confirmed write", [&] { return c.try_execute(incr("count"), use_future).get().has_value(); });
    {
        // WAIT is repeated for a write that was given up.
        const paused_node behind{nodes.replica(0)};
        EXPECT_FALSE(c.try_execute(incr("count"), use_future).get());
        nodes.proxy_of(nodes.primary(0)).forget_open(true, true);
    }
    nodes.primary(0).admin()({"CLIENT", "KILL", "TYPE", "replica"});  // the proxy has forgotten its connection, too
    nodes.replica(0).admin()({"CLIENT", "KILL", "TYPE", "master"});
    poll_until(
        "a confirmed write", [&] { return c.try_execute(incr("count"), use_future).get().has_value(); }, 60s);
}

TEST_F(group_commit, reports_its_groups) {
    const auto counts = std::make_shared<metrics>();
    settings.watcher = counts;
    cluster c{settings};
    c.execute(incr(key));
    pipeline batch;
    for (int i = 0; i < 9; ++i) batch.add(incr(key));
    static_cast<void>(c.execute(batch));
    const std::string page = counts->prometheus_text();
    const std::string node = "{node=\"127.0.0.1:" + std::to_string(home.port()) + "\"} ";
    EXPECT_NE(page.find("valkeyxx_confirmed_writes_total" + node + "10\n"), std::string::npos) << page;
    EXPECT_NE(page.find("valkeyxx_confirmation_duration_seconds_count" + node + "2\n"), std::string::npos) << page;
}

}  // namespace
}  // namespace valkeyxx::testing::group_commit_test
