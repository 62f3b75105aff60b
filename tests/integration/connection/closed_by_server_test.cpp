// Commands that make a server close their connection: beyond what it takes from a client, or keeps for one.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <string>
#include <thread>

#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::closed_by_server_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr std::size_t mebibyte = 1U << 20U;

struct servers {
    valkey_server small{
        {.extra = {"--client-query-buffer-limit", "1mb", "--client-output-buffer-limit", "normal", "1mb", "0", "0"}}};
    void wait() {
        small.wait();
        // A long string that the server sends without copying it does not count for the limit.
        constexpr const char* setting = "min-string-size-avoid-copy-reply";
        if (server_has(setting)) small.admin()({"CONFIG", "SET", setting, "0"});
    }
};

const auto registered = use_world<servers>();

valkey_server& server() {
    return world<servers>().small;
}

struct closed_by_server : ::testing::Test {
    closed_by_server() { server().admin()({"FLUSHALL"}); }

    /// Others use the client as long as `work` takes. Returns how many of their writes failed.
    int failures_of_others_during(const std::function<void()>& work) {
        std::atomic<bool> over = false;
        std::atomic<int> failed = 0;
        std::thread others{[&] {
            while (!over) failed += c.try_execute(incr("n")) ? 0 : 1;
        }};
        work();
        over = true;
        others.join();
        return failed;
    }

    client c{"valkey://127.0.0.1:" + std::to_string(server().port())};
};

TEST_F(closed_by_server, request_beyond_its_limit_ends_and_says_why) {
    const int failed = failures_of_others_during([&] {
        const auto r = c.try_execute(set("k", std::string(3 * mebibyte, 'x')));
        ASSERT_FALSE(r.has_value());
        EXPECT_EQ(r.error().which(), errc::connection_lost);
        EXPECT_NE(r.error().text().find("client-query-buffer-limit"), std::string::npos) << r.error().text();
    });
    EXPECT_LE(failed, 1) << "of others, only what was under way on the first connection is lost";
    EXPECT_LE(c.statistics().disconnects, 3U);
    EXPECT_EQ(c.execute(exists("k")), 0);
}

TEST_F(closed_by_server, write_that_must_not_run_twice_is_not_repeated) {
    c.execute(ping());
    const auto r = c.try_execute(rpush("l", {std::string(3 * mebibyte, 'x')}));
    ASSERT_FALSE(r.has_value());
    EXPECT_NE(r.error().text().find("client-query-buffer-limit"), std::string::npos) << r.error().text();
    EXPECT_EQ(c.execute(exists("l")), 0);
}

// The call is plain at first, and has to send its text only after NOSCRIPT.
TEST_F(closed_by_server, script_beyond_its_limit_ends_and_says_why) {
    const script large{"--" + std::string(30 * mebibyte, '-') + "\nreturn 1"};
    // With a sanitizer, one attempt to send it can take seconds.
    client patient{config{.seeds = {{"127.0.0.1", server().port()}}, .command_timeout = stretched(20s)}};
    pipeline batch;
    batch.add(large.call({"k"}));
    server().admin()({"CONFIG", "SET", "client-query-buffer-limit", "100mb"});
    EXPECT_TRUE(patient.execute(batch).ok());
    server().admin()({"CONFIG", "SET", "client-query-buffer-limit", "1mb"});
    server().admin()({"SCRIPT", "FLUSH"});
    // While a busy machine loads the script, the client's check of the silent server can time out.
    const auto before = patient.statistics().disconnects;

    const pipeline_result done = patient.execute(batch);
    EXPECT_EQ(done.failure(0).which(), errc::connection_lost);
    EXPECT_NE(done.failure(0).text().find("client-query-buffer-limit"), std::string::npos) << done.failure(0).text();
    EXPECT_LE(patient.statistics().disconnects - before, 3U);
}

TEST_F(closed_by_server, reply_beyond_its_limit_ends_and_says_why) {
    for (int i = 0; i < 3; ++i) c.execute(append("k", std::string(mebibyte * 9 / 10, 'x')));
    const int failed = failures_of_others_during([&] {
        const auto r = c.try_execute(get("k"));
        ASSERT_FALSE(r.has_value());
        EXPECT_EQ(r.error().which(), errc::connection_lost);
        EXPECT_NE(r.error().text().find("client-output-buffer-limit"), std::string::npos) << r.error().text();
    });
    EXPECT_LE(failed, 4) << "one for each connection that was closed";
    EXPECT_LE(c.statistics().disconnects, 4U) << "the first one may have ended before it had answered anything";
    EXPECT_EQ(c.execute(strlen("k")), 3 * (mebibyte * 9 / 10));
}

TEST_F(closed_by_server, order_of_a_pipeline_stays_although_one_command_goes_alone) {
    for (int i = 0; i < 3; ++i) c.execute(append("k", std::string(mebibyte * 9 / 10, 'x')));
    pipeline batch;
    const auto before = batch.add(get("{k}1"));
    const auto large = batch.add(get("k"));
    const auto after = batch.add(get("{k}2"));
    const auto replies = c.execute(batch);
    EXPECT_TRUE(replies[before].has_value());
    EXPECT_FALSE(replies[large].has_value());
    EXPECT_TRUE(replies[after].has_value());
}

}  // namespace
}  // namespace valkeyxx::testing::closed_by_server_test
