// confirmed_by(): a write succeeds only when replicas have it.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::confirmed_writes_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct confirmed_writes : replication_test {
    confirmed_writes() { settings.blocking_check_interval = 50ms; }

    static std::string at_replica(const valkey_server& replica, const std::string& name) {
        auto ask = replica.admin();
        ask({"READONLY"});
        return ask({"GET", name});
    }
    template <class R>
    static void expect_unconfirmed(const result<R>& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error(), errc::timed_out) << r.error();
        EXPECT_EQ(r.error().executed(), executed::yes) << r.error();
        EXPECT_TRUE(r.error().may_have_run()) << r.error();
    }
    /// And until a client that wrote it has had the reply: it asks again only after that.
    void wait_until_key_is(const std::string& text) const {
        poll_until("the writes to run", [&] { return home.admin()({"GET", key}) == text; });
        poll_until("two more WAITs",
                   [this, before = calls_of(home, "wait")] { return calls_of(home, "wait") > before + 1; });
    }

    const std::chrono::milliseconds brief = stretched(1500ms);  // for calls that cannot be confirmed
};

TEST_F(confirmed_writes, of_each_kind_are_at_the_replica_when_they_return) {
    cluster c{settings};
    EXPECT_EQ(c.execute(incr(key).confirmed_by(1)), 1);
    EXPECT_EQ(at_replica(home_replica, key), "1");
    EXPECT_EQ(c.execute(incr(key).exactly_once().confirmed_by(1)), 2);
    EXPECT_EQ(at_replica(home_replica, key), "2");
    EXPECT_EQ(c.execute(script{"return redis.call('INCR', KEYS[1])"}.call<std::int64_t>({key}).confirmed_by(1)), 3);
    EXPECT_EQ(at_replica(home_replica, key), "3");

    transaction t;
    const auto counted = t.add(incr(key));
    t.confirmed_by(1);
    EXPECT_EQ(c.execute(t)[counted].value(), 4);
    EXPECT_EQ(at_replica(home_replica, key), "4");

    c.execute(across_slots(mset({{key, "5"}, {elsewhere, "5"}})).confirmed_by(1));
    EXPECT_EQ(at_replica(other_replica, elsewhere), "5");
    c.execute(flushall().confirmed_by(1), on_all_primaries());
    EXPECT_EQ(other_replica.admin()({"DBSIZE"}), "0");
}

TEST_F(confirmed_writes, of_each_kind_fail_without_their_replica_and_hold_up_nobody) {
    settings.command_timeout = brief;
    async_cluster c{settings};
    const std::string list = "{" + key + "}list";
    c.execute(rpush(list, "job").within(stretched(10s)), asio::use_future).get();
    const paused_node behind{home_replica};
    transaction t;
    t.add(incr(key));
    t.confirmed_by(1);
    auto plain = c.try_execute(incr(key).confirmed_by(1), asio::use_future);
    auto once = c.try_execute(incr(key).exactly_once().confirmed_by(1), asio::use_future);
    auto together = c.try_execute(t, asio::use_future);
    auto split =
        c.try_execute(across_slots(mset({{list + "x", "1"}, {elsewhere, "1"}})).confirmed_by(1), asio::use_future);
    auto popped = c.try_execute(blpop({list}, 0s).confirmed_by(1), asio::use_future);
    auto patient = c.try_execute(incr(key).confirmed_by(1).within(1h), asio::use_future);
    poll_until("all to run", [&] { return c.execute(get(key), asio::use_future).get() == "4"; });
    EXPECT_TRUE(c.try_execute(set(elsewhere, "2").confirmed_by(1).within(stretched(10s)), asio::use_future).get());
    expect_unconfirmed(plain.get());
    expect_unconfirmed(once.get());
    expect_unconfirmed(together.get());
    expect_unconfirmed(split.get());
    expect_unconfirmed(popped.get());
    home_replica.resume();
    EXPECT_TRUE(patient.get());
}

TEST_F(confirmed_writes, of_a_pipeline_fail_only_where_the_replica_is_missing) {
    settings.command_timeout = brief;
    for (const repeat_policy how : {repeat_policy::at_most_once, repeat_policy::exactly_once}) {
        settings.repeat = how;
        cluster c{settings};
        c.execute(del({key, elsewhere}).within(stretched(10s)));
        const paused_node behind{home_replica};
        pipeline batch;
        batch.confirmed_by(1);
        const auto here = batch.add(incr(key));
        const auto read = batch.add(get(key));
        const auto there = batch.add(incr(elsewhere));
        const auto done = c.execute(batch);
        expect_unconfirmed(done[here]);
        EXPECT_EQ(done[read].value(), "1");
        EXPECT_EQ(done[there].value(), 1);
    }
}

TEST_F(confirmed_writes, of_a_pipeline_succeed_while_another_primary_hangs) {
    settings.command_timeout = brief;
    cluster c{settings};
    c.execute(del({key, elsewhere}).within(stretched(10s)));
    const paused_node silent{other};
    pipeline batch;
    const auto there = batch.add(incr(elsewhere).confirmed_by(1));
    const auto here = batch.add(incr(key).confirmed_by(1));
    const auto done = c.execute(batch);
    EXPECT_FALSE(done[there]);
    EXPECT_TRUE(done[here]) << done[here].error();
}

TEST_F(confirmed_writes, of_pipelines_keep_their_order_and_share_their_waits) {
    settings.max_exclusive_connections = 1;
    async_cluster c{settings};
    forget_counts(nodes());
    std::vector<std::future<pipeline_result>> all;
    for (int each = 0; each < 5; ++each) {
        pipeline batch;
        for (int i = 0; i < 100; ++i) {
            for (const std::string& name : {key, elsewhere}) batch.add(incr(name).confirmed_by(i % 2));
        }
        all.push_back(c.execute(batch, asio::use_future));
    }
    std::int64_t count = 0;
    for (auto& each : all) {
        const auto done = each.get();
        for (std::size_t i = 0; i < done.size(); i += 2) ASSERT_EQ(done.get<std::int64_t>(i).value(), ++count);
    }
    EXPECT_LT(calls_of(home, "wait"), 25);
    EXPECT_EQ(at_replica(other_replica, elsewhere), "500");
}

TEST_F(confirmed_writes, follow_ask_and_moved) {
    settings.auto_refresh = false;
    settings.command_timeout = brief;
    cluster c{settings};
    cluster outdated{settings};
    for (cluster* const each : {&c, &outdated}) each->execute(get(key).within(stretched(10s)));
    pipeline batch;
    batch.confirmed_by(1);
    for (const char* const digit : {"1", "2", "3"}) batch.add(append(key, digit));

    nodes().begin_migration(key_slot(key), other);
    EXPECT_TRUE(c.execute(batch).ok());
    {
        const paused_node behind{other_replica};
        expect_unconfirmed(c.try_execute(append(key, "4").confirmed_by(1)));
    }
    nodes().finish_migration(key_slot(key), other);
    EXPECT_TRUE(c.execute(batch).ok());
    EXPECT_EQ(at_replica(other_replica, key), "1234123");
    const paused_node behind{other_replica};
    expect_unconfirmed(outdated.execute(batch).get<std::int64_t>(2));
}

TEST_F(confirmed_writes, are_repeated_after_a_lost_wait_only_if_they_are_repeatable) {
    settings.command_timeout = stretched(20s);
    async_cluster c{settings};
    home_replica.pause();
    auto overwritten = c.try_execute(set("{" + key + "}", "1").repeatable().confirmed_by(1), asio::use_future);
    auto counted = c.try_execute(incr(key).confirmed_by(1), asio::use_future);
    wait_until_key_is("1");
    cut_clients(home);
    const auto lost = counted.get();
    ASSERT_FALSE(lost);
    EXPECT_EQ(lost.error(), errc::connection_lost);
    EXPECT_EQ(lost.error().executed(), executed::yes);
    wait_for_blocked(home, 1);
    home_replica.resume();
    EXPECT_TRUE(overwritten.get());
    EXPECT_EQ(home.admin()({"GET", key}), "1");
}

TEST_F(confirmed_writes, are_not_repeated_after_they_were_cancelled) {
    settings.command_timeout = 1h;
    async_cluster c{settings};
    const paused_node behind{home_replica};
    const paused_node also_behind{other_replica};
    asio::cancellation_signal stop;
    auto both = c.try_execute(across_slots(mset({{key, "1"}, {elsewhere, "1"}})).confirmed_by(1),
                              asio::bind_cancellation_slot(stop.slot(), asio::use_future));
    wait_for_blocked(home, 1);
    wait_for_blocked(other, 1);
    const auto before = c.statistics().disconnects;
    cut_clients(home);
    poll_until("the client to notice", [&] { return c.statistics().disconnects > before; });
    asio::post(c.context(), [&] { stop.emit(asio::cancellation_type::terminal); });
    EXPECT_EQ(both.get().error().executed(), executed::yes);
}

TEST_F(confirmed_writes, run_on_the_connection_of_their_session) {
    cluster c{settings};
    int tries = 0;
    const auto build = [&](session& s, transaction& t) {
        s.execute(get(key));
        if (++tries == 1) home.admin()({"SET", key, "10"});
        t.add(incr(key));
        t.confirmed_by(1);
    };
    static_cast<void>(optimistic(c, {key}, build));
    EXPECT_EQ(tries, 2);
    EXPECT_EQ(at_replica(home_replica, key), "11");

    session own = c.new_session();
    EXPECT_EQ(own.execute(incr(key).confirmed_by(1)), 12);
    const paused_node behind{home_replica};
    expect_unconfirmed(own.try_execute(incr(key).confirmed_by(1).within(brief)));
}

TEST_F(confirmed_writes, end_when_they_are_cancelled_or_their_client_is_closed) {
    settings.command_timeout = 1h;
    async_cluster c{settings};
    const paused_node behind{home_replica};
    pipeline batch;
    batch.add(incr(key).confirmed_by(1));
    asio::cancellation_signal stop;
    auto cancelled = c.execute(batch, asio::bind_cancellation_slot(stop.slot(), asio::use_future));
    auto closed = c.execute(batch, asio::use_future);
    auto single = c.try_execute(incr(key).confirmed_by(1), asio::use_future);
    wait_until_key_is("3");
    asio::post(c.context(), [&] { stop.emit(asio::cancellation_type::terminal); });
    EXPECT_EQ(cancelled.get().failure(0), errc::cancelled);
    c.close();
    EXPECT_EQ(closed.get().failure(0), errc::client_closed);
    const auto ended = single.get();
    EXPECT_EQ(ended.error(), errc::client_closed);
    EXPECT_EQ(ended.error().executed(), executed::yes);
}

TEST_F(confirmed_writes, are_refused_where_they_would_mislead) {
    cluster c{settings};
    EXPECT_TRUE(c.try_execute(get(key).confirmed_by(5)));
    EXPECT_EQ(c.try_execute(publish("news", "x").confirmed_by(1)).error(), errc::invalid_argument);
    for (const int count : {-1, 31, 256}) {
        EXPECT_EQ(c.try_execute(incr(key).confirmed_by(count)).error(), errc::invalid_argument);
        pipeline batch;
        batch.confirmed_by(count);
        batch.add(incr(key));
        EXPECT_EQ(c.execute(batch).failure(0), errc::invalid_argument);
    }
    transaction t;
    EXPECT_THROW(t.add(incr(key).confirmed_by(1)), exception);
    session own = c.new_session();
    own.execute("WATCH", key);
    own.execute("MULTI");
    EXPECT_EQ(own.try_execute(raw("INCR", key).confirmed_by(1)).error(), errc::invalid_argument);
    EXPECT_EQ(own.execute("EXEC").size(), 0U);
    EXPECT_EQ(c.execute(get(key)), std::nullopt);
    // A refused DISCARD does not end MULTI, and RESET does.
    own.execute("MULTI");
    EXPECT_FALSE(own.try_execute(raw("DISCARD", "more")));
    EXPECT_EQ(own.try_execute(raw("INCR", key).confirmed_by(1)).error(), errc::invalid_argument);
    own.execute("RESET");
    EXPECT_NE(own.try_execute(raw("INCR", key).confirmed_by(30).within(100ms)).error(), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::confirmed_writes_test
