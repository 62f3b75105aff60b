// Whichever allocation fails, what is left is whole and can be used.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "features/pubsub/subscriptions.hpp"
#include "protocol/client_cache.hpp"
#include "routing/router.hpp"
#include "unit/memory/allocations.hpp"

#include <valkeyxx/commands.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/message.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::testing::failed_allocation_test {
namespace {

using namespace std::chrono_literals;
using features::subscriptions;

const std::string long_text(100, 'x');

shard_map two_shards(std::uint16_t first_port, std::uint16_t border) {
    shard_info a{.primary = {.id = long_text, .address = {long_text, first_port}},
                 .replicas = {{.id = long_text, .address = {long_text, 9}}},
                 .slots = {{0, static_cast<std::uint16_t>(border - 1)}}};
    shard_info b{.primary = {.address = {long_text, 2}}, .slots = {{border, slot_count - 1}}};
    return shard_map{{a, b}};
}

TEST(failed_allocation, leaves_an_error_its_code_and_what_became_of_the_command) {
    for (std::size_t n = 0;; ++n) {
        error::parts parts{.code = errc::timed_out, .text = long_text, .executed = executed::unknown};
        std::optional<error> e;
        const bool failed = with_failure(n, [&] { e.emplace(std::move(parts)); });
        ASSERT_TRUE(e);
        EXPECT_EQ(e->which(), errc::timed_out);
        EXPECT_TRUE(e->may_have_run());
        EXPECT_EQ(e->text(), failed ? "timed out" : long_text);
        if (!failed) break;
    }
    const error whole{errc::connection_lost, long_text};
    for (std::size_t n = 0;; ++n) {
        std::optional<error> e;
        const bool failed = with_failure(n, [&] { e.emplace(whole.with("GET", "h:1", 2, executed::unknown)); });
        ASSERT_TRUE(e);
        EXPECT_EQ(e->which(), errc::connection_lost);
        EXPECT_TRUE(e->may_have_run());
        if (!failed) break;
    }
}

TEST(failed_allocation, leaves_the_router_the_topology_that_it_had) {
    routing::router known{1};
    known.adopt(two_shards(1, 100), known.tick());
    const auto before = known.snapshot();
    const auto after = two_shards(3, 200);
    for (std::size_t n = 0;; ++n) {
        routing::router r = known;
        const bool failed = with_failure(n, [&] { r.adopt(after, r.tick()); });
        if (failed) {
            ASSERT_EQ(r.snapshot(), before) << n;
            r.adopt(after, r.tick());
        }
        ASSERT_EQ(r.snapshot(), after) << n;
        if (!failed) break;
    }
}

// Servers that do what they are asked.
void serve(subscriptions& s, routing::router& routes, subscriptions::time_point now) {
    using act = subscriptions::step::act;
    for (int round = 0; round < 10; ++round) {
        s.settle(routes, now);
        for (const auto& step : s.take_steps()) {
            if (step.what == act::open) s.link_ready(step.node, now);
            if (step.what != act::subscribe && step.what != act::unsubscribe) continue;
            const bool subscribe = step.what == act::subscribe;
            for (const auto item : step.items) {
                EXPECT_TRUE(s.pushed(step.node, subscribe, step.kind, std::string{s.name(item)}));
            }
            EXPECT_EQ(s.replied(step.node, std::nullopt, routes, now), features::subscription_dialogue::verdict::over);
        }
        static_cast<void>(s.take_notices());
    }
}

TEST(failed_allocation, in_the_midst_of_subscribing_is_made_up_for_by_beginning_anew) {
    routing::router routes{1};
    routes.adopt(two_shards(1, slot_count / 2), routes.tick());
    const std::vector<std::string> names{long_text + "1", long_text + "2", long_text + "3"};
    for (std::size_t n = 0;; ++n) {
        subscriptions s;
        const auto now = subscriptions::time_point{1h};
        for (const auto& name : names) s.want(channel_kind::shard, name, subscriptions::scope::one);
        const bool failed = with_failure(n, [&] {
            serve(s, routes, now);
            s.link_lost(routes.primary(0), true, now);
            serve(s, routes, now);
        });
        if (failed) {
            s.begin_anew();
            serve(s, routes, now);
        }
        for (const auto& name : names) {
            ASSERT_TRUE(s.live(s.find(channel_kind::shard, name))) << n;
        }
        if (!failed) break;
    }
}

// A subscriber may have stopped reading long ago. What was sent since then is lost with the connections.
TEST(failed_allocation, leaves_a_gap_that_begins_where_reading_has_stopped) {
    routing::router routes{1};
    routes.adopt(two_shards(1, slot_count / 2), routes.tick());
    subscriptions s;
    auto now = subscriptions::time_point{1h};
    s.want(channel_kind::shard, long_text, subscriptions::scope::one);
    serve(s, routes, now);
    ASSERT_TRUE(s.live(s.find(channel_kind::shard, long_text)));
    const auto read = now;
    now += 1min;
    s.begin_anew();
    s.settle(routes, now);
    const auto told = s.take_notices();
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told[0].what, message_kind::gap_began);
    EXPECT_EQ(told[0].from, read);
}

// What waits for its next try must not be forgotten, as nothing else may ever happen.
TEST(failed_allocation, leaves_a_subscription_that_is_tried_again) {
    for (std::size_t n = 0;; ++n) {
        routing::router routes{1};
        subscriptions s;
        auto now = subscriptions::time_point{1h};
        s.want(channel_kind::shard, long_text, subscriptions::scope::one);
        serve(s, routes, now);  // nobody is known to serve it
        routes.adopt(two_shards(1, slot_count / 2), routes.tick());
        ASSERT_TRUE(s.due());
        now = std::max(now, *s.due());
        bool threw = true;
        const bool failed = with_failure(n, [&] {
            s.settle(routes, now);
            threw = false;
        });
        if (failed && threw) s.begin_anew();
        ASSERT_TRUE(!failed || threw || s.due() || !s.take_steps().empty()) << n;
        if (!failed) break;
    }
}

TEST(failed_allocation, leaves_the_cache_without_the_reply) {
    const std::string request = "GET " + long_text;
    const std::vector<std::string_view> keys{long_text, request};
    const protocol::client_cache::time_point now{1h};
    for (std::size_t n = 0;; ++n) {
        protocol::client_cache cache{{.enabled = true}, false};
        const protocol::client_cache::question question{.request = request, .keys = keys, .ttl = 1min, .by = 1};
        const bool failed = with_failure(n, [&] { cache.begin(question, now); });
        if (failed) {
            EXPECT_FALSE(cache.knows(key_slot(long_text))) << n;
            EXPECT_NE(cache.begin(question, now), 0U) << n;
        }
        cache.lost(1);
        EXPECT_FALSE(cache.knows(key_slot(long_text))) << n;
        if (!failed) break;
    }
}

TEST(failed_allocation, leaves_a_pipeline_without_the_command) {
    const auto command = commands::set("k", long_text);
    for (std::size_t n = 0;; ++n) {
        pipeline batch;
        batch.add(commands::get("k"));
        const std::size_t before = batch.bytes();
        const bool failed = with_failure(n, [&] { batch.add(command, on_all_primaries()); });
        EXPECT_EQ(batch.size(), failed ? 1U : 2U) << n;
        EXPECT_EQ(batch.bytes(), failed ? before : before + command.encoded().bytes().size()) << n;
        if (!failed) break;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::failed_allocation_test
