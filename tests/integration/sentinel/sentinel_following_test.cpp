// Clients of a service whose primary is replaced: they follow, and what was under way ends once.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_following_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

TEST(sentinel_client, follows_one_failover_after_the_other_waiting_and_not) {
    client waiting{with_usual_timers(config_for(three()))};
    async_client started{with_usual_timers(config_for(three()))};
    started.execute(echo("x"), asio::use_future).get();
    for (int i = 0; i < 3; ++i) {
        waiting.execute(set("round", std::to_string(i)));
        three().failover();
        const std::string now = std::to_string(i) + " after";
        wait_until_followed(started);
        waiting.execute(set("waiting", now));
        started.execute(set("started", now), asio::use_future).get();
        EXPECT_EQ(three().primary().admin()({"GET", "waiting"}), now);
        EXPECT_EQ(three().primary().admin()({"GET", "started"}), now);
        EXPECT_EQ(primary_of(waiting), three().primary().address());
        three().wait();
    }
}

TEST(sentinel_client, follows_without_announcements_too) {
    client waiting{with_usual_timers(config_for(three(), "?sentinel_events=no"))};
    async_client started{with_usual_timers(config_for(three(), "?sentinel_events=no&protocol=2"))};
    waiting.execute(set("k", "v"));
    three().failover();
    poll_until("both to follow", [&] {
        waiting.execute(set("waiting", "there"));
        started.execute(set("started", "there"), asio::use_future).get();
        return primary_of(waiting) == three().primary().address() && primary_of(started) == three().primary().address();
    });
    waiting.execute(set("waiting", "there"));  // what was written last may be at the old one
    started.execute(set("started", "there"), asio::use_future).get();
    EXPECT_EQ(three().primary().admin()({"GET", "waiting"}), "there");
    three().heal();
}

TEST(sentinel_client, goes_on_without_any_sentinel) {
    client waiting{with_usual_timers(config_for(three()))};
    waiting.execute(set("k", "v"));
    for (int i = 0; i < three().sentinels(); ++i) three().sentinel(i).kill9();
    const stopwatch time;
    for (int i = 0; i < 200; ++i) waiting.execute(incr("n"));
    EXPECT_LT(time.elapsed(), stretched(10s));
    three().heal();
}

TEST(sentinel_client, old_primary_is_left_at_once) {
    async_client started{with_usual_timers(config_for(three()))};
    started.execute(set("k", "v"), asio::use_future).get();
    auto& old = three().primary();
    three().begin_failover(0);
    poll_until("the client to know",
               [&] { return started.topology()->shards()[0].primary.address.port != old.port(); });
    EXPECT_EQ(clients_with(old, " lib-name=valkeyxx "), std::vector<std::string>{});
    three().heal();
}

TEST(sentinel_client, what_has_a_connection_of_its_own_at_a_replaced_primary_ends_at_once_and_once) {
    config c = with_usual_timers(config_for(three()));
    c.client_name = "exclusive";
    client waiting{with_usual_timers(config_for(three()))};
    waiting.execute(del({"queue"}));
    waiting.execute(set("stock", "5"));
    session watching = waiting.new_session();
    watching.execute(raw("WATCH", "stock"));
    constexpr std::size_t callers = 8;
    std::array<std::atomic<int>, callers> ends{};
    std::mutex mutex;
    std::vector<error> failures;
    auto& old = three().primary();
    {
        async_client started{c};
        for (std::size_t i = 0; i < callers; ++i) {
            started.try_execute(blpop({"queue"}, 0ms), [&, i](const auto& r) {
                ++ends[i];
                const std::lock_guard lock{mutex};
                if (!r) failures.push_back(r.error());
            });
        }
        wait_for_blocked(old, callers);
        three().begin_failover(0);
        poll_until("the client to know",
                   [&] { return started.topology()->shards()[0].primary.address.port != old.port(); });
        EXPECT_EQ(clients_with(old, " name=exclusive "), std::vector<std::string>{});
        three().wait_replaced(old);
        // Whom the old primary turned away goes on waiting, at the new one.
        for (std::size_t i = 0; i < callers; ++i) started.execute(rpush("queue", "x"), asio::use_future).get();
        poll_until("everybody to be told",
                   [&] { return std::all_of(ends.begin(), ends.end(), [](const auto& n) { return n > 0; }); });
    }
    for (const auto& n : ends) EXPECT_EQ(n, 1);
    for (const error& e : failures) {
        EXPECT_EQ(e.which(), errc::connection_lost) << e.message();
        EXPECT_TRUE(e.may_have_run()) << e.message();
    }
    std::optional<error> gone;
    poll_until("the session to be over", [&] {
        const auto r = watching.try_execute(get("stock"));
        if (!r) gone = r.error();
        return gone && gone->which() == errc::connection_lost;
    });
    EXPECT_FALSE(watching.try_execute(get("stock")));
    session next = waiting.new_session();
    next.execute(raw("WATCH", "stock"));
    transaction t;
    const auto left = t.add(decr("stock"));
    EXPECT_EQ(next.execute(t)[left].value(), 4);
    EXPECT_EQ(three().primary().admin()({"GET", "stock"}), "4");
    three().heal();
}

TEST(sentinel_client, transactions_and_optimistic_ones_go_on_at_the_new_primary) {
    client waiting{with_usual_timers(config_for(three()))};
    waiting.execute(set("n", "0"));
    const auto add = [&waiting] {
        return try_optimistic(waiting, {"n"}, [](session& s, transaction& t) {
            const auto n = s.execute(get("n").as<std::int64_t>());
            t.add(set("n", std::to_string(n + 1)));
        });
    };
    std::atomic<bool> over{false};
    std::vector<error> failures;
    std::atomic<int> done{0};
    std::thread busy{[&] {
        while (!over) {
            const auto r = add();
            if (r) ++done;
            if (!r) failures.push_back(r.error());
        }
    }};
    async_client started{with_usual_timers(config_for(three()))};
    transaction pair;
    pair.add(set("a", "1"));
    const auto read = pair.add(get("a"));
    three().failover();
    for (int i = 0; i < 20; ++i) {
        const auto r = started.try_execute(pair, asio::use_future).get();
        ASSERT_TRUE(r) << r.error().message();
        EXPECT_EQ((*r)[read].value(), "1");
    }
    // What the old primary has said until a moment after the announcement is lost with it.
    wait_until_followed(waiting);
    const int before = done;
    poll_until("it to go on", [&] { return done > before + 5; });
    over = true;
    busy.join();
    // Nothing is known of the one that was under way when the old primary was left, and of that one only.
    EXPECT_LE(failures.size(), 1U);
    for (const error& e : failures) {
        EXPECT_EQ(e.which(), errc::connection_lost) << e.message();
        EXPECT_TRUE(e.may_have_run()) << e.message();
    }
    const auto n = waiting.execute(get("n").as<std::int64_t>());
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(add());
    EXPECT_EQ(waiting.execute(get("n").as<std::int64_t>()), n + 10);
    EXPECT_EQ(three().primary().admin()({"GET", "n"}), std::to_string(n + 10));
    three().heal();
}

TEST(sentinel_client, scripts_locks_and_scans_outlive_a_failover) {
    client waiting{with_usual_timers(config_for(three()))};
    waiting.execute(flushall());
    pipeline fill;
    for (int i = 0; i < 3000; ++i) fill.add(set("key" + std::to_string(i), "x"));
    EXPECT_TRUE(waiting.execute(fill).ok());
    const script count{"return redis.call('INCRBY', KEYS[1], ARGV[1])"};
    EXPECT_EQ(waiting.execute(count.call<std::int64_t>({"n"}, {"2"})), 2);
    lock mine{waiting, "l", {.lease = 60s}};
    ASSERT_TRUE(mine.try_acquire());
    auto keys = scan(waiting, {.match = "key*", .count = 100});
    std::set<std::string> seen;
    const auto page = [&] {
        const auto found = keys.next_page();
        if (found) seen.insert(found->begin(), found->end());
        return found.has_value();
    };
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(page());
    waiting.execute(set("key0", "x").confirmed_by(2).within(20s));  // the replicas then have all earlier writes
    three().failover();
    EXPECT_EQ(waiting.execute(count.call<std::int64_t>({"n"}, {"2"})), 4) << "the new primary does not know it yet";
    EXPECT_TRUE(mine.owned());
    EXPECT_TRUE(mine.extend(30s));
    while (page()) {
    }
    EXPECT_EQ(seen.size(), 3000U) << "its cursor meant nothing to the new primary";
    EXPECT_TRUE(mine.release());
    waiting.execute(flushall());
    three().heal();
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_following_test
