// Whichever allocation fails: calls end, and the client works afterwards. tests/programs/short_of_memory.cpp has the
// scenarios.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/servers/described_write.hpp"
#include "support/features.hpp"
#include "support/program.hpp"
#include "support/sanitizer.hpp"
#include "support/world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

namespace valkeyxx::testing::short_of_memory_test {
namespace {

struct servers {
    valkey_server one{};
    void wait() {
        one.wait();
        one.admin()({"SET", "a key", "1"});
    }
};

const auto registered = use_world<servers>();

void expect_good(const std::string& scenario, const std::string& url) {
    if (sanitized) GTEST_SKIP() << "a sanitizer brings its own operator new";
    if (scenario == "cache") {
        SKIP_WITHOUT("client-side caching");
    }
    const auto ended =
        run_program({VALKEYXX_SHORT_OF_MEMORY, scenario, url}, stdout_is::pipe, {}, std::chrono::minutes{5});
    EXPECT_EQ(ended, program_result{});
}

std::string url_of(int port) {
    return "valkey://127.0.0.1:" + std::to_string(port);
}

class short_of_memory : public ::testing::TestWithParam<const char*> {};

TEST_P(short_of_memory, calls_end_and_the_client_works_afterwards) {
    expect_good(GetParam(), url_of(world<servers>().one.port()));
}

INSTANTIATE_TEST_SUITE_P(scenarios, short_of_memory,
                         ::testing::Values("commands", "transaction", "subscription", "scan", "lock", "cache",
                                           "callbacks", "credentials", "tokens", "events", "events_and_tokens"),
                         [](const auto& scenario) { return std::string{scenario.param}; });

// Has one value for all keys, and no subscribers.
std::optional<answer> serve_one_value(const fake_node::request& r) {
    if (is_command(r, "SET")) return resp::status("OK");
    if (is_command(r, "GET")) return resp::bulk("value");
    if (is_command(r, "SSUBSCRIBE")) return resp::error("NOPERM not this channel");
    return std::nullopt;
}

// Each client meets a redirect: the node that it knows of has given everything away.
TEST(short_of_memory_in_a_cluster, redirects_are_followed_afterwards) {
    fake_node now;
    now.react(serve_one_value);
    fake_node before;
    before.send_on_to("127.0.0.1:" + std::to_string(now.port()));
    expect_good("redirect", url_of(before.port()));
}

TEST(short_of_memory_in_a_cluster, commands_that_are_looked_up_end) {
    fake_node node;
    node.react([](const fake_node::request& r) -> std::optional<answer> {
        if (is_command(r, "COMMAND")) return describe_write(r);
        if (is_command(r, "GET")) return resp::bulk("value");
        return resp::status("OK");
    });
    expect_good("unknown", url_of(node.port()));
}

TEST(short_of_memory_on_a_shared_connection, refused_subscriptions_cost_no_command_its_reply) {
    const fake_server refusing{fake_server::handler{[](const fake_server::request& r) -> answer {
        if (is_command(r, "SUBSCRIBE") || is_command(r, "PSUBSCRIBE")) {
            return answer{resp::error("ERR not here")}.after(std::chrono::milliseconds{100});
        }
        if (is_command(r, "GET")) return resp::bulk("value");
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return resp::status("OK");
    }}};
    expect_good("refused_subscription", url_of(refusing.port()));
}

TEST(short_of_memory_on_a_shared_connection, subscriptions_begin_anew_without_the_replies_to_earlier_ones) {
    const fake_server slow{fake_server::handler{[](const fake_server::request& r) -> answer {
        for (const char* verb : {"subscribe", "psubscribe", "unsubscribe", "punsubscribe"}) {
            if (!is_command(r, verb)) continue;
            const std::string confirmed = resp::push({resp::bulk(verb), resp::bulk(r.at(1)), resp::integer(1)});
            return answer{confirmed}.after(std::chrono::milliseconds{100});
        }
        if (is_command(r, "GET")) return resp::bulk("value");
        if (auto greeting = answer_greeting(r)) return *std::move(greeting);
        return resp::status("OK");
    }}};
    expect_good("slow_subscription", url_of(slow.port()));
}

TEST(short_of_memory_in_a_cluster, commands_get_their_own_replies_after_a_refused_subscription) {
    fake_node node;
    node.react(serve_one_value);
    expect_good("refused_shard_subscription", url_of(node.port()));
}

TEST(short_of_memory_with_sentinels, the_primary_is_found_afterwards) {
    sentinel_set set{{.sentinels = 1, .replicas = 0, .down_after = std::chrono::seconds{10}}};
    set.wait();
    expect_good("commands", set.url());
    expect_good("subscription", set.url());
    expect_good("shared_sentinels", set.url());
}

}  // namespace
}  // namespace valkeyxx::testing::short_of_memory_test
