// Deadlines and cancellation of commands that have no timer of their own, or that a callback has only staged.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/cancellation_world.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::plain_calls_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct plain_calls : cancellation {};

TEST_F(plain_calls, short_limits_end_behind_a_long_one_and_never_early) {
    for (const bool from_callback : {false, true}) {
        async_client client{loop, settings};
        connect(client);
        pending_result<std::int64_t> first;
        int ended = 0;
        const auto start = [&] {
            server().pause();
            client.execute(incr("n").within(1h), first.token());
            for (const auto limit : {60ms, 20ms, 90ms, 40ms}) {
                const auto earliest = std::chrono::steady_clock::now() + limit;
                client.execute(incr("n").within(limit), [&, earliest](const result<std::int64_t>& r) {
                    ++ended;
                    EXPECT_GE(std::chrono::steady_clock::now(), earliest);
                    ASSERT_FALSE(r);
                    EXPECT_EQ(r.error(), errc::timed_out);
                });
            }
        };
        if (from_callback) {
            client.execute(incr("n").within(1h), [&](const result<std::int64_t>&) { start(); });
        } else {
            start();
        }
        turn_until("the short ones", [&] { return ended == 4; });
        EXPECT_FALSE(first.over());
        server().resume();
        turn_until("the long one", [&] { return first.over(); });
        EXPECT_TRUE(*first.outcome);
    }
}

TEST_F(plain_calls, command_is_cancelled_by_the_callback_that_has_started_it) {
    async_client client{loop, settings};
    connect(client);
    std::vector<pending_result<std::int64_t>> calls(3);
    client.execute(incr("other"), [&](const result<std::int64_t>&) {
        for (auto& each : calls) client.execute(incr("n"), each.token());
        calls[1].cancel();
    });
    turn_until("the last one", [&] { return calls[2].over(); });
    EXPECT_EQ(calls[1].why(), errc::cancelled);
    EXPECT_EQ(calls[1].why().executed(), executed::no);
    EXPECT_EQ(calls[2].outcome->value(), 2);
}

TEST_F(plain_calls, staged_commands_are_cancelled_by_another_thread) {
    settings.cache.enabled = true;
    async_client client{loop, settings};
    connect(client);
    pending_result<std::int64_t> write;
    pending_result<std::optional<std::string>> miss;
    client.execute(incr("other"), [&](const result<std::int64_t>&) {
        client.execute(incr("n"), write.token());
        client.execute(get("k").cached(1h), miss.token());
        const auto cancel = [&] {
            miss.cancel();
            write.cancel();
        };
        std::async(std::launch::async, cancel).get();
    });
    turn_until("both", [&] { return write.over() && miss.over(); });
    EXPECT_EQ(write.why(), errc::cancelled);
    EXPECT_EQ(miss.why(), errc::cancelled);
}

TEST_F(plain_calls, replies_reach_their_handlers_if_an_earlier_one_destroys_the_client) {
    auto client = std::make_unique<async_client>(loop, settings);
    connect(*client);
    std::vector<pending_result<std::int64_t>> calls(3);
    client->execute(incr("n"), [&](const result<std::int64_t>&) { client.reset(); });
    for (auto& each : calls) client->execute(incr("n"), each.token());
    turn_until("all", [&] { return calls[0].over() && calls[1].over() && calls[2].over(); });
    EXPECT_EQ(calls[2].outcome->value(), 4);
}

struct durations final : observer {
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& what) override {
        if (what.name == "INCR") all.push_back(what.took);
    }
    std::vector<std::chrono::nanoseconds> all;
};

TEST_F(plain_calls, observed_duration_does_not_depend_on_the_limit) {
    const auto observed = std::make_shared<durations>();
    settings.watcher = observed;
    settings.command_timeout = 2h;
    const auto begun = std::chrono::steady_clock::now();
    client waiting{settings};
    waiting.execute(ping());
    async_client calling_back{loop, settings};
    connect(calling_back);
    for (const auto limit : {1h, 3h}) {
        waiting.execute(incr("n").within(limit));
        pending_result<std::int64_t> call;
        calling_back.execute(incr("n").within(limit), call.token());
        turn_until("the reply", [&] { return call.over(); });
    }
    ASSERT_EQ(observed->all.size(), 4U);
    for (const auto took : observed->all) {
        EXPECT_GE(took, 0ns);
        EXPECT_LE(took, std::chrono::steady_clock::now() - begun);
    }
}

TEST_F(plain_calls, staged_command_that_is_refused_is_not_cancelled_too) {
    settings.max_in_flight = 1;
    settings.when_full = full_policy::fail;
    async_client client{loop, settings};
    connect(client);
    std::vector<pending_result<std::int64_t>> calls(2);
    client.execute(incr("other"), [&](const result<std::int64_t>&) {
        for (auto& each : calls) client.execute(incr("n"), each.token());
        calls[1].cancel();
    });
    turn_until("both", [&] { return calls[0].over() && calls[1].over(); });
    EXPECT_EQ(calls[1].why(), errc::queue_full);
}

TEST_F(plain_calls, reply_that_waits_for_its_handler_is_kept) {
    async_client client{loop, settings};
    connect(client);
    pending_result<std::int64_t> second;
    // They leave in one write, so the server answers both in one.
    client.execute(incr("n"), [&](const result<std::int64_t>&) { second.cancel(); });
    client.execute(incr("n"), second.token());
    turn_until("the second one", [&] { return second.over(); });
    EXPECT_EQ(second.outcome->value(), 2);
    EXPECT_EQ(second.ends, 1);
}

TEST_F(plain_calls, cached_reply_that_waits_for_its_handler_is_kept) {
    SKIP_WITHOUT("client-side caching");
    settings.cache.enabled = true;
    server().admin()({"SET", "k", "v"});
    async_client client{loop, settings};
    connect(client);
    std::vector<pending_result<std::optional<std::string>>> calls(2);
    client.execute(get("k").cached(1h), calls[0].token());
    turn_until("the miss", [&] { return calls[0].over(); });
    connect(client);  // the reply to the PTTL has arrived, too
    client.execute(get("k").cached(1h), calls[1].token());
    calls[1].cancel();
    turn_until("the hit", [&] { return calls[1].over(); });
    EXPECT_EQ(calls[1].outcome->value(), "v");
    EXPECT_EQ(calls[1].ends, 1);
}

}  // namespace
}  // namespace valkeyxx::testing::plain_calls_test
