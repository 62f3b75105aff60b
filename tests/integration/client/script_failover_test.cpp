// Scripts of a client whose single server is a replica, or becomes one. Servers send no REDIRECT for them.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <string>
#include <utility>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing::script_failover_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct pair_of_servers {
    valkey_server first;
    valkey_server second{{.extra = {"--replicaof", "127.0.0.1", std::to_string(first.port())}}};
    void wait() {
        first.wait();
        second.wait();
        poll_until("the second server to replicate",
                   [this] { return second.admin()({"ROLE"}).find("connected") != std::string::npos; });
    }
};
const auto registered = use_world<pair_of_servers>();

struct scripts_of_one_server : ::testing::Test {
    scripts_of_one_server() { primary->admin()({"FLUSHALL"}); }
    void SetUp() override { SKIP_WITHOUT("CLIENT CAPA redirect"); }

    config exactly_once_at(const valkey_server& node) const {
        config c = with_usual_timers(config_to(node.port()));
        c.repeat = repeat_policy::exactly_once;
        return c;
    }
    void fail_over() {
        primary->admin()({"FAILOVER", "TO", "127.0.0.1", std::to_string(replica->port())});
        poll_until("the roles to be exchanged",
                   [&] { return replica->role() == "primary" && primary->role() == "replica"; });
        std::swap(primary, replica);
    }
    // Counts while the servers change their roles.
    void expect_each_to_count_once(const config& settings) {
        client counting{settings};
        counting.execute(set("n", "0"));
        for (int i = 0; i < 4; ++i) {
            std::atomic<bool> over{false};
            auto counts = std::async(std::launch::async, [&] {
                for (; !over; ++expected) EXPECT_EQ(counting.execute(incr("n")), expected + 1);
            });
            fail_over();
            over = true;
            counts.get();
            EXPECT_EQ(counting.execute(incr("n")), ++expected);
        }
        EXPECT_EQ(primary->admin()({"GET", "n"}), std::to_string(expected));
    }

    valkey_server* primary = first_or_second("primary");
    valkey_server* replica = first_or_second("replica");
    std::int64_t expected = 0;

  private:
    static valkey_server* first_or_second(const std::string& role) {
        auto& [first, second] = world<pair_of_servers>();
        return first.role() == role ? &first : &second;
    }
};

TEST_F(scripts_of_one_server, first_write_finds_the_primary) {
    client c{exactly_once_at(*replica)};
    EXPECT_EQ(c.execute(incr("k")), 1);
    EXPECT_EQ(primary->admin()({"GET", "k"}), "1");
    EXPECT_EQ(c.execute(get("k")), "1");
    EXPECT_EQ(c.topology()->shards()[0].primary.address.port, primary->port());
}

TEST_F(scripts_of_one_server, counter_follows_a_failover) {
    expect_each_to_count_once(exactly_once_at(*primary));
}

TEST_F(scripts_of_one_server, confirmation_by_the_replica_follows_a_failover) {
    config settings = exactly_once_at(*primary);
    settings.min_replicas_acknowledging = 1;
    expect_each_to_count_once(settings);
}

TEST_F(scripts_of_one_server, first_script_of_the_user_finds_the_primary) {
    client c{with_usual_timers(config_to(replica->port()))};
    EXPECT_EQ(c.execute(eval<std::int64_t>("return redis.call('INCR', KEYS[1])", {"k"})), 1);
    EXPECT_EQ(primary->admin()({"GET", "k"}), "1");
}

TEST_F(scripts_of_one_server, refused_script_of_the_user_is_returned_but_the_next_one_succeeds) {
    client c{with_usual_timers(config_to(primary->port()))};
    c.connect();
    fail_over();
    const auto count = eval<std::int64_t>("return redis.call('INCR', KEYS[1])", {"k"});
    const auto refused = c.try_execute(count);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().server_code(), "READONLY") << refused.error().message();
    poll_until("the client to find the primary", [&] { return c.try_execute(count).has_value(); });
    EXPECT_EQ(primary->admin()({"GET", "k"}), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::script_failover_test
