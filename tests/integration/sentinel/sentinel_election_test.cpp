// Writes wait from the moment at which a sentinel announces that it leads a failover.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "integration/fixtures/sentinel/sentinel_world.hpp"

#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::sentinel_election_test {
namespace {

using namespace std::chrono_literals;

bool holds_writes(client& c) {
    const auto done = c.try_execute(raw("SET", "{k}probe", "1").within(50ms));
    return !done && done.error() == errc::timed_out && !done.error().may_have_run() &&
           done.error().text().find("for an announced failover") != std::string::npos;
}

TEST(real_election, holds_writes_until_its_sentinel_has_died) {
    sentinel_set servers{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    servers.wait();
    // The failover hangs.
    servers.sentinel(0).admin()({"SENTINEL", "SET", "mymaster", "failover-timeout", "180000"});
    servers.server(1).admin()({"ACL", "SETUSER", "default", "-slaveof", "-replicaof"});
    client c{with_usual_timers(config_for(servers))};
    c.execute(commands::incr("k"));
    servers.begin_failover(0);
    poll_until("writes to wait", [&] { return holds_writes(c); });
    // Longer than the client waits for a leader that does not confirm its failover.
    const auto late = c.try_execute(commands::incr("k").within(4500ms));
    EXPECT_TRUE(!late && !late.error().may_have_run());
    client newcomer{with_usual_timers(config_for(servers))};
    newcomer.execute(commands::get("k"));
    EXPECT_TRUE(holds_writes(newcomer));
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
