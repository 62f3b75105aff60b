// Sentinels that name IPv6 addresses or host names instead of IPv4 addresses.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/three_sentinels.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::sentinel_address_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

// A primary and a replica, watched by one sentinel: the client finds both, and follows a failover.
void expect_found_and_followed(sentinel_set& set, const config& c, const std::string& host) {
    set.wait();
    EXPECT_EQ(set.primary_as_named(), host + " " + std::to_string(set.primary().port()));
    client waiting{c};
    async_client started{c};
    config reading = c;
    reading.reads = read_from::prefer_replica;
    for (const char* round : {"before", "after"}) {
        waiting.execute(commands::set("waiting", round));
        started.execute(commands::set("started", round), asio::use_future).get();
        EXPECT_EQ(set.primary().admin()({"GET", "waiting"}), round);
        EXPECT_EQ(set.primary().admin()({"GET", "started"}), round);
        client reads{reading};
        wait_for_read_from_replica(reads, set, "waiting", round);
        if (round == std::string{"after"}) break;
        set.failover();
        set.wait();
    }
    EXPECT_EQ(set.primary_as_named(), host + " " + std::to_string(set.primary().port()));
}

TEST(sentinel_addresses, are_of_ipv6_as_well) {
    sentinel_set six{
        {.sentinels = 1, .replicas = 1, .down_after = std::chrono::seconds{10}, .name = "six", .bind = "::1"}};
    six.wait();
    const config c = with_usual_timers(config_for(six));
    EXPECT_EQ(c.seeds.at(0).host, "::1");
    expect_found_and_followed(six, c, "::1");
}

TEST(sentinel_addresses, are_names_where_sentinels_announce_names) {
    sentinel_set named{{.sentinels = 1,
                        .replicas = 1,
                        .down_after = std::chrono::seconds{10},
                        .name = "named",
                        .extra = {"--replica-announce-ip", "localhost"},
                        .bind = "127.0.0.1 ::1",
                        .host = "localhost",
                        .sentinel_lines = "sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\n"
                                          "sentinel announce-ip localhost\n"}};
    named.wait();
    config c = with_usual_timers(config_for(named));
    expect_found_and_followed(named, c, "localhost");
    {
        client waiting{c};
        waiting.execute(echo("x"));
        EXPECT_EQ(waiting.topology()->shards()[0].primary.address.host, "localhost");
    }
    // And they are translated as addresses are, before and after a failover.
    c.address_remap = [](const endpoint& at) { return endpoint{at.host == "localhost" ? "127.0.0.1" : "?", at.port}; };
    client waiting{c};
    waiting.execute(commands::set("remapped", "before"));
    EXPECT_EQ(primary_of(waiting), named.primary().address());
    named.failover();
    waiting.execute(commands::set("remapped", "after"));
    EXPECT_EQ(primary_of(waiting), named.primary().address());
    EXPECT_EQ(named.primary().admin()({"GET", "remapped"}), "after");
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_address_test
