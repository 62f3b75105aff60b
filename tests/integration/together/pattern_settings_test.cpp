// A client's repeat policy does not break the promises of a pattern.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "integration/patterns/both_clients.hpp"
#include "integration/testing/deployments.hpp"

#include <valkeyxx/asio/lock.hpp>

namespace valkeyxx::testing::pattern_settings_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

std::string with_policy(const deployment& servers, const std::string& repeat) {
    return servers.url(patient + ("&repeat=" + repeat));
}

TEST(lock_with_exactly_once, is_prolonged_and_released_while_its_slot_moves) {
    auto& servers = fresh<local_cluster>();
    cluster c{with_policy(servers, "exactly_once")};
    async_cluster other{with_policy(servers, "exactly_once&min_replicas_acknowledging=1")};
    lock moved{c, "{t}moved", 1h};
    async_lock left{other, "{t}left", 1h};
    ASSERT_TRUE(moved.try_acquire());
    ASSERT_TRUE(called_back<bool>([&](auto then) { left.try_acquire(then); }).value());
    servers.half_move_slot("{t}moved");
    moved.prolong(1h).value();
    moved.release().value();
    called_back<void>([&](auto then) { left.release(then); }).value();
    EXPECT_FALSE(c.execute(get("{t}moved")) || c.execute(get("{t}left")));
}

TEST(lock_with_exactly_once, is_released_although_the_reply_is_lost) {
    auto& servers = fresh<local_server>();
    client c{with_policy(servers, "exactly_once")};
    lock mine{c, "l", 1h};
    ASSERT_TRUE(mine.try_acquire());
    servers.lose_next_reply("EVAL");
    EXPECT_TRUE(mine.release());
    EXPECT_EQ(servers.lost_replies(), 1U);
}

TEST(lock_with_exactly_once, is_released_without_replicas) {
    client c{with_policy(fresh<local_server>(), "exactly_once&min_replicas_acknowledging=1")};
    lock mine{c, "l", 1h};
    ASSERT_TRUE(mine.try_acquire());
    mine.release().value();
}

TEST(lock_with_exactly_once, needs_no_right_to_records) {
    auto& servers = fresh<local_server>();
    client{servers.url(patient)}.execute("ACL", "SETUSER", "app", "reset", "on", ">secret", "~l", "+@all");
    for (const char* const policy : {"exactly_once", "exactly_once&min_replicas_acknowledging=1"}) {
        config settings = parse_url(with_policy(servers, policy)).value();
        settings.username = "app";
        settings.password = "secret";
        client c{settings};
        lock mine{c, "l", 1h};
        ASSERT_TRUE(mine.try_acquire());
        mine.release().value();
    }
}

TEST(lock_with_at_least_once, is_not_prolonged_twice) {
    auto& servers = fresh<local_server>();
    client c{with_policy(servers, "at_least_once")};
    lock mine{c, "l", 1h};
    ASSERT_TRUE(mine.try_acquire());
    servers.lose_next_reply("EVAL");
    EXPECT_FALSE(mine.prolong(1h));
    EXPECT_EQ(servers.lost_replies(), 1U);
    EXPECT_LE(c.execute<int>("TTL", "l"), 7200);
}

}  // namespace
}  // namespace valkeyxx::testing::pattern_settings_test
