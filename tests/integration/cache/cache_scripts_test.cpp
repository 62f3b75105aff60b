// Cached reads see what the client's scripts and transactions have written, also those that began with an empty cache.
#include <gtest/gtest.h>

#include <cstddef>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/cache_world.hpp"
#include "support/features.hpp"
#include "support/world.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::cache_scripts_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

struct servers {
    valkey_cluster nodes{{.shards = 1, .replicas = 0}};
    void wait() { nodes.wait(); }
};
const auto registered = use_world<servers>();

// The parameter: whether the server is a node of a cluster.
struct cache_and_scripts : ::testing::TestWithParam<bool> {
    void SetUp() override { SKIP_WITHOUT("client-side caching"); }
    static config settings() { return GetParam() ? caching(config_for(world<servers>().nodes)) : caching(); }

    // It changes a key that it does not declare.
    const script count{"return redis.call('INCR', KEYS[1] .. 'other')"};
    const std::string key = "{counter}";
    const command<std::optional<std::string>> read = get("{counter}other").cached(1h);
};
INSTANTIATE_TEST_SUITE_P(servers, cache_and_scripts, ::testing::Bool());

TEST_P(cache_and_scripts, read_after_a_script_has_its_value) {
    client c{settings()};
    for (int round = 0; round < 100; ++round) {
        if (round % 3 == 0) c.clear_cache();
        if (round % 7 == 0) c.execute(script_flush());
        const auto counted = std::to_string(c.execute(count.call<std::int64_t>({key})));
        for (int i = 0; i < 3; ++i) ASSERT_EQ(c.execute(read), counted) << round;
    }
    EXPECT_GT(c.cache_statistics().hits, 0U);
}

TEST_P(cache_and_scripts, reads_among_ten_thousand_open_writes_have_the_last_value) {
    async_client c{settings()};
    transaction with_script;
    with_script.add(raw("EVAL", count.text(), 1, key));
    transaction with_key;
    with_key.add(incr(key + "other"));
    const auto first = c.execute(count.call<std::int64_t>({key}), use_future).get();
    constexpr std::size_t writes_for_a_read = 10;
    std::vector<std::future<std::optional<std::string>>> reads;
    for (std::size_t i = 1; i <= 10'000; ++i) {
        const auto expect_success = [](const auto& done) { EXPECT_TRUE(done); };
        if (i % 3 == 0) {
            c.execute(count.call<std::int64_t>({key}), expect_success);
        } else {
            c.execute(i % 3 == 1 ? with_script : with_key, expect_success);
        }
        if (i % writes_for_a_read != 0) continue;
        reads.push_back(c.execute(read, use_future));
        if (i % 1'000 == 0) c.clear_cache();
    }
    auto counted = static_cast<std::size_t>(first);
    for (auto& each : reads) {
        counted += writes_for_a_read;
        ASSERT_EQ(each.get(), std::to_string(counted));
    }
}

}  // namespace
}  // namespace valkeyxx::testing::cache_scripts_test
