// The times of a lock, its renewal, confirmation, fencing numbers and waiters, while servers fail.
#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include "integration/patterns/any_lock.hpp"
#include "integration/patterns/both_clients.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/asio/lock.hpp>
#include <valkeyxx/cancel.hpp>

namespace valkeyxx::testing::lock_faults_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using std::chrono::milliseconds;

using locks = with_both_clients<local_server>;
using cluster_locks = with_both_clients<local_cluster>;
INSTANTIATE_TEST_SUITE_P(, locks, ::testing::Bool(), kind_of_client);
INSTANTIATE_TEST_SUITE_P(, cluster_locks, ::testing::Bool(), kind_of_client);

milliseconds left_at(client& db) {
    return milliseconds{db.execute<std::int64_t>("PTTL", "l")};
}

TEST_P(locks, end_all_calls_with_the_lease_if_the_server_hangs) {
    any_lock mine{this, {.lease = 1s}};
    ASSERT_TRUE(mine.acquire());
    servers.hang_primary("l");
    EXPECT_EQ(failure_of(mine.extend(1h)), errc::lock_lost);
    EXPECT_FALSE(mine->held());
    EXPECT_EQ(failure_of(mine.release()), errc::lock_lost);
}

TEST_P(locks, throw_when_their_patience_is_over_if_the_server_hangs) {
    any_lock mine{this, {.lease = 1h}};
    servers.hang_primary("l");
    EXPECT_EQ(thrown_by([&] { return mine.acquire(200ms); }), errc::timed_out);
}

TEST_P(locks, are_not_held_after_their_lease_even_if_the_key_stays) {
    any_lock mine{this, {.lease = 300ms}};
    ASSERT_TRUE(mine.acquire());
    db.execute(set("l", mine->token()));
    poll_until("the lease to end", [&] { return !mine->held(); });
    EXPECT_EQ(failure_of(mine.extend(1h)), errc::lock_lost);
    EXPECT_FALSE(mine->held());
    EXPECT_EQ(mine.loss().get(), errc::lock_lost);
    EXPECT_TRUE(mine.acquire());
}

TEST_P(locks, are_not_acquired_by_a_reply_that_comes_after_the_lease) {
    any_lock mine{this, {.lease = 20ms}};
    servers.delay(servers.primary_of("l"), 50ms);
    EXPECT_EQ(thrown_by([&] { return mine.try_acquire(); }), errc::timed_out);
}

TEST_P(locks, go_on_through_refusals_that_pass) {
    any_lock mine{this, {.lease = 1h}};
    servers.fill_memory("l");
    EXPECT_EQ(thrown_by([&] { return mine.try_acquire(); }), errc::server_error);
    auto acquired = std::async(std::launch::async, [&] { return mine.acquire(); });
    poll_until("several attempts", [&] { return db.statistics().commands + async_db.statistics().commands > 5; });
    servers.free_memory("l");
    EXPECT_TRUE(acquired.get());
}

TEST_P(locks, give_up_at_once_if_waiting_cannot_help) {
    db.execute(set("{l}:fencing:v1:l", "text"));
    any_lock fenced{this, {.fencing = true}};
    EXPECT_EQ(thrown_by([&] { return fenced.acquire(1h); }), errc::server_error);
    db.execute("LPUSH", "l", "x");
    any_lock plain{this, {}};
    EXPECT_EQ(thrown_by([&] { return plain.acquire(1h); }), errc::server_error);
}

TEST_P(locks, renew_themselves_until_their_key_is_taken) {
    const milliseconds lease = stretched(3s);
    any_lock mine{this, {.lease = lease, .renew = true}};
    ASSERT_TRUE(mine.acquire());
    auto loss = mine.loss();
    EXPECT_TRUE(mine.extend(1ms));  // does not shorten it
    db.execute(set("first lease", "", {.expiry = lease}));
    servers.cut_connections();
    poll_until("the first lease to end", [&] { return !db.execute(get("first lease")); });
    EXPECT_TRUE(mine->held());
    EXPECT_EQ(db.execute(get("l")), mine->token());

    db.execute(set("l", "another"));
    EXPECT_EQ(loss.get(), errc::lock_lost);
    EXPECT_FALSE(mine->held());
    EXPECT_EQ(failure_of(mine.release()), errc::lock_lost);
    EXPECT_EQ(left_at(db), -1ms);
}

TEST_P(locks, signal_their_loss_while_the_server_hangs) {
    any_lock mine{this, {.lease = 1s, .renew = true}};
    ASSERT_TRUE(mine.acquire());
    const cancel_source work;
    mine->on_loss(work);
#ifdef __cpp_lib_jthread
    const std::stop_source stop;
    mine->on_loss(stop);
#endif
    auto loss = mine.loss();
    servers.hang_primary("l");
    EXPECT_EQ(loss.get(), errc::lock_lost);
    EXPECT_FALSE(mine->held());
    poll_until("the cancellation", [&] { return work.cancelled(); });
#ifdef __cpp_lib_jthread
    poll_until("the stop", [&] { return stop.stop_requested(); });
#endif
}

TEST_P(locks, signal_the_end_of_a_shortened_lease_but_no_release) {
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    auto none = mine.loss();
    ASSERT_TRUE(mine.release());
    EXPECT_THROW(none.get(), std::future_error);  // the function was destroyed without a call
    ASSERT_TRUE(mine.acquire());
    auto loss = mine.loss();
    static_cast<void>(mine.extend(100ms));  // on a busy machine, it is lost before the reply
    EXPECT_EQ(loss.get(), errc::lock_lost);
}

TEST_P(locks, are_safe_from_their_own_release_that_arrives_late) {
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    const std::string released = mine->token();
    servers.lose_next_reply("EVAL*");
    ASSERT_EQ(failure_of(mine.release()), errc::connection_lost);
    ASSERT_TRUE(mine.acquire());
    EXPECT_NE(mine->token(), released);
    EXPECT_EQ(db.execute(get("l")), mine->token());
}

TEST_P(locks, count_on_no_more_than_a_shorter_lease_that_may_still_arrive) {
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    servers.lose_next_reply("EVAL*");
    ASSERT_TRUE(mine.extend(stretched(2s)));
    ASSERT_TRUE(mine.extend(1h));
    poll_until("the shorter lease to end", [&] { return !mine->held(); });
}

TEST_P(locks, signal_a_loss_that_their_release_finds_first) {
    any_lock mine{this, {.lease = 100ms}};
    for (int i = 0; i < 5; ++i) {
        ASSERT_TRUE(mine.acquire());
        auto loss = mine.loss();
        while (mine->held()) {
        }
        EXPECT_EQ(failure_of(mine.release()), errc::lock_lost);
        EXPECT_EQ(loss.get(), errc::lock_lost);
    }
}

TEST_P(locks, signal_that_their_client_is_closed) {
    any_lock mine{this, {.lease = 0ms}};
    ASSERT_TRUE(mine.acquire());
    auto loss = mine.loss();
    db.close();
    async_db.close();
    EXPECT_EQ(loss.get(), errc::lock_lost);
}

TEST_P(locks, go_on_if_the_primary_becomes_a_replica_before_the_confirmation) {
    const local_server successor;
    any_lock mine{this, {.lease = 1h, .confirmed_by = 1}};
    auto ended = std::async(std::launch::async, [&] { return thrown_by([&] { return mine.acquire(1h); }); });
    client admin{url};
    const auto waits = [&] {
        return admin.execute<std::string>("INFO", "clients").find("blocked_clients:1") != std::string::npos;
    };
    poll_until("WAIT", waits);
    admin.execute(raw("REPLICAOF", "127.0.0.1", successor.primary_of("l").port), raw("REPLICAOF", "NO", "ONE"));
    EXPECT_NO_THROW(poll_until("the next attempt", waits));
    db.close();
    async_db.close();
    EXPECT_EQ(ended.get(), errc::client_closed);
}

// A writable replica runs the script and refuses WAIT, like a primary that is replaced between the two. It hides its
// role, or the client would go to its primary.
TEST_P(locks, go_on_if_a_replica_refuses_their_wait) {
    const local_server successor;
    client admin{url};
    db = client{url + "&protocol=2"};
    async_db = async_client{url + "&protocol=2"};
    admin.execute(raw("ACL", "SETUSER", "default", "-role"));
    admin.execute(raw("CONFIG", "SET", "replica-read-only", "no"), raw("CONFIG", "RESETSTAT"),
                  raw("REPLICAOF", "127.0.0.1", successor.primary_of("l").port));
    any_lock mine{this, {.lease = 1h, .confirmed_by = 1}};
    auto ended = std::async(std::launch::async, [&] { return thrown_by([&] { return mine.acquire(1h); }); });
    EXPECT_NO_THROW(poll_until("a second attempt", [&] {
        const auto counts = admin.execute<std::string>("INFO", "commandstats");
        const std::string_view label = "cmdstat_wait:calls=";
        const auto at = counts.find(label);
        return at != std::string::npos && std::stoi(counts.substr(at + label.size())) > 1;
    }));
    admin.execute(raw("REPLICAOF", "NO", "ONE"), raw("CONFIG", "SET", "replica-read-only", "yes"),
                  raw("ACL", "SETUSER", "default", "+role"));
    db.close();
    async_db.close();
    EXPECT_EQ(ended.get(), errc::client_closed);
}

TEST_P(locks, have_fencing_numbers_that_grow_after_lost_data_and_with_a_clock_that_is_behind) {
    any_lock mine{this, {.lease = 1h, .fencing = true}};
    const auto next = [&] {
        EXPECT_TRUE(mine.acquire());
        const auto number = mine->fencing_number();
        EXPECT_TRUE(mine.try_acquire());
        EXPECT_EQ(mine->fencing_number(), number);
        EXPECT_TRUE(mine.release());
        return number;
    };
    servers.lose_next_reply("EVAL*");
    const auto first = next();
    EXPECT_EQ(db.execute(get("{l}:fencing:v1:l")), std::to_string(first));
    db.execute(flushall());
    EXPECT_GT(next(), first);
    db.execute(set("{l}:fencing:v1:l", "8000000000000000"));
    EXPECT_EQ(next(), 8'000'000'000'000'001);
    EXPECT_GT(db.execute<std::int64_t>("TTL", "{l}:fencing:v1:l"), 1'000'000'000);  // until the clock has passed it
}

TEST_P(cluster_locks, with_all_options_and_those_of_released_versions_exclude_each_other) {
    const auto released_acquire = raw<bool>("SET", "l", "6d4afb2785605285aa088cec28357bb7", "NX", "PX", 3'600'000);
    any_lock mine{this, {.lease = 1h, .renew = true, .confirmed_by = 1, .fencing = true, .wake_waiters = true}};
    ASSERT_TRUE(db.execute(released_acquire));
    EXPECT_FALSE(mine.try_acquire());
    db.execute("PEXPIRE", "l", 200);  // no message tells of its end
    ASSERT_TRUE(mine.acquire());
    EXPECT_FALSE(db.execute(released_acquire));
    EXPECT_EQ(db.execute(get("l")), mine->token());
    EXPECT_TRUE(mine.release());
    EXPECT_TRUE(db.execute(released_acquire));
}

TEST_P(cluster_locks, wake_their_waiters) {
    const lock_options options{.lease = 10h, .retry_every = 10h, .wake_waiters = true};
    cluster other{url};
    lock theirs{other, "l", options};
    ASSERT_TRUE(theirs.try_acquire());
    any_lock mine{this, options};
    auto acquired = std::async(std::launch::async, [&] { return mine.acquire(1h); });
    poll_until("the attempt after the subscription", [&] {
        const stats now = GetParam() ? async_db.statistics() : db.statistics();
        return now.commands >= 2U && now.under_way == 0;
    });
    EXPECT_TRUE(theirs.release());
    EXPECT_TRUE(acquired.get());
}

TEST_P(cluster_locks, do_not_count_until_replicas_have_them) {
    any_lock mine{this, {.lease = 1s, .confirmed_by = 1}};
    ASSERT_TRUE(mine.acquire());
    servers.stall_replication("l");
    db.execute(set("l", mine->token(), {.expiry = 10h}));  // as after an extension that only the primary has
    EXPECT_FALSE(mine.extend(1h));
    poll_until("the lease to end", [&] { return !mine->held(); });
    EXPECT_EQ(thrown_by([&] { return mine.try_acquire(); }), errc::timed_out);
    servers.resume_replication("l");
    EXPECT_TRUE(mine.acquire());
}

TEST_P(cluster_locks, that_are_confirmed_outlast_a_failover_and_a_moving_slot) {
    any_lock mine{this, {.lease = 1h, .confirmed_by = 1, .fencing = true}};
    ASSERT_TRUE(mine.acquire());
    servers.kill_primary("l");
    servers.revive("l");
    any_lock next{this, {.lease = 1h, .confirmed_by = 1, .fencing = true}};
    EXPECT_FALSE(next.try_acquire());
    servers.half_move_slot("l");
    EXPECT_TRUE(mine.extend(2h));
    EXPECT_TRUE(mine.release());
    servers.move_slot("l");
    ASSERT_TRUE(next.acquire());
    EXPECT_GT(next->fencing_number(), mine->fencing_number());
}

struct a_lock : ::testing::Test {
    local_server& server = fresh<local_server>();
    client db{server.url(patient)};
};

TEST_F(a_lock, refuses_what_cannot_work) {
    for (const lock_options& wrong :
         {lock_options{.lease = -1ms}, {.lease = 0ms, .renew = true}, {.confirmed_by = -1}, {.confirmed_by = 31}}) {
        EXPECT_EQ(thrown_by([&] { return lock{db, "l", wrong}; }), errc::invalid_argument);
    }
    lock mine{db, "l"};
    EXPECT_EQ(thrown_by([&] { mine.on_loss(cancel_source{}); }), errc::invalid_argument);
    ASSERT_TRUE(mine.try_acquire());
    EXPECT_EQ(thrown_by([&] { return mine.fencing_number(); }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { mine.on_loss(nullptr); }), errc::invalid_argument);
}

TEST_F(a_lock, is_released_in_a_cancelled_scope) {
    for (const bool renew : {false, true}) {
        {
            const cancel_source stop;
            const cancel_scope scope{stop};
            lock mine{db, "l", {.lease = 1h, .renew = renew}};
            ASSERT_TRUE(mine.try_acquire());
            stop.cancel();
            EXPECT_EQ(failure_of(mine.extend(2h)), errc::cancelled);
        }
        EXPECT_EQ(db.execute(exists("l")), 0);
    }
}

TEST_F(a_lock, stops_waiting_in_a_cancelled_scope) {
    db.execute(set("l", "another"));
    for (const bool wake : {false, true}) {
        const cancel_source stop;
        const auto before = db.statistics().commands;
        auto waiting = std::async(std::launch::async, [&] {
            const cancel_scope scope{stop};
            return thrown_by([&] { return lock{db, "l", {.retry_every = 10h, .wake_waiters = wake}}.acquire(1h); });
        });
        poll_until("an attempt", [&] { return db.statistics().commands > before; });
        stop.cancel();
        EXPECT_EQ(waiting.get(), errc::cancelled);
    }
}

TEST_F(a_lock, is_lost_when_its_client_is_closed_and_can_be_destroyed_by_its_listener) {
    auto mine = std::make_shared<lock>(db, "l", lock_options{.lease = 1h, .renew = true});
    ASSERT_TRUE(mine->try_acquire());
    const cancel_source destroyed;
    mine->on_loss([&mine, destroyed](const error&) {
        mine.reset();
        destroyed.cancel();
    });
    EXPECT_TRUE(db.usable());
    db.close();
    EXPECT_EQ(failure_of(db.usable()), errc::client_closed);
    poll_until("the listener", [&] { return destroyed.cancelled(); });
}

TEST_F(a_lock, can_be_destroyed_by_its_listener_in_the_call_that_finds_the_loss) {
    auto mine = std::make_unique<lock>(db, "l", 1h);
    ASSERT_TRUE(mine->try_acquire());
    mine->on_loss([&mine](const error&) { mine.reset(); });
    db.execute(del("l"));
    EXPECT_EQ(thrown_by([&] { return mine->try_acquire(); }), errc::client_closed);
}

TEST_F(a_lock, wakes_nobody_but_works_without_the_right_to_channels) {
    db.execute("ACL", "SETUSER", "quiet", "on", ">secret", "~*", "resetchannels", "+@all");
    client quiet{"valkey://quiet:secret@127.0.0.1:" + std::to_string(server.primary_of("l").port)};
    db.execute(set("l", "another", {.expiry = 300ms}));
    lock mine{quiet, "l", {.wake_waiters = true}};
    ASSERT_TRUE(mine.acquire(1min));
    EXPECT_TRUE(mine.release());
    EXPECT_EQ(db.execute(exists("l")), 0);
}

TEST_F(a_lock, that_is_asynchronous_ends_its_wait_when_it_is_cancelled_or_destroyed) {
    namespace asio = boost::asio;
    db.execute(set("l", "another"));
    for (const bool wake : {false, true}) {
        std::optional<errc> ended;
        const auto note = [&ended](const result<bool>& r) { ended = failure_of(r); };
        {
            asio::io_context loop;
            async_client async_db{loop, server.url(patient)};
            async_lock mine{async_db, "l", {.retry_every = 10h, .wake_waiters = wake}};
            const auto run_attempt = [&] {
                const auto before = async_db.statistics().commands;
                while (async_db.statistics().commands == before || async_db.statistics().under_way > 0) loop.run_one();
            };
            const auto busy = asio::make_work_guard(loop);
            asio::cancellation_signal signal;
            mine.acquire(1h, asio::bind_cancellation_slot(signal.slot(), note));
            run_attempt();
            signal.emit(asio::cancellation_type::terminal);
            while (!ended) loop.run_one();
            EXPECT_EQ(ended, errc::cancelled);
            mine.acquire(1h, note);
            run_attempt();
        }
        EXPECT_EQ(ended, errc::client_closed);
    }
}

boost::asio::awaitable<void> wait_for_ever(async_client& async_db, [[maybe_unused]] std::shared_ptr<int> in_frame) {
    async_lock mine{async_db, "l", {.retry_every = 10h}};
    co_await mine.acquire(1h);
}

TEST_F(a_lock, that_waits_in_a_coroutine_is_destroyed_with_the_event_loop) {
    db.execute(set("l", "another"));
    const auto in_frame = std::make_shared<int>();
    {
        boost::asio::io_context loop;
        async_client async_db{loop, server.url(patient)};
        boost::asio::co_spawn(loop, wait_for_ever(async_db, in_frame), boost::asio::detached);
        while (async_db.statistics().commands == 0 || async_db.statistics().under_way > 0) loop.run_one();
    }
    EXPECT_EQ(in_frame.use_count(), 1);
}

TEST_F(a_lock, that_is_asynchronous_stops_its_renewal_when_it_is_destroyed) {
    async_client async_db{server.url(patient)};
    {
        async_lock mine{async_db, "l", {.lease = 300ms, .renew = true}};
        ASSERT_TRUE(called_back<bool>([&](auto then) { mine.acquire(1min, then); }).value());
    }
    poll_until("the key to expire", [&] { return db.execute(exists("l")) == 0; });
}

}  // namespace
}  // namespace valkeyxx::testing::lock_faults_test
