// A primary that hangs: it is suspected soon, waited for as long as nobody has replaced it, and then left behind. The
// other shards do not notice.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <iostream>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/sent_calls.hpp"
#include "integration/fixtures/faults/suspicion_world.hpp"
#include "support/server_report.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::suspicion_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using clock = std::chrono::steady_clock;

/// Until the client asks nobody by itself any more.
template <class Client>
void calm_down(Client& client, const std::function<void()>& traffic) {
    poll_until("the client to be calm", [&, last = client.statistics().refreshes, watch = stopwatch{}]() mutable {
        traffic();
        if (std::exchange(last, client.statistics().refreshes) != client.statistics().refreshes) watch = {};
        return watch.elapsed() > 300ms;  // three times config::refresh_interval
    });
}

/// By then a silent node must be suspected: twice config::suspect_after, and what a busy machine adds.
std::chrono::milliseconds soon(const config& settings) {
    return 2 * settings.suspect_after + stretched(5s);
}

/// How often the nodes that answer were asked this.
int questions(valkey_cluster& nodes, const std::string& which) {
    int all = 0;
    for (int i = 0; i < nodes.size(); ++i) {
        if (nodes.node(i).is_answering()) all += calls_of(nodes.node(i), which);
    }
    return all;
}

TEST_F(suspicion, falls_on_a_silent_primary_soon_and_the_others_are_asked) {
    cluster client{settings};
    valkey_server& victim = nodes().primary(0);
    valkey_server& successor = nodes().replica(0);
    const std::string key = key_served_by(nodes(), victim, "k:");
    calm_down(client, [&] { client.execute(set(key, "0")); });
    victim.pause();
    forget_counts(nodes());
    const auto begun = clock::now();
    auto call = std::async(std::launch::async, [&] { return client.try_execute(incr(key)); });
    poll_until("the suspicion", [&] { return seen->first(victim) != clock::time_point{}; });
    EXPECT_LE(seen->first(victim) - begun, soon(settings));
    EXPECT_GE(seen->first(victim) - begun, settings.suspect_after);
    poll_until("another node to be asked for the topology", [&] { return questions(nodes(), "cluster|slots") > 0; });
    poll_until("the successor to be asked for its role", [&] { return calls_of(successor, "role") > 0; });
    victim.resume();
    EXPECT_EQ(call.get().value(), 1);
}

TEST_F(suspicion, of_an_asynchronous_client_comes_as_soon) {
    async_cluster client{settings};
    valkey_server& victim = nodes().primary(1);
    const std::string key = key_served_by(nodes(), victim, "k:");
    calm_down(client, [&] { client.execute(set(key, "0"), asio::use_future).get(); });
    victim.pause();
    forget_counts(nodes());
    const auto begun = clock::now();
    auto call = client.execute(incr(key), asio::use_future);
    poll_until("the suspicion", [&] { return seen->first(victim) != clock::time_point{}; });
    EXPECT_LE(seen->first(victim) - begun, soon(settings));
    EXPECT_GE(seen->first(victim) - begun, settings.suspect_after);
    poll_until("another node to be asked for the topology", [&] { return questions(nodes(), "cluster|slots") > 0; });
    victim.resume();
    EXPECT_EQ(call.get(), 1);
}

TEST_F(suspicion, falls_on_nobody_while_all_answer_and_on_nobody_else) {
    async_cluster client{settings};
    valkey_server& victim = nodes().primary(0);
    const std::string stuck = key_served_by(nodes(), victim, "k:");
    const std::string free = key_served_by(nodes(), nodes().primary(1), "f:");
    calm_down(client, [&] { client.execute(set(free, "0"), asio::use_future).get(); });
    EXPECT_EQ(seen->count(), 0U);
    victim.pause();
    auto call = client.execute(incr(stuck), asio::use_future);
    poll_until("the suspicion", [&] {
        client.execute(incr(free), asio::use_future).get();
        return seen->count() > 0;
    });
    for (int i = 0; i < 200; ++i) client.execute(incr(free), asio::use_future).get();
    victim.resume();
    EXPECT_EQ(call.get(), 1);
    EXPECT_EQ(seen->count(), 1U);
    EXPECT_NE(seen->first(victim), clock::time_point{});
}

TEST_F(suspicion, does_not_fall_on_nodes_that_a_busy_caller_does_not_need) {
    settings.reads = read_from::prefer_replica;  // so the client asks each node for its role once a second
    cluster client{settings};
    const std::string key = key_served_by(nodes(), nodes().primary(0), "k:");
    client.execute(set(key, "0"));
    for (const stopwatch time; time.elapsed() < stretched(4s) && seen->count() == 0;) client.execute(get(key));
    EXPECT_EQ(seen->count(), 0U);
}

TEST_F(suspicion, that_proves_wrong_costs_nothing) {
    async_cluster client{settings};
    cluster other{settings};
    valkey_server& victim = nodes().primary(0);
    const std::string key = key_served_by(nodes(), victim, "k:");
    const std::string second = key_served_by(nodes(), victim, "s:");
    calm_down(client, [&] { client.execute(set(key, "0"), asio::use_future).get(); });
    calm_down(other, [&] { other.execute(set(second, "0")); });
    EXPECT_EQ(seen->connections_to(victim), 2);
    for (int round = 1; round <= 2; ++round) {
        victim.pause();
        std::atomic<int> open{200};
        std::atomic<int> failures{0};
        for (int i = 0; i < 200; ++i) {
            client.execute(incr(key), [&](result<std::int64_t> r) {
                if (!r) ++failures;
                --open;
            });
        }
        auto call = std::async(std::launch::async, [&] { return other.try_execute(incr(second)); });
        const auto goal = 2U * static_cast<unsigned>(round);
        poll_until("both to suspect it", [&] { return seen->count() >= goal; });
        EXPECT_EQ(open, 200);
        victim.resume();
        poll_until("all replies", [&] { return open == 0; });
        EXPECT_EQ(failures, 0);
        EXPECT_EQ(call.get().value(), round);
        EXPECT_EQ(client.execute(get(key), asio::use_future).get(), std::to_string(200 * round));
    }
    EXPECT_EQ(seen->losses(), std::vector<std::string>{});
    EXPECT_EQ(seen->connections_to(victim), 2);
    EXPECT_EQ(client.statistics().moved + client.statistics().retries + other.statistics().retries, 0U);
}

/// Commands to one key, one after the other, from some threads.
template <class Command>
class stream {
  public:
    stream(cluster& client, const Command& c, int threads) {
        for (int i = 0; i < threads; ++i) {
            pool_.emplace_back([this, &client, c] {
                while (!over_) {
                    const auto begun = clock::now();
                    enter(client.try_execute(c), begun);
                }
            });
        }
    }
    ~stream() { over_ = true; }

    void finish() {
        over_ = true;
        pool_.clear();
    }
    int acknowledged() const { return acknowledged_; }
    int may_have_run() const { return may_have_run_; }
    std::vector<std::string> problems() {
        const std::lock_guard lock{mutex_};
        return problems_;
    }
    /// When the first one that began after this call has succeeded.
    clock::time_point next_success() {
        const auto from = clock::now();
        {
            const std::lock_guard lock{mutex_};
            from_ = from;
            next_ = {};
        }
        poll_until("a success", [&] {
            const std::lock_guard lock{mutex_};
            return next_ != clock::time_point{};
        });
        const std::lock_guard lock{mutex_};
        return next_;
    }

  private:
    template <class R>
    void enter(const result<R>& r, clock::time_point begun) {
        const std::lock_guard lock{mutex_};
        if (r) {
            ++acknowledged_;
            if (begun >= from_ && next_ == clock::time_point{}) next_ = clock::now();
        } else if (r.error().may_have_run()) {
            ++may_have_run_;
        } else {
            problems_.push_back(r.error().message());
        }
    }

    std::mutex mutex_;
    std::atomic<int> acknowledged_{0};
    std::atomic<int> may_have_run_{0};
    std::vector<std::string> problems_;
    clock::time_point from_;
    clock::time_point next_;
    std::atomic<bool> over_{false};
    std::vector<std::jthread> pool_;
};

void print_lag(const char* what, clock::duration lag) {
    std::cout << what << ": " << std::chrono::duration_cast<std::chrono::milliseconds>(lag).count()
              << " ms after the promotion was seen\n";
}

TEST_F(suspicion, that_proves_right_moves_everything_to_the_new_primary_and_never_back) {
    cluster client{settings};
    valkey_server& victim = nodes().primary(2);
    valkey_server& successor = nodes().replica(2);
    const std::string counter = key_served_by(nodes(), victim, "n:");
    const std::string text = key_served_by(nodes(), victim, "t:");
    client.execute(set(text, "v"));
    client.execute(incr(counter));
    poll_until("the successor to have it all", [&] { return victim.admin()({"WAIT", "1", "500"}) == "1"; });
    let_fail_over_after(1s);
    victim.pause();
    // From here on whatever is acknowledged is the successor's: it must not be lost.
    stream counts{client, incr(counter), 3};
    stream writes{client, set(text, "w"), 2};
    stream reads{client, get(text), 2};
    poll_until("the promotion", [&] { return successor.role() == "primary"; });
    const auto promoted = clock::now();
    const auto lag = std::max(reads.next_success(), writes.next_success()) - promoted;
    print_lag("reads and repeatable writes", lag);
    EXPECT_LT(lag, stretched(5s));
    print_lag("counters", counts.next_success() - promoted);
    EXPECT_LE(counts.may_have_run(), 3);  // those that were in flight, one for each thread
    // The old primary wakes up, thinks that it is one for a moment, and finds what was in flight to it.
    victim.resume();
    poll_until("traffic", [&, goal = counts.acknowledged() + 500] { return counts.acknowledged() >= goal; });
    poll_until("the old primary to follow", [&] { return victim.role() == "replica"; });
    counts.next_success();
    counts.finish();
    writes.finish();
    reads.finish();
    EXPECT_EQ(reads.problems(), std::vector<std::string>{});
    EXPECT_EQ(reads.may_have_run(), 0);
    EXPECT_EQ(writes.problems(), std::vector<std::string>{});
    EXPECT_EQ(writes.may_have_run(), 0);
    EXPECT_EQ(counts.problems(), std::vector<std::string>{});
    const auto counted = std::stoi(*client.execute(get(counter))) - 1;
    EXPECT_GE(counted, counts.acknowledged());
    EXPECT_LE(counted, counts.acknowledged() + counts.may_have_run());
    EXPECT_EQ(client.node_for(counter)->port, successor.port());
}

TEST_F(suspicion, reaches_calls_that_have_a_connection_to_themselves) {
    settings.command_timeout = 1h;
    valkey_server& victim = nodes().primary(0);
    valkey_server& successor = nodes().replica(0);
    const std::string key = key_served_by(nodes(), victim, "k:");
    cluster reads{settings};
    cluster writes{settings};
    cluster with_session{settings};
    session own = with_session.new_session();
    own.execute(get(key));
    writes.execute(set(key, "v").confirmed_by(1));
    calm_down(reads, [&] { reads.execute(get(key).apart()); });
    victim.admin()({"CLIENT", "PAUSE", "60000", "WRITE"});
    auto written = std::async(std::launch::async, [&] { return writes.try_execute(incr(key).confirmed_by(1)); });
    wait_for_blocked(victim, 1);  // a write that was not sent would rightly go to the successor
    victim.pause();
    auto read = std::async(std::launch::async, [&] { return reads.execute(get(key).apart()); });
    auto in_session = std::async(std::launch::async, [&] { return own.try_execute(get(key)); });
    wait_until_sent(reads);
    wait_until_sent(with_session);
    successor.admin()({"CLUSTER", "FAILOVER", "TAKEOVER"});
    EXPECT_EQ(read.get(), "v");
    EXPECT_EQ(in_session.get().error(), errc::connection_lost);
    EXPECT_EQ(written.get().error(), errc::connection_lost);
    victim.resume();
    victim.insist({"CLIENT", "UNPAUSE"});
}

TEST_F(suspicion, does_not_end_a_slow_command_that_names_a_replica) {
    async_cluster client{settings};
    valkey_server& replica = nodes().replica(0);
    const auto there = on(endpoint{"127.0.0.1", replica.port()});
    client.execute(raw("TIME"), there, asio::use_future).get();
    replica.pause();
    auto slow = client.try_execute(raw("TIME"), there, asio::use_future);
    poll_until("the suspicion", [&] { return seen->first(replica) != clock::time_point{}; });
    poll_until("some refreshes",
               [&, before = client.statistics().refreshes] { return client.statistics().refreshes > before + 1; });
    replica.resume();
    EXPECT_TRUE(slow.get());
}

TEST_F(suspicion, ends_what_was_in_flight_when_the_node_is_replaced_and_not_at_the_deadline) {
    settings.command_timeout = stretched(60s);
    async_cluster client{settings};
    valkey_server& victim = nodes().primary(1);
    valkey_server& successor = nodes().replica(1);
    const std::string counter = key_served_by(nodes(), victim, "n:");
    const std::string text = key_served_by(nodes(), victim, "t:");
    client.execute(set(text, "v"), asio::use_future).get();
    poll_until("the successor to have it all", [&] { return victim.admin()({"WAIT", "1", "500"}) == "1"; });
    victim.pause();
    std::atomic<int> lost{0};
    std::atomic<int> open{300};
    std::mutex mutex;
    std::vector<std::string> unexpected;
    const auto note = [&](const std::string& what) {
        const std::lock_guard lock{mutex};
        unexpected.push_back(what);
    };
    for (int i = 0; i < 100; ++i) {
        client.execute(incr(counter), [&](result<std::int64_t> r) {
            if (!r && r.error() == errc::connection_lost && r.error().may_have_run()) {
                ++lost;
            } else {
                note(r ? "a reply" : r.error().message());
            }
            --open;
        });
        client.execute(get(text), [&](result<std::optional<std::string>> r) {
            if (!r || !*r) note(r ? "nothing" : r.error().message());
            --open;
        });
        client.execute(set(text, "w"), [&](result<bool> r) {
            if (!r) note(r.error().message());
            --open;
        });
    }
    wait_until_sent(client, 300);
    successor.admin()({"CLUSTER", "FAILOVER", "TAKEOVER"});
    poll_until("all to end", [&] { return open == 0; });
    EXPECT_EQ(lost, 100);
    EXPECT_EQ(unexpected, std::vector<std::string>{});
    EXPECT_EQ(successor.role(), "primary");
}

}  // namespace
}  // namespace valkeyxx::testing::suspicion_test
