// WAIT and WAITAOF return a true count or an error. A paused replica has no new write, but still counts as connected.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <string>
#include <utility>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::wait_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct waiting_for_replicas : replication_test {
    result<std::int64_t> briefly(cluster& c) const { return c.try_execute(wait(1, 50ms), on_slot(key_slot(key))); }
    result<std::int64_t> patiently(cluster& c) const {
        return c.try_execute(wait(1, stretched(4s)), on_slot(key_slot(key)));
    }
};

TEST_F(waiting_for_replicas, fails_after_a_reconnect_until_the_client_has_written_again) {
    cluster c{settings};
    for (int round = 0; round < 2; ++round) {  // the client counts writes exactly only after its first WAIT
        {
            const paused_node behind{home_replica};
            c.execute(set(key, "1"));
            cut_clients(home);
            c.execute(get(key));
            EXPECT_EQ(briefly(c).error(), errc::connection_lost);
            EXPECT_EQ(briefly(c).error(), errc::connection_lost);
            if (server_has("WAITAOF")) {
                EXPECT_EQ(c.try_execute(waitaof(0, 1, 50ms), on_slot(key_slot(key))).error(), errc::connection_lost);
            }
        }
        c.execute(set(key, "2"));
        EXPECT_EQ(patiently(c).value(), 1);
    }
}

TEST_F(waiting_for_replicas, is_not_disturbed_by_a_reconnect_before_the_write_or_at_another_node) {
    cluster c{settings};
    c.execute(set(key, "1"));
    EXPECT_EQ(patiently(c).value(), 1);
    c.execute(set(elsewhere, "1"));
    cut_clients(home);
    cut_clients(other);
    c.execute(get(key));
    c.execute(set(key, "2"));
    EXPECT_EQ(patiently(c).value(), 1);

    cut_clients(home);
    c.execute(get(key));
    pipeline batch;
    batch.add(set(key, "3"));
    const auto counted = batch.add(wait(1, stretched(4s)), on_slot(key_slot(key)));
    EXPECT_EQ(c.execute(batch)[counted].value(), 1);
}

TEST_F(waiting_for_replicas, counts_for_all_shards_without_a_target) {
    cluster c{settings};
    const paused_node behind{other_replica};
    ASSERT_TRUE(c.try_execute(get(key)));
    ASSERT_TRUE(c.set_default_node({home.host(), home.port()}));
    c.execute(set(elsewhere, "1"));
    EXPECT_EQ(c.execute(wait(1, 50ms)), 0);
}

TEST_F(waiting_for_replicas, does_not_confirm_a_write_of_its_pipeline_that_is_redirected) {
    settings.auto_refresh = false;
    cluster c{settings};
    c.execute(get(key));
    nodes().move_slot(key_slot(key), other);
    const paused_node behind{other_replica};
    pipeline batch;
    const auto written = batch.add(set(key, "1"));
    const auto counted = batch.add(wait(1, 50ms), on_slot(key_slot(key)));
    const auto done = c.execute(batch);
    EXPECT_TRUE(done[written]);
    EXPECT_EQ(done[counted].error(), errc::connection_lost);
    EXPECT_EQ(briefly(c).value(), 0);
}

TEST_F(waiting_for_replicas, counts_at_the_node_to_which_ask_has_led_the_write) {
    cluster c{settings};
    nodes().begin_migration(key_slot(key), other);
    {
        const paused_node behind{other_replica};
        c.execute(set(key, "1"));
        EXPECT_EQ(briefly(c).value(), 0);
    }
    EXPECT_EQ(patiently(c).value(), 1);
    nodes().finish_migration(key_slot(key), other);
}

TEST_F(waiting_for_replicas, counts_for_a_write_on_an_exclusive_connection_or_fails) {
    cluster c{settings};
    c.execute(rpush(key, "job"));
    const paused_node behind{home_replica};
    ASSERT_TRUE(c.execute(blpop({key}, 1s)));
    EXPECT_EQ(briefly(c).value(), 0);

    session own = c.new_session();
    own.execute(set(key, "1"));
    EXPECT_EQ(own.execute(wait(1, 50ms)), 0) << "in the session it counts";
    EXPECT_EQ(briefly(c).error(), errc::connection_lost);
    c.execute(set(key, "2"));
    EXPECT_EQ(briefly(c).value(), 0);
}

/// An asynchronous client whose write on the shared connection is at the replica, and has had no WAIT yet.
struct after_a_shared_write : replication_test, ::testing::WithParamInterface<bool> {
    after_a_shared_write() {
        if (GetParam()) run(wait(0, 1ms)).value();  // the client counts writes exactly only after its first WAIT
        run(rpush(key, "job")).value();
        const auto offset = std::stoll(home.admin().call({"ROLE"}).items.at(1).text);
        poll_until("the replica", [&] {
            const auto replicas = home.admin().call({"ROLE"}).items.at(2).items;
            return !replicas.empty() && std::stoll(replicas[0].items.at(2).text) >= offset;
        });
    }
    template <class R>
    result<R> run(command<R> what) {
        return c.try_execute(std::move(what), boost::asio::use_future).get();
    }
    result<std::int64_t> count(std::chrono::milliseconds time = 50ms) {
        return c.try_execute(wait(1, time), on_slot(key_slot(key)), boost::asio::use_future).get();
    }

    async_cluster c{settings};
};

TEST_P(after_a_shared_write, wait_counts_for_a_blocking_write) {
    {
        const paused_node behind{home_replica};
        ASSERT_TRUE(run(blpop({key}, 1s)).value());
        EXPECT_EQ(count().value(), 0);
    }
    EXPECT_EQ(count(stretched(4s)).value(), 1);
}

TEST_P(after_a_shared_write, wait_counts_for_a_blocking_write_although_a_write_without_effect_follows) {
    const paused_node behind{home_replica};
    ASSERT_TRUE(run(blpop({key}, 1s)).value());
    EXPECT_EQ(run(del(key)).value(), 0);
    EXPECT_EQ(count().value(), 0);
}

TEST_P(after_a_shared_write, wait_fails_while_the_connection_of_a_blocking_write_is_in_use) {
    const paused_node behind{home_replica};
    ASSERT_TRUE(run(blpop({key}, 1s)).value());
    static_cast<void>(c.try_execute(blpop({key}, 0s), boost::asio::use_future));  // It ends with the client.
    wait_for_blocked(home, 1);
    EXPECT_EQ(count().error(), errc::connection_lost);
}

TEST_P(after_a_shared_write, wait_fails_while_a_session_has_the_connection_of_its_write) {
    auto own = c.new_session();
    {
        const paused_node behind{home_replica};
        own.execute(del(key), boost::asio::use_future).get();
        EXPECT_EQ(count().error(), errc::connection_lost);
    }
    run(set(key, "1")).value();
    EXPECT_EQ(count(stretched(4s)).value(), 1);
}

TEST_P(after_a_shared_write, wait_counts_for_a_later_write_while_a_session_is_open) {
    auto own = c.new_session();
    own.execute(del(key), boost::asio::use_future).get();
    run(set(key, "1")).value();
    EXPECT_EQ(count(stretched(4s)).value(), 1);
}

TEST_P(after_a_shared_write, wait_counts_for_a_producer_while_a_consumer_blocks_again) {
    run(del(key)).value();
    auto consumed = c.execute(blpop({key}, 0s), boost::asio::use_future);
    wait_for_blocked(home, 1);
    run(rpush(key, "job")).value();
    EXPECT_TRUE(consumed.get());
    static_cast<void>(c.try_execute(blpop({key}, 0s), boost::asio::use_future));  // It ends with the client.
    wait_for_blocked(home, 1);
    EXPECT_EQ(count(stretched(4s)).value(), 1);
}

INSTANTIATE_TEST_SUITE_P(with_an_earlier_wait, after_a_shared_write, ::testing::Bool());

TEST_F(waiting_for_replicas, counts_for_a_producer_whose_client_also_consumes) {
    cluster c{settings};
    auto consumed = std::async(std::launch::async, [&] { return c.execute(blpop({key}, 0s)); });
    wait_for_blocked(home, 1);
    c.execute(rpush(key, "job"));
    EXPECT_TRUE(consumed.get());
    EXPECT_EQ(patiently(c).value(), 1);
}

}  // namespace
}  // namespace valkeyxx::testing::wait_test
