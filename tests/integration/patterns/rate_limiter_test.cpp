// What a rate limiter counts, and what it decides while it cannot count.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "integration/patterns/both_clients.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/patterns/rate_limiter.hpp>

namespace valkeyxx::testing::rate_limiter_test {
namespace {

using namespace std::chrono_literals;

constexpr auto key = "api:limit:v1:ada";

template <class Servers>
struct limiter_test : with_both_clients<Servers> {
    // Each call has a new limiter, as another process would.
    result<rate_decision> try_take(const rate_request& request = {}, const std::string& subject = "ada") {
        if (!this->GetParam()) return rate_limiter{this->db, "api", options}.try_take(subject, request);
        const async_rate_limiter limiter{this->async_db, "api", options};
        return called_back<rate_decision>([&](auto then) { limiter.take(subject, request, then); });
    }
    rate_decision take(const rate_request& request = {}) { return try_take(request).value(); }
    // As if the server's clock had moved.
    void pass(std::chrono::microseconds time) { this->db.execute("ZINCRBY", key, time.count(), "at"); }

    rate_limiter_options options{.limit = 1, .period = 1h, .burst = 3, .timeout = 1min};
};

using limiters = limiter_test<local_server>;
using cluster_limiters = limiter_test<local_cluster>;
INSTANTIATE_TEST_SUITE_P(, limiters, ::testing::Bool(), kind_of_client);
INSTANTIATE_TEST_SUITE_P(, cluster_limiters, ::testing::Bool(), kind_of_client);

TEST_P(limiters, allow_a_burst_and_say_how_long_to_wait_with_one_command_each) {
    for (const int left : {2, 1, 0}) {
        const rate_decision decision = take();
        EXPECT_TRUE(decision);
        EXPECT_EQ(decision.remaining, left);
        EXPECT_EQ(decision.retry_after, 0ms);
    }
    const rate_decision refused = take({.cost = 2});
    EXPECT_FALSE(refused || refused.outage);
    EXPECT_EQ(std::chrono::round<std::chrono::hours>(refused.retry_after), 2h);
    EXPECT_EQ(std::chrono::round<std::chrono::hours>(refused.reset_after), 3h);
    EXPECT_EQ(servers.executed_commands(), 4U);
    pass(refused.retry_after - 5min);
    EXPECT_FALSE(take({.cost = 2}));
    pass(5min);
    EXPECT_TRUE(take({.cost = 2}));
}

TEST_P(limiters, save_no_more_than_the_burst_and_keep_subjects_apart) {
    EXPECT_EQ(take({.cost = 0}).remaining, 3);
    EXPECT_TRUE(servers.keys().empty());
    EXPECT_TRUE(take());
    pass(100h);
    EXPECT_TRUE(take({.cost = 3}));
    EXPECT_FALSE(take());
    EXPECT_EQ(try_take({}, std::string{"ada\0'}{\r\n", 9}).value().remaining, 2);
}

TEST_P(limiters, go_on_from_a_clock_that_was_set_back) {
    EXPECT_TRUE(take({.cost = 3}));
    pass(-100h);
    EXPECT_FALSE(take());
    pass(1h);
    EXPECT_TRUE(take());
    EXPECT_FALSE(take());
}

TEST_P(limiters, count_a_repeated_attempt_once) {
    servers.lose_next_reply("EVAL*");
    EXPECT_EQ(take().remaining, 2);
    EXPECT_EQ(servers.lost_replies(), 1);
    EXPECT_TRUE(take({.cost = 2, .id = "used"}));
    EXPECT_TRUE(take({.cost = 2, .id = "used"}));
    EXPECT_FALSE(take({.cost = 3, .id = "used"}));
    EXPECT_FALSE(take({.cost = 2, .id = "other"}));
}

TEST_P(limiters, forget_old_requests_and_idle_subjects) {
    EXPECT_TRUE(take({.cost = 2, .id = "7"}));
    ASSERT_EQ(db.execute<int>("ZADD", key, "XX", "CH", 5, "id:2:7"), 1);  // its time is over
    EXPECT_FALSE(take({.cost = 2, .id = "7"}));
    EXPECT_TRUE(take());
    EXPECT_EQ(db.execute<int>("ZCARD", key), 3);
    EXPECT_NEAR(db.execute<int>("TTL", key), 3 * 3600, 300);
}

TEST_P(limiters, with_one_name_each_keep_their_limit) {
    const rate_limiter fast{db, "api", {.limit = 1000, .period = 1ms, .timeout = 1min}};
    for (const bool has_ids : {false, true}) {
        db.execute("DEL", key);
        int allowed = take() ? 1 : 0;
        for (int i = 0; i < 10; ++i) {
            const std::string id = has_ids ? std::to_string(i) : "";
            EXPECT_TRUE(fast.take("ada", {.id = id}));
            if (take({.id = id})) ++allowed;
        }
        EXPECT_EQ(allowed, 3);
    }
}

TEST_P(limiters, with_one_name_do_not_count_the_first_request_twice) {
    EXPECT_TRUE(take());
    options.burst = 1;
    EXPECT_TRUE(take());
    EXPECT_FALSE(take());
}

TEST_P(limiters, with_new_options_count_what_was_used_and_keep_their_bucket_until_retry_after) {
    EXPECT_TRUE(take({.cost = 3}));
    options.period = 10h;
    options.burst = 2;
    EXPECT_EQ(std::chrono::round<std::chrono::hours>(take().retry_after), 10h);
    EXPECT_NEAR(db.execute<int>("TTL", key), 20 * 3600, 300);
}

TEST_P(limiters, count_each_repeated_attempt_once_with_any_options) {
    for (const int left : {2, 1, 3, 2}) {
        if (left == 3) options.burst = 6;
        servers.lose_next_reply("EVAL*");
        EXPECT_EQ(take().remaining, left);
    }
}

TEST_P(limiters, work_with_the_largest_numbers) {
    constexpr std::int64_t most = 1'000'000'000'000;
    options = {.limit = 1, .period = 24h * 365 * 10, .burst = most, .timeout = 1min};
    EXPECT_EQ(take({.cost = most - 1}).remaining, 1);
    EXPECT_TRUE(take());
    EXPECT_GT(take({.cost = most}).retry_after, options.period);
    options = {.limit = most, .period = 1ms, .timeout = 1min};
    poll_until("the bucket to fill", [&] { return take({.cost = most}).allowed; });
}

TEST_P(limiters, do_what_was_chosen_while_the_server_is_full_or_hangs) {
    const auto expect_policy = [&](errc reason) {
        for (const outage_policy policy : {outage_policy::refuse, outage_policy::allow}) {
            options.when_down = policy;
            const rate_decision decision = take();
            EXPECT_EQ(decision.allowed, policy == outage_policy::allow);
            EXPECT_EQ(decision.retry_after, decision ? 0s : 1s);
            EXPECT_TRUE(decision.outage == reason);
        }
    };
    servers.fill_memory(key);
    expect_policy(errc::server_error);
    options.timeout = 50ms;
    servers.hang_primary(key);
    expect_policy(errc::timed_out);
}

TEST_P(limiters, do_not_take_a_mistake_for_an_outage) {
    options.when_down = outage_policy::allow;
    EXPECT_EQ(failure_of(try_take({.cost = 4})), errc::invalid_argument);
    EXPECT_EQ(failure_of(try_take({.cost = -1})), errc::invalid_argument);
    db.execute("SET", key, "text");
    EXPECT_EQ(failure_of(try_take()), errc::server_error);
    db.close();
    async_db.close();
    EXPECT_EQ(failure_of(try_take()), errc::client_closed);
    for (const rate_limiter_options& wrong : {rate_limiter_options{},
                                              {.limit = 1, .period = 0s},
                                              {.limit = 1, .burst = -1},
                                              {.limit = 1, .timeout = 0s},
                                              {.limit = 1, .confirmed_by = 31}}) {
        options = wrong;
        EXPECT_EQ(thrown_by([&] { return try_take(); }), errc::invalid_argument);
    }
}

TEST_P(cluster_limiters, count_once_if_the_primary_dies_before_its_reply_and_while_the_slot_moves) {
    servers.kill_before_reply("EVAL*");
    EXPECT_EQ(take().remaining, 2);
    servers.heal();
    servers.half_move_slot(key);
    EXPECT_EQ(take().remaining, 1);
}

TEST_P(cluster_limiters, allow_only_what_replicas_have_if_that_is_asked_for) {
    options.confirmed_by = 1;
    options.timeout = 200ms;
    servers.stall_replication(key);
    for (int i = 0; i < 2; ++i) {
        const rate_decision unconfirmed = take({.id = "7"});
        EXPECT_TRUE(!unconfirmed && unconfirmed.outage);
    }
    servers.resume_replication(key);
    options.timeout = 1min;
    EXPECT_EQ(take({.id = "7"}).remaining, 2);
}

}  // namespace
}  // namespace valkeyxx::testing::rate_limiter_test
