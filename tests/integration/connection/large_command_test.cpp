// Commands that are sent from where they are, whatever ends them meanwhile.
#include <gtest/gtest.h>

#include <array>
#include <future>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/memory.hpp"
#include "support/sanitizer.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::large_command_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

constexpr std::size_t size = 40'000'000;  // more than all buffers in between take

config settings(std::chrono::milliseconds patience = 20s) {
    config c = config_to(server().port());
    c.command_timeout = stretched(patience);
    c.connect_timeout = stretched(5s);
    return c;
}

/// Another one for each letter.
std::string value(char letter) {
    std::string text(size, letter);
    for (std::size_t i = 0; i < size; i += 4099) text[i] = static_cast<char>('0' + i % 10);
    return text;
}

TEST(large_command, arrives_as_it_is_with_others_around_it) {
    client waiting{settings()};
    async_client started{settings()};
    waiting.execute(set("a", value('a')));
    EXPECT_EQ(waiting.execute(get("a")), value('a'));

    std::vector<std::future<bool>> all;
    for (const char letter : {'b', 'c', 'd'}) {
        all.push_back(started.execute(set(std::string{letter}, value(letter)), use_future));
        all.push_back(started.execute(set(std::string{letter} + " is set", "1"), use_future));
    }
    for (auto& each : all) each.get();
    for (const char letter : {'b', 'c', 'd'}) {
        EXPECT_EQ(waiting.execute(get(std::string{letter})), value(letter));
        EXPECT_EQ(waiting.execute(get(std::string{letter} + " is set")), "1");
    }

    pipeline batch;
    for (const char letter : {'e', 'f'}) {
        batch.add(set(std::string{letter}, value(letter)));
        batch.add(strlen(std::string{letter}));
    }
    const auto done = waiting.execute(batch);
    EXPECT_TRUE(done.ok());
    EXPECT_EQ(waiting.execute(get("f")), value('f'));
    waiting.execute(flushall());
}

TEST(large_command, that_is_given_up_half_way_spoils_nothing) {
    valkey_server& server = testing::server();
    client waiting{with_usual_timers(settings(300ms))};
    async_client started{with_usual_timers(settings(300ms))};
    poll_until("both to be connected", [&] {
        return waiting.try_execute(set("k", "before")).has_value() && started.try_execute(get("k"), use_future).get();
    });
    server.pause();
    {
        const auto late = std::make_unique<command<bool>>(set("k", value('x')));
        const auto r = waiting.try_execute(*late);
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error().which(), errc::timed_out);
    }
    EXPECT_TRUE(brings(started.execute(set("k", value('x')), use_future), errc::timed_out));
    server.resume();
    // What follows on the same connections is understood.
    poll_until("the connections to be of use again", [&] {
        const auto written = waiting.try_execute(set("n", "1"));
        const auto read = started.try_execute(get("n"), use_future).get();
        return written && read && *read == "1";
    });
    client patient{settings()};
    const auto now = patient.execute(get("k"));
    EXPECT_TRUE(now == "before" || now == value('x'));
    patient.execute(flushall());
}

TEST(large_command, whose_server_ends_is_lost_or_tried_again) {
    valkey_server mortal;
    mortal.wait();
    config c = with_usual_timers(settings());
    c.seeds = {{"127.0.0.1", mortal.port()}};
    client waiting{c};
    waiting.execute(set("k", "v"));
    mortal.pause();
    auto done = std::async(std::launch::async, [&] { return waiting.try_execute(set("k", value('x'))); });
    poll_until("some of it to be on its way", [&] {
        const auto nodes = waiting.node_statistics();
        return !nodes.empty() && nodes[0].queued_bytes > 0 && nodes[0].queued_bytes < size;
    });
    mortal.kill9();
    mortal.restart();
    EXPECT_TRUE(done.get());
    EXPECT_EQ(waiting.execute(get("k")), value('x'));
}

// Sizes around each limit at which the connection treats a request in another way.
constexpr std::array<std::size_t, 9> medium_sizes{10, 16'300, 16'400, 20'000, 5, 70'000, 200'000, 262'100, 300'000};

std::string medium(std::size_t i) {
    std::string text(medium_sizes[i % medium_sizes.size()], static_cast<char>('a' + i % 26));
    return text += std::to_string(i);
}

TEST(medium_commands, arrive_as_they_are_also_if_the_socket_accepts_only_a_part) {
    constexpr std::size_t many = 200;  // 19 MB
    valkey_server& server = testing::server();
    client waiting{settings()};
    async_client started{settings()};
    for (const bool paused : {false, true}) {
        started.execute(flushall(), use_future).get();
        if (paused) server.pause();
        std::vector<std::future<bool>> all;
        all.reserve(many);
        for (std::size_t i = 0; i < many; ++i)
            all.push_back(started.execute(set(std::to_string(i), medium(i)), use_future));
        if (paused) server.resume();
        for (auto& each : all) each.get();
        for (std::size_t i = 0; i < many; ++i) ASSERT_TRUE(waiting.execute(get(std::to_string(i))) == medium(i)) << i;
    }

    pipeline batch;
    for (std::size_t i = 0; i < many; ++i) batch.add(set(std::to_string(i), medium(i + 1)));
    EXPECT_TRUE(waiting.execute(batch).ok());
    for (std::size_t i = 0; i < many; ++i) ASSERT_TRUE(waiting.execute(get(std::to_string(i))) == medium(i + 1)) << i;
    EXPECT_EQ(started.statistics().disconnects + waiting.statistics().disconnects, 0U);
    waiting.execute(flushall());
}

// The first one is not removed from the buffer, since it is the oldest. So it is sent, although its memory is gone.
TEST(medium_commands, that_are_cancelled_before_the_write_spoil_nothing) {
    boost::asio::io_context loop;
    async_client started{loop, settings()};
    int ended = 0;
    const auto run_until = [&](int calls) {
        while (ended != calls) loop.run_one();
    };
    started.execute(flushall(), [&](const auto& /*done*/) { ++ended; });
    run_until(1);

    std::array<boost::asio::cancellation_signal, 4> stops;
    const auto text = [](std::size_t i) { return std::string(30'000, static_cast<char>('a' + i)); };
    for (std::size_t i = 0; i < stops.size(); ++i) {
        const auto check = [&ended, i](const result<bool>& r) {
            EXPECT_TRUE(i % 2 == 0 ? !r && r.error() == errc::cancelled : r.has_value()) << i;
            ++ended;
        };
        started.try_execute(set(std::to_string(i), text(i)),
                            boost::asio::bind_cancellation_slot(stops[i].slot(), check));
    }
    stops[0].emit(boost::asio::cancellation_type::terminal);
    stops[2].emit(boost::asio::cancellation_type::terminal);
    run_until(5);

    client waiting{settings()};
    for (std::size_t i = 0; i < stops.size(); ++i) {
        const auto stored = waiting.execute(get(std::to_string(i)));
        EXPECT_TRUE(stored == text(i) || (i % 2 == 0 && !stored)) << i;
    }
    waiting.execute(flushall());
}

TEST(large_command, is_not_copied_to_be_sent) {
    if (sanitized) GTEST_SKIP() << "a sanitizer has memory of its own";
    EXPECT_EQ(in_child([] {
                  client c{settings()};
                  const auto large = set("k", value('x'));
                  c.execute(ping());
                  const memory_peak peak;
                  c.execute(large);
                  const auto more = peak.bytes();
                  expect(more < size / 4, std::to_string(more) + " bytes more");
              }),
              "");
}

TEST(large_command, needs_no_memory_for_values_and_buffers_of_the_caller) {
    if (sanitized) GTEST_SKIP() << "a sanitizer has memory of its own";
    const auto measure = [] {
        client c{settings()};
        const std::string from = value('x');
        std::string to = value('y');
        c.execute(ping());
        const memory_peak peak;
        c.execute(set("k", borrowed{from}));
        c.execute(get("k").into(to));
        expect(!c.try_execute(get("k").into(std::span{to}.first(10))), "it fits into 10 bytes");
        c.execute(set("k", borrowed{from}), set("k", borrowed{from}), get("k").into(to));
        const auto more = peak.bytes();
        expect(more < size / 4, std::to_string(more) + " bytes more");
        expect(to == from, "the value has changed");
    };
    EXPECT_EQ(in_child(measure), "");
}

}  // namespace
}  // namespace valkeyxx::testing::large_command_test
