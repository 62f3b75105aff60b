// What the replies to a handshake show about the other end.
#include "protocol/peer_evidence.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "support/wire.hpp"

namespace valkeyxx::protocol::peer_evidence_test {
namespace {

using enum peer_kind;
using testing::reply_from;

constexpr auto not_sent = "";
constexpr auto ok = "+OK\r\n";
constexpr auto unknown = "-ERR unknown command\r\n";
constexpr auto no_right = "-NOPERM no\r\n";
constexpr auto primary = "*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n";

std::string hello_of(const std::string& name, const std::string& id = ":7\r\n") {
    return "%2\r\n+server\r\n+" + name + "\r\n+id\r\n" + id;
}

peer_kind kind_after(const std::string& hello, const std::string& role, const std::vector<std::string>& clients) {
    peer_evidence seen;
    if (!hello.empty()) seen.hello(reply_from(hello));
    for (const std::string& each : clients) seen.client(reply_from(each), each == no_right);
    if (!role.empty()) seen.role(reply_from(role), role == no_right);
    return seen.kind();
}

TEST(peer_evidence, shows_one_server_for_all_versions_and_rights) {
    for (const auto* client : {ok, no_right, "-ERR unknown subcommand 'CAPA'. Try CLIENT HELP.\r\n",
                               "-ERR Unknown subcommand or wrong number of arguments for 'SETINFO'.\r\n"}) {
        EXPECT_EQ(kind_after(hello_of("valkey"), not_sent, {ok, client}), one_server) << client;
        EXPECT_EQ(kind_after(hello_of("redis"), not_sent, {client, client}), one_server) << client;
        EXPECT_EQ(kind_after(not_sent, primary, {client, client}), one_server) << client;
        EXPECT_EQ(kind_after(not_sent, no_right, {client, client}), one_server) << client;
    }
}

TEST(peer_evidence, shows_a_proxy_that_names_itself_or_lists_its_servers) {
    const std::string roles = std::string{"*2\r\n"} + primary + primary;
    EXPECT_EQ(kind_after(hello_of("envoy-redis-proxy", ":0\r\n"), not_sent, {ok}), declared_proxy);
    EXPECT_EQ(kind_after(hello_of("SomeProxy"), not_sent, {ok}), declared_proxy);
    EXPECT_EQ(kind_after(not_sent, roles, {ok}), declared_proxy);
    EXPECT_EQ(kind_after(unknown, roles, {ok}), declared_proxy);
}

TEST(peer_evidence, takes_an_end_that_tells_nothing_for_a_proxy) {
    EXPECT_EQ(kind_after(unknown, unknown, {ok}), proxy);
    EXPECT_EQ(kind_after(not_sent, unknown, {unknown}), proxy);
    EXPECT_EQ(kind_after(not_sent, not_sent, {}), proxy);
}

TEST(peer_evidence, does_not_trust_an_unusual_hello) {
    EXPECT_EQ(kind_after(hello_of("other"), not_sent, {ok}), unproven);
    EXPECT_EQ(kind_after(hello_of("redis", ":0\r\n"), not_sent, {ok}), unproven);
    EXPECT_EQ(kind_after(hello_of("redis", "_\r\n"), primary, {ok}), unproven);
}

TEST(peer_evidence, does_not_trust_replies_that_may_have_been_passed_on) {
    EXPECT_EQ(kind_after(hello_of("valkey"), not_sent, {ok, ok, unknown}), unproven);
    EXPECT_EQ(kind_after(hello_of("valkey"), not_sent, {}), unproven);
    EXPECT_EQ(kind_after(not_sent, primary, {ok, ok, unknown}), unproven);
    EXPECT_EQ(kind_after(unknown, primary, {ok}), unproven);
    EXPECT_EQ(kind_after(not_sent, unknown, {ok}), unproven);
}

}  // namespace
}  // namespace valkeyxx::protocol::peer_evidence_test
