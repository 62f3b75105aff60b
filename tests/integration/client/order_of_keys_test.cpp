// On a server without cluster mode, a pipeline keeps its order for every key, also if a command has keys of several
// slots or none.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::order_of_keys_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr int rounds = 20;

std::string key(char name, int round) {
    return name + std::to_string(round);
}

class order_of_keys : public ::testing::Test {
  public:
    order_of_keys() { server_.wait(); }

    /// The commands of each slot wait for a retry with a pause of their own, until the server has started again.
    pipeline_result run_while_server_restarts(const pipeline& commands) {
        config settings = with_usual_timers(config_to(server_.port()));
        settings.command_timeout = stretched(20s);
        server_.kill9();
        async_client client{settings};
        auto running = client.execute(commands, boost::asio::use_future);
        poll_until("some retries", [&] { return client.statistics().retries > commands.size(); });
        server_.restart();
        auto done = running.get();
        done.throw_first_error();
        return done;
    }
    std::optional<std::string> value_of(const std::string& name) {
        return client{config_to(server_.port())}.execute(get(name));
    }

  private:
    valkey_server server_;
};

TEST_F(order_of_keys, holds_for_the_second_key_of_a_write) {
    pipeline p;
    for (int i = 0; i < rounds; ++i) {
        p.add(set(key('a', i), "first"));
        p.add(commands::rename(key('a', i), key('b', i)));
        p.add(append(key('b', i), ", second"));
    }
    static_cast<void>(run_while_server_restarts(p));
    for (int i = 0; i < rounds; ++i) EXPECT_EQ(value_of(key('b', i)), "first, second") << i;
}

TEST_F(order_of_keys, holds_for_the_second_key_of_a_read) {
    pipeline p;
    for (int i = 0; i < rounds; ++i) {
        p.add(set(key('b', i), "before"));
        p.add(mget(key('a', i), key('b', i)));
        p.add(set(key('b', i), "after"));
    }
    const auto done = run_while_server_restarts(p);
    using values = std::vector<std::optional<std::string>>;
    for (std::size_t i = 1; i < done.size(); i += 3) {
        EXPECT_EQ(done.get<values>(i).value(), (values{std::nullopt, "before"})) << i;
    }
}

TEST_F(order_of_keys, holds_for_a_command_without_keys) {
    pipeline p;
    for (int i = 0; i < rounds; ++i) p.add(set(key('a', i), "before"));
    p.add(flushall());
    for (int i = 0; i < rounds; ++i) p.add(set(key('b', i), "after"));
    static_cast<void>(run_while_server_restarts(p));
    for (int i = 0; i < rounds; ++i) {
        EXPECT_EQ(value_of(key('a', i)), std::nullopt) << i;
        EXPECT_EQ(value_of(key('b', i)), "after") << i;
    }
}

}  // namespace
}  // namespace valkeyxx::testing::order_of_keys_test
