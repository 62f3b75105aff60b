// Writes wait from the moment at which a sentinel announces that it leads a failover.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/fakes/fake_service.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/sentinel_link.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::sentinel_election_test {
namespace {

using namespace std::chrono_literals;
using boost::asio::use_future;

result<value> run(client& c, const command<value>& what) {
    return c.try_execute(what);
}
result<value> run(async_client& c, command<value> what) {
    return c.try_execute(std::move(what), use_future).get();
}

template <class Client>
bool holds_writes(Client& c) {
    const auto done = run(c, raw("SET", "{k}probe", "1").within(50ms));
    return !done && done.error() == errc::timed_out && !done.error().may_have_run() &&
           done.error().text().find("for an announced failover") != std::string::npos;
}

// The servers do not replicate, so that each write shows where it has run.
struct election : ::testing::Test {
    election() {
        old.wait();
        next.wait();
    }
    config settings(const std::string& options = "") const {
        return parse_url(url_of("127.0.0.1", leader) + "?command_timeout=30s" + options).value();
    }
    template <class Client>
    void announce_to(Client& c) {
        run(c, raw("GET", "k")).value();
        announced = std::chrono::steady_clock::now();
        leader.announce("+elected-leader", old.port());
        int passed = 0;
        poll_until("writes to wait", [&] {
            if (holds_writes(c)) return true;
            ++passed;
            return is_late();
        });
        EXPECT_FALSE(is_late() && passed > 20) << "the machine is not slow, but writes do not wait";
    }
    void promote() {
        leader.name(next.port(), 2);
        leader.announce_promotion(old.port(), next.port());
    }
    // The wait may have ended by itself.
    [[nodiscard]] bool is_late() const { return std::chrono::steady_clock::now() - announced >= 3s; }

    static constexpr const char* too_slow = "the machine is too slow to tell";
    valkey_server old;
    valkey_server next;
    fake_sentinel leader{'1', old.port()};
    std::chrono::steady_clock::time_point announced;
};

struct election_with : election, ::testing::WithParamInterface<const char*> {};

INSTANTIATE_TEST_SUITE_P(options, election_with,
                         ::testing::Values("", "&repeat=exactly_once", "&lanes=2", "&max_retries=0",
                                           "&read_from=prefer_replica"));

TEST_P(election_with, sends_each_kind_of_write_to_the_new_primary) {
    async_client c{settings(GetParam())};
    announce_to(c);
    std::vector<std::future<result<value>>> writes;
    for (const auto& each : {raw("INCR", "k"), raw("INCR", "k").retry(retry_on::nothing), raw("INCR", "k").apart(),
                             raw("EVAL", "return redis.call('INCR', KEYS[1])", 1, "k"), raw("RPUSH", "{k}list", "x"),
                             raw("BLPOP", "{k}list", 0)}) {
        writes.push_back(c.try_execute(each, use_future));
    }
    transaction t;
    t.add(commands::incr("k"));
    auto together = c.try_execute(t, use_future);
    EXPECT_TRUE(run(c, raw("GET", "k")));
    EXPECT_TRUE(run(c, raw("PING")));
    promote();
    for (auto& each : writes) EXPECT_TRUE(each.get());
    EXPECT_TRUE(together.get());
    if (is_late()) GTEST_SKIP() << too_slow;
    EXPECT_EQ(next.admin()({"GET", "k"}), "5");
}

TEST_F(election, keeps_the_order_of_writes_and_of_reads_behind_them_in_a_pipeline) {
    config shared = settings();
    shared.shared_sentinels = std::make_shared<sentinel_link>(shared);
    async_client c{shared};
    announce_to(c);
    pipeline calls;
    for (int i = 0; i < 20; ++i) calls.add(raw("EVAL", "return redis.call('INCR', 'turn')", 1, i));
    calls.add(commands::set("k", "v"));
    const auto read = calls.add(commands::get("k"));
    auto done = c.execute(calls, use_future);
    EXPECT_TRUE(run(c, raw("GET", "k")));
    promote();
    const pipeline_result results = done.get();
    if (is_late()) GTEST_SKIP() << too_slow;
    for (unsigned i = 0; i < 20; ++i) EXPECT_EQ(results.get<unsigned>(i).value(), i + 1);
    EXPECT_EQ(results[read].value(), "v");
    EXPECT_EQ(next.admin()({"GET", "turn"}), "20");
}

TEST_F(election, holds_commands_without_keys_and_fails_those_that_name_the_old_primary) {
    async_client c{settings()};
    announce_to(c);
    auto message = c.try_execute(raw("PUBLISH", "news", "x"), use_future);
    auto everywhere = c.try_execute(raw("INCR", "k"), on_all_primaries(), use_future);
    auto named = c.try_execute(raw("INCR", "k"), on_default_node(), use_future);
    EXPECT_TRUE(run(c, raw("GET", "k")));
    promote();
    EXPECT_TRUE(message.get());
    EXPECT_TRUE(everywhere.get());
    const auto refused = named.get();
    if (is_late()) GTEST_SKIP() << too_slow;
    ASSERT_FALSE(refused);
    EXPECT_FALSE(refused.error().may_have_run());
    EXPECT_EQ(next.admin()({"GET", "k"}), "1");
    EXPECT_EQ(old.admin()({"INFO", "commandstats"}).find("cmdstat_publish"), std::string::npos);
}

TEST_F(election, holds_the_write_of_a_session_but_not_the_wait_of_another_thread) {
    client c{settings()};
    session watching = c.new_session();
    watching.execute(raw("WATCH", "k"));
    announce_to(c);
    auto write = std::async(std::launch::async, [&] { return watching.try_execute(commands::incr("k")); });
    poll_until("the write to wait", [&] { return c.statistics().under_way != 0 || is_late(); });
    const auto counted = run(c, raw("WAIT", 0, 1));
    promote();
    const auto done = write.get();
    if (is_late()) GTEST_SKIP() << too_slow;
    EXPECT_TRUE(counted) << counted.error().message();
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().which(), errc::connection_lost);
    EXPECT_FALSE(done.error().may_have_run());
}

TEST_F(election, holds_a_write_that_has_waited_for_a_connection) {
    async_client c{settings("&max_exclusive_connections=1")};
    auto blocked = c.try_execute(raw("BLPOP", "list", 0), use_future);
    auto write = c.try_execute(raw("INCR", "k").apart(), use_future);
    poll_until("the pop to block", [&] {
        return old.admin()({"CLIENT", "LIST"}).find("cmd=blpop") != std::string::npos;
    });
    announce_to(c);
    old.admin()({"RPUSH", "list", "x"});
    EXPECT_TRUE(blocked.get());
    promote();
    EXPECT_TRUE(write.get());
    if (is_late()) GTEST_SKIP() << too_slow;
    EXPECT_EQ(next.admin()({"GET", "k"}), "1");
}

TEST_F(election, outlasts_a_round_that_confirms_the_old_primary_and_ends_with_an_abort) {
    async_client c{settings()};
    announce_to(c);
    for (int i = 0; i < 2; ++i) {  // the second round shows that the first has ended
        const int rounds = leader.rounds();
        c.refresh_topology();
        poll_until("the client to ask", [&] { return leader.rounds() > rounds; });
    }
    poll_until("writes to wait still", [&] { return holds_writes(c) || is_late(); });
    leader.announce("-failover-abort-no-good-slave", old.port());
    EXPECT_TRUE(run(c, raw("INCR", "k")));
    EXPECT_EQ(old.admin()({"GET", "k"}), "1");
    if (is_late()) GTEST_SKIP() << too_slow;
}

// A slow machine may miss the time once, but not each time.
TEST_F(election, does_not_hold_writes_for_the_whole_time_after_an_abort_or_a_promotion) {
    for (const bool aborts : {true, false}) {
        poll_until("a wait that ends early", [&] {
            leader.name(old.port(), 1);
            async_client c{settings()};
            announce_to(c);
            if (aborts) {
                leader.announce("-failover-abort-no-good-slave", old.port());
            } else {
                promote();
            }
            return run(c, raw("INCR", "k")) && !is_late();
        });
    }
}

TEST_F(election, leaves_room_for_reads) {
    async_client c{settings("&max_in_flight_per_shard=16")};
    announce_to(c);
    std::vector<std::future<result<value>>> writes;
    for (int i = 0; i < 20; ++i) writes.push_back(c.try_execute(raw("INCR", "k"), use_future));
    const auto read = run(c, raw("GET", "k"));
    if (is_late()) GTEST_SKIP() << too_slow;
    EXPECT_TRUE(read);
    EXPECT_EQ(writes.back().get().error(), errc::queue_full);
}

TEST_F(election, that_is_repeated_does_not_keep_writes_from_the_primary) {
    async_client c{settings()};
    announce_to(c);
    auto write = c.try_execute(raw("INCR", "k"), use_future);
    while (write.wait_for(50ms) != std::future_status::ready) leader.announce("+elected-leader", old.port());
    EXPECT_TRUE(write.get());
    EXPECT_TRUE(is_late());
    EXPECT_FALSE(holds_writes(c));
}

TEST_F(election, holds_nothing_with_when_down_fail) {
    client c{settings("&when_down=fail")};
    poll_until("a connection", [&] { return run(c, raw("GET", "k")).has_value(); });
    const int rounds = leader.rounds();
    leader.announce("+elected-leader", old.port());
    leader.announce("-sdown", old.port());
    poll_until("the client to have heard both", [&] {
        EXPECT_FALSE(holds_writes(c));
        return leader.rounds() > rounds;
    });
    EXPECT_FALSE(holds_writes(c));
}

TEST(real_election, holds_writes_for_a_while_if_its_sentinel_dies) {
    sentinel_set servers{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    servers.wait();
    // The failover hangs.
    servers.server(1).admin()({"ACL", "SETUSER", "default", "-slaveof", "-replicaof"});
    client c{with_usual_timers(config_for(servers))};
    c.execute(commands::incr("k"));
    servers.begin_failover(0);
    poll_until("writes to wait", [&] { return holds_writes(c); });
    servers.sentinel(0).kill9();
    EXPECT_EQ(c.execute(commands::incr("k").confirmed_by(1).within(30s)), 2);
}

TEST(real_election, is_not_needed_by_a_user_who_may_subscribe_only_to_the_other_channels) {
    sentinel_set servers{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    servers.wait();
    servers.sentinel(0).admin()({"ACL", "SETUSER", "app", "on", ">pw", "+@all", "resetchannels", "&+switch-master",
                                 "&+promoted-slave", "&+config-update-from", "&+slave", "&+sdown", "&-sdown",
                                 "&+reboot", "&+slave-reconf-done", "&+convert-to-slave"});
    client c{with_usual_timers(config_for(servers, "?sentinel_username=app&sentinel_password=pw"))};
    c.execute(commands::incr("k"));
    EXPECT_NE(servers.sentinel(0).admin()({"CLIENT", "LIST"}).find(" sub=9 "), std::string::npos);
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_election_test
