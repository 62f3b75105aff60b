// Clients reach servers, clusters and sentinels through a SOCKS5 or HTTP proxy, and say what the proxy does wrong.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "support/tunnel_proxy.hpp"
#include "support/world.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::proxy_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using kind = tunnel_proxy::kind;
using mood = tunnel_proxy::mood;

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 1}};
    sentinel_set service{{.down_after = 10s}};
    valkey_server one;
    void wait() {
        one.wait();
        nodes.wait();
        service.wait();
    }
};
const auto registered = use_world<servers>();

struct through_proxy : ::testing::TestWithParam<kind> {
    tunnel_proxy proxy{{.speaks = GetParam(),
                        .username = "ada",
                        .password = "s3cret:@/",
                        .hosts = {"db.internal", "cluster.internal"}}};
    proxy_server address() const {
        proxy_server made;
        made.protocol = GetParam() == kind::socks5 ? proxy_protocol::socks5 : proxy_protocol::http_connect;
        made.address = {"127.0.0.1", proxy.port()};
        made.username = "ada";
        made.password = "s3cret:@/";
        return made;
    }
};
INSTANTIATE_TEST_SUITE_P(protocol, through_proxy, ::testing::Values(kind::socks5, kind::http),
                         [](const auto& each) { return each.param == kind::socks5 ? "socks5" : "http"; });

TEST_P(through_proxy, server_has_a_name_that_only_the_proxy_knows) {
    const std::uint16_t port = world<servers>().one.port();
    config c{.seeds = {{"db.internal", port}}, .proxy = address(), .command_timeout = stretched(10s)};
    client waiting{c};
    async_client started{c};
    waiting.execute(set("k", std::string(1'000'000, 'x')));
    EXPECT_EQ(started.execute(strlen("k"), asio::use_future).get(), 1'000'000);
    EXPECT_EQ(waiting.execute(get("k"))->size(), 1'000'000U);
    auto messages = waiting.subscriber();
    messages.subscribe({"news"});
    EXPECT_TRUE(messages.ready(stretched(10s)));
    waiting.execute(publish("news", "hello"));
    EXPECT_EQ(messages.next_message().payload, "hello");
    EXPECT_GE(proxy.asked()["db.internal:" + std::to_string(port)], 3);
}

TEST_P(through_proxy, cluster_is_reached_at_each_node) {
    valkey_cluster& nodes = world<servers>().nodes;
    config c = config_for(nodes);
    c.seeds = {{"cluster.internal", nodes.primary(0).port()}};
    c.proxy = address();
    c.reads = read_from::prefer_replica;
    cluster client{c};
    for (int shard = 0; shard < 2; ++shard) {
        const std::string key = key_served_by(nodes, nodes.primary(shard), "p");
        client.execute(set(key, "v"));
        EXPECT_EQ(client.execute(get(key), on_primary()), "v");
        EXPECT_TRUE(client.try_execute(get(key)));
    }
    EXPECT_EQ(client.execute_each(ping(), on_all_nodes()).size(), 4U);
    const auto asked = proxy.asked();
    for (int i = 0; i < nodes.size(); ++i) {
        const std::string port = ":" + std::to_string(nodes.node(i).port());
        EXPECT_TRUE(std::any_of(asked.begin(), asked.end(), [&](const auto& each) {
            return each.first.ends_with(port);
        })) << port;
    }
}

TEST_P(through_proxy, sentinels_and_their_service_are_reached) {
    sentinel_set& service = world<servers>().service;
    config c = config_for(service);
    c.proxy = address();
    client waiting{c};
    waiting.execute(set("k", "v"));
    EXPECT_EQ(waiting.execute(get("k")), "v");
    const auto asked = proxy.asked();
    EXPECT_TRUE(asked.contains("127.0.0.1:" + std::to_string(service.primary().port())));
    EXPECT_GE(asked.size(), 2U) << "a sentinel and the primary";
}

TEST(proxy, is_written_as_a_url) {
    const tunnel_proxy proxy{{.username = "ada", .password = "s3cret", .hosts = {"db.internal"}}};
    const std::uint16_t port = world<servers>().one.port();
    config settings{.seeds = {{"db.internal", port}}};
    settings.proxy = "socks5://ada:s3cret@127.0.0.1:" + std::to_string(proxy.port());
    EXPECT_EQ(client{settings}.execute(echo("hello")), "hello");
    const std::string url = "valkey://db.internal:" + std::to_string(port) + "?proxy=" + proxy.url();
    EXPECT_EQ(client{url}.execute(echo("hello")), "hello");
}

// --- what goes wrong -------------------------------------------------------------------------------------------------

// Tries one server through this proxy. Only one that never answers needs a short limit: others have time to say why.
error failure_through(const proxy_server& by, std::uint16_t port = world<servers>().one.port(),
                      std::chrono::milliseconds limit = 10s) {
    config c{.seeds = {{"127.0.0.1", port}}, .proxy = by};
    c.connect_timeout = stretched(limit);
    c.command_timeout = stretched(1s);
    client through{c};
    const auto reply = through.try_execute(get("k"));
    EXPECT_FALSE(reply);
    return reply ? error{errc::client_closed, "none"} : reply.error();
}

class proxy_failure : public ::testing::TestWithParam<kind> {
  protected:
    static void expect_said(const error& why, const tunnel_proxy& by, const std::string& reason) {
        const std::string& said = why.message();
        const std::string name = "127.0.0.1:" + std::to_string(by.port());
        EXPECT_NE(said.find("the proxy " + scheme() + name), std::string::npos) << said;
        EXPECT_NE(said.find(reason), std::string::npos) << said;
        EXPECT_EQ(said.find("s3cret"), std::string::npos) << said;
        EXPECT_EQ(why.executed(), executed::no);
    }
    static std::string scheme() { return GetParam() == kind::socks5 ? "socks5://" : "http://"; }
    static std::string address_of(const tunnel_proxy& by) { return "127.0.0.1:" + std::to_string(by.port()); }
};
INSTANTIATE_TEST_SUITE_P(protocol, proxy_failure, ::testing::Values(kind::socks5, kind::http),
                         [](const auto& each) { return each.param == kind::socks5 ? "socks5" : "http"; });

TEST_P(proxy_failure, wrong_password_or_none) {
    const tunnel_proxy proxy{{.speaks = GetParam(), .username = "ada", .password = "s3cret"}};
    expect_said(failure_through(scheme() + "ada:not-s3cret@" + address_of(proxy)), proxy,
                "refuses the user or password");
    expect_said(failure_through(scheme() + address_of(proxy)), proxy, "requires a user and password");
}

TEST_P(proxy_failure, proxy_that_cannot_reach_the_server) {
    const tunnel_proxy proxy{{.speaks = GetParam()}};
    expect_said(failure_through(proxy.url(), next_port()), proxy,
                GetParam() == kind::socks5 ? "connection refused" : "502 Bad Gateway");
}

TEST_P(proxy_failure, proxy_of_another_kind) {
    const tunnel_proxy proxy{{.speaks = GetParam() == kind::socks5 ? kind::http : kind::socks5}};
    // Neither kind answers the other: one closes the connection, the other waits for the end of a line.
    const bool waits = GetParam() == kind::socks5;
    expect_said(failure_through(scheme() + address_of(proxy), world<servers>().one.port(), waits ? 300ms : 10s), proxy,
                waits ? "within" : "closed");
}

TEST_P(proxy_failure, proxy_that_is_a_server) {
    valkey_server& one = world<servers>().one;
    // A server waits for the end of what a SOCKS client sends.
    const error why = failure_through(scheme() + "127.0.0.1:" + std::to_string(one.port()), one.port(), 300ms);
    EXPECT_NE(why.message().find("the proxy " + scheme()), std::string::npos) << why.message();
}

TEST_P(proxy_failure, proxy_that_closes_early_or_never_answers) {
    const tunnel_proxy closing{{.speaks = GetParam(), .behaves = mood::closing}};
    expect_said(failure_through(closing.url()), closing, "closed the connection");
    const tunnel_proxy silent{{.speaks = GetParam(), .behaves = mood::silent}};
    expect_said(failure_through(silent.url(), world<servers>().one.port(), 300ms), silent,
                "has not connected to the server within");
}

TEST_P(proxy_failure, proxy_that_is_not_there) {
    const std::string address = scheme() + "127.0.0.1:" + std::to_string(next_port());
    const std::string said = failure_through(address).message();
    EXPECT_NE(said.find("the proxy " + address + " cannot be reached: Connection refused"), std::string::npos) << said;
}

}  // namespace
}  // namespace valkeyxx::testing::proxy_test
