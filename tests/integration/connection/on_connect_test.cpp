// What each new connection says besides what the client needs: the commands of the configuration, and the framework.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::on_connect_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    valkey_server one;
    valkey_cluster nodes{{.shards = 2, .replicas = 0}};
    sentinel_set watched{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    void wait() {
        one.wait();
        watched.wait();
        nodes.wait();
    }
};
const auto registered = use_world<servers>();

config to_one() {
    return config_to(world<servers>().one.port());
}

TEST(on_connect, runs_on_connections_of_every_kind) {
    SKIP_WITHOUT("CLIENT NO-TOUCH");
    for (const int protocol : {2, 3}) {
        config settings = to_one();
        settings.protocol = protocol;
        settings.on_connect = {{"CLIENT", "SETNAME", "hooked"}, {"CLIENT", "NO-TOUCH", "on"}};
        client c{settings};
        c.execute(ping());
        session own = c.new_session();
        own.execute(raw("WATCH", "k"));
        subscriber feed = c.subscriber();
        feed.subscribe("news");
        feed.ready(stretched(5s)).value();
        const auto all = clients_with(world<servers>().one, " name=hooked ");
        ASSERT_EQ(all.size(), 3U);
        for (const std::string& one : all) {
            const auto flags = one.find(" flags=");
            EXPECT_LT(one.find('T', flags), one.find(' ', flags + 1)) << one;
        }
        c.disconnect();
        c.execute(ping());
        EXPECT_FALSE(clients_with(world<servers>().one, " name=hooked ").empty()) << "again";
    }
}

TEST(on_connect, runs_on_every_node_of_a_cluster) {
    auto& nodes = world<servers>().nodes;
    config settings = config_for(nodes);
    settings.on_connect = {{"CLIENT", "SETNAME", "hooked"}};
    async_cluster c{settings};
    c.execute(dbsize(), asio::use_future).get();
    for (int i = 0; i < nodes.size(); ++i) EXPECT_FALSE(clients_with(nodes.node(i), " name=hooked ").empty()) << i;
}

TEST(on_connect, is_not_for_sentinels) {
    auto& watched = world<servers>().watched;
    config settings = parse_url(watched.url()).value();
    settings.command_timeout = stretched(5s);
    settings.on_connect = {{"CLIENT", "SETNAME", "hooked"}};
    settings.framework = "orm_v2";
    client c{settings};
    c.execute(ping());
    EXPECT_EQ(clients_with(watched.primary(), " name=hooked ").size(), 1U);
    EXPECT_TRUE(clients_with(watched.sentinel(0), " name=hooked ").empty());
    SKIP_WITHOUT("CLIENT SETINFO");
    EXPECT_EQ(clients_with(watched.sentinel(0), "lib-name=valkeyxx(orm_v2) ").size(), 1U);
}

TEST(on_connect, a_refused_command_fails_the_attempt_and_says_which) {
    config settings = to_one();
    settings.command_timeout = stretched(1s);
    settings.on_connect = {{"PING"}, {"NO.SUCH", "secret"}};
    client c{settings};
    const auto reply = c.try_execute(ping());
    ASSERT_FALSE(reply);
    const std::string why = reply.error().message();
    EXPECT_NE(why.find("NO.SUCH (of config::on_connect): ERR unknown command"), std::string::npos) << why;
    EXPECT_EQ(why.find("secret"), std::string::npos) << why;
    EXPECT_EQ(reply.error().executed(), executed::no);
}

TEST(on_connect, a_command_without_permission_ends_at_once) {
    auto admin = world<servers>().one.admin();
    admin({"ACL", "SETUSER", "eve", "on", ">pw", "~*", "+@all", "-dbsize"});
    config settings = to_one();
    settings.username = "eve";
    settings.password = "pw";
    settings.on_connect = {{"DBSIZE"}};
    client c{settings};
    EXPECT_EQ(thrown_by([&] { return c.execute(ping()); }), errc::authentication_failed);
    admin({"ACL", "DELUSER", "eve"});
}

TEST(on_connect, what_a_connection_cannot_begin_with_is_refused_when_the_client_is_made) {
    config settings = to_one();
    settings.on_connect = {{"SELECT", "1"}};
    EXPECT_EQ(thrown_by([&] { return client{settings}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return async_client{settings}; }), errc::invalid_argument);
}

TEST(framework, stands_behind_the_name_of_the_library) {
    config settings = to_one();
    settings.framework = "orm_v2;app_v1";
    client c{settings};
    c.execute(ping());
    SKIP_WITHOUT("CLIENT SETINFO");
    EXPECT_EQ(clients_with(world<servers>().one, "lib-name=valkeyxx(orm_v2;app_v1) ").size(), 1U);
}

}  // namespace
}  // namespace valkeyxx::testing::on_connect_test
