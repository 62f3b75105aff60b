// Who gets which password when a sentinel is known under two addresses.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/fakes/fake_service.hpp"
#include "support/tunnel_proxy.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/async_client.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::sentinel_secrets_test {
namespace {

using namespace std::chrono_literals;

bool was_told(fake_server& server, const std::string& secret) {
    const auto all = server.requests();
    return std::any_of(all.begin(), all.end(),
                       [&](const auto& r) { return std::find(r.begin(), r.end(), secret) != r.end(); });
}

TEST(sentinel_secrets, of_the_servers_are_not_told_to_a_sentinel_that_is_known_under_two_addresses) {
    fake_server primary{primary_called("it")};
    // The user calls the second one "localhost", and the first one calls it "127.0.0.1". It answers under the one name
    // while the client is still connecting to the other.
    fake_sentinel second{'2', primary.port(), [](int connection, const auto& r) -> std::optional<answer> {
                             if (connection != 0 || !is_command(r, "HELLO")) return std::nullopt;
                             return answer_greeting(r, "sentinel")->after(500ms);
                         }};
    fake_sentinel first{'1', primary.port()};
    first.add_peer(second);
    second.add_peer(first);
    const tunnel_proxy proxy{{.hosts = {"localhost"}, .slow = "127.0.0.1:" + std::to_string(second.port())}};
    config c = parse_url(url_of("localhost", first, second)).value();
    c.password = "of-servers";
    c.sentinel_password = "of-sentinels";
    c.proxy = proxy_server{proxy.url()};
    c.connect_timeout = c.suspect_after = c.sentinel_command_timeout = 20s;
    async_client client{c};
    EXPECT_EQ(client.execute(commands::get("k"), boost::asio::use_future).get(), "it");
    poll_until("the second connection", [&] { return !second.server().requests_on(1).empty(); });
    EXPECT_TRUE(was_told(primary, "of-servers"));
    EXPECT_TRUE(was_told(second.server(), "of-sentinels"));
    EXPECT_FALSE(was_told(second.server(), "of-servers"));
    EXPECT_FALSE(was_told(first.server(), "of-servers"));
}

}  // namespace
}  // namespace valkeyxx::testing::sentinel_secrets_test
