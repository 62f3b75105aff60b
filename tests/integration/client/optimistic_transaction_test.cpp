// Transactions that read first, decide, and begin again if somebody else was faster.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/asio/optimistic.hpp>
#include <valkeyxx/script.hpp>

namespace valkeyxx::testing::optimistic_transaction_test {
namespace {

using namespace commands;
namespace asio = boost::asio;

struct optimistic_transactions : replicated_cluster_test {};

INSTANTIATE_TEST_SUITE_P(resp, optimistic_transactions, ::testing::Values(2, 3));

// Everybody adds one to what was read. Whoever lost an update would show in the sum.
TEST_P(optimistic_transactions, begun_again_after_conflicts_lose_no_update) {
    cluster c{settings};
    std::vector<std::thread> threads;
    std::atomic<int> calls{0};
    for (int i = 0; i < 4; ++i) {
        threads.emplace_back([&] {
            for (int n = 0; n < 25; ++n) {
                const auto done = try_optimistic(c, {"sum"}, [&](session& s, transaction& t) {
                    ++calls;
                    const auto now = s.execute(get("sum").as<std::optional<std::int64_t>>()).value_or(0);
                    t.add(set("sum", std::to_string(now + 1)));
                });
                EXPECT_TRUE(done.has_value()) << done.error().message();
            }
        });
    }
    for (auto& t : threads) t.join();
    EXPECT_EQ(c.execute(get("sum")), "100");
    EXPECT_GT(calls, 100);  // there were conflicts
}

// The client does not know what a script does, but a conflict leaves nothing uncertain.
TEST_P(optimistic_transactions, are_begun_again_if_a_script_has_read) {
    cluster c{settings};
    const script now{"return redis.call('GET', KEYS[1])"};
    c.execute(set("scripted", "1"));
    int calls = 0;
    const auto done = try_optimistic(c, {"scripted"}, [&](session& s, transaction& t) {
        const auto n = s.execute(now.call<std::int64_t>({"scripted"}));
        if (++calls == 1) c.execute(set("scripted", "5"));
        t.add(set("scripted", std::to_string(n + 1)));
    });
    ASSERT_TRUE(done.has_value()) << done.error().message();
    EXPECT_EQ(calls, 2);
    EXPECT_EQ(c.execute(get("scripted")), "6");
}

// Moves the money between the two reads of the first attempt, which therefore sees none.
struct transfer {
    explicit transfer(const config& settings) : other{settings} {
        other.execute(mset({{"{ada}cash", "0"}, {"{ada}savings", "100"}}));
    }
    void between_reads() {
        if (++attempts == 1) other.execute(mset({{"{ada}cash", "100"}, {"{ada}savings", "0"}}));
    }
    void decide(int total, int how) {
        seen = total;
        if (total == 0 && how == 1) throw std::runtime_error{"no money"};
        if (total == 0 && how == 2) throw exception{error{errc::invalid_argument, "no money"}};
    }

    cluster other;
    const std::vector<std::string> keys{"{ada}cash", "{ada}savings"};
    int attempts = 0;
    int seen = -1;
};

TEST_P(optimistic_transactions, that_write_nothing_or_throw_are_begun_again_after_inconsistent_reads) {
    cluster c{settings};
    for (const int how : {0, 1, 2}) {
        transfer money{settings};
        const auto done = optimistic(c, money.keys, [&](session& s, transaction&) {
            const int cash = s.execute(get("{ada}cash").as<int>());
            money.between_reads();
            money.decide(cash + s.execute(get("{ada}savings").as<int>()), how);
        });
        EXPECT_EQ(done.size(), 0U);
        EXPECT_EQ(money.attempts, 2) << how;
        EXPECT_EQ(money.seen, 100) << how;
    }
}

TEST_P(optimistic_transactions, in_coroutines_are_begun_again_after_inconsistent_reads) {
    async_cluster c{settings};
    for (const int how : {0, 1, 2}) {
        transfer money{settings};
        const auto build = [&](async_session& s, transaction&) -> asio::awaitable<void> {
            const int cash = co_await s.execute(get("{ada}cash").as<int>(), asio::use_awaitable);
            money.between_reads();
            const int savings = co_await s.execute(get("{ada}savings").as<int>(), asio::use_awaitable);
            money.decide(cash + savings, how);
        };
        const auto give_up = [](async_session&, transaction&) -> asio::awaitable<void> {
            throw std::runtime_error{"mine"};
            co_return;
        };
        asio::io_context loop;
        auto running = asio::co_spawn(loop, optimistic(c, money.keys, build), asio::use_future);
        loop.run();
        EXPECT_EQ(running.get().size(), 0U);
        EXPECT_EQ(money.seen, 100) << how;
        auto throwing = asio::co_spawn(loop, optimistic(c, money.keys, give_up), asio::use_future);
        loop.restart();
        loop.run();
        EXPECT_THROW(static_cast<void>(throwing.get()), std::runtime_error);
    }
}

TEST_P(optimistic_transactions, that_write_only_in_the_session_are_not_repeated_for_their_own_conflict) {
    cluster c{settings};
    c.execute(del("own"));
    const auto done = try_optimistic(c, {"own"}, [](session& s, transaction&) { s.execute(incr("own")); });
    EXPECT_EQ(done.error(), errc::transaction_conflict);
    EXPECT_TRUE(done.error().may_have_run());
    EXPECT_EQ(c.execute(get("own")), "1");
    const auto writes_and_throws = [](session& s, transaction&) {
        s.execute(incr("own"));
        throw std::runtime_error{"mine"};
    };
    EXPECT_THROW(static_cast<void>(try_optimistic(c, {"own"}, writes_and_throws)), std::runtime_error);
}

TEST_P(optimistic_transactions, do_not_run_what_a_function_has_queued_before_it_throws) {
    cluster c{settings};
    const auto build = [](session& s, transaction&) {
        s.execute(raw("MULTI"));
        s.execute(raw("SET", "queued", "1"));
        throw std::runtime_error{"mine"};
    };
    EXPECT_THROW(static_cast<void>(optimistic(c, {"queued"}, build)), std::runtime_error);
    EXPECT_EQ(c.execute(get("queued")), std::nullopt);
}

TEST_P(optimistic_transactions, begun_again_follow_their_slot) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    const std::string key = "followed";
    const auto slot = key_slot(key);
    c.execute(set(key, "1"));
    valkey_server& home = nodes().node_serving(slot);
    int calls = 0;
    const auto done = optimistic(c, {key}, [&](session& s, transaction& t) {
        EXPECT_EQ(s.execute(get(key)), "1");
        if (++calls == 1) nodes().move_slot(slot, other_primary(nodes(), slot));
        t.add(incr(key));
    });
    EXPECT_EQ(done.size(), 1U);
    EXPECT_EQ(calls, 2);
    EXPECT_EQ(c.execute(get(key)), "2");
    nodes().move_slot(slot, home);
}

// A migration that has moved one of the keys {split}1 and {split}2, and stands still until finish().
class split_keys {
  public:
    split_keys(valkey_cluster& nodes, const config& settings)
        : nodes_{nodes}, home_{nodes.node_serving(slot_)}, to_{other_primary(nodes, slot_)} {
        cluster{settings}.execute(raw("MSET", "{split}1", "0", "{split}2", "0"));
        nodes_.begin_migration(slot_, to_);
        nodes_.migrate_keys(slot_, to_, 1);
    }
    void finish() {
        nodes_.migrate_keys(slot_, to_);
        nodes_.finish_migration(slot_, to_);
    }
    void move_back() { nodes_.move_slot(slot_, home_); }

    static void change_both(transaction& t) {
        t.add(incr("{split}1"));
        t.add(incr("{split}2"));
    }

  private:
    std::uint16_t slot_ = key_slot("split");
    valkey_cluster& nodes_;
    valkey_server& home_;
    valkey_server& to_;
};

TEST_P(optimistic_transactions, wait_out_a_migration_without_using_their_tries) {
    settings = with_usual_timers(settings);
    settings.command_timeout = std::chrono::minutes{1};
    cluster c{settings};
    for (const char* const watched : {"{split}1", "{split}2"}) {  // one is at each node
        split_keys migration{nodes(), settings};
        int calls = 0;
        const auto build = [&](session&, transaction& t) {
            if (++calls == 4) migration.finish();
            split_keys::change_both(t);
        };
        const auto done = try_optimistic(c, {watched}, build, {.tries = 2});
        ASSERT_TRUE(done) << done.error().message();
        EXPECT_GE(calls, 4);
        EXPECT_EQ(c.execute(get("{split}1")), "1");
        EXPECT_EQ(c.execute(get("{split}2")), "1");
        migration.move_back();
    }
}

TEST_P(optimistic_transactions, in_coroutines_wait_out_a_migration_without_using_their_tries) {
    settings = with_usual_timers(settings);
    settings.command_timeout = std::chrono::minutes{1};
    split_keys migration{nodes(), settings};
    async_cluster c{settings};
    int calls = 0;
    const auto build = [&](async_session&, transaction& t) -> asio::awaitable<void> {
        if (++calls == 4) migration.finish();
        split_keys::change_both(t);
        co_return;
    };
    asio::io_context loop;
    auto running = asio::co_spawn(loop, optimistic(c, {"{split}1"}, build, {.tries = 2}), asio::use_future);
    loop.run();
    EXPECT_EQ(running.get().size(), 2U);
    EXPECT_GE(calls, 4);
    EXPECT_EQ(c.execute(get("{split}2"), asio::use_future).get(), "1");
    migration.move_back();
}

TEST_P(optimistic_transactions, time_out_in_a_migration_that_does_not_end) {
    settings = with_usual_timers(settings);
    split_keys migration{nodes(), settings};
    settings.command_timeout = std::chrono::milliseconds{300};
    cluster c{settings};
    poll_until("the topology", [&] { return c.try_execute(ping()).has_value(); });
    const auto done =
        try_optimistic(c, {"{split}1"}, [](session&, transaction& t) { split_keys::change_both(t); }, {.tries = 1});
    migration.finish();
    migration.move_back();
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error(), errc::timed_out) << done.error().message();
}

TEST_P(optimistic_transactions, wait_out_a_primary_that_lacks_replicas) {
    settings = with_usual_timers(settings);
    settings.command_timeout = std::chrono::minutes{1};
    cluster c{settings};
    auto primary = nodes().node_serving(key_slot("lonely")).admin();
    int calls = 0;
    const auto build = [&](session&, transaction& t) {
        primary({"CONFIG", "SET", "min-replicas-to-write", ++calls < 4 ? "5" : "0"});
        t.add(incr("lonely"));
    };
    const auto done = try_optimistic(c, {"lonely"}, build, {.tries = 1});
    primary({"CONFIG", "SET", "min-replicas-to-write", "0"});
    ASSERT_TRUE(done) << done.error().message();
    EXPECT_EQ(c.execute(get("lonely")), "1");
}

TEST_P(optimistic_transactions, are_not_begun_again_for_ever_nor_for_every_reason) {
    cluster c{settings};
    int calls = 0;
    const auto disturbed = try_optimistic(c, {"d"},
                                          [&](session&, transaction& t) {
                                              ++calls;
                                              c.execute(incr("d"));
                                              t.add(incr("d"));
                                          },
                                          {.tries = 3});
    ASSERT_FALSE(disturbed.has_value());
    EXPECT_EQ(disturbed.error().which(), errc::transaction_conflict);
    EXPECT_EQ(calls, 3);

    calls = 0;
    EXPECT_EQ(try_optimistic(c, {"d"}, [&](session& s, transaction&) { ++calls, s.execute(lpush("d", "x")); })
                  .error()
                  .server_code(),
              "WRONGTYPE");
    EXPECT_EQ(calls, 1);
    EXPECT_THROW(
        static_cast<void>(optimistic(c, {"d"}, [](session&, transaction&) { throw std::runtime_error{"mine"}; })),
        std::runtime_error);
    EXPECT_EQ(optimistic(c, {"d"}, [](session&, transaction&) {}).size(), 0U);
    EXPECT_EQ(try_optimistic(c, {"a", "b"}, [](session&, transaction&) {}).error().which(), errc::cross_slot);
    // Another node has what else is read or written.
    const std::string far = key_served_by(nodes(), other_primary(nodes(), key_slot("d")), "far:");
    for (const bool reads : {true, false}) {
        calls = 0;
        const auto spread = try_optimistic(c, {"d"}, [&](session& s, transaction& t) {
            ++calls;
            if (reads) s.execute(get(far));
            t.add(incr(far));
        });
        ASSERT_FALSE(spread);
        EXPECT_EQ(spread.error(), errc::cross_slot) << spread.error().message();
        EXPECT_EQ(calls, 1);
    }
}

TEST_P(optimistic_transactions, begun_again_in_coroutines_lose_no_update) {
    asio::io_context loop;
    async_cluster c{loop, settings};
    const auto build = [](async_session& s, transaction& t) -> asio::awaitable<void> {
        auto read = get("sum").as<std::optional<std::int64_t>>();
        const auto now = co_await s.execute(std::move(read), asio::use_awaitable);
        t.add(set("sum", std::to_string(now.value_or(0) + 1)));
    };
    int left = 4;
    for (int i = 0; i < 4; ++i) {
        asio::co_spawn(
            loop,
            [&]() -> asio::awaitable<void> {
                for (int n = 0; n < 10; ++n) {
                    std::vector<std::string> keys{"sum"};
                    auto run = optimistic(c, std::move(keys), build);
                    static_cast<void>(co_await std::move(run));
                }
                if (--left == 0) c.close();
            },
            [](std::exception_ptr e) {
                if (e) std::rethrow_exception(e);
            });
    }
    loop.run();
    EXPECT_EQ(left, 0);
    cluster reader{settings};
    EXPECT_EQ(reader.execute(get("sum")), "40");
}

}  // namespace
}  // namespace valkeyxx::testing::optimistic_transaction_test
