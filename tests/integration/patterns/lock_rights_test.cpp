// A lock is acquired, extended and released by a user who may not run PTTL.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/lock.hpp>

namespace valkeyxx::testing::lock_rights_test {
namespace {

using namespace std::chrono_literals;

config as_user_with(valkey_server& node, admin::request rights) {
    node.wait();
    rights.insert(rights.begin(), {"ACL", "SETUSER", "app", "on", ">secret", "~*", "+get", "+set"});
    node.admin()(rights);
    config settings = config_to(node.port());
    settings.username = "app";
    settings.password = "secret";
    return settings;
}

std::chrono::seconds lease_at(const valkey_server& node) {
    return std::chrono::seconds{std::stoi(node.admin()({"TTL", "l"}))};
}

TEST(lock_without_pttl, is_extended_and_never_shortened_by_another_attempt) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");
    valkey_server node;
    client c{as_user_with(node, {"+eval", "+evalsha", "+del", "+pexpire"})};
    lock mine{c, "l", 1min};
    ASSERT_TRUE(mine.try_acquire());
    mine.extend(1h).value();
    EXPECT_GT(lease_at(node), 50min);
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_GT(lease_at(node), 50min);
    mine.extend(2min).value();
    EXPECT_LE(lease_at(node), 2min);
    EXPECT_EQ(node.admin().call({"ACL", "LOG"}).flat().find("pttl"), std::string::npos);

    node.admin()({"SET", "l", "another owner"});
    EXPECT_EQ(mine.extend(1h).error(), errc::lock_lost);
    EXPECT_EQ(lease_at(node), -1s);
}

TEST(lock_without_pttl, stays_without_a_lease) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");
    valkey_server node;
    client c{as_user_with(node, {"+eval", "+evalsha", "+del", "+pexpire"})};
    lock mine{c, "l", 0ms};
    ASSERT_TRUE(mine.try_acquire());
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_EQ(lease_at(node), -1s);
    EXPECT_TRUE(mine.release());
}

TEST(lock_without_pttl, is_extended_without_scripts) {
    const auto program = server_with("commands newer than Valkey 8.0");
    if (!program) GTEST_SKIP() << needs_text("commands newer than Valkey 8.0");
    valkey_server node{{.program = *program}};
    client c{as_user_with(node, {"+delifeq"})};
    lock mine{c, "l", {.lease = 1min, .wait_for_replicas = false}};
    ASSERT_TRUE(mine.try_acquire());
    mine.extend(1h).value();
    EXPECT_GT(lease_at(node), 50min);
    EXPECT_THROW(static_cast<void>(mine.try_acquire()), exception)
        << "it cannot tell whether it would shorten the lease";
    EXPECT_GT(lease_at(node), 50min);
    EXPECT_TRUE(mine.release());
}

}  // namespace
}  // namespace valkeyxx::testing::lock_rights_test
