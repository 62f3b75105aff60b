// Locks and invalidations wait for the replicas that are online, and for no others.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <type_traits>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/io_context.hpp>

#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/patterns/any_lock.hpp"
#include "patterns/common/replica_rules.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/patterns/cache_aside.hpp>

namespace valkeyxx::testing::online_replicas_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::HasSubstr;

template <class Test>
result<void> invalidate(Test* test, const std::string& key, const cache_aside_options& options = {}) {
    if (!test->GetParam()) return cache_aside<int>{test->db, options}.try_invalidate(key);
    async_cache_aside<int> cache{test->async_db, options};
    return called_back<void>([&](auto then) { cache.invalidate(key, then); });
}

std::string refusal_of(any_lock& mine) {
    try {
        return mine.acquire(1h) ? "acquired" : "not acquired";
    } catch (const exception& e) {
        return e.what();
    }
}

struct online_replicas : ::testing::TestWithParam<bool> {
    online_replicas() {
        primary.wait();
        replica.wait();
    }
    std::string url() const { return "valkey://" + primary.address() + "?command_timeout=3600s"; }
    bool primary_says(const std::string& text) const { return primary.admin()({"INFO", "replication"}).contains(text); }
    void follow(valkey_server& follower) const {
        follower.admin()({"REPLICAOF", "127.0.0.1", std::to_string(primary.port())});
    }
    void attach_replica() {
        follow(replica);
        db.execute(set("attached", "1").confirmed_by(1).within(1min));
    }
    void await_end_of(std::chrono::milliseconds time) {
        db.execute(set("timer", "", {.expiry = time}));
        poll_until(
            "the time to pass", [&] { return !db.execute(get("timer")); }, time + 1min);
    }

    valkey_server primary;
    valkey_server replica;
    client db{url()};
    async_client async_db{url()};
};
INSTANTIATE_TEST_SUITE_P(, online_replicas, ::testing::Bool(), kind_of_client);

TEST_P(online_replicas, cost_no_command_if_there_are_none) {
    primary.admin()({"ACL", "SETUSER", "default", "-wait"});
    any_lock mine{this, {}};
    ASSERT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.release());
    EXPECT_TRUE(invalidate(this, "k"));
    EXPECT_EQ(db.statistics().commands + async_db.statistics().commands, 3U);
}

TEST_P(online_replicas, have_each_change_as_soon_as_they_are_there) {
    any_lock mine{this, {.lease = 1h, .fencing = true}};
    ASSERT_TRUE(mine.try_acquire() && mine.release());
    attach_replica();
    const auto hours_at_replica = [&] { return (std::stoi(replica.admin()({"TTL", "l"})) + 1800) / 3600; };
    const int waits = calls_of(primary, "wait");
    ASSERT_TRUE(mine.acquire());
    EXPECT_GT(calls_of(primary, "wait"), waits);
    EXPECT_EQ(hours_at_replica(), 1);
    ASSERT_TRUE(mine.extend(2h));
    EXPECT_EQ(hours_at_replica(), 2);
    ASSERT_TRUE(mine.prolong(1h));
    EXPECT_EQ(hours_at_replica(), 3);
}

TEST_P(online_replicas, do_not_include_one_that_has_died) {
    attach_replica();
    any_lock mine{this, {}};
    ASSERT_TRUE(mine.acquire());
    replica.kill9();
    EXPECT_TRUE(mine.extend(1h));
    EXPECT_TRUE(mine.release());
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(invalidate(this, "k"));
}

TEST_P(online_replicas, are_counted_again_by_a_renewal_that_finds_the_key_gone) {
    attach_replica();
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    replica.kill9();
    db.execute(del("l"));
    EXPECT_EQ(failure_of(mine.extend(2h)), errc::lock_lost);
}

TEST_P(online_replicas, do_not_include_one_that_is_frozen_until_it_continues) {
    attach_replica();
    any_lock mine{this, {.lease = 1h}};
    {
        const paused_node frozen{replica};
        EXPECT_TRUE(mine.try_acquire());
        const int waits = calls_of(primary, "wait");
        const auto commands = db.statistics().commands + async_db.statistics().commands;
        for (int i = 0; i < 100; ++i) ASSERT_TRUE(invalidate(this, "k" + std::to_string(i)));
        EXPECT_EQ(db.statistics().commands + async_db.statistics().commands, commands + 100);
        EXPECT_LT(calls_of(primary, "wait"), waits + 100);
        EXPECT_TRUE(primary_says("state=online"));
    }
    db.execute(set("back", "1").confirmed_by(1));
    ASSERT_TRUE(mine.extend(10h));
    EXPECT_GT(std::stoi(replica.admin()({"TTL", "l"})), 3600);
}

TEST_P(online_replicas, end_no_short_lease_by_freezing) {
    attach_replica();
    any_lock mine{this, {.lease = stretched(3s), .renew = true}};
    ASSERT_TRUE(mine.acquire());
    const paused_node frozen{replica};
    await_end_of(stretched(3s) + 3s);
    EXPECT_TRUE(mine->held());
    EXPECT_TRUE(mine.release());
}

TEST_P(online_replicas, do_not_include_one_that_gets_or_loads_its_data) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");  // older servers cannot be slowed down in this way
    primary.admin()({"CONFIG", "SET", "rdbcompression", "no"});
    primary.admin()({"DEBUG", "POPULATE", "2000", "key", "2000"});
    // It shows that it is alive after each kilobyte, and takes minutes.
    valkey_server slow{{.extra = {"--key-load-delay", "100000", "--loading-process-events-interval-bytes", "1024"}}};
    slow.wait();
    follow(slow);
    any_lock mine{this, {.lease = 1h}};
    EXPECT_TRUE(mine.try_acquire() && mine.release());
    poll_until("the replica to load", [&] { return primary_says("state=online"); });
    EXPECT_TRUE(mine.try_acquire());
    const auto commands = db.statistics().commands + async_db.statistics().commands;
    EXPECT_TRUE(invalidate(this, "k"));
    EXPECT_EQ(db.statistics().commands + async_db.statistics().commands, commands + 1);
    EXPECT_TRUE(primary_says("offset=0,"));
    slow.kill9();
}

TEST_P(online_replicas, get_a_prolongation_once_although_one_is_frozen) {
    attach_replica();
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    const paused_node frozen{replica};
    EXPECT_TRUE(mine.prolong(1h));
    EXPECT_NEAR(db.execute<int>("TTL", "l"), 7200, 600);
}

TEST_P(online_replicas, of_a_single_server_are_unknown_to_a_user_without_info_and_wait) {
    attach_replica();
    const paused_node frozen{replica};
    primary.admin()({"ACL", "SETUSER", "default", "-info", "-wait"});
    any_lock mine{this, {}};
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(invalidate(this, "k"));
    primary.admin()({"ACL", "SETUSER", "default", "+@all"});
}

TEST_P(online_replicas, of_a_single_server_are_found_by_wait_and_left_out_if_they_are_frozen) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");  // older servers refuse WAIT in scripts
    attach_replica();
    const paused_node frozen{replica};
    primary.admin()({"ACL", "SETUSER", "default", "-info"});
    EXPECT_EQ(failure_of(invalidate(this, "other", {.invalidation_timeout = 2s})), errc::timed_out);
    any_lock mine{this, {.lease = 1h}};
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_TRUE(invalidate(this, "other"));
    primary.admin()({"ACL", "SETUSER", "default", "+@all"});
}

TEST_P(online_replicas, that_join_later_are_found_by_an_extension_without_info) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");
    primary.admin()({"ACL", "SETUSER", "default", "-info"});
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire());
    follow(replica);
    admin writer = primary.admin();
    poll_until("the replica to confirm", [&] {
        return writer({"SET", "k", "1"}), writer({"WAIT", "1", "100"}).contains('1');
    });
    EXPECT_TRUE(mine.extend(2h));
    const paused_node frozen{replica};
    EXPECT_EQ(failure_of(invalidate(this, "other", {.invalidation_timeout = 2s})), errc::timed_out);
    primary.admin()({"ACL", "SETUSER", "default", "+@all"});
}

TEST_P(online_replicas, make_calls_fail_at_once_without_wait) {
    attach_replica();
    primary.admin()({"ACL", "SETUSER", "default", "-wait"});
    any_lock mine{this, {}};
    EXPECT_THAT(refusal_of(mine), HasSubstr("wait_for_replicas = false"));
    EXPECT_EQ(db.execute(exists("l")), 0);
    const auto refused = invalidate(this, "k", {.invalidation_timeout = 1h});
    EXPECT_EQ(refused.error(), errc::access_denied);
    EXPECT_THAT(refused.error().message(), HasSubstr("wait_for_replicas = false"));

    EXPECT_TRUE(any_lock(this, {.wait_for_replicas = false}).try_acquire());
    EXPECT_TRUE(invalidate(this, "k", {.wait_for_replicas = false}));
}

TEST_P(online_replicas, cannot_be_counted_without_scripts) {
    primary.admin()({"ACL", "SETUSER", "default", "-@scripting"});
    any_lock mine{this, {.lease = 1h}};
    EXPECT_THAT(refusal_of(mine), HasSubstr("wait_for_replicas = false"));
    EXPECT_EQ(db.execute(exists("l")), 0);
}

TEST_P(online_replicas, are_not_all_if_a_lock_waits_for_the_named_number) {
    any_lock mine{this, {.lease = 1h, .confirmed_by = 1}};
    EXPECT_EQ(thrown_by([&] { return mine.acquire(0ms); }), errc::timed_out);
    attach_replica();
    EXPECT_TRUE(mine.acquire());
}

TEST(count_of_replicas, goes_by_state_and_lag) {
    client db{fresh<local_server>().url(patient)};
    const std::string script = "local redis = {call = function() return ARGV[1] end}" +
                               patterns::with_replica_count("return -(other_replicas(true) or 0)");
    const auto count = [&](const std::string& line, const char* expectation = "0 0 0 3") {
        return db.execute<int>("EVAL", script, 0, line, expectation);
    };
    EXPECT_EQ(count("slave0:state=online,offset=5,lag=-1"), 1);
    EXPECT_EQ(count("slave0:state=online,offset=0,lag=2,type=replica"), 1);
    EXPECT_EQ(count("slave0:state=online,offset=5,lag=3"), 0);
    EXPECT_EQ(count("slave0:state=online,offset=5,lag=1", "0 0 0 2"), 1);
    EXPECT_EQ(count("slave0:state=online,offset=5,lag=2", "0 0 0 2"), 0);
    EXPECT_EQ(count("slave0:state=wait_bgsave,offset=0,lag=0"), 0);
}

// Like twemproxy before a primary with one replica.
TEST(lock_behind_a_proxy, that_would_hang_up_at_wait_fails_at_once) {
    fake_server proxy{[](const fake_server::request& r) -> answer {
        if (is_command(r, "PING")) return resp::status("PONG");
        if (!is_command(r, "EVAL") && !is_command(r, "EVALSHA")) return answer::close();
        return resp::integer(r.back().contains(' ') ? -1 : 1);
    }};
    client db{"valkey://127.0.0.1:" + std::to_string(proxy.port()) + "?command_timeout=3600s"};
    EXPECT_THAT([&] { return lock(db, "l").acquire(1h); },
                ::testing::ThrowsMessage<exception>(HasSubstr("wait_for_replicas = false")));
    EXPECT_TRUE(lock(db, "l", {.fencing = true, .wait_for_replicas = false}).try_acquire());
}

template <class Test>
void expect_one_owner_through_a_failover(Test* test) {
    any_lock first{test, {}};
    ASSERT_TRUE(first.acquire());
    test->servers.stall_replication("l");  // the acquisition is all that the replicas get
    test->servers.kill_primary("l");
    test->servers.fail_over("l");
    any_lock second{test, {}};
    EXPECT_FALSE(second.try_acquire());
    EXPECT_TRUE(first.extend(1h));
    EXPECT_TRUE(first.release());
    EXPECT_TRUE(second.acquire());
    EXPECT_TRUE(invalidate(test, "{l}k"));
}

using default_cluster_lock = with_both_clients<local_cluster>;
using default_sentinel_lock = with_both_clients<local_sentinel>;
INSTANTIATE_TEST_SUITE_P(, default_cluster_lock, ::testing::Bool(), kind_of_client);
INSTANTIATE_TEST_SUITE_P(, default_sentinel_lock, ::testing::Bool(), kind_of_client);

TEST_P(default_cluster_lock, has_one_owner_through_a_failover_that_leaves_no_replica) {
    expect_one_owner_through_a_failover(this);
}

TEST_P(default_sentinel_lock, has_one_owner_through_a_failover) {
    expect_one_owner_through_a_failover(this);
}

TEST_P(default_cluster_lock, is_not_acquired_or_renewed_while_a_replica_lags) {
    any_lock mine{this, {.lease = 2s, .renew = true}};
    ASSERT_TRUE(mine.acquire());
    servers.stall_replication("l");
    poll_until("the loss", [&] { return !mine->held(); });
    db.execute(del("l"));
    any_lock next{this, {}};
    EXPECT_THAT([&] { return next.acquire(0ms); }, ::testing::ThrowsMessage<exception>(HasSubstr("wait_for_replicas")));
    servers.resume_replication("l");
    poll_until(
        "the key to be gone", [&] { return db.execute(exists("l")) == 0; }, 20s);
    EXPECT_TRUE(next.acquire());
}

// The last renewal that the replica has is from before the stall.
TEST_P(default_cluster_lock, with_a_short_lease_is_not_held_for_longer_than_a_replica_that_lags_has_it) {
    any_lock mine{this, {.lease = stretched(6s), .renew = true}};
    ASSERT_TRUE(mine.acquire());
    servers.stall_replication("l");
    db.execute(set("{l}timer", "", {.expiry = stretched(6s)}));
    poll_until(
        "the lease to pass", [&] { return !db.execute(get("{l}timer")); }, 2min);
    EXPECT_FALSE(mine->held());
}

TEST_P(default_cluster_lock, is_not_prolonged_while_a_replica_lags) {
    any_lock mine{this, {.lease = stretched(6s)}};
    ASSERT_TRUE(mine.acquire());
    servers.stall_replication("l");
    const auto prolonged = mine.prolong(1h);
    // The call gives up about when the lease ends, so either may come first.
    ASSERT_THAT(failure_of(prolonged), ::testing::AnyOf(errc::lock_lost, errc::timed_out));
    EXPECT_THAT(prolonged.error().message(), HasSubstr("wait_for_replicas"));
    poll_until(
        "the lease to end", [&] { return !mine->held(); }, 20s);
    EXPECT_NEAR(db.execute<int>("TTL", "l"), 3600, 600);
}

TEST_P(default_cluster_lock, leaves_no_key_if_it_is_cancelled_while_it_waits_for_a_replica) {
    servers.stall_replication("l");
    const auto has_key = [&] { return db.execute(exists("l")) == 1; };
    std::optional<errc> ended;
    if (GetParam()) {
        boost::asio::io_context loop;
        async_cluster own{loop, url};
        async_lock mine{own, "l", {.lease = 1h}};
        boost::asio::cancellation_signal signal;
        mine.acquire(1h, boost::asio::bind_cancellation_slot(
                             signal.slot(), [&](const result<bool>& outcome) { ended = failure_of(outcome); }));
        poll_until("the key", [&] { return loop.poll(), has_key(); });
        signal.emit(boost::asio::cancellation_type::terminal);
        poll_until("the end of the call", [&] { return loop.poll(), ended.has_value(); });
        poll_until("the key to be gone", [&] { return loop.poll(), !has_key(); });
    } else {
        lock mine{db, "l", {.lease = 1h}};
        const cancel_source stop;
        auto acquiring = std::async(std::launch::async, [&] {
            const cancel_scope scope{stop};
            ended = thrown_by([&] { return mine.acquire(1min); });
        });
        poll_until("the key", has_key);
        stop.cancel();
        acquiring.get();
        poll_until("the key to be gone", [&] { return !has_key(); });
    }
    EXPECT_EQ(ended, errc::cancelled);
}

template <class Servers>
struct without_info : ::testing::TestWithParam<bool> {
    static config as_user_of(Servers& servers) {
        for (const local_node& node : servers.nodes()) {
            if (node.is_sentinel) continue;
            admin{node.address.port}(
                {"ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-@dangerous", "+cluster", "-info"});
        }
        config settings = parse_url(servers.url("command_timeout=3600s&connect_timeout=3600s")).value();
        settings.username = "app";
        settings.password = "secret";
        return settings;
    }

    // The lock must not count as acquired while only the primary has it.
    void expect_no_owner_that_a_failover_forgets() {
        servers.stall_replication("l");
        any_lock first{this, {.lease = 1h}};
        EXPECT_EQ(thrown_by([&] { return first.acquire(0ms); }), errc::timed_out);
        servers.kill_primary("l");
        servers.fail_over("l");
        any_lock second{this, {}};
        EXPECT_TRUE(second.acquire());
        EXPECT_FALSE(first->held());
    }

    void expect_to_outlast_a_frozen_replica() {
        any_lock mine{this, {.lease = stretched(3s), .renew = true}};
        ASSERT_TRUE(mine.acquire());
        const endpoint replica = servers.replicas_of("l").front();
        servers.hang(replica);
        db.execute(set("{l}timer", "", {.expiry = stretched(3s) + 3s}));
        poll_until(
            "the time to pass", [&] { return !db.execute(get("{l}timer")); }, 1min);
        EXPECT_TRUE(mine->held());
        EXPECT_TRUE(mine.release());
        any_lock next{this, {.lease = 1h}};
        EXPECT_TRUE(next.try_acquire());
        EXPECT_TRUE(invalidate(this, "{l}k"));
        servers.revive(replica);
    }

    Servers& servers = fresh<Servers>();
    config settings = as_user_of(servers);
    client_for<Servers> db{settings};
    std::conditional_t<std::is_same_v<Servers, local_cluster>, async_cluster, async_client> async_db{settings};
};
using cluster_without_info = without_info<local_cluster>;
using sentinel_without_info = without_info<local_sentinel>;
INSTANTIATE_TEST_SUITE_P(, cluster_without_info, ::testing::Bool(), kind_of_client);
INSTANTIATE_TEST_SUITE_P(, sentinel_without_info, ::testing::Bool(), kind_of_client);

TEST_P(cluster_without_info, has_no_second_owner_after_a_stall_and_a_failover) {
    expect_no_owner_that_a_failover_forgets();
}

TEST_P(sentinel_without_info, has_no_second_owner_after_a_stall_and_a_failover) {
    expect_no_owner_that_a_failover_forgets();
}

TEST_P(cluster_without_info, outlasts_a_frozen_replica) {
    expect_to_outlast_a_frozen_replica();
}

TEST_P(sentinel_without_info, outlasts_a_frozen_replica) {
    expect_to_outlast_a_frozen_replica();
}

TEST_P(sentinel_without_info, keeps_its_owner_through_a_failover) {
    expect_one_owner_through_a_failover(this);
}

// The attempts after the first expect another owner, and begin without a wait for replicas.
TEST_P(cluster_without_info, does_not_let_a_waiter_acquire_before_a_replica_has_the_key) {
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.acquire() && mine.release());
    servers.stall_replication("l");
    db.execute(set("l", "another owner", {.expiry = 500ms}));
    bool is_acquired = false;
    const auto failure = thrown_by([&] { return is_acquired = mine.acquire(1500ms); });
    EXPECT_FALSE(is_acquired) << ::testing::PrintToString(failure);
}

// No offsets can confirm a second run.
TEST_P(cluster_without_info, confirms_scripts_that_are_repeated) {
    any_lock mine{this, {.lease = 1h, .fencing = true}};
    ASSERT_TRUE(mine.acquire() && mine.extend(2h) && invalidate(this, "{l}k"));
    servers.lose_next_reply({"EVALSHA"});
    EXPECT_TRUE(mine.extend(3h));
    servers.lose_next_reply({"EVALSHA"});
    EXPECT_TRUE(invalidate(this, "{l}k"));
    EXPECT_EQ(servers.lost_replies(), 2);
    EXPECT_FALSE(any_lock(this, {}).try_acquire());
}

// The cluster goes on listing a stalled replica.
TEST_P(cluster_without_info, leaves_out_a_silent_replica_until_it_confirms) {
    servers.stall_replication("l");
    any_lock mine{this, {.lease = 1h}};
    ASSERT_TRUE(mine.try_acquire() && mine.release());
    servers.resume_replication("l");
    const cache_aside_options briefly{.invalidation_timeout = 2s};
    poll_until("an invalidation to wait for the replica", [&] {
        db.execute(set("{l}timer", "", {.expiry = patterns::probe_interval}));
        poll_until("the next probe", [&] { return !db.execute(get("{l}timer")); });
        EXPECT_TRUE(invalidate(this, "{l}k"));
        servers.stall_replication("l");
        const bool has_waited = !invalidate(this, "{l}k", briefly);
        servers.resume_replication("l");
        return has_waited;
    });
}

}  // namespace
}  // namespace valkeyxx::testing::online_replicas_test
