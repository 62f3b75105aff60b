// An asynchronous client of a Sentinel service with several lanes: all of them follow the primary, and they share their
// connections to the sentinels.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::sentinel_lanes_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

struct servers {
    sentinel_set three{{.down_after = std::chrono::seconds{10}}};
    void wait() { three.wait(); }
};

const auto registered = use_world<servers>();

sentinel_set& three() {
    return world<servers>().three;
}

std::size_t connections_of(valkey_server& server, const std::string& client_name) {
    const std::string all = server.admin()({"CLIENT", "LIST"});
    std::size_t found = 0;
    for (auto at = all.find(" name=" + client_name + " "); at != std::string::npos;
         at = all.find(" name=" + client_name + " ", at + 1)) {
        ++found;
    }
    return found;
}

TEST(sentinel_lanes, all_follow_the_primary) {
    config settings = with_usual_timers(config_for(three()));
    settings.lanes = 4;
    settings.client_name = "four_lanes";
    settings.command_timeout = stretched(std::chrono::seconds{20});
    async_client client{settings};
    const std::vector<std::string> keys{"a", "b", "c", "d", "e", "f", "g", "h"};  // of slots in all lanes
    const auto count_all = [&] {
        pipeline batch;
        for (const auto& key : keys) batch.add(incr(key));
        client.execute(std::move(batch), asio::use_future).get().throw_first_error();
    };
    count_all();
    EXPECT_EQ(connections_of(three().primary(), "four_lanes"), 4U);
    for (int i = 0; i < three().sentinels(); ++i) {
        EXPECT_LE(connections_of(three().sentinel(i), "four_lanes"), 1U) << "sentinel " << i;
    }
    three().failover();
    three().wait();  // until it follows the new primary, the old one takes writes, which are lost
    count_all();
    EXPECT_EQ(connections_of(three().primary(), "four_lanes"), 4U);
    for (const auto& key : keys) {
        EXPECT_EQ(client.execute(get(key).as<std::int64_t>(), asio::use_future).get(), 2) << key;
    }
}

TEST(sentinel_lanes, can_share_a_cache_with_other_clients) {
    SKIP_WITHOUT("client-side caching");
    config settings = config_for(three());
    settings.cache.enabled = true;
    settings.cache.shared = std::make_shared<shared_cache>();
    client writer{settings};
    writer.execute(set("k", "1"));
    settings.lanes = 4;
    async_client reader{settings};
    EXPECT_EQ(reader.execute(get("k").cached(std::chrono::minutes{1}), asio::use_future).get(), "1");
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_lanes_test
