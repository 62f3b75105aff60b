// Metrics and logs say of commands and errors what their callers have seen, and no secrets.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/observability_world.hpp"
#include "support/latch.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::observability_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

// As metrics call it, from what a caller knows.
std::string kind_of(const error& why) {
    std::string kind{to_string(why.which())};
    if (why == errc::server_error) kind.append(":").append(why.server_code());
    return kind;
}

/// What callers got.
class account {
  public:
    template <class R>
    void enter(const result<R>& r) {
        const std::lock_guard lock{mutex_};
        ++started_;
        if (r) return;
        ++errors_[kind_of(r.error())];
        if (r.error().may_have_run() && r.error().command() != "GET") ++may_have_run_;
    }
    std::uint64_t started() const {
        const std::lock_guard lock{mutex_};
        return started_;
    }
    /// That the metrics say the same.
    void expect_same(const exposition_parser& seen) const {
        const std::lock_guard lock{mutex_};
        std::map<std::string, std::uint64_t> told;
        for (const auto& kind : seen.values_of("valkeyxx_errors_total", "kind")) {
            const auto count = static_cast<std::uint64_t>(seen.sum("valkeyxx_errors_total", {{"kind", kind}}));
            if (count != 0) told[kind] = count;
        }
        EXPECT_EQ(told, errors_);
        EXPECT_EQ(seen.sum("valkeyxx_errors_may_have_run_total"), static_cast<double>(may_have_run_));
    }

  private:
    mutable std::mutex mutex_;
    std::uint64_t started_ = 0;
    std::uint64_t may_have_run_ = 0;
    std::map<std::string, std::uint64_t> errors_;
};

TEST_F(observability, commands_that_start_end_and_errors_are_what_callers_saw_in_a_failover) {
    settings = with_usual_timers(settings);
    nodes().flush_all();
    settings.command_timeout = stretched(3s);
    cluster threads{settings};
    async_cluster callbacks{settings};
    account seen;
    const std::size_t at_book = book->count("event=command_failed");
    {
        std::atomic<bool> over{false};
        std::vector<std::jthread> pool;
        for (int t = 0; t < 3; ++t) {
            pool.emplace_back([&, t] {
                for (int i = 0; !over; ++i) {
                    const std::string key = "k" + std::to_string(t) + ":" + std::to_string(i % 500);
                    seen.enter(threads.try_execute(incr(key)));
                    seen.enter(threads.try_execute(get(key)));
                    seen.enter(threads.try_execute(raw("LPOP", key)));  // WRONGTYPE
                }
            });
        }
        pool.emplace_back([&] {
            while (!over) {
                std::atomic<int> open{50};
                for (int j = 0; j < 50; ++j) {
                    callbacks.try_execute(incr("a" + std::to_string(j)), [&](const result<std::int64_t>& r) {
                        seen.enter(r);
                        --open;
                        open.notify_one();
                    });
                }
                for (int left = open; left != 0; left = open) open.wait(left);
            }
        });
        poll_until("a load", [&] { return seen.started() > 1000; });
        valkey_server& successor = nodes().replica(0);
        nodes().primary(0).kill9();
        poll_until("the promotion", [&] { return successor.role() == "primary"; });
        const auto started = seen.started();
        poll_until("commands after it", [&] { return seen.started() > started + 1000; });
        const auto knows = [&successor](const auto& c) {
            const auto map = c.topology();
            return std::any_of(map->shards().begin(), map->shards().end(),
                               [&](const shard_info& s) { return s.primary.address.port == successor.port(); });
        };
        poll_until("clients to know", [&] { return knows(threads) && knows(callbacks); });
        over = true;
    }
    const auto text = now();
    seen.expect_same(text);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), static_cast<double>(seen.started()));
    EXPECT_EQ(text.sum("valkeyxx_command_duration_seconds_count"), static_cast<double>(seen.started()));
    const auto of_threads = threads.statistics();
    const auto of_callbacks = callbacks.statistics();
    EXPECT_EQ(of_threads.commands + of_callbacks.commands, seen.started());
    EXPECT_EQ(of_threads.under_way, 0U);
    EXPECT_EQ(of_callbacks.under_way, 0U);
    EXPECT_EQ(text.sum("valkeyxx_commands_under_way"), 0);
    EXPECT_EQ(text.sum("valkeyxx_clients"), 2);
    EXPECT_EQ(text.sum("valkeyxx_retries_total"), static_cast<double>(of_threads.retries + of_callbacks.retries));
    EXPECT_EQ(text.sum("valkeyxx_redirects_total", {{"kind", "moved"}}),
              static_cast<double>(of_threads.moved + of_callbacks.moved));
    // Each client saw it. (On a busy machine servers may do another one unasked.)
    EXPECT_GE(text.sum("valkeyxx_failovers_total"), 2);
    EXPECT_EQ(text.sum("valkeyxx_slots_moved_total"), 0) << "it was no migration";
    EXPECT_EQ(static_cast<double>(book->count("event=failover")), text.sum("valkeyxx_failovers_total"));
    EXPECT_EQ(static_cast<double>(book->count("event=command_failed") - at_book), text.sum("valkeyxx_errors_total"));
}

TEST_F(observability, every_kind_of_command_ends_once_and_in_its_class) {
    nodes().flush_all();
    cluster client{settings};
    account seen;
    const auto of = [this](const char* what) { return now().sum("valkeyxx_commands_total", {{"class", what}}); };
    seen.enter(client.try_execute(set("k", "v")));
    seen.enter(client.try_execute(get("k")));
    seen.enter(client.try_execute(get("k").as<std::int64_t>()));
    EXPECT_EQ(of("write"), 1);
    EXPECT_EQ(of("read"), 2) << "what the caller makes of a reply is his";
    seen.enter(client.try_execute(raw("BLPOP", "nothing", "0.01")));
    EXPECT_EQ(of("blocking"), 1);
    transaction t;
    t.add(set("k", "1"));
    t.add(incr("k"));
    seen.enter(client.try_execute(t));
    EXPECT_EQ(of("transaction"), 1);
    const script twice{"return redis.call('INCR', KEYS[1])"};
    seen.enter(client.try_execute(twice.call<std::int64_t>({"k"})));
    seen.enter(client.try_execute(twice.call<std::int64_t>({"k"})));
    EXPECT_EQ(of("script"), 2);
    seen.enter(client.try_execute(mget("k", "other")));              // cross_slot
    seen.enter(client.try_execute(get("k"), on_slot(20000)));        // invalid_argument
    seen.enter(client.try_execute(raw("MONITOR")));                  // refused
    seen.enter(client.try_execute(get("k"), on({"127.0.0.1", 1})));  // unknown_node
    const auto before = now();
    seen.enter(client.try_execute(dbsize()));
    const auto after = now();
    EXPECT_EQ(after.sum("valkeyxx_commands_total") - before.sum("valkeyxx_commands_total"), 4)
        << "three parts, a whole";
    EXPECT_EQ(after.sum("valkeyxx_commands_total", {{"node", "several"}}) -
                  before.sum("valkeyxx_commands_total", {{"node", "several"}}),
              1);
    pipeline batch;
    for (int i = 0; i < 500; ++i) batch.add(incr("k" + std::to_string(i)));
    batch.add(raw("LPOP", "k"));
    const auto done = client.execute(batch);
    for (std::size_t i = 0; i < batch.size(); ++i) {
        seen.enter(done.failed(i) ? result<int>{done.failure(i)} : result<int>{0});
    }
    client.close();
    seen.enter(client.try_execute(get("k")));
    const auto text = now();
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "unexpected_reply"}}), 0);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "cross_slot"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "invalid_argument"}}), 2);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "unknown_node"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "client_closed"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total", {{"kind", "server_error:WRONGTYPE"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_errors_total"), 6);
    // Two were turned away before they started: of no slot, and by the closed client.
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), static_cast<double>(client.statistics().commands + 2));
}

TEST_F(observability, who_is_turned_away_for_want_of_room_is_counted) {
    settings.max_in_flight = 10;
    async_cluster client{settings};
    account seen;
    std::atomic<int> open{100};
    for (int i = 0; i < 100; ++i) {
        client.try_execute(get("k" + std::to_string(i)), [&](const result<std::optional<std::string>>& r) {
            seen.enter(r);
            --open;
        });
    }
    poll_until("all to end", [&] { return open == 0; });
    const auto text = now();
    seen.expect_same(text);
    EXPECT_GE(text.sum("valkeyxx_errors_total", {{"kind", "queue_full"}}), 1);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), 100);
}

// Whoever looks while clients come and go sees what there is, and nothing that is gone.
TEST_F(observability, clients_may_come_and_go_while_somebody_looks) {
    std::atomic<bool> over{false};
    std::jthread looker{[&] {
        while (!over) EXPECT_LE(now().sum("valkeyxx_clients"), 4);
    }};
    std::vector<std::jthread> pool;
    for (int t = 0; t < 2; ++t) {
        pool.emplace_back([&] {
            for (int i = 0; i < 20; ++i) {
                cluster client{settings};
                EXPECT_TRUE(client.try_execute(get("k")));
                async_cluster other{settings};
                latch done{1};
                other.try_execute(get("k"), [&](const result<std::optional<std::string>>& r) {
                    EXPECT_TRUE(r);
                    done.count_down();
                });
                done.wait();
            }
        });
    }
    pool.clear();
    over = true;
    looker.join();
    const auto text = now();
    EXPECT_EQ(text.sum("valkeyxx_clients"), 0);
    EXPECT_EQ(text.sum("valkeyxx_connections"), 0);
    EXPECT_EQ(text.sum("valkeyxx_commands_total"), 80);
}

class acquaintance final : public observer {
  public:
    void attached(const monitor& client) override { known_.set_value(client); }
    monitor known() { return known_.get_future().get(); }

  private:
    std::promise<monitor> known_;
};

TEST_F(observability, several_may_look_while_a_client_tells) {
    const auto met = std::make_shared<acquaintance>();
    settings.watcher = std::make_shared<observers>(std::vector<std::shared_ptr<observer>>{counts, met});
    async_cluster client{settings};
    client.execute(echo("x"), asio::use_future).get();
    std::vector<std::thread> all;
    std::atomic<bool> enough = false;
    for (int i = 0; i < 2; ++i) {
        all.emplace_back([&] {
            while (!enough) static_cast<void>(counts->prometheus_text());
        });
    }
    all.emplace_back([&, client = met->known()] {
        while (!enough) static_cast<void>(client.nodes());
    });
    for (int i = 0; i < 3000; ++i) client.execute(get("k" + std::to_string(i)), asio::use_future).get();
    enough = true;
    for (auto& t : all) t.join();
    EXPECT_EQ(now().sum("valkeyxx_commands_total"), 3001);
}

TEST_F(observability, clients_without_commands_are_known_as_well) {
    async_cluster hears{settings};
    auto feed = hears.subscriber();
    feed.subscribe("news");
    feed.ready(asio::use_future).get();
    EXPECT_EQ(now().sum("valkeyxx_clients"), 1);
    config one{.seeds = {{nodes().node(0).host(), nodes().node(0).port()}}};
    watch(one);
    async_client waits{one};
    auto other = waits.subscriber();
    other.subscribe("news");
    other.ready(asio::use_future).get();
    EXPECT_EQ(now().sum("valkeyxx_clients"), 2);
}

TEST_F(observability, no_secret_is_in_what_is_said) {
    const std::vector<std::string> secrets{"open-sesame", "guessed-wrong", "hush-key", "hush-value", "hush-channel"};
    for (const char* password : {"open-sesame", "guessed-wrong"}) {
        config c{.seeds = {{"127.0.0.1", locked().port()}}};
        c.password = password;
        c.command_timeout = stretched(5s);
        watch(c);
        client one{c};
        static_cast<void>(one.try_execute(set("hush-key", "hush-value")));
        static_cast<void>(one.try_execute(raw("LPOP", "hush-key")));
        static_cast<void>(one.try_execute(raw("NOSUCH", "hush-value")));
        static_cast<void>(one.try_execute(raw("SET", "hush-key", "hush-value", "hush-value")));
        static_cast<void>(one.try_execute(raw("EVAL", "return redis.error_reply('HUSH hush-value')", "0")));
        auto feed = one.subscriber();
        feed.subscribe("hush-channel");
        static_cast<void>(feed.ready(stretched(200ms)));
        if (password == secrets[0]) {
            locked().admin()({"CLIENT", "KILL", "TYPE", "PUBSUB"});
            static_cast<void>(feed.next(stretched(200ms)));
        }
        const std::string said = book->text() + counts->prometheus_text();
        for (const auto& secret : secrets) EXPECT_EQ(said.find(secret), std::string::npos) << secret << " in\n" << said;
    }
    EXPECT_EQ(book->count("event=command_failed"), 9U) << book->text();
    EXPECT_GE(book->count("WRONGPASS"), 1U);
}

}  // namespace
}  // namespace valkeyxx::testing::observability_test
