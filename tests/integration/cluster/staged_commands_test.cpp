// Commands that callbacks start wait in a queue, without the engine's lock. Nothing of that may show.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/progress.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::staged_commands_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using text = result<std::optional<std::string>>;

class staged_commands : public ::testing::Test {
  protected:
    staged_commands() { nodes().flush_all(); }

    /// Its connections are ready when this returns.
    void connect(const config& settings = config_for(nodes())) { use(std::make_unique<async_cluster>(settings)); }
    void use(std::unique_ptr<async_cluster> made) {
        client_ = std::move(made);
        client_->execute(ping(), asio::use_future).get();
    }
    /// Returns when `what` has run as a callback.
    void in_callback(const std::function<void()>& what) {
        auto done = std::make_shared<std::promise<void>>();
        auto returned = done->get_future();
        client_->execute(get("start"), [&what, done](const text& /*none*/) {
            what();
            done->set_value();
        });
        returned.get();
    }
    /// Starts a command that must be the `nth` one for the key.
    void count(const std::string& key, std::int64_t nth) {
        client_->execute(incr(key), [this, nth](const result<std::int64_t>& n) {
            EXPECT_EQ(n ? *n : -1, nth);
            ++ended_;
        });
    }
    void wait_for(int calls) {
        poll_until("the callbacks", [&] { return ended_ == calls; });
    }

    std::atomic<int> ended_ = 0;
    std::unique_ptr<async_cluster> client_;
};

// More than the queue, the multiplexers and the output buffers have room for, and some too long to be inline.
TEST_F(staged_commands, keep_their_order_at_each_node) {
    connect();
    constexpr int rounds = 300;
    const std::vector<std::string> keys{"a", "b", "c", std::string(60, 'd'), std::string(3000, 'e')};
    in_callback([&] {
        for (int nth = 1; nth <= rounds; ++nth) {
            for (const std::string& key : keys) count(key, nth);
        }
    });
    wait_for(rounds * static_cast<int>(keys.size()));
    EXPECT_EQ(client_->statistics().under_way, 0U);
}

TEST_F(staged_commands, come_before_later_calls_of_any_kind) {
    connect();
    const auto expect_nth = [this](std::int64_t nth, const result<std::int64_t>& n) {
        EXPECT_EQ(n ? *n : -1, nth);
        ++ended_;
    };
    in_callback([&] {
        count("n", 1);
        client_->execute(incr("n").within(stretched(10s)), [=](const result<std::int64_t>& n) { expect_nth(2, n); });
        count("n", 3);
        pipeline batch;
        const auto piped = batch.add(incr("n"));
        client_->execute(batch, [=](const pipeline_result& all) { expect_nth(4, all[piped]); });
        count("n", 5);
        std::thread{[&] { count("n", 6); }}.join();
        count("n", 7);
    });
    wait_for(7);
}

// The first callback waits for the second, so each runs on a thread of its own. "a" and "b" are on different nodes.
TEST_F(staged_commands, keep_their_order_between_callbacks_on_two_threads) {
    asio::io_context loop;
    auto busy = asio::make_work_guard(loop);
    const std::jthread one{[&] { loop.run(); }};
    const std::jthread other{[&] { loop.run(); }};
    config settings = config_for(nodes());
    settings.command_timeout = settings.connect_timeout = 10min;  // no thread reads replies before the last turn
    use(std::make_unique<async_cluster>(loop, settings));

    std::atomic<int> turn = 0;
    constexpr int turns = 200;
    const auto take_turns = [&](int first) {
        for (int mine = first; mine <= turns; mine += 2) {
            for (int seen = turn; seen != mine; seen = turn) turn.wait(seen);
            count("n", mine);
            ++turn;
            turn.notify_all();
        }
    };
    std::promise<void> running;
    client_->execute(get("a"), [&](const text& /*none*/) {
        running.set_value();
        take_turns(2);
    });
    running.get_future().get();
    client_->execute(get("b"), [&](const text& /*none*/) {
        turn = 1;
        take_turns(1);
    });
    poll_until_count("the turns", turns, [&] { return turn.load(); });
    wait_for(turns);
    client_.reset();
    busy.reset();
}

TEST_F(staged_commands, count_in_the_statistics_at_once) {
    connect();
    in_callback([&] {
        const stats before = client_->statistics();
        count("n", 1);
        count("n", 2);
        const stats after = client_->statistics();
        EXPECT_EQ(after.commands - before.commands, 2U);
        EXPECT_EQ(after.under_way, 2U);
    });
    wait_for(2);
}

TEST_F(staged_commands, obey_the_limits_exactly) {
    for (const bool of_shard : {false, true}) {
        config settings = config_for(nodes());
        settings.max_in_flight_per_shard = 10;
        if (!of_shard) settings.max_in_flight = 10;
        connect(settings);
        ended_ = 0;
        in_callback([&] {
            for (int i = 0; i < 30; ++i) {
                client_->execute(get(of_shard || i % 2 == 0 ? "a" : "b"), [this, i](const text& r) {
                    EXPECT_EQ(r.has_value(), i < 10) << i;
                    EXPECT_TRUE(r || r.error() == errc::queue_full) << i;
                    ++ended_;
                });
            }
        });
        wait_for(30);
    }
}

TEST_F(staged_commands, time_out) {
    config settings = with_usual_timers(config_for(nodes()));
    settings.command_timeout = stretched(500ms);
    connect(settings);
    nodes().node_serving(key_slot("k")).admin()({"CLIENT", "PAUSE", "600000", "WRITE"});
    in_callback([&] {
        for (int i = 0; i < 3; ++i) {
            client_->execute(incr("k"), [this](const result<std::int64_t>& n) {
                EXPECT_TRUE(!n && n.error() == errc::timed_out);
                ++ended_;
            });
        }
    });
    wait_for(3);
    client_.reset();
    nodes().node_serving(key_slot("k")).admin()({"CLIENT", "UNPAUSE"});
}

TEST_F(staged_commands, end_before_close_returns) {
    for (const bool destroys : {false, true}) {
        connect();
        ended_ = 0;
        in_callback([&] {
            for (int i = 0; i < 5; ++i) {
                client_->execute(incr("n"), [this](const result<std::int64_t>& n) {
                    EXPECT_TRUE(!n && n.error() == errc::client_closed && n.error().executed() == executed::no);
                    ++ended_;
                });
            }
            destroys ? client_.reset() : client_->close();
            EXPECT_EQ(ended_, 5);
        });
    }
}

TEST_F(staged_commands, stay_with_the_parent_of_a_fork) {
    connect();
    in_callback([&] {
        count("n", 1);
        EXPECT_EQ(in_child([&] {
                      bool refused = false;
                      client_->execute(incr("n"), [&](const result<std::int64_t>& n) {
                          refused = !n && n.error() == errc::after_fork;
                      });
                      expect(refused, "the call of the child was not refused at once");
                      expect(ended_ == 0, "a callback of the parent ran");
                  }),
                  "");
        count("n", 2);
    });
    wait_for(2);
}

// Results share the memory of their strings: see spare_text.hpp.
TEST_F(staged_commands, leave_a_string_alone_while_its_callback_closes_the_client) {
    connect();
    const std::string first(40, '1');
    const std::string second(40, '2');
    client_->execute(mset({{"{k}1", first}, {"{k}2", second}}), asio::use_future).get();
    in_callback([&] {  // so that both leave in one write, and their replies arrive together
        client_->execute(get("{k}1"), [&](const text& r) {
            client_->close();
            EXPECT_EQ(r.value(), first);
            ++ended_;
        });
        client_->execute(get("{k}2"), [&](const text& r) {
            EXPECT_EQ(r ? *r : std::nullopt, second);
            ++ended_;
        });
    });
    wait_for(2);
}

}  // namespace
}  // namespace valkeyxx::testing::staged_commands_test
