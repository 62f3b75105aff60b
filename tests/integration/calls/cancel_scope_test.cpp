// Synchronous calls end when their scope is cancelled, although their deadlines are an hour away.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "integration/testing/deployments.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/command_stream.hpp>

namespace valkeyxx::testing::cancel_scope_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

// Stops a call that has asked several times, and therefore waits.
struct while_waiting {
    [[nodiscard]] bool stop_requested() const noexcept { return ++asked > 5; }

    mutable int asked = 0;
};

template <class Stop>
error failure_of(const Stop& stop, const std::function<void()>& call) {
    const cancel_scope scope{stop};
    try {
        call();
    } catch (const exception& failure) {
        return failure.error();
    }
    return error{errc::server_error, "the call has succeeded"};
}

struct cancelling : ::testing::Test {
    std::vector<std::function<void()>> each_kind_of_call() {
        return {
            [&] { c.execute(incr("n")); },
            [&] { c.execute(incr("n").exactly_once()); },
            [&] { c.execute(incr("n").confirmed_by(1)); },
            [&] { c.execute(blpop("jobs", 0s)); },
            [&] { c.execute(incr("n"), blpop("jobs", 0s)); },
            [&] { c.execute_each(dbsize(), on_all_nodes()).at(0).reply.value(); },
            [&] { c.new_session().execute(incr("n")); },
            [&] { static_cast<void>(optimistic(c, {"n"}, [](session&, transaction& t) { t.add(incr("n")); })); },
            [&] {
                transaction t;
                t.add(incr("n"));
                static_cast<void>(c.execute(t));
            },
            [&] {
                execute_stream(
                    c, [] { return std::optional{incr("n")}; },
                    [](std::size_t, const result<std::int64_t>& r) { EXPECT_FALSE(r); });
            },
            [&] { static_cast<void>(valkeyxx::scan(c).begin()); },
            [&] { c.subscriber().next(); },
            [&] {
                subscriber feed = c.subscriber();
                feed.subscribe("news");
                feed.ready(1h).value();
            },
            [&] { client{url}.connect(); },
        };
    }
    void await_blocked(int clients) {
        const std::string line = "\nblocked_clients:" + std::to_string(clients);
        poll_until(line, [&] { return c.execute<std::string>("INFO", "clients").find(line) != std::string::npos; });
    }

    local_server& server = fresh<local_server>();
    std::string url = server.url("command_timeout=3600s&connect_timeout=3600s&suspect_after=3600s");
    client c{url};
    cancel_source stop;
};

TEST_F(cancelling, ends_each_kind_of_call_while_the_server_hangs) {
    c.connect();
    server.hang_primary("n");  // The pops are not sent, since their connections do not become ready.
    int kind = 0;
    for (const auto& call : each_kind_of_call()) {
        const error why = failure_of(while_waiting{}, call);
        EXPECT_EQ(why.which(), errc::cancelled) << kind << ": " << why;
        if (kind++ == 0) {
            EXPECT_TRUE(why.may_have_run());
        }
    }
    server.heal();
    EXPECT_EQ(c.execute(echo("its own reply")), "its own reply");
}

TEST_F(cancelling, lets_no_later_call_be_sent) {
    stop.cancel();
    for (const auto& call : each_kind_of_call()) {
        const error why = failure_of(stop, call);
        EXPECT_EQ(why.which(), errc::cancelled) << why;
        EXPECT_EQ(why.executed(), executed::no);
    }
    EXPECT_EQ(c.execute(get("n")), std::nullopt);
}

TEST_F(cancelling, leaves_the_next_element_to_a_thread_that_still_waits) {
    auto stopped =
        std::async(std::launch::async, [&] { return failure_of(stop, [&] { c.execute(blpop("jobs", 0s)); }); });
    await_blocked(1);
    auto other = std::async(std::launch::async, [&] { return c.execute(blpop("jobs", 0s)); });
    await_blocked(2);
    stop.cancel();
    EXPECT_EQ(stopped.get().which(), errc::cancelled);
    await_blocked(1);
    c.execute(rpush("jobs", "wash"));
    EXPECT_EQ(other.get().value().element, "wash");
}

TEST_F(cancelling, works_while_other_threads_keep_the_client_busy) {
    std::vector<std::future<void>> others(4);
    for (auto& other : others) {
        other = std::async(std::launch::async, [&] {
            for (int i = 0; !stop.cancelled(); ++i) ASSERT_EQ(c.execute(echo(std::to_string(i))), std::to_string(i));
        });
    }
    for (int i = 0; i < 10; ++i) {
        EXPECT_EQ(failure_of(while_waiting{}, [&] { c.execute(blpop("jobs", 0s)); }).which(), errc::cancelled);
    }
    stop.cancel();
    for (auto& other : others) other.get();
}

TEST_F(cancelling, leaves_a_scan_and_a_subscriber_usable) {
    subscriber feed = c.subscriber({.events = false});
    feed.subscribe("news");
    feed.ready(1h).value();
    c.execute(set("k", 1), publish("news", "kept"));
    stop.cancel();
    EXPECT_EQ(failure_of(stop, [&] { feed.next(); }).which(), errc::cancelled);
    EXPECT_EQ(feed.next().payload, "kept");

    auto keys = valkeyxx::scan(c);
    server.hang_primary("k");
    EXPECT_EQ(failure_of(while_waiting{}, [&] { static_cast<void>(keys.begin()); }).which(), errc::cancelled);
    server.heal();
    EXPECT_EQ(*keys.begin(), "k");
}

TEST_F(cancelling, by_an_outer_scope_stops_at_a_shield) {
    const cancel_scope outer{stop};
    const cancel_scope inner{cancel_source{}};
    EXPECT_EQ(c.try_execute(blpop("jobs", 0s).within(100ms)).error().which(), errc::timed_out);
    stop.cancel();
    {
        const cancel_shield shield;
        EXPECT_EQ(c.execute(incr("n")), 1);
    }
    EXPECT_TRUE(this_thread_cancelled());
    EXPECT_EQ(c.try_execute(incr("n")).error().which(), errc::cancelled);
}

#ifdef __cpp_lib_jthread
TEST_F(cancelling, by_the_destructor_of_a_jthread) {
    std::optional<errc> why;
    {
        const std::jthread worker{[&](const std::stop_token& token) {
            why = failure_of(token, [&] { c.execute(blpop("jobs", 0s)); }).which();
        }};
        await_blocked(1);
    }
    EXPECT_EQ(why, errc::cancelled);
}
#endif

}  // namespace
}  // namespace valkeyxx::testing::cancel_scope_test
