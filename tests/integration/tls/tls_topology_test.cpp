// Encrypted connections to all nodes of a cluster, and to sentinels and the servers that they name.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/tls/tls_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/network.hpp"
#include "testing/tls/certificates.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::tls_topology_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

// A sentinel that listens for both, and speaks to the server as it is told.
struct tls_sentinel {
    tls_sentinel(const certificate_authority& ca, const certificate_files& own, std::uint16_t watched, bool encrypted)
        : port{next_port()},
          server{{.extra = arguments_for(ca, own, encrypted),
                  .sentinel_config = "sentinel monitor orders 127.0.0.1 " + std::to_string(watched) + " 1\n"}} {}

    arguments arguments_for(const certificate_authority& ca, const certificate_files& own, bool encrypted) const {
        auto all = ca.server_arguments(port, own);
        if (encrypted) all.insert(all.end(), {"--tls-replication", "yes"});
        return all;
    }

    std::uint16_t port;
    valkey_server server;
};

struct servers {
    std::vector<std::uint16_t> ports{};
    valkey_cluster nodes{{.shards = 3, .replicas = 1, .customize = [this](int, node_options& o) {
                              ports.push_back(next_port());
                              o.extra = those().ca.server_arguments(ports.back(), those().here);
                          }}};
    tls_sentinel of_all{those().ca, those().here, those().one.port, true};
    tls_sentinel of_itself{those().ca, those().here, those().one.server.port(), false};

    void wait() {
        of_all.server.wait();
        of_itself.server.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

TEST(tls, reaches_a_cluster_and_follows_it) {
    SKIP_WITHOUT("TLS ports in a cluster without tls-cluster");
    auto& s = world<servers>();
    config c = with_usual_timers(tls_config_to(s.ports.front()));
    cluster waiting{c};
    const auto keys = key_for_each_slot("tls");
    pipeline batch;
    for (const auto& key : keys) batch.add(set(key, key));
    waiting.execute(batch).throw_first_error();
    for (std::size_t slot = 0; slot < keys.size(); slot += 1000)
        EXPECT_EQ(waiting.execute(get(keys[slot])), keys[slot]);
    const auto map = waiting.topology();
    ASSERT_TRUE(map);
    for (const auto& shard : map->shards()) {
        EXPECT_NE(std::find(s.ports.begin(), s.ports.end(), shard.primary.address.port), s.ports.end());
    }

    auto& there = other_primary(s.nodes, 866);
    s.nodes.move_slot(866, there);
    EXPECT_EQ(waiting.execute(get(keys[866])), keys[866]);
    s.nodes.failover(0);
    for (std::size_t slot = 0; slot < keys.size(); slot += 100) EXPECT_EQ(waiting.execute(get(keys[slot])), keys[slot]);
    async_cluster started{c};
    EXPECT_EQ(started.execute(get(keys[866]), asio::use_future).get(), keys[866]);

    s.nodes.node_serving(8000).kill9();
    EXPECT_EQ(waiting.execute(get(keys[8000])), keys[8000]);
    s.nodes.heal();
}

TEST(tls, reaches_sentinels_and_the_servers_that_they_name) {
    const auto& s = world<servers>();
    auto c = tls_config_to(s.of_all.port);
    c.service = "orders";
    EXPECT_EQ(client{c}.execute(ping()), "PONG");
    const auto url =
        "valkeys+sentinel://127.0.0.1:" + std::to_string(s.of_all.port) + "/orders?tls_ca=" + those().ca.file();
    EXPECT_EQ(client{url}.execute(ping()), "PONG");
    EXPECT_EQ(sentinel{url}.execute(ping()), "PONG");
}

TEST(tls, can_be_for_the_sentinels_alone_or_for_the_servers_alone) {
    const auto& s = world<servers>();
    auto c = tls_config_to(s.of_itself.port);
    c.service = "orders";
    c.sentinel_tls = std::exchange(c.tls, {});
    EXPECT_EQ(client{c}.execute(ping()), "PONG");
    const auto url = "valkeys+sentinel://127.0.0.1:" + std::to_string(s.of_all.server.port()) +
                     "/orders?sentinel_tls=no&tls_ca=" + those().ca.file();
    EXPECT_EQ(client{url}.execute(ping()), "PONG");
}

}  // namespace
}  // namespace valkeyxx::testing::tls_topology_test
