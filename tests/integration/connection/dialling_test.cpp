// How often, and by how many at once, a client tries to connect to a node that ends each connection.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::dialling_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

/// Many commands that block, and some that do not, until their deadlines. How each ended.
std::vector<errc> besiege(async_client& c) {
    const auto until = std::chrono::steady_clock::now() + stretched(20s);  // most of it, nobody needs
    std::vector<std::future<result<std::optional<std::string>>>> all;
    for (int i = 0; i < 100; ++i) {
        all.push_back(c.try_execute(raw<std::optional<std::string>>("BLPOP", "none", "0"), asio::use_future));
    }
    for (int i = 0; i < 20; ++i) all.push_back(c.try_execute(get("k"), asio::use_future));
    std::vector<errc> ends;
    for (auto& each : all) {
        EXPECT_EQ(each.wait_until(until), std::future_status::ready) << "a deadline has not held";
        ends.push_back(each.get().error().which());
    }
    return ends;
}

/// Waits until there were more than `least` attempts to connect since `first`. On a busy machine the test may begin to
/// count late, when the commands before have hardly any time left.
void expect_more_attempts(async_client& c, fake_server& at, int first, int least) {
    poll_until("further attempts to connect", [&] {
        if (at.accepted() - first > least) return true;
        c.try_execute(get("k"), asio::use_future).wait();
        return false;
    });
}

TEST(nodes, that_end_each_connection_at_once_are_not_dialled_all_the_time) {
    fake_server rude{[](const auto&) { return answer::close(); }};
    config settings = with_usual_timers(config_to(rude.port()));
    settings.command_timeout = stretched(1s);
    settings.limit_blocking = true;
    async_client c{settings};
    auto ends = std::async(std::launch::async, [&] { return besiege(c); });
    poll_until("the first tries to have failed",
               [&] { return c.statistics().disconnects > 0 && rude.open_connections() <= 2; });
    const int first = rude.accepted();
    int most = 0;
    while (ends.wait_for(5ms) != std::future_status::ready) most = std::max(most, rude.open_connections());
    EXPECT_LE(most, 2);
    EXPECT_LE(rude.accepted() - first, static_cast<int>(settings.command_timeout / 20ms)) << "10 ms apart at first";
    for (const errc end : ends.get()) EXPECT_EQ(end, errc::timed_out);
    expect_more_attempts(c, rude, first, 5);
}

TEST(nodes, that_greet_and_end_each_connection_are_dialled_more_and_more_slowly) {
    // As a proxy does that has no server: one that answers PING would have something against the command.
    fake_server rude{[](int, const fake_server::request& words) -> answer {
        const auto greeting = answer_greeting(words);
        return greeting && words.front() != "PING" ? *greeting : answer::close();
    }};
    config settings = with_usual_timers(config_to(rude.port()));
    settings.command_timeout = stretched(1s);
    async_client c{settings};
    std::vector<std::future<result<std::optional<std::string>>>> all;
    for (int i = 0; i < 50; ++i) all.push_back(c.try_execute(get("k"), asio::use_future));
    for (auto& each : all) EXPECT_FALSE(each.get());
    EXPECT_LE(rude.accepted(), static_cast<int>(settings.command_timeout / 40ms));
    expect_more_attempts(c, rude, 0, 4);
}

}  // namespace
}  // namespace valkeyxx::testing::dialling_test
