// Asio's own adapters and tokens around the operations of the library, as programs combine them.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/asio/any_completion_handler.hpp>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_allocator.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/version.hpp>
#if BOOST_VERSION >= 108600
#    include <boost/asio/cancel_after.hpp>
#endif

#include "integration/asio/two_loops.hpp"
#include "support/server_report.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/asio/command_stream.hpp>
#include <valkeyxx/asio/lock.hpp>
#include <valkeyxx/asio/optimistic.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::asio_adapters_test {
namespace {

namespace asio = boost::asio;
using namespace commands;
using text = std::optional<std::string>;

struct with_adapters : two_loops {
    template <class Outcome>
    auto noting() {
        return [this](const Outcome& outcome) { log.note(outcome); };
    }
    /// Runs a coroutine on the loop of the handlers, until it ends or waits.
    void spawn(asio::awaitable<void> work) {
        const auto ended = [](const std::exception_ptr& thrown) {
            if (thrown) std::rethrow_exception(thrown);
        };
        asio::co_spawn(*mine, std::move(work), asio::bind_cancellation_slot(log.stop.slot(), ended));
        mine->poll();
    }
    void cancel() { log.stop.emit(asio::cancellation_type::terminal); }
    void expect_called_on_executor(std::optional<errc> failure = std::nullopt) {
        run_until_called();
        EXPECT_EQ(log.failure, failure);
        EXPECT_TRUE(log.on_executor);
        EXPECT_EQ(log.blocks_in_use, 0);
    }

    const decltype(blpop({"none"}, std::chrono::seconds{0})) endless = blpop({"none"}, std::chrono::seconds{0});
    using popped = decltype(endless)::reply_type;
};

// --- binders ---------------------------------------------------------------------------------------------------------

TEST_F(with_adapters, an_executor_within_an_allocator_is_found) {
    c.execute(get("k"), asio::bind_allocator(log.allocator(), asio::bind_executor(*mine, noting<result<text>>())));
    expect_called_on_executor();
    EXPECT_EQ(log.memory.allocations, 2);
}

TEST_F(with_adapters, a_slot_within_an_allocator_is_found) {
    log.executor = loop.get_executor();
    auto feed = c.subscriber();
    feed.next(asio::bind_allocator(log.allocator(),
                                   asio::bind_cancellation_slot(log.stop.slot(), noting<result<message>>())));
    cancel();
    expect_called_on_executor(errc::cancelled);
}

TEST_F(with_adapters, an_allocator_is_used_with_an_any_io_executor) {
    const asio::any_io_executor erased = mine->get_executor();
    c.execute(get("k"), asio::bind_executor(erased, asio::bind_allocator(log.allocator(), noting<result<text>>())));
    expect_called_on_executor();
    EXPECT_EQ(log.memory.allocations, 2);
}

TEST_F(with_adapters, an_allocator_is_used_with_a_strand) {
    const auto strand = asio::make_strand(*mine);
    c.execute(get("k"), asio::bind_allocator(log.allocator(), asio::bind_executor(strand, [&](const result<text>& r) {
                                                 EXPECT_TRUE(strand.running_in_this_thread());
                                                 log.note(r);
                                             })));
    expect_called_on_executor();
    EXPECT_GE(log.memory.allocations, 2);
}

TEST_F(with_adapters, visit_uses_an_allocator_for_replies_and_errors) {
    for (const int calls : {1, 2, 3}) {  // before there is a connection, on it, and after close()
        if (calls == 3) c.close();
        c.visit(get("k"), asio::bind_allocator(log.allocator(), noting<result<reply_view>>()));
        run_client_until([&] { return log.calls == calls; });
        EXPECT_EQ(log.memory.allocations, calls);
        EXPECT_EQ(log.blocks_in_use, 0);
    }
    EXPECT_EQ(log.failure, errc::client_closed);
}

// --- handlers of other shapes ----------------------------------------------------------------------------------------

TEST_F(with_adapters, a_handler_for_a_result_may_be_callable_only_as_an_rvalue) {
    struct once {
        handler_log* into;
        void operator()(const result<text>& r) && { into->note(r); }
    };
    log.executor = loop.get_executor();
    c.execute(get("k"), once{&log});
    expect_called_on_executor();
}

TEST_F(with_adapters, a_callback_may_have_an_allocator_type_for_another_purpose) {
    struct container {
        using allocator_type [[maybe_unused]] = accounted_allocator<char>;
        handler_log* into;
        void operator()(const result<text>& r) const { into->note(r); }
    };
    log.executor = loop.get_executor();
    c.execute(get("k"), container{&log});
    expect_called_on_executor();
}

TEST_F(with_adapters, an_any_completion_handler_gets_the_result_of_a_command) {
    c.execute(get("k"), asio::any_completion_handler<void(std::exception_ptr, text)>{probe{log}});
    expect_called_on_executor();
}

TEST_F(with_adapters, an_any_completion_handler_of_a_subscriber_can_be_cancelled) {
    auto feed = c.subscriber();
    feed.next(asio::any_completion_handler<void(result<message>)>{probe{log}});
    cancel();
    expect_called_on_executor(errc::cancelled);
}

// --- handlers that an operation of the user passes on ----------------------------------------------------------------

template <class Signature, class Start>
auto as_tuple_from(Start start) {
    auto token = asio::as_tuple(asio::use_awaitable);
    return asio::async_initiate<decltype(token), Signature>(start, token);
}

template <class Signature, class Start>
asio::awaitable<void> note_tuple(handler_log& log, Start start) {
    auto waiting = as_tuple_from<Signature>(start);
    const auto outcome = co_await std::move(waiting);
    std::apply([&log](const auto&... all) { log.note(all...); }, outcome);
}

TEST_F(with_adapters, a_forwarded_as_tuple_continues_on_its_executor) {
    spawn(note_tuple<void(result<text>)>(log, [this](auto handler) { c.execute(get("k"), std::move(handler)); }));
    expect_called_on_executor();
}

TEST_F(with_adapters, a_forwarded_as_tuple_can_be_cancelled) {
    spawn(note_tuple<void(result<popped>)>(log, [this](auto handler) { c.try_execute(endless, std::move(handler)); }));
    cancel();
    expect_called_on_executor(errc::cancelled);
}

TEST_F(with_adapters, a_forwarded_as_tuple_gets_a_result_from_a_subscriber) {
    auto feed = c.subscriber();
    spawn(note_tuple<void(result<message>)>(log, [&feed](auto handler) { feed.next(std::move(handler)); }));
    cancel();
    expect_called_on_executor(errc::cancelled);
}

TEST_F(with_adapters, a_forwarded_as_tuple_gets_an_exception_and_a_value_by_way_of_deferred) {
    spawn(note_tuple<void(std::exception_ptr, text)>(
        log, [this](auto handler) { c.execute(get("k"), asio::deferred)(std::move(handler)); }));
    expect_called_on_executor();
}

// --- lazy tokens -----------------------------------------------------------------------------------------------------

TEST_F(with_adapters, a_deferred_command_runs_as_often_as_it_is_started) {
    server().admin()({"DEL", "counter"});
    const auto count = c.try_execute(incr(std::string{"counter"}), asio::deferred);
    for (const std::int64_t expected : {1, 2}) {
        std::int64_t got = 0;
        count([&got](const result<std::int64_t>& r) { got = r.value(); });
        run_client_until([&] { return got != 0; });
        EXPECT_EQ(got, expected);
    }
}

TEST_F(with_adapters, a_deferred_ping_is_sent_when_it_is_started) {
    auto feed = c.subscriber();
    auto pinging = feed.ping(asio::deferred);  // there is no connection that could get a PING
    feed.subscribe("news");
    feed.ready(noting<result<void>>());
    run_until_called();
    server().admin()({"CONFIG", "RESETSTAT"});
    log.calls = 0;
    std::move(pinging)(probe{log});
    expect_called_on_executor();
    EXPECT_GE(calls_of(server(), "ping"), 1);
}

// --- work for the client's loop --------------------------------------------------------------------------------------

TEST_F(with_adapters, a_command_is_work_for_the_loop_of_the_client) {
    c.execute(endless, probe{log});
    loop.poll();
    EXPECT_FALSE(loop.stopped());
    c.close();
    expect_called_on_executor(errc::client_closed);
}

TEST_F(with_adapters, a_subscriber_that_waits_without_a_connection_is_work_for_that_loop) {
    auto feed = c.subscriber();
    feed.next(probe{log});
    loop.poll();
    EXPECT_FALSE(loop.stopped());
    c.close();
    loop.poll();
    EXPECT_TRUE(loop.stopped()) << "the operation has completed, although its handler has not run";
    expect_called_on_executor(errc::client_closed);
}

TEST_F(with_adapters, a_search_for_the_primary_outlives_a_sentinel_with_its_own_thread) {
    std::promise<void> told;
    {
        config settings = config_to(server().port());  // which is no sentinel
        settings.command_timeout = std::chrono::milliseconds{50};
        const async_sentinel watch{settings};
        watch.find_primary("mymaster", [&told](const std::exception_ptr& thrown, const endpoint& /*none*/) {
            EXPECT_TRUE(thrown);
            told.set_value();
        });
    }
    EXPECT_EQ(told.get_future().wait_for(stretched(std::chrono::seconds{15})), std::future_status::ready);
}

// --- the coroutines of the library -----------------------------------------------------------------------------------

asio::awaitable<void> add_a_read(async_session& /*in*/, transaction& t) {
    t.add(get("k"));
    co_return;
}

asio::awaitable<void> use_all_coroutines(async_client& c, handler_log& log) {
    int left = 2;
    const auto next = [&left]() { return left-- > 0 ? std::optional{get("k")} : std::nullopt; };
    const auto tell = [&log](std::size_t /*n*/, const result<text>& /*r*/) {
        EXPECT_TRUE(log.executor.running_in_this_thread());
    };
    auto streaming = execute_stream(c, next, tell, {.chunk = 1});
    auto trying = optimistic(c, std::vector<std::string>(1, "k"), add_a_read);
    async_lock held{c, "lock"};

    const std::size_t streamed = co_await std::move(streaming);
    EXPECT_EQ(streamed, 2U);
    static_cast<void>(co_await std::move(trying));
    EXPECT_TRUE(log.executor.running_in_this_thread());
    const bool acquired = co_await held.try_acquire();
    EXPECT_TRUE(acquired && log.executor.running_in_this_thread());
    const result<void> released = co_await held.release();
    log.note(released);
}

TEST_F(with_adapters, streams_optimistic_and_locks_continue_on_the_executor_of_their_coroutine) {
    spawn(use_all_coroutines(c, log));
    expect_called_on_executor();
}

// --- handlers on the client's own loop -------------------------------------------------------------------------------

struct on_the_loop_of_the_client : two_loops {
    using handler = std::function<void(const result<text>&)>;

    void read(std::string_view key, const asio::any_io_executor& executor, handler done) {
        c.execute(get(key), asio::bind_executor(executor, std::move(done)));
    }
    void store(std::string_view key, std::string_view value) {
        bool stored = false;
        c.execute(set(key, value), [&stored](const result<bool>& r) { stored = r.value(); });
        run_client_until([&stored] { return stored; });
    }

    int calls = 0;
};

TEST_F(on_the_loop_of_the_client, an_awaitable_outlives_the_command_that_it_was_made_of) {
    const std::string key(200, 'k');  // too long to be stored within the command
    store(key, "v");
    std::vector<asio::awaitable<text>> later;
    later.push_back(c.execute(get(key), asio::use_awaitable));
    {
        auto named = get(key);
        later.push_back(c.execute(named, asio::use_awaitable));
        named = get("another key");
    }
    for (auto& one : later) {
        asio::co_spawn(loop, std::move(one), [this](const std::exception_ptr&, const text& got) {
            EXPECT_EQ(got, "v");
            ++calls;
        });
    }
    run_client_until([this] { return calls == 2; });
}

TEST_F(on_the_loop_of_the_client, a_strand_within_an_any_io_executor_is_kept) {
    const auto strand = asio::make_strand(loop);
    read("k", strand, [&](const result<text>&) {
        EXPECT_TRUE(strand.running_in_this_thread());
        ++calls;
    });
    run_client_until([this] { return calls == 1; });
}

TEST_F(on_the_loop_of_the_client, an_exception_of_a_handler_leaves_run_and_no_work_behind) {
    store("own loop", "v");
    read("own loop", loop.get_executor(), [](const result<text>&) { throw std::domain_error{"of the handler"}; });
    read("own loop", loop.get_executor(), [this](const result<text>&) { ++calls; });
    EXPECT_THROW(run_client_until([] { return false; }), std::domain_error);
    run_client_until([this] { return calls == 1; });
    c.close();
    loop.restart();
    run_client_until([this] { return loop.stopped(); });
}

TEST_F(on_the_loop_of_the_client, a_handler_does_not_run_within_close_outside_of_the_loop) {
    read("k", loop.get_executor(), [this](const result<text>&) { ++calls; });
    c.close();
    EXPECT_EQ(calls, 0);
    run_client_until([this] { return calls == 1; });
}

TEST_F(on_the_loop_of_the_client, a_result_stays_valid_while_its_handler_lets_others_run) {
    const std::string first(40, '1');
    store("own loop 1", first);
    store("own loop 2", std::string(40, '2'));
    read("own loop 1", loop.get_executor(), [&](const result<text>& r) {
        c.close();  // runs the other handler
        EXPECT_EQ(r.value(), first);
        ++calls;
    });
    read("own loop 2", loop.get_executor(), [this](const result<text>&) { ++calls; });
    run_client_until([this] { return calls == 2; });
}

// --- time limits -----------------------------------------------------------------------------------------------------

#if BOOST_VERSION >= 108600
TEST_F(with_adapters, cancel_after_ends_a_subscriber_that_waits) {
    auto feed = c.subscriber();
    feed.next(asio::cancel_after(std::chrono::milliseconds{1}, probe{log}));
    expect_called_on_executor(errc::cancelled);
}

template <class Command>
asio::awaitable<void> wait_briefly(async_client& c, Command sent, handler_log& log) {
    const auto outcome = co_await c.try_execute(sent, asio::cancel_after(std::chrono::milliseconds{1}));
    log.note(outcome);
}

TEST_F(with_adapters, cancel_after_ends_a_command_of_a_coroutine) {
    spawn(wait_briefly(c, endless, log));
    expect_called_on_executor(errc::cancelled);
}
#endif

}  // namespace
}  // namespace valkeyxx::testing::asio_adapters_test
