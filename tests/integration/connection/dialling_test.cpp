// How often, and by how many at once, a client tries to connect to a node that takes connections and does nothing with
// them.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/protocol/resp_text.hpp"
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

TEST(nodes, that_never_answer_are_dialled_by_one_at_a_time) {
    fake_server mute{[](const auto&) { return answer::silence(); }};
    config settings = with_usual_timers(config_to(mute.port()));
    settings.connect_timeout = stretched(200ms);
    settings.command_timeout = stretched(1s);
    settings.limit_blocking = true;
    async_client c{settings};
    auto ends = std::async(std::launch::async, [&] { return besiege(c); });
    poll_until("the first try to fail", [&] { return mute.accepted() > 50 && mute.open_connections() <= 2; });
    const int first = mute.accepted();
    int most = 0;
    while (ends.wait_for(5ms) != std::future_status::ready) most = std::max(most, mute.open_connections());
    EXPECT_LE(most, 2) << "one for the commands that block, one for all others";
    EXPECT_LE(mute.accepted() - first, 2 * 10) << "each takes its whole time";
    for (const errc end : ends.get()) EXPECT_EQ(end, errc::timed_out);
    expect_more_attempts(c, mute, first, 2);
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

// Between the calls of a synchronous client nothing runs, so each call brings the connection one step further.
TEST(nodes, that_greet_more_slowly_than_a_call_may_take_are_reached_by_several_calls) {
    fake_server slow{fake_server::handler{[](const fake_server::request& words) -> answer {
        const auto greeting = answer_greeting(words);
        if (!greeting) return resp::bulk("v");
        return is_command(words, "HELLO") || is_command(words, "PING") ? greeting->after(30ms) : *greeting;
    }}};
    config settings = with_usual_timers(config_to(slow.port()));
    settings.command_timeout = 20ms;
    settings.connect_timeout = 200ms;
    settings.on_connect = {{"PING"}};
    for (const auto pause : {150ms, 280ms}) {
        client c{settings};
        // The fourth one is answered, unless the machine itself needs longer than a call may take.
        constexpr int most = 100;
        int failures = 0;
        while (failures < most && !c.try_execute(get("k"))) {
            ++failures;
            std::this_thread::sleep_for(pause);  // what the test is about
        }
        EXPECT_LT(failures, most);
    }
}

TEST(nodes, that_answer_get_all_connections_at_once) {
    constexpr int many = 100;
    std::atomic<int> greeted = 0;
    fake_server slow{[&](int, const fake_server::request& words) -> answer {
        if (auto greeting = answer_greeting(words)) {
            if (!is_command(words, "HELLO")) return *greeting;
            ++greeted;
            return greeting->after(stretched(300ms));
        }
        return is_command(words, "BLPOP") ? answer{resp::array({resp::bulk("q"), resp::bulk("x")})}
                                          : answer{resp::bulk("v")};
    }};
    config settings = with_usual_timers(config_to(slow.port()));
    settings.connect_timeout = stretched(5s);
    async_client c{settings};
    const stopwatch clock;
    std::vector<std::future<result<std::vector<std::string>>>> all;
    for (int i = 0; i < many; ++i) {
        all.push_back(c.try_execute(raw<std::vector<std::string>>("BLPOP", "q", "0"), asio::use_future));
    }
    for (auto& each : all) EXPECT_TRUE(each.get().has_value());
    EXPECT_EQ(greeted, many);
    EXPECT_LT(clock.elapsed(), stretched(15s)) << "one after the other they take 30 s";
}

}  // namespace
}  // namespace valkeyxx::testing::dialling_test
