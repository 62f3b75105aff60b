// Callers that miss the same reply at once.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "support/features.hpp"

#include <valkeyxx/testing/deployment.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_misses_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using outcome = std::future<result<std::optional<std::string>>>;

auto cached_get() {
    return get("k").cached(10min);
}

template <class Client>
struct same_miss : ::testing::Test {
    void SetUp() override {
        SKIP_WITHOUT("client-side caching");
        other.execute(set("k", "old"));
        other.execute(set("large", std::string(5000, 'x')));
    }
    void TearDown() override { reader.close(); }

    void connect_and_hang() {
        execute(reader, ping());
        servers.hang_primary("k");
    }
    // Returns when the client has the command.
    template <class R>
    std::future<result<R>> start(const command<R>& what) {
        const std::uint64_t before = reader.statistics().commands;
        auto done = std::async(std::launch::async, [this, what] { return try_execute(reader, what); });
        poll_until("the command to start", [&] { return reader.statistics().commands != before; });
        return done;
    }
    std::vector<outcome> start_many(std::size_t count, const command<std::optional<std::string>>& what = cached_get()) {
        std::vector<outcome> all(count);
        for (outcome& one : all) one = start(what);
        return all;
    }
    int gets_at_server() {
        const auto text = other.execute(raw("INFO", "commandstats").template as<std::string>());
        const std::string name = "cmdstat_get:calls=";
        return std::stoi(text.substr(text.find(name) + name.size()));
    }

    local_server servers;
    client other{servers.url("command_timeout=60s")};
    Client reader{
        servers.url("cache=yes&cache_max_silence=600s&cache_max_entry_bytes=2000&max_in_flight=80&"
                    "command_timeout=60s&connect_timeout=60s")};
};
using kinds = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(same_miss, kinds);

TYPED_TEST(same_miss, sends_one_request) {
    this->connect_and_hang();
    auto all = this->start_many(16);
    this->servers.revive("k");
    for (outcome& one : all) EXPECT_EQ(one.get().value(), "old");
    EXPECT_EQ(this->gets_at_server(), 1);
    EXPECT_EQ(this->reader.cache_statistics().misses, 1U);
    EXPECT_EQ(this->reader.cache_statistics().hits, 15U);
    EXPECT_EQ(this->reader.statistics().under_way, 0U);
}

TYPED_TEST(same_miss, sends_one_request_before_the_client_has_connected) {
    this->servers.hang_primary("k");
    auto all = this->start_many(8);
    this->servers.revive("k");
    for (outcome& one : all) EXPECT_EQ(one.get().value(), "old");
    EXPECT_EQ(this->gets_at_server(), 1);
}

TYPED_TEST(same_miss, is_repeated_once_if_its_reply_is_lost) {
    this->servers.lose_next_reply("GET");
    this->connect_and_hang();
    auto all = this->start_many(8);
    this->servers.revive("k");
    for (outcome& one : all) EXPECT_EQ(one.get().value(), "old");
    EXPECT_EQ(this->gets_at_server(), 2);
}

TYPED_TEST(same_miss, keeps_a_shorter_deadline) {
    this->connect_and_hang();
    outcome first = this->start(cached_get());
    const auto hurried = try_execute(this->reader, cached_get().within(20ms));
    this->servers.revive("k");
    EXPECT_EQ(first.get().value(), "old");
    ASSERT_FALSE(hurried);
    EXPECT_EQ(hurried.error(), errc::timed_out);
    EXPECT_EQ(this->gets_at_server(), 1);
}

TYPED_TEST(same_miss, has_the_cause_in_its_timeout) {
    this->servers.kill_primary("k");
    outcome first = this->start(cached_get());
    poll_until("a timeout that names the failed connection", [&] {
        const auto late = try_execute(this->reader, cached_get().within(20ms));
        return late.error().text().find("the last error was") != std::string::npos;
    });
    this->reader.close();
    EXPECT_FALSE(first.get());
}

TYPED_TEST(same_miss, keeps_a_longer_deadline) {
    this->connect_and_hang();
    outcome first = this->start(cached_get().within(300ms));
    auto others = this->start_many(8);
    EXPECT_FALSE(first.get());
    this->servers.revive("k");
    for (outcome& one : others) EXPECT_EQ(one.get().value(), "old");
    EXPECT_LE(this->gets_at_server(), 2);  // on a busy machine, the first may time out before it is sent
}

TYPED_TEST(same_miss, keeps_its_own_limit_on_the_age) {
    this->connect_and_hang();
    outcome first = this->start(cached_get());
    outcome strict = this->start(get("k").cached(5ms));
    EXPECT_FALSE(try_execute(this->reader, cached_get().within(10ms)));
    this->servers.revive("k");
    EXPECT_EQ(first.get().value(), "old");
    EXPECT_EQ(strict.get().value(), "old");
    EXPECT_EQ(this->gets_at_server(), 2);
}

TYPED_TEST(same_miss, keeps_its_order_with_each_kind_of_write) {
    const std::vector<command<value>> writes{set("k", "new").as<value>(), raw("MSET", "a", "1", "k", "new"),
                                             raw("EVAL", "return redis.call('SET', KEYS[1], 'new')", "1", "k")};
    for (const auto& write : writes) {
        execute(this->reader, set("k", "old"));
        this->connect_and_hang();
        auto earlier = this->start_many(3);
        auto written = this->start(write);
        auto later = this->start_many(3);
        this->servers.revive("k");
        for (outcome& one : earlier) EXPECT_EQ(one.get().value(), "old") << write.encoded().name();
        EXPECT_TRUE(written.get());
        for (outcome& one : later) EXPECT_EQ(one.get().value(), "new") << write.encoded().name();
    }
}

TYPED_TEST(same_miss, gets_a_reply_that_cannot_be_cached) {
    this->other.execute(raw("LPUSH", "list", "x"));
    this->connect_and_hang();
    auto large = this->start_many(4, get("large").cached(10min));
    auto wrong = this->start_many(4, get("list").cached(10min));
    this->servers.revive("k");
    for (outcome& one : large) EXPECT_EQ(one.get().value(), std::string(5000, 'x'));
    for (outcome& one : wrong) EXPECT_EQ(one.get().error().server_code(), "WRONGTYPE");
    EXPECT_EQ(this->reader.cache_statistics().misses, 8U);
}

TYPED_TEST(same_miss, takes_at_most_a_quarter_of_the_limit) {
    this->connect_and_hang();
    auto all = this->start_many(24);
    this->servers.revive("k");
    for (outcome& one : all) EXPECT_EQ(one.get().value(), "old");
    EXPECT_EQ(this->gets_at_server(), 4);
}

TYPED_TEST(same_miss, ends_with_the_client) {
    this->connect_and_hang();
    auto all = this->start_many(4);
    this->reader.close();
    for (outcome& one : all) EXPECT_EQ(one.get().error(), errc::client_closed);
}

}  // namespace
}  // namespace valkeyxx::testing::cache_misses_test
