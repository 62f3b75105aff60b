// Coroutines that are cancelled while they wait for a client.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <exception>
#include <future>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>
#include <boost/system/error_code.hpp>

#include "integration/fixtures/clients/cancellation_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/latch.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::cancelled_coroutine_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using asio::use_awaitable;
using namespace asio::experimental::awaitable_operators;

asio::awaitable<void> blpop_or_timer(async_client& client) {
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer{executor, 20ms};
    auto command = blpop({"list"}, 0s);
    auto popping = client.execute(std::move(command), use_awaitable);
    auto waiting = timer.async_wait(use_awaitable);
    auto either = std::move(popping) || std::move(waiting);
    const auto which = co_await std::move(either);
    EXPECT_EQ(which.index(), 1U);

    // The other way round the timer is cancelled.
    asio::steady_timer later{executor, 1h};
    auto quick = client.execute(get("list-none"), use_awaitable);
    auto slow = later.async_wait(use_awaitable);
    auto both = std::move(quick) || std::move(slow);
    const auto first = co_await std::move(both);
    EXPECT_EQ(first.index(), 0U);
}

template <class T>
asio::awaitable<void> note_failure(asio::awaitable<T> call, std::error_code& why) {
    try {
        co_await std::move(call);
    } catch (const exception& e) {
        why = e.code();
        throw;
    }
}

TEST_F(cancellation, command_loses_against_a_timer) {
    async_client client{loop, settings};
    auto end = asio::co_spawn(loop, blpop_or_timer(client), asio::use_future);
    turn_until("the coroutine", [&] { return end.wait_for(0s) == std::future_status::ready; });
    EXPECT_NO_THROW(end.get());
    turn_until_blocked(0);
    server().admin()({"RPUSH", "list", "x"});
    EXPECT_EQ(server().admin()({"LLEN", "list"}), "1");
}

TEST_F(cancellation, coroutine_passes_its_cancellation_on) {
    async_client client{loop, settings};
    async_subscriber silence = client.subscriber({.events = false});
    silence.subscribe("silence");
    const auto expect_cancelled = [&]<class T>(asio::awaitable<T> call, auto begun) {
        asio::cancellation_signal stop;
        std::error_code why;
        bool ended = false;
        asio::co_spawn(loop, note_failure(std::move(call), why),
                       asio::bind_cancellation_slot(stop.slot(), [&](std::exception_ptr e) { ended = e != nullptr; }));
        begun();
        stop.emit(asio::cancellation_type::terminal);
        turn_until("the coroutine", [&] { return ended; });
        EXPECT_EQ(why, errc::cancelled);
        EXPECT_EQ(why, std::errc::operation_canceled);
    };
    expect_cancelled(client.execute(blpop({"list"}, 0s), use_awaitable), [&] { turn_until_blocked(1); });
    expect_cancelled(silence.next(use_awaitable), [&] { turn(); });
    server().pause();
    silence.subscribe("more");
    expect_cancelled(silence.ready(use_awaitable), [&] { turn(); });
}

/// Returns the index of the one that ends first.
template <class T>
asio::awaitable<std::size_t> first_of(asio::awaitable<T> step, asio::steady_timer& timer) {
    boost::system::error_code ignored;
    auto waiting = timer.async_wait(asio::redirect_error(use_awaitable, ignored));
    auto either = std::move(step) || std::move(waiting);
    const auto first = co_await std::move(either);
    co_return first.index();
}

TEST_F(cancellation, scan_keeps_the_items_of_a_step_that_loses_a_race) {
    std::set<std::string> wanted;
    {
        auto admin = server().admin();
        for (int i = 0; i < 300; ++i) {
            const auto key = "k" + std::to_string(i);
            admin({"SET", key, "v"});
            wanted.insert(key);
        }
    }
    async_client client{settings};  // with its own thread
    client.execute(ping(), asio::use_future).get();
    auto keys = scan(client);
    const auto lose = [&](auto step) {
        latch begun{1};
        asio::post(client.context(), [&] { begun.wait(); });  // nothing ends before the timer
        asio::steady_timer timer{loop, 1h};
        auto first = asio::co_spawn(loop, first_of(std::move(step), timer), asio::use_future);
        turn();
        timer.cancel();  // queues its handler, before that of the step
        begun.count_down();
        poll_until("the reply", [&] { return client.statistics().under_way == 0; });
        asio::post(client.context(), asio::use_future).get();  // the client's thread has queued the step's handler
        turn_until("the coroutine", [&] { return first.wait_for(0s) == std::future_status::ready; });
        EXPECT_EQ(first.get(), 1U);
    };
    lose(keys.next_page(use_awaitable));
    lose(keys.next(use_awaitable));  // with items that are there already
    lose(keys.try_next_page(use_awaitable));
    std::set<std::string> found;
    while (const auto key = keys.next(asio::use_future).get()) found.insert(*key);
    EXPECT_EQ(found, wanted);
}

}  // namespace
}  // namespace valkeyxx::testing::cancelled_coroutine_test
