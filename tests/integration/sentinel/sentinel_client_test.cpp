// Clients of a service that real sentinels watch: how they find the primary and the replicas, and what they say if they
// do not.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/guarded_service.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_client_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

TEST(sentinel_client, finds_the_primary_and_runs_everything_there) {
    client waiting{config_for(three())};
    async_client started{config_for(three())};
    waiting.execute(set("k", "v"));
    EXPECT_EQ(started.execute(get("k"), asio::use_future).get(), "v");
    EXPECT_EQ(three().primary().admin()({"GET", "k"}), "v");
    EXPECT_EQ(waiting.execute(raw<std::vector<std::string>>("MGET", "k", "k")), (std::vector<std::string>{"v", "v"}));
    waiting.execute(raw("MSET", "a", "1", "b", "2"));
    EXPECT_EQ(waiting.execute(ping()), "PONG");
    pipeline batch;
    const auto n = batch.add(incr("n"));
    const auto size = batch.add(dbsize());
    const auto done = waiting.execute(batch);
    EXPECT_EQ(done[n].value(), 1);
    EXPECT_GE(done[size].value(), 4);
    const auto map = waiting.topology();
    ASSERT_EQ(map->shards().size(), 1U);
    EXPECT_EQ(map->shards()[0].primary.address.text(), three().primary().address());
    EXPECT_EQ(map->shards()[0].replicas.size(), 2U);
    const auto roles = waiting.execute_each(raw("ROLE"), on_all_nodes());
    EXPECT_EQ(roles.size(), 3U);
    for (const auto& [node, role] : roles) EXPECT_TRUE(role) << node.text() << ": " << role.error().message();
    waiting.execute(flushall());
}

TEST(sentinel_client, one_sentinel_that_is_named_is_enough_and_the_others_are_learned) {
    config c = with_usual_timers(config_for(three()));
    c.seeds.resize(1);
    async_client started{c};
    started.execute(set("k", "v"), asio::use_future).get();
    // The one that was named dies: the others are asked, and listened to.
    three().sentinel(0).kill9();
    auto& old = three().primary();
    three().begin_failover(1);
    three().wait_replaced(old);
    wait_until_followed(started);
    started.execute(set("k", "w"), asio::use_future).get();
    EXPECT_EQ(primary_of(started), three().primary().address());
    EXPECT_EQ(three().primary().admin()({"GET", "k"}), "w");
    three().heal();
}

TEST(sentinel_client, dead_sentinels_among_the_named_are_no_obstacle) {
    config c = with_usual_timers(config_for(three()));
    c.seeds.insert(c.seeds.begin(), {"127.0.0.1", next_port()});
    client waiting{c};
    EXPECT_EQ(waiting.execute(echo("x")), "x");
}

TEST(sentinel_client, says_why_there_is_no_primary) {
    const auto failure = [](config c) {
        client waiting{std::move(c)};
        const stopwatch time;
        const auto r = waiting.try_execute(get("k"));
        EXPECT_LT(time.elapsed(), stretched(4s)) << "it need not wait for the deadline";
        if (r) return std::string{"it found one"};
        EXPECT_EQ(r.error().which(), errc::no_topology);
        return r.error().message();
    };
    config unknown = with_usual_timers(config_for(three()));
    unknown.service = "nobody";
    EXPECT_NE(failure(unknown).find("No such master with that name"), std::string::npos) << failure(unknown);
    config nowhere = with_usual_timers(config_for(three()));
    nowhere.seeds = {{"127.0.0.1", next_port()}, {"127.0.0.1", next_port()}};  // where nobody is
    nowhere.command_timeout = stretched(300ms);                                // it tries until then
    EXPECT_NE(failure(nowhere).find(nowhere.seeds[1].text()), std::string::npos) << failure(nowhere);
    config no_sentinel = with_usual_timers(config_for(three()));
    no_sentinel.seeds = {{"127.0.0.1", server().port()}};
    EXPECT_NE(failure(no_sentinel).find("unknown command"), std::string::npos) << failure(no_sentinel);
}

TEST(sentinel_client, says_that_the_sentinels_find_the_known_primary_down) {
    sentinel_set alone{{.sentinels = 1, .replicas = 0, .name = "alone"}};
    alone.wait();
    config c = with_usual_timers(config_for(alone));
    c.command_timeout = stretched(1s);
    client waiting{c};
    waiting.execute(set("k", "v").within(stretched(20s)));
    alone.primary().kill9();
    poll_until("an error that says so", [&] {
        const auto r = waiting.try_execute(get("k"));
        return !r && r.error().text().find("considers the primary down") != std::string::npos;
    });
}

TEST(sentinel_client, waits_for_enough_other_sentinels_and_says_so) {
    config c = with_usual_timers(config_for(three(), "?min_other_sentinels=2"));
    client good{c};
    EXPECT_EQ(good.execute(echo("x")), "x");
    c.min_other_sentinels = 3;
    c.command_timeout = stretched(2s);
    client strict{c};
    const auto r = strict.try_execute(echo("x"));
    ASSERT_FALSE(r);
    EXPECT_EQ(r.error().which(), errc::timed_out);
    EXPECT_NE(r.error().text().find("2 other sentinels, but 3 are required"), std::string::npos) << r.error().text();
}

TEST(sentinel_client, passwords_of_sentinels_are_not_those_of_servers) {
    config c = config_for(guarded(), "?sentinel_password=watch");
    c.password = "secret";
    client waiting{c};
    waiting.execute(set("k", "v"));
    EXPECT_EQ(waiting.execute(get("k")), "v");
    c.sentinel_password = "guessed";
    client wrong{c};
    const auto r = wrong.try_execute(get("k"));
    ASSERT_FALSE(r);
    EXPECT_NE(r.error().message().find("WRONGPASS"), std::string::npos) << r.error().message();
    EXPECT_EQ(r.error().message().find("guessed"), std::string::npos);
    c.sentinel_password = "watch";
    c.password = "guessed";
    client also_wrong{c};
    const auto s = also_wrong.try_execute(get("k"));
    ASSERT_FALSE(s);
    EXPECT_NE(s.error().message().find("WRONGPASS"), std::string::npos) << s.error().message();
}

TEST(sentinel_client, addresses_are_translated) {
    std::set<std::string> seen;
    config c = config_for(three());
    c.address_remap = [&seen](const endpoint& at) {
        seen.insert(at.text());
        return endpoint{"localhost", at.port};
    };
    client waiting{c};
    EXPECT_EQ(waiting.execute(echo("x")), "x");
    EXPECT_EQ(waiting.topology()->shards()[0].primary.address.host, "localhost");
    EXPECT_TRUE(seen.contains(three().primary().address()));

    sentinel watch{c};
    async_sentinel started{c};
    const auto replicas = watch.find_replicas();
    EXPECT_EQ(replicas.size(), 2U);
    EXPECT_EQ(started.find_replicas({}, asio::use_future).get(), replicas);
    for (const endpoint& at : replicas) EXPECT_EQ(at.host, "localhost");
    EXPECT_EQ(watch.find_primary().host, "localhost");
}

TEST(sentinel_client, addresses_that_the_user_has_given_are_not_translated) {
    config c = config_for(three());
    // It knows the servers only, as a table would.
    c.address_remap = [](const endpoint& at) {
        for (int i = 0; i < three().servers(); ++i) {
            if (three().server(i).port() == at.port) return at;
        }
        return endpoint{"127.0.0.1", 1};
    };
    sentinel watch{c};
    EXPECT_EQ(watch.find_replicas().size(), 2U);
}

/// Connections of this library at the sentinels that speak this protocol: all, and those that have subscribed.
std::pair<int, int> connections_and_listeners(int protocol) {
    std::pair<int, int> found;
    for (int i = 0; i < three().sentinels(); ++i) {
        for (const std::string& line : clients_with(three().sentinel(i), " lib-name=valkeyxx ")) {
            if (field_of(line, "resp") != std::to_string(protocol)) continue;
            ++found.first;
            if (field_of(line, "sub") != "0") ++found.second;
        }
    }
    return found;
}

TEST(sentinel_client, speaks_resp2_and_then_does_not_listen) {
    SKIP_WITHOUT("CLIENT SETINFO");
    client listening{config_for(three())};
    EXPECT_EQ(listening.execute(echo("x")), "x");
    poll_until("a client that speaks RESP3 to listen", [] { return connections_and_listeners(3).second > 0; });
    client waiting{config_for(three(), "?protocol=2")};
    EXPECT_EQ(waiting.execute(echo("x")), "x");
    const auto [connections, listeners] = connections_and_listeners(2);
    EXPECT_GT(connections, 0);
    EXPECT_EQ(listeners, 0);
}

TEST(sentinel_client, reads_come_from_replicas_if_told_so_and_from_the_primary_at_last) {
    client writes{config_for(three())};
    writes.execute(set("k", "v"));
    for (int i = 0; i < 2; ++i) {
        poll_until("the replica to have it", [&] { return three().replica(i).admin()({"GET", "k"}) == "v"; });
    }
    for (const char* how : {"prefer_replica", "round_robin", "random", "lowest_latency"}) {
        std::vector<int> before;
        for (int i = 0; i < three().servers(); ++i) before.push_back(gets(three().server(i)));
        config patient = config_for(three(), std::string{"?read_from="} + how);
        patient.connect_timeout = stretched(20s);  // a slow replica keeps its reads
        client reads{patient};
        for (int i = 0; i < 60; ++i) EXPECT_EQ(reads.execute(get("k")), "v");
        std::vector<int> served;
        int at_primary = 0;
        for (int i = 0; i < three().servers(); ++i) {
            served.push_back(gets(three().server(i)) - before[static_cast<std::size_t>(i)]);
            if (&three().server(i) == &three().primary()) at_primary = served.back();
        }
        if (std::string{how} == "prefer_replica") {
            EXPECT_EQ(at_primary, 0);
        } else if (std::string{how} == "round_robin") {
            for (const int n : served) EXPECT_GE(n, 15);
        }
        EXPECT_EQ(served[0] + served[1] + served[2], 60) << how;
    }
    // No replica is left: the primary answers, and no read fails.
    client reads{with_usual_timers(config_for(three(), "?read_from=prefer_replica"))};
    EXPECT_EQ(reads.execute(get("k")), "v");
    three().replica(1).kill9();
    three().replica(0).kill9();
    for (int i = 0; i < 20; ++i) EXPECT_EQ(reads.execute(get("k")), "v");
    three().heal();
    // Restarted as replicas of whom they were told when they were first started, they have old data for a moment.
    wait_for_read_from_replica(reads, three(), "k", "v");
}

TEST(sentinel_configuration, that_cannot_be_right_is_refused) {
    EXPECT_EQ(thrown_by([&] { cluster{three().url()}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { client{"valkey+sentinel://10.0.0.1"}; }), errc::invalid_url);
    config c = config_for(three());
    c.min_other_sentinels = -1;
    EXPECT_EQ(thrown_by([&] { client{c}; }), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_client_test
