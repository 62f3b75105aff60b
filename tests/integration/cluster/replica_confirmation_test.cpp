// With min_replicas_acknowledging, a failover does not lose what a caller was told.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/server_report.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>

namespace valkeyxx::testing::replica_confirmation_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct replica_confirmation : ::testing::Test {
    replica_confirmation() {
        nodes().flush_all();
        settings.repeat = repeat_policy::exactly_once;
        settings.min_replicas_acknowledging = 1;
    }
    ~replica_confirmation() override { nodes().heal(); }
    static valkey_cluster& nodes() { return world<replicated_cluster>().nodes; }

    config settings = with_usual_timers(config_for(nodes()));
    const std::string key = key_served_by(nodes(), nodes().primary(0), "key:");
};

TEST_F(replica_confirmation, write_survives_the_primary_that_dies_after_it) {
    settings.command_timeout = stretched(30s);
    cluster client{settings};
    for (std::int64_t count = 1; count < 50; ++count) EXPECT_EQ(client.execute(incr(key)), count);
    pipeline batch;
    const auto more = batch.add(incr(key));
    const auto read = batch.add(get(key));
    const auto done = client.execute(batch);
    EXPECT_EQ(done[more].value(), 50);
    EXPECT_EQ(done[read].value(), "50");
    nodes().primary(0).kill9();
    settings.min_replicas_acknowledging = 0;  // the new primary has no replica
    cluster other{settings};
    EXPECT_EQ(other.execute(incr(key)), 51);
}

TEST_F(replica_confirmation, pipeline_that_runs_again_at_a_new_primary_keeps_its_order) {
    settings.command_timeout = stretched(30s);
    async_cluster client{settings};
    pipeline batch;
    std::vector<std::string> wanted;
    for (int i = 0; i < 2500; ++i) {  // three calls; the first one takes longest on its way
        wanted.push_back(std::to_string(i) + std::string(i < 1000 ? 500U : 0U, 'x'));
        batch.add(rpush(key, wanted.back()));
    }
    valkey_server& old = nodes().primary(0);
    auto started = [&] {
        const paused_node silent{nodes().replica(0)};
        old.admin()({"CLIENT", "KILL", "TYPE", "replica"});  // else it would find the writes in its socket
        auto running = client.execute(std::move(batch), boost::asio::use_future);
        poll_until("the calls to run", [&] { return old.admin()({"LLEN", key}) == "2500"; });
        wait_for_blocked(old, 1);
        old.kill9();
        return running;
    }();
    nodes().heal();
    const auto done = started.get();
    ASSERT_TRUE(done.ok()) << done.failure(*done.first_failed()).message();
    const auto found = client.execute(lrange(key, 0, -1), boost::asio::use_future).get();
    EXPECT_TRUE(found == wanted) << found.size() << " values";
}

TEST_F(replica_confirmation, repeated_name_is_confirmed_though_its_record_need_not_live_longer) {
    cluster client{settings};
    EXPECT_EQ(client.execute(incr(key).exactly_once("order", 24h)), 1);
    EXPECT_EQ(client.execute(incr(key).exactly_once("order", 1h)), 1);
}

TEST_F(replica_confirmation, pipeline_waits_for_room_to_ask_for_it) {
    settings.max_in_flight = 10;
    cluster client{settings};
    pipeline batch;
    for (int i = 0; i < 30; ++i) batch.add(incr("n" + std::to_string(i)));
    const auto done = client.execute(batch);
    EXPECT_TRUE(done.ok()) << done.failure(*done.first_failed()).message();
}

TEST_F(replica_confirmation, too_few_replicas_are_an_error_that_tells_what_has_run) {
    settings.command_timeout = stretched(2s);
    cluster client{settings};
    poll_until("all to be connected", [&] { return client.try_execute(incr("{" + key + "}")).has_value(); });
    EXPECT_EQ(client.execute(incr(key)), 1);
    const auto failed = [&] {
        const paused_node silent{nodes().replica(0)};
        return client.try_execute(incr(key));
    }();
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error(), errc::timed_out) << failed.error().message();
    EXPECT_EQ(failed.error().executed(), executed::yes);
    EXPECT_NE(failed.error().text().find("0 of 1 replicas have confirmed the write"), std::string::npos)
        << failed.error().text();
    EXPECT_EQ(client.execute(get(key)), "2");
}

// The function that supplies the commands takes longer than command_timeout, before the first one has its reply.
TEST_F(replica_confirmation, has_time_after_a_stream_has_waited_for_its_next_command) {
    settings.command_timeout = stretched(2s);
    cluster client{settings};
    cluster other{settings};
    for (cluster* each : {&client, &other}) {
        poll_until("all to be connected", [&] { return each->try_execute(incr("{" + key + "}")).has_value(); });
    }
    int made = 0;
    const auto next = [&]() -> std::optional<command<std::int64_t>> {
        if (made == 3) return std::nullopt;
        const stopwatch clock;
        while (made == 1 && clock.elapsed() < settings.command_timeout * 3 / 2) other.execute(get(key));
        ++made;
        return incr(key);
    };
    std::int64_t count = 0;
    const auto tell = [&](std::size_t, const result<std::int64_t>& r) {
        ASSERT_TRUE(r) << r.error().message();
        EXPECT_EQ(*r, ++count);
    };
    execute_stream(client, next, tell, {.chunk = 1});
    EXPECT_EQ(count, 3);
}

}  // namespace
}  // namespace valkeyxx::testing::replica_confirmation_test
