// A server that is reached through its Unix socket.
#include <gtest/gtest.h>
#include <sys/fsuid.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <future>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/socket.hpp"
#include "testing/system/temp_dir.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::unix_socket_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct servers {
    temp_dir folder{};
    std::string path = folder.file("the server's socket");
    valkey_server one{{.extra = {"--unixsocket", path}}};
    void wait() { one.wait(); }
};

const auto registered = use_world<servers>();

const std::string& path() {
    return world<servers>().path;
}

config at(const std::string& socket) {
    return {.seeds = {{socket}}, .command_timeout = 1s};
}

std::string refusal(const std::string& socket) {
    client c{at(socket)};
    const auto done = c.try_execute(ping());
    if (done) return "none";
    EXPECT_EQ(done.error().executed(), executed::no);
    return done.error().text();
}

TEST(unix_socket, serves_every_kind_of_client) {
    world<servers>().one.admin()({"FLUSHALL"});
    client waiting{"unix://" + path()};
    EXPECT_EQ(waiting.execute(incr("n")), 1);
    async_client started{"unix://" + path()};
    EXPECT_EQ(started.execute(incr("n"), boost::asio::use_future).get(), 2);
    EXPECT_EQ(world<servers>().one.admin()({"GET", "n"}), "2") << "the server that was meant";
    EXPECT_NE(world<servers>().one.admin()({"CLIENT", "LIST"}).find(path() + ":0"), std::string::npos);

    session alone = waiting.new_session();
    EXPECT_EQ(alone.execute(incr("n")), 3);
    const std::string large(10'000'000, 'x');
    waiting.execute(set("large", large));
    EXPECT_EQ(started.execute(get("large"), boost::asio::use_future).get(), large);
    const node_info node = waiting.topology()->shards()[0].primary;
    EXPECT_EQ(node.address.text(), path());
    EXPECT_EQ(waiting.execute(incr("n"), on(node)), 4);
}

TEST(unix_socket, has_numbered_databases_and_subscriptions) {
    client second{"unix://" + path() + "?db=2"};
    second.execute(set("in the second", "1"));
    EXPECT_EQ(world<servers>().one.admin()({"GET", "in the second"}), "");
    auto news = second.subscriber({.events = false});
    news.subscribe("news");
    ASSERT_TRUE(news.ready(5s));
    second.execute(publish("news", "hello"));
    EXPECT_EQ(news.next().payload, "hello");
}

TEST(unix_socket, that_cannot_be_used_says_why) {
    const temp_dir folder;
    EXPECT_NE(refusal(folder.file("none")).find("the Unix socket " + folder.file("none") + " does not exist"),
              std::string::npos)
        << refusal(folder.file("none"));
    EXPECT_NE(refusal(path() + "/2").find("?db=2"), std::string::npos) << refusal(path() + "/2");
    const std::string too_long = "/" + std::string(107, 'a');
    EXPECT_EQ(thrown_by([&] { client{at(too_long)}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { cluster{at(path())}; }), errc::invalid_argument);
    config encrypted = at(path());
    encrypted.tls.enabled = true;
    EXPECT_EQ(thrown_by([&] { client{encrypted}; }), errc::invalid_argument);

    std::string forbidden;
    ASSERT_EQ(::chmod(path().c_str(), 0), 0);
    std::thread{[&] {
        ::setfsuid(65534);  // of this thread alone, which is not root's any more
        forbidden = refusal(path());
    }}.join();
    ASSERT_EQ(::chmod(path().c_str(), 0777), 0);
    EXPECT_NE(forbidden.find("no permission to use the Unix socket"), std::string::npos) << forbidden;
}

TEST(unix_socket, is_found_again_when_its_server_comes_back) {
    const temp_dir folder;
    valkey_server mortal{{.extra = {"--unixsocket", folder.file("s")}}};
    mortal.wait();
    client c{{.seeds = {{folder.file("s")}}}};
    c.execute(set("k", "v"));
    mortal.kill9();
    EXPECT_NE(refusal(folder.file("s")).find("no server listens on "), std::string::npos);
    auto waits = std::async(std::launch::async, [&] { return c.try_execute(set("k", "w").within(stretched(30s))); });
    mortal.restart();
    EXPECT_TRUE(waits.get());
    EXPECT_EQ(c.execute(get("k")), "w");
}

TEST(unix_socket, whose_queue_is_full_is_not_taken_for_connected) {
    const temp_dir folder;
    sockaddr_un where{.sun_family = AF_UNIX, .sun_path = {}};
    folder.file("s").copy(static_cast<char*>(where.sun_path), sizeof where.sun_path - 1);
    const auto* const address = reinterpret_cast<const sockaddr*>(&where);
    const unique_fd busy{::socket(AF_UNIX, SOCK_STREAM, 0)};
    ASSERT_EQ(::bind(busy.get(), address, sizeof where), 0);
    ASSERT_EQ(::listen(busy.get(), 0), 0);
    std::vector<unique_fd> queue;
    do {
        queue.emplace_back(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0));
    } while (::connect(queue.back().get(), address, sizeof where) == 0);
    EXPECT_NE(refusal(folder.file("s")).find("too many connections wait"), std::string::npos)
        << refusal(folder.file("s"));
}

}  // namespace
}  // namespace valkeyxx::testing::unix_socket_test
