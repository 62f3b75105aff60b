// Asio's "Requirements on asynchronous operations", in the order of that page, for each operation of the library.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <new>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/async_result.hpp>
#include <boost/asio/bind_allocator.hpp>
#include <boost/asio/post.hpp>
#include <boost/version.hpp>
#if BOOST_VERSION >= 108600
#    include <boost/asio/bind_immediate_executor.hpp>
#    include <boost/asio/cancel_after.hpp>
#    include <boost/asio/system_executor.hpp>
#endif

#include "integration/asio/two_loops.hpp"
#include "support/world.hpp"
#include "testing/servers/sentinel_set.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::asio_requirements_test {
namespace {

/// A token that keeps the operation for later, and asks for its executor as cancel_after does.
struct for_later {};
struct kept_operation {
    boost::asio::io_context::executor_type executor;
    std::function<void(probe)> start;
};

}  // namespace
}  // namespace valkeyxx::testing::asio_requirements_test

template <class Signature>
class boost::asio::async_result<valkeyxx::testing::asio_requirements_test::for_later, Signature> {
  public:
    template <class Initiation, class Token, class... Args>
    static valkeyxx::testing::asio_requirements_test::kept_operation initiate(Initiation start, Token /*token*/,
                                                                              Args... args) {
        static_assert(noexcept(start.get_executor()));
        const typename Initiation::executor_type of_operation = start.get_executor();
        return {of_operation, [start, args...](valkeyxx::testing::probe p) { start(std::move(p), args...); }};
    }
};

namespace valkeyxx::testing::asio_requirements_test {
namespace {

namespace asio = boost::asio;
using namespace commands;

struct watched_server {
    sentinel_set set{{.sentinels = 1, .replicas = 1, .down_after = std::chrono::seconds{10}}};
    void wait() { set.wait(); }
};
[[maybe_unused]] const auto registered = use_world<watched_server>();

/// Objects whose next operation succeeds, once the client's loop runs.
struct all_objects : two_loops {
    all_objects() {
        int confirmed = 0;
        const auto count = [&confirmed](const result<void>& r) { confirmed += r ? 1 : 0; };
        feed.subscribe("news");
        feed.ready(count);
        commands_seen.ready(count);
        run_client_until([&] { return confirmed == 2; });
        c.execute(publish("news", "text"), [](const auto&) {});
        unconfirmed.subscribe("other");
    }

    async_session own = c.new_session();
    async_subscriber feed = c.subscriber({.events = false});
    async_subscriber unconfirmed = c.subscriber();
    async_command_monitor commands_seen = c.command_monitor();
    async_key_scan keys = scan(c);
    async_member_scan<std::string> members = sscan(c, "members");
    async_sentinel watch{loop, world<watched_server>().set.url()};
};

/// An operation, with each kind of token that the tests use.
struct operation {
    /// @param call  starts it with a token
    template <class Call>
    operation(const char* called, Call call)
        : name{called},
          start{[call](all_objects& o, handler_log& log) { call(o, probe{log}); }},
          keep{[call](all_objects& o) { return call(o, for_later{}); }},
          call_back{[call](all_objects& o, handler_log& log) {
              call(o, asio::bind_allocator(log.allocator(), [&log](const auto& outcome) { log.note(outcome); }));
          }} {
#if BOOST_VERSION >= 108600
        start_with_limit = [call](all_objects& o, handler_log& log) {
            call(o, asio::cancel_after(std::chrono::hours{1}, probe{log}));
        };
        start_immediate = [call](all_objects& o, handler_log& log) {
            call(o, asio::bind_immediate_executor(asio::system_executor{}, probe{log}));
        };
#endif
    }
    friend std::ostream& operator<<(std::ostream& out, const operation& o) { return out << o.name; }

    std::string name;
    std::function<void(all_objects&, handler_log&)> start;
    std::function<kept_operation(all_objects&)> keep;
    std::function<void(all_objects&, handler_log&)> call_back;
    std::function<void(all_objects&, handler_log&)> start_with_limit;
    std::function<void(all_objects&, handler_log&)> start_immediate;
};

template <class Together>
Together one_read() {
    Together all;
    all.add(get("k"));
    return all;
}

// The arguments are temporary objects, so they are gone before the operation runs.
std::vector<operation> all_operations() {
    return {
        {"execute", [](all_objects& o, auto t) { return o.c.execute(get("k"), std::move(t)); }},
        {"try_execute", [](all_objects& o, auto t) { return o.c.try_execute(get("k"), std::move(t)); }},
        {"execute_several", [](all_objects& o, auto t) { return o.c.execute(get("k"), get("l"), std::move(t)); }},
        {"execute_on", [](all_objects& o, auto t) { return o.c.execute(get("k"), on_primary(), std::move(t)); }},
        {"try_execute_on",
         [](all_objects& o, auto t) { return o.c.try_execute(get("k"), on_primary(), std::move(t)); }},
        {"execute_each",
         [](all_objects& o, auto t) { return o.c.execute_each(dbsize(), on_all_nodes(), std::move(t)); }},
        {"pipeline", [](all_objects& o, auto t) { return o.c.execute(one_read<pipeline>(), std::move(t)); }},
        {"transaction", [](all_objects& o, auto t) { return o.c.execute(one_read<transaction>(), std::move(t)); }},
        {"try_transaction",
         [](all_objects& o, auto t) { return o.c.try_execute(one_read<transaction>(), std::move(t)); }},
        {"session", [](all_objects& o, auto t) { return o.own.execute(get("k"), std::move(t)); }},
        {"try_session", [](all_objects& o, auto t) { return o.own.try_execute(get("k"), std::move(t)); }},
        {"session_transaction",
         [](all_objects& o, auto t) { return o.own.execute(one_read<transaction>(), std::move(t)); }},
        {"scan_next", [](all_objects& o, auto t) { return o.keys.next(std::move(t)); }},
        {"scan_try_next_page", [](all_objects& o, auto t) { return o.members.try_next_page(std::move(t)); }},
        {"subscriber_next", [](all_objects& o, auto t) { return o.feed.next(std::move(t)); }},
        {"subscriber_next_message", [](all_objects& o, auto t) { return o.feed.next_message(std::move(t)); }},
        {"subscriber_ready", [](all_objects& o, auto t) { return o.unconfirmed.ready(std::move(t)); }},
        {"subscriber_ping", [](all_objects& o, auto t) { return o.feed.ping(std::move(t)); }},
        {"monitor_next", [](all_objects& o, auto t) { return o.commands_seen.next(std::move(t)); }},
        {"monitor_ready", [](all_objects& o, auto t) { return o.commands_seen.ready(std::move(t)); }},
        {"find_primary",
         [](all_objects& o, auto t) { return o.watch.find_primary(std::string{"mymaster"}, std::move(t)); }},
        {"find_replicas",
         [](all_objects& o, auto t) { return o.watch.find_replicas(std::string{"mymaster"}, std::move(t)); }},
    };
}

struct each_operation : all_objects, ::testing::WithParamInterface<operation> {
    void start() { GetParam().start(*this, log); }
    /// Until the result waits for the handler's executor: the second allocation is for that.
    void run_until_passed() {
        run_client_until([this] { return log.memory.allocations >= 2; });
    }
    /// Starts the operation on the executor of its handler, where Asio's dispatch() would call that at once.
    void expect_no_call_within(const std::function<void(all_objects&, handler_log&)>& begin) {
        log.executor = loop.get_executor();
        asio::post(loop, [&] {
            begin(*this, log);
            EXPECT_EQ(log.calls, 0);
        });
        run_until_called();
    }
};
INSTANTIATE_TEST_SUITE_P(asio, each_operation, ::testing::ValuesIn(all_operations()),
                         ::testing::PrintToStringParamName());

// --- completion tokens and handlers, lifetime of arguments -----------------------------------------------------------

TEST_P(each_operation, calls_a_move_only_handler_once_and_destroys_it) {
    start();
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_TRUE(log.memory.owner_gone);
    c.close();
    loop.poll();
    mine->restart();
    mine->poll();
    EXPECT_EQ(log.calls, 1);
}

TEST_P(each_operation, can_be_started_later_with_its_own_copy_of_the_arguments) {
    const kept_operation kept = GetParam().keep(*this);
    kept.start(probe{log});
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_TRUE(log.on_executor);
}

// --- executors, outstanding work -------------------------------------------------------------------------------------

TEST_P(each_operation, tells_tokens_the_executor_of_the_client) {
    EXPECT_TRUE(GetParam().keep(*this).executor == loop.get_executor());
}

TEST_P(each_operation, leaves_its_handler_to_the_associated_executor) {
    start();
    run_until_passed();
    EXPECT_EQ(log.calls, 0);
    mine->poll();
    EXPECT_EQ(log.calls, 1);
    EXPECT_TRUE(log.on_executor);
}

TEST_P(each_operation, is_work_for_the_associated_executor_until_it_has_completed) {
    start();  // does not block, although nobody runs the client's loop
    mine->poll();
    EXPECT_EQ(mine->stopped(), log.calls != 0);
    run_until_called();
    EXPECT_TRUE(mine->stopped());
}

// --- allocation ------------------------------------------------------------------------------------------------------

TEST_P(each_operation, uses_the_associated_allocator_and_frees_all_before_the_handler_runs) {
    start();
    EXPECT_GE(log.memory.in_use, 1);
    run_until_called();
    EXPECT_GE(log.memory.allocations, 2);
    EXPECT_EQ(log.blocks_in_use, 0);
}

TEST_P(each_operation, uses_the_allocator_of_a_callback_in_the_same_way) {
    log.executor = loop.get_executor();
    GetParam().call_back(*this, log);
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_TRUE(log.on_executor);
    EXPECT_EQ(log.memory.allocations, 1);
    EXPECT_EQ(log.blocks_in_use, 0);
}

TEST_P(each_operation, does_not_start_if_the_allocator_has_nothing) {
    log.memory.most_allocations = 0;
    EXPECT_THROW(start(), std::bad_alloc);
    log.stop.emit(asio::cancellation_type::terminal);
    mine->restart();
    mine->poll();
    EXPECT_TRUE(mine->stopped());
    EXPECT_EQ(log.calls, 0);
}

TEST_P(each_operation, completes_if_the_allocator_has_nothing_for_the_result) {
    log.memory.most_allocations = 1;
    start();
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_EQ(log.blocks_in_use, 0);
}

TEST_P(each_operation, frees_everything_if_the_executor_is_destroyed_with_the_result) {
    start();
    run_until_passed();
    mine.reset();
    EXPECT_EQ(log.calls, 0);
    EXPECT_TRUE(log.memory.owner_gone);
    EXPECT_EQ(log.memory.in_use, 0);
    log.stop.emit(asio::cancellation_type::terminal);
}

// --- execution of the handler ----------------------------------------------------------------------------------------

TEST_P(each_operation, does_not_complete_within_its_call) {
    expect_no_call_within(GetParam().start);
}

TEST_P(each_operation, does_not_complete_within_its_call_if_it_fails_at_once) {
    c.close();
    watch.close();
    expect_no_call_within(GetParam().start);
}

TEST_P(each_operation, leaves_an_exception_of_its_handler_to_the_associated_executor) {
    log.throws = true;
    start();
    run_until_passed();
    EXPECT_THROW(mine->poll(), std::domain_error);
    EXPECT_EQ(log.calls, 1);
    EXPECT_EQ(log.memory.in_use, 0);
}

// --- cancellation ----------------------------------------------------------------------------------------------------

TEST_P(each_operation, is_cancelled_by_the_associated_slot) {
    start();
    log.stop.emit(asio::cancellation_type::terminal);
    EXPECT_EQ(log.calls, 0);
    run_until_called();
    EXPECT_EQ(log.failure, errc::cancelled);
    EXPECT_TRUE(log.on_executor);
    EXPECT_FALSE(log.slot_in_use);
    EXPECT_EQ(log.blocks_in_use, 0);
}

TEST_P(each_operation, ignores_a_signal_without_a_type_and_clears_the_slot_before_the_handler_runs) {
    start();
    EXPECT_TRUE(log.stop.slot().has_handler());
    log.stop.emit(asio::cancellation_type::none);
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_FALSE(log.slot_in_use);
}

// --- what newer versions of Asio have --------------------------------------------------------------------------------

#if BOOST_VERSION >= 108600
TEST_P(each_operation, accepts_cancel_after) {
    GetParam().start_with_limit(*this, log);
    run_until_called();
    EXPECT_EQ(log.failure, std::nullopt);
    EXPECT_TRUE(log.on_executor);
    EXPECT_EQ(log.blocks_in_use, 0);
}

// Asio leaves it to an operation whether it uses that executor.
TEST_P(each_operation, does_not_use_the_immediate_executor) {
    c.close();
    watch.close();
    expect_no_call_within(GetParam().start_immediate);
}
#endif

}  // namespace
}  // namespace valkeyxx::testing::asio_requirements_test
