// The patterns go on from what those of released versions (tests/compatibility/releases) have stored.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "compatibility/data/with_recording.hpp"
#include "support/features.hpp"

#include <valkeyxx/patterns/cache_aside.hpp>
#include <valkeyxx/patterns/group_consumer.hpp>
#include <valkeyxx/patterns/rate_limiter.hpp>

namespace valkeyxx::testing::released_patterns_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr const char* lock_names[] = {"job", "{user:1}:job", "odd}name"};

template <class Unit>
std::int64_t now_in() {
    return std::chrono::system_clock::now().time_since_epoch() / Unit{1};
}

using released_fencing = with_recording;
INSTANTIATE_TEST_SUITE_P(of, released_fencing, ::testing::ValuesIn(recordings_of("fencing numbers")));

TEST_P(released_fencing, number_goes_on_in_the_same_key) {
    // As after the clock was set back. Otherwise the time would give the next number.
    constexpr std::int64_t ahead = std::chrono::years{50} / 1us;
    for (const auto& words : GetParam().commands) {
        if (words[0] == "SET" && words[1].find(":fencing:") != std::string_view::npos) {
            c.execute(incrby(words[1], ahead));
        }
    }
    for (const std::string name : lock_names) {
        lock ours{c, name, {.fencing = true}};
        ASSERT_TRUE(ours.try_acquire());
        EXPECT_EQ(ours.fencing_number(), c.execute<std::int64_t>(get("number of " + name)) + ahead + 1) << name;
    }
}

using released_waiter = with_recording;
INSTANTIATE_TEST_SUITE_P(of, released_waiter, ::testing::ValuesIn(recordings_of("lock channels")));

TEST_P(released_waiter, hears_of_a_release) {
    SKIP_WITHOUT("sharded Pub/Sub");
    for (const std::string name : lock_names) {
        subscriber waiter = c.subscriber();
        waiter.ssubscribe(GetParam().text_of("channel of " + name));
        ASSERT_TRUE(waiter.ready(stretched(10s)));
        lock ours{c, name, {.wake_waiters = true}};
        ASSERT_TRUE(ours.try_acquire());
        ASSERT_TRUE(ours.release());
        EXPECT_TRUE(waiter.next_message(stretched(10s))) << name;
    }
}

struct released_bucket : with_recording {
    /// Moves its times, as if it had been stored just now.
    released_bucket() {
        const auto* const key = "api:limit:v1:ada";
        const std::int64_t age =
            now_in<std::chrono::microseconds>() + static_cast<std::int64_t>(c.execute<double>("ZSCORE", key, "at"));
        c.execute("ZINCRBY", key, -age, "at");
        for (const std::string& request : c.execute<std::vector<std::string>>("ZRANGEBYSCORE", key, 1, "inf")) {
            c.execute("ZINCRBY", key, age, request);
        }
    }

    static constexpr std::chrono::years period{10};
    rate_limiter limiter{c, "api", {.limit = 1, .period = period, .burst = 10, .timeout = stretched(10s)}};
};
INSTANTIATE_TEST_SUITE_P(of, released_bucket, ::testing::ValuesIn(recordings_of("bucket")));

TEST_P(released_bucket, has_the_tokens_that_were_left) {
    EXPECT_FALSE(limiter.take("ada", {.cost = 4}).allowed);
    const rate_decision last = limiter.take("ada", {.cost = 3});
    EXPECT_TRUE(last.allowed);
    EXPECT_EQ(last.remaining, 0);
}

TEST_P(released_bucket, does_not_count_a_request_again) {
    const rate_decision again = limiter.take("ada", {.cost = 3, .id = "order-1"});
    EXPECT_TRUE(again.allowed);
    EXPECT_EQ(again.remaining, 3);
}

/// The entry 1-1 of `mail` belongs to a consumer with a lease of an hour, and that of `retried` has a pause of an hour.
struct released_consumer : with_recording {
    using pending = std::vector<std::tuple<std::string, std::string, std::int64_t, std::int64_t>>;

    /// The first entry that is pending: its ID, consumer, idle time and attempts.
    pending::value_type first_pending(const std::string& stream) {
        return c.execute<pending>("XPENDING", stream, "senders", "-", "+", 1).at(0);
    }

    void make_idle(const std::string& stream, const std::string& id, const std::string& owner,
                   std::chrono::milliseconds time) {
        c.execute("XCLAIM", stream, "senders", owner, 0, id, "IDLE", time.count(), "JUSTID");
    }

    /// Runs a consumer until the condition holds, and passes on its errors.
    template <class Work, class Condition>
    void consume(const std::string& stream, const consumer_options& options, Work work, Condition is_done) {
        group_consumer consumer{c, stream, "senders", options};
        auto running = std::async(std::launch::async, [&] { consumer.run(work); });
        EXPECT_NO_THROW(poll_until("the consumer of " + stream, is_done));
        consumer.stop();
        running.get();
    }

    /// The ID and attempt of each job, until so many entries are pending.
    std::vector<std::string> jobs_until(const std::string& stream, std::size_t left, std::chrono::milliseconds lease) {
        std::vector<std::string> done;
        consume(
            stream, {.lease = lease},
            [&](const job& one) { done.push_back(one.id + " " + std::to_string(one.attempt)); },
            [&] { return c.execute<pending>("XPENDING", stream, "senders", "-", "+", 10).size() <= left; });
        return done;
    }
};
INSTANTIATE_TEST_SUITE_P(of, released_consumer, ::testing::ValuesIn(recordings_of("consumers")));

TEST_P(released_consumer, loses_its_entry_after_the_time_in_its_name) {
    for (const std::string stream : {"mail", "retried"}) {
        make_idle(stream, "1-1", std::get<1>(first_pending(stream)), 61min);
        EXPECT_EQ(jobs_until(stream, 0, 24h), std::vector<std::string>{"1-1 2"}) << stream;
    }
}

TEST_P(released_consumer, keeps_its_entry_until_then) {
    for (const std::string stream : {"mail", "retried"}) {
        const std::string owner = std::get<1>(first_pending(stream));
        make_idle(stream, "1-1", owner, 20min);
        // When this one is taken, the consumer has looked at both.
        c.execute("XADD", stream, "2-1", "to", "grace");
        c.execute("XREADGROUP", "GROUP", "senders", "other", "STREAMS", stream, ">");
        make_idle(stream, "2-1", "other", 20min);
        EXPECT_EQ(jobs_until(stream, 1, 1min), std::vector<std::string>{"2-1 2"}) << stream;
        EXPECT_EQ(std::get<1>(first_pending(stream)), owner);
    }
}

TEST_P(released_consumer, dead_letter_is_counted_and_the_next_is_like_it) {
    EXPECT_EQ(group_consumer(c, "failed", "senders").lag().at(0).dead, 1);
    c.execute("XADD", "failed", "2-1", "to", "ada");
    const std::string dead = dead_letter_stream("failed");
    consume(
        "failed", {.max_attempts = 1}, [](const job&) { throw std::runtime_error{"no such address"}; },
        [&] { return c.execute(xlen(dead)) == 2; });
    const auto letters = c.execute(xrange(dead));
    ASSERT_EQ(letters.size(), 2U);
    auto expected = letters[0].fields;
    expected.at(0).second = "2-1";
    EXPECT_EQ(letters[1].fields, expected);
}

struct released_cache : with_recording {
    /// Moves the times of the entries, as if they had been stored a minute ago.
    released_cache() {
        const std::int64_t age =
            now_in<std::chrono::milliseconds>() - 60'000 - c.execute<std::int64_t>(hget("stale", "fresh_until"));
        for (const std::string& key : servers.keys()) {
            for (const std::string& field : c.execute(hkeys(key))) {
                if (field.ends_with("_until")) c.execute(hincrby(key, field, age));
            }
        }
    }

    cache_aside<int> prices{c, {.timeout = stretched(10s)}};

    std::optional<int> price_of(std::string_view key) {
        return prices.get(key, [] { return 9; });
    }

    void TearDown() override { EXPECT_EQ(prices.statistics().errors, 0U); }
};
INSTANTIATE_TEST_SUITE_P(of, released_cache, ::testing::ValuesIn(recordings_of("cache entries")));

TEST_P(released_cache, fresh_entry_is_used_until_it_is_invalidated) {
    EXPECT_EQ(price_of("fresh"), 3);
    EXPECT_EQ(price_of("absent"), std::nullopt);
    for (const char* key : {"fresh", "absent"}) {
        prices.invalidate(key);
        EXPECT_EQ(price_of(key), 9) << key;
    }
}

TEST_P(released_cache, stale_entry_is_loaded_again) {
    EXPECT_EQ(price_of("stale"), 9);
    EXPECT_EQ(price_of("stale"), 9);
    EXPECT_EQ(prices.statistics().loads, 1U);
}

TEST_P(released_cache, stale_entry_is_used_while_the_released_version_loads_it) {
    EXPECT_EQ(price_of("loading"), 4);
    EXPECT_EQ(prices.statistics().loads, 0U);
}

}  // namespace
}  // namespace valkeyxx::testing::released_patterns_test
