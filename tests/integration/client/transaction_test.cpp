// Transactions: on a cluster that changes under them, and on one server.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/sent_calls.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/thrown.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::transaction_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct transactions : replicated_cluster_test {};

INSTANTIATE_TEST_SUITE_P(resp, transactions, ::testing::Values(2, 3));

TEST_P(transactions, give_each_command_its_own_typed_result) {
    cluster c{settings};
    transaction t;
    const auto stored = t.add(set("{k}1", "ada"));
    const auto count = t.add(incrby("{k}2", 5));
    const auto name = t.add(get("{k}1"));
    const auto none = t.add(get("{k}3"));
    const auto pairs = t.add(hset("{k}h", {{"a", "1"}, {"b", "2"}}));
    const auto all = t.add(hgetall("{k}h"));
    const auto done = c.execute(t);
    ASSERT_EQ(done.size(), 6U);
    EXPECT_TRUE(done.ok());
    EXPECT_TRUE(done[stored].has_value());
    EXPECT_EQ(done[count].value(), 5);
    EXPECT_EQ(done[name].value(), "ada");
    EXPECT_EQ(done[none].value(), std::nullopt);
    EXPECT_EQ(done[pairs].value(), 2);
    EXPECT_EQ(done[all].value().at("b"), "2");
    // A value: it runs as often as one likes.
    EXPECT_EQ(c.execute(t)[count].value(), 10);
}

TEST_P(transactions, run_without_commands_and_without_keys) {
    cluster c{settings};
    EXPECT_EQ(c.execute(transaction{}).size(), 0U);
    transaction t;
    const auto said = t.add(echo("hello"));
    EXPECT_EQ(c.execute(t)[said].value(), "hello");
}

// Servers refuse them, and with them the whole transaction.
TEST_P(transactions, leave_out_commands_for_any_number_of_keys_that_have_none) {
    cluster c{settings};
    const std::vector<std::string> none;
    transaction t;
    const auto deleted = t.add(del(none));
    const auto stored = t.add(set("{k}1", "ada"));
    const auto found = t.add(mget(none));
    const auto name = t.add(get("{k}1"));
    const auto done = c.execute(t);
    ASSERT_EQ(done.size(), 4U);
    EXPECT_EQ(done[deleted].value(), 0);
    EXPECT_TRUE(done[stored].value());
    EXPECT_TRUE(done[found].value().empty());
    EXPECT_EQ(done[name].value(), "ada");
    transaction empty;
    const auto only = empty.add(del(none));
    EXPECT_EQ(c.execute(empty)[only].value(), 0);
}

TEST_P(transactions, keep_the_results_of_the_others_when_one_command_fails) {
    cluster c{settings};
    c.execute(set("{k}text", "not a number"));
    transaction t;
    const auto before = t.add(incr("{k}n"));
    const auto wrong = t.add(incr("{k}text"));
    const auto after = t.add(incr("{k}n"));
    const auto done = c.execute(t);
    EXPECT_EQ(done[before].value(), 1);
    EXPECT_EQ(done[after].value(), 2);
    ASSERT_FALSE(done[wrong].has_value());
    EXPECT_EQ(done[wrong].error().which(), errc::server_error);
    EXPECT_EQ(done[wrong].error().command(), "INCR");
    EXPECT_EQ(done[wrong].error().executed(), executed::yes);
}

TEST_P(transactions, run_nothing_when_the_server_refuses_a_command) {
    cluster c{settings};
    transaction t;
    t.add(set("{k}1", "x"));
    t.add(raw("GET", "{k}1", "one too many"));
    const auto done = c.try_execute(t);
    ASSERT_FALSE(done.has_value());
    EXPECT_EQ(done.error().which(), errc::server_error);
    EXPECT_NE(done.error().text().find("wrong number of arguments"), std::string::npos) << done.error().message();
    EXPECT_EQ(done.error().command(), "EXEC");
    EXPECT_EQ(done.error().executed(), executed::no);
    EXPECT_EQ(c.execute(get("{k}1")), std::nullopt);
    // The connection is as it was.
    EXPECT_TRUE(c.execute(set("{k}1", "y")));
}

TEST_P(transactions, refuse_before_sending_what_no_node_can_run) {
    cluster c{settings};
    c.connect();
    transaction t;
    t.add(set("a", "1"));
    t.add(set("b", "2"));
    const auto crossed = c.try_execute(t);
    ASSERT_FALSE(crossed.has_value());
    EXPECT_EQ(crossed.error().which(), errc::cross_slot);
    EXPECT_NE(crossed.error().text().find("3300"), std::string::npos) << crossed.error().message();

    transaction whole;
    whole.add(set("a", "1"));
    whole.add(dbsize());
    EXPECT_EQ(c.try_execute(whole).error().which(), errc::invalid_argument);
    EXPECT_EQ(c.execute(exists("a")), 0);

    EXPECT_EQ(thrown_by([&] { return whole.add(raw("WATCH", "a")); }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return whole.add(raw("SUBSCRIBE", "a")); }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return whole.add(raw("MULTI")); }), errc::invalid_argument);
}

TEST_P(transactions, go_where_their_slot_has_moved) {
    settings = with_usual_timers(settings);
    settings.auto_refresh = false;  // it learns of the move from MOVED
    cluster c{settings};
    const std::string key = "moves";
    const auto slot = key_slot(key);
    c.execute(set(key, "0"));
    valkey_server& home = nodes().node_serving(slot);
    nodes().move_slot(slot, other_primary(nodes(), slot));
    transaction t;
    const auto first = t.add(incr(key));
    const auto second = t.add(incr(key));
    const auto done = c.execute(t);
    EXPECT_EQ(done[first].value(), 1);
    EXPECT_EQ(done[second].value(), 2);
    EXPECT_EQ(seen->redirects().size(), 1U);
    nodes().move_slot(slot, home);
}

TEST_P(transactions, follow_ask_with_all_their_commands) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    const std::string key = "asked";
    const auto slot = key_slot(key);
    c.execute(set(key, "0"));
    valkey_server& home = nodes().node_serving(slot);
    valkey_server& next = other_primary(nodes(), slot);
    nodes().begin_migration(slot, next);
    nodes().migrate_keys(slot, next);
    transaction t;
    const auto first = t.add(incr(key));
    const auto second = t.add(incr(key));
    const auto third = t.add(get(key));
    const auto done = c.execute(t);
    EXPECT_EQ(done[first].value(), 1);
    EXPECT_EQ(done[second].value(), 2);
    EXPECT_EQ(done[third].value(), "2");
    ASSERT_EQ(seen->redirects().size(), 1U);
    EXPECT_EQ(seen->redirects()[0].kind, observer::redirect_kind::ask);
    nodes().finish_migration(slot, next);
    nodes().move_slot(slot, home);
}

TEST_P(transactions, wait_for_a_migration_that_has_split_their_keys) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    const auto slot = key_slot("{half}");
    c.execute(set("{half}1", "1"));
    c.execute(set("{half}2", "2"));
    valkey_server& home = nodes().node_serving(slot);
    valkey_server& next = other_primary(nodes(), slot);
    nodes().begin_migration(slot, next);
    ASSERT_EQ(nodes().migrate_keys(slot, next, 1), 1);
    auto done = std::async(std::launch::async, [&] {
        transaction t;
        const auto one = t.add(incr("{half}1"));
        const auto two = t.add(incr("{half}2"));
        const auto both = c.execute(t);
        return std::pair{both[one].value(), both[two].value()};
    });
    poll_until("the transaction is tried again",
               [&] { return !seen->retries().empty() || seen->redirects().size() > 2; });
    nodes().migrate_keys(slot, next);
    nodes().finish_migration(slot, next);
    EXPECT_EQ(done.get(), std::pair(std::int64_t{2}, std::int64_t{3}));
    nodes().move_slot(slot, home);
}

// Each adds one to both of two keys, which must never be seen apart.
TEST_P(transactions, are_never_seen_half_done) {
    cluster c{settings};
    c.execute(set("{t}a", "0"));
    c.execute(set("{t}b", "0"));
    std::atomic<bool> stop{false};
    std::atomic<int> ran{0};
    std::vector<std::thread> writers;
    for (int i = 0; i < 3; ++i) {
        writers.emplace_back([&] {
            transaction t;
            const auto a = t.add(incr("{t}a"));
            const auto b = t.add(incr("{t}b"));
            while (!stop) {
                const auto done = c.execute(t);
                EXPECT_EQ(done[a].value(), done[b].value());
                ++ran;
            }
        });
    }
    for (int i = 0; i < 200; ++i) {
        const auto both = c.execute(mget("{t}a", "{t}b"));
        EXPECT_EQ(both[0], both[1]);
    }
    poll_until("enough have run", [&] { return ran > 300; });
    stop = true;
    for (auto& t : writers) t.join();
    EXPECT_EQ(c.execute(get("{t}a")), std::to_string(ran));
}

TEST_P(transactions, may_have_run_when_the_reply_to_exec_is_lost) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    const std::string key = key_served_by(nodes(), nodes().primary(0), "lost");
    transaction t;
    t.add(incr(key));
    static_cast<void>(c.execute(t));  // of a connection's first one MULTI is sent alone
    valkey_server& primary = nodes().primary(0);
    primary.pause();
    auto lost = std::async(std::launch::async, [&] { return c.try_execute(t); });
    wait_until_sent(c);
    primary.kill9();
    const auto done = lost.get();
    ASSERT_FALSE(done.has_value());
    EXPECT_TRUE(done.error().may_have_run()) << done.error().message();
    nodes().wait_ok();
    nodes().heal();
}

TEST_P(transactions, run_by_callbacks_futures_and_coroutines) {
    async_cluster c{settings};
    transaction t;
    const auto n = t.add(incr("{a}n"));
    const auto m = t.add(incr("{a}m"));

    std::promise<std::int64_t> called;
    c.execute(t, [&](result<pipeline_result> done) { called.set_value((*done)[n].value()); });
    EXPECT_EQ(called.get_future().get(), 1);
    EXPECT_EQ(c.execute(t, asio::use_future).get()[m].value(), 2);
    EXPECT_EQ((*c.try_execute(t, asio::use_future).get())[m].value(), 3);

    asio::io_context loop;
    std::int64_t got = 0;
    asio::co_spawn(
        loop,
        [&]() -> asio::awaitable<void> {
            async_cluster mine{loop, settings};
            auto done = co_await mine.execute(t, asio::use_awaitable);
            got = done[n].value();
        },
        [](std::exception_ptr e) {
            if (e) std::rethrow_exception(e);
        });
    loop.run();
    EXPECT_EQ(got, 4);

    transaction crossed;
    crossed.add(set("a", "1"));
    crossed.add(set("b", "1"));
    EXPECT_TRUE(brings(c.execute(crossed, asio::use_future), errc::cross_slot));
    EXPECT_EQ(c.try_execute(crossed, asio::use_future).get().error().which(), errc::cross_slot);
}

TEST_P(transactions, on_one_server_have_keys_of_any_slots) {
    config single = config_to(server().port());
    single.protocol = GetParam();
    client c{single};
    c.execute(flushall());
    transaction t;
    t.add(set("a", "1"));
    t.add(set("b", "2"));
    const auto size = t.add(dbsize());
    EXPECT_EQ(c.execute(t)[size].value(), 2);
}

}  // namespace
}  // namespace valkeyxx::testing::transaction_test
