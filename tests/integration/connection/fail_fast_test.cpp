// `when_down=fail`: commands for a shard that is known to be down do not wait for it.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "integration/fixtures/clients/either_client.hpp"
#include "integration/fixtures/faults/kill.hpp"
#include "integration/fixtures/faults/outage_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/features.hpp"
#include "testing/servers/sentinel_set.hpp"

namespace valkeyxx::testing::fail_fast_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

config failing_fast(const config& c) {
    config all = with_long_limits(c);
    all.command_timeout = stretched(20s);
    all.when_down = down_policy::fail;
    return all;
}

// The deadline is far longer than a busy machine delays a call.
template <class Client>
void expect_failure_at_once(Client& client, const std::string& counter) {
    const stopwatch time;
    const result<std::int64_t> outcome = try_execute(client, incr(counter));
    EXPECT_LT(time.elapsed(), stretched(10s));
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().executed(), executed::no) << outcome.error().message();
}

// No call that has failed has run, neither before nor after.
template <class Client>
void expect_to_work_again(Client& client, const std::string& counter) {
    poll_until("a read to succeed", [&] { return try_execute(client, get(counter)).has_value(); });
    EXPECT_EQ(execute(client, incr(counter)), 1);
}

TEST(fail_fast, for_a_dead_primary_while_other_shards_go_on) {
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = longer_than_a_test}};
    nodes.wait();
    valkey_server& dead = nodes.primary(0);
    const std::string counter = key_served_by(nodes, dead, "counter");
    const std::string elsewhere = key_served_by(nodes, nodes.primary(1), "counter");
    async_cluster client{failing_fast(with_usual_timers(config_for(nodes)))};
    execute(client, get(counter));
    kill(dead);
    EXPECT_FALSE(try_execute(client, get(counter)));
    EXPECT_EQ(seen_of(client, dead).state, node_state::unreachable);
    for (int i = 1; i <= 3; ++i) {
        expect_failure_at_once(client, counter);
        EXPECT_EQ(execute(client, incr(elsewhere)), i);
    }
    dead.restart();
    expect_to_work_again(client, counter);
}

// Nothing runs between its calls, so the calls that fail have to find out that the server is back.
TEST(fail_fast, in_a_synchronous_client_ends_when_the_server_is_back_or_has_loaded) {
    SKIP_WITHOUT("loading-process-events-interval-bytes");
    valkey_server node;
    node.wait();
    client waiting{failing_fast(with_usual_timers(config_to(node.port())))};
    waiting.execute(get("first"));
    node.kill9();
    EXPECT_FALSE(waiting.try_execute(get("first")));
    EXPECT_EQ(seen_of(waiting, node).state, node_state::unreachable);
    expect_failure_at_once(waiting, "first");
    node.restart();
    expect_to_work_again(waiting, "first");

    loading_node loading{node};
    EXPECT_FALSE(waiting.try_execute(get("second")));
    EXPECT_EQ(seen_of(waiting, node).state, node_state::refusing);
    expect_failure_at_once(waiting, "second");
    loading.finish();
    expect_to_work_again(waiting, "second");
}

TEST(fail_fast, in_a_synchronous_client_ends_when_a_silent_server_answers) {
    valkey_server node;
    node.wait();
    config settings = failing_fast(with_usual_timers(config_to(node.port())));
    settings.suspect_after = stretched(500ms);
    client waiting{settings};
    waiting.execute(get("counter"));
    {
        const paused_node silent{node};
        poll_until("the server to be suspected", [&] {
            EXPECT_FALSE(waiting.try_execute(get("counter").within(3 * settings.suspect_after)));
            return seen_of(waiting, node).suspected;
        });
        expect_failure_at_once(waiting, "counter");
    }
    expect_to_work_again(waiting, "counter");
}

TEST(fail_fast, for_a_silent_primary_of_a_service) {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = longer_than_a_test}};
    set.wait();
    config settings = failing_fast(with_usual_timers(config_for(set)));
    settings.suspect_after = stretched(1s);  // healthy nodes of a busy machine take some time
    async_client client{settings};
    poll_until("a first read", [&] { return try_execute(client, get("counter")).has_value(); });
    started_calls unanswered;
    {
        const paused_node silent{set.server(0)};
        unanswered.start(client, llen("list"));
        wait_for_state(client, set.server(0), node_state::slow);
        expect_failure_at_once(client, "counter");
    }
    expect_to_work_again(client, "counter");
}

}  // namespace
}  // namespace valkeyxx::testing::fail_fast_test
