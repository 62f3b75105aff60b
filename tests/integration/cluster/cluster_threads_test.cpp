// Many threads share one synchronous client: each gets its own replies, and close() ends all of them once.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/latch.hpp"
#include "support/server_report.hpp"

namespace valkeyxx::testing::cluster_threads_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

constexpr int threads = 16;

std::string value_of(const std::string& key) {
    return "<" + key + std::string(std::hash<std::string>{}(key) % 300, '.') + ">";
}

template <class Work>
void on_all_threads(Work work) {
    std::vector<std::jthread> pool;
    for (int i = 0; i < threads; ++i) pool.emplace_back(work, i);
    for (auto& one : pool) one.join();
}

TEST(cluster_threads, each_reply_belongs_to_its_request) {
    cluster client{config_for(nodes())};
    std::atomic<int> wrong{0};
    on_all_threads([&](int thread) {
        for (int i = 0; i < 1000; ++i) {
            const std::string key = "t" + std::to_string(thread) + ":" + std::to_string(i);
            if (!client.execute(set(key, value_of(key)))) ++wrong;
            if (client.execute(get(key)) != value_of(key)) ++wrong;
        }
    });
    EXPECT_EQ(wrong, 0);
    EXPECT_EQ(client.statistics().commands, 2U * 1000U * threads);
    EXPECT_EQ(client.statistics().disconnects, 0U);
    EXPECT_LE(client.statistics().connects, 4U);
}

TEST(cluster_threads, pipelines_and_single_commands_mix) {
    cluster client{config_for(nodes())};
    std::atomic<int> wrong{0};
    on_all_threads([&](int thread) {
        const std::string name = "m" + std::to_string(thread) + ":";
        pipeline batch;
        pipeline_result done;
        for (int round = 0; round < 50; ++round) {
            batch.clear();
            for (int i = 0; i < 40; ++i) {
                const std::string key = name + std::to_string(i);
                batch.add(set(key, value_of(key) + std::to_string(round)));
                batch.add(get(key));
            }
            client.execute(batch, done);
            if (!done.ok()) ++wrong;
            for (std::size_t i = 0; i < 40 && done.ok(); ++i) {
                const std::string expected = value_of(name + std::to_string(i)) + std::to_string(round);
                if (done.get<std::string_view>(2 * i + 1).value() != expected) ++wrong;
            }
            if (client.execute(get(name + "7")) != value_of(name + "7") + std::to_string(round)) ++wrong;
        }
    });
    EXPECT_EQ(wrong, 0);
}

TEST(cluster_threads, counters_lose_nothing) {
    nodes().flush_all();
    cluster client{config_for(nodes())};
    on_all_threads([&](int) {
        for (int i = 0; i < 500; ++i) client.execute(incr("counter:" + std::to_string(i % 10)));
    });
    std::int64_t sum = 0;
    for (int i = 0; i < 10; ++i) sum += std::stoll(*client.execute(get("counter:" + std::to_string(i))));
    EXPECT_EQ(sum, 500 * threads);
}

TEST(cluster_threads, one_slow_node_does_not_hold_up_the_others) {
    config c = with_usual_timers(config_for(nodes()));
    c.command_timeout = stretched(1s);
    cluster client{c};
    const std::string stuck = key_served_by(nodes(), nodes().node(0), "stuck:");
    const std::string free = key_served_by(nodes(), nodes().node(1), "free:");
    const auto enough = stretched(20s);  // for all that must succeed
    client.execute(set(stuck, "v").within(enough));
    client.execute(set(free, "v").within(enough));
    const paused_node pause{nodes().node(0)};
    auto waiting = std::async(std::launch::async, [&] { return client.try_execute(get(stuck)).error().which(); });
    int meanwhile = 0;
    for (; waiting.wait_for(0s) == std::future_status::timeout; ++meanwhile) {
        EXPECT_EQ(client.execute(get(free).within(enough)), "v");
    }
    EXPECT_EQ(waiting.get(), errc::timed_out);
    EXPECT_GT(meanwhile, 10);  // one or two, if they waited for it
}

TEST(cluster_threads, close_ends_each_call_once) {
    for (int round = 0; round < 20; ++round) {
        cluster client{config_for(nodes())};
        client.connect();
        std::atomic<int> answered{0};
        std::atomic<int> closed{0};
        std::atomic<int> other{0};
        latch running{threads};
        std::vector<std::jthread> pool;
        for (int thread = 0; thread < threads; ++thread) {
            pool.emplace_back([&, thread] {
                for (int i = 0;; ++i) {
                    const auto r = client.try_execute(incr("n" + std::to_string(thread)));
                    if (i == 0) running.count_down();
                    if (r) {
                        ++answered;
                        continue;
                    }
                    ++(r.error() == errc::client_closed ? closed : other);
                    return;
                }
            });
        }
        running.wait();
        client.close();
        for (auto& one : pool) one.join();
        EXPECT_EQ(closed, threads);
        EXPECT_EQ(other, 0);
        EXPECT_GE(answered, threads);
    }
}

TEST(cluster_threads, close_wakes_those_who_wait_for_a_silent_node) {
    config settings = with_usual_timers(config_for(nodes()));
    settings.command_timeout = stretched(60s);
    settings.client_name = "silent";
    cluster client{settings};
    const std::string stuck = key_served_by(nodes(), nodes().node(2), "silent:");
    client.execute(set(stuck, "v"));
    const int gets_before = gets(nodes().node(2));
    std::atomic<int> closed{0};
    std::atomic<int> may_have_run{0};
    {
        const paused_node pause{nodes().node(2)};
        std::vector<std::jthread> pool;
        for (int i = 0; i < threads; ++i) {
            pool.emplace_back([&, i] {
                pipeline batch;
                batch.add(get(stuck));
                const auto r = i % 4 == 0 ? client.execute(batch).get<value>(0) : client.try_execute(raw("GET", stuck));
                if (!r && r.error() == errc::client_closed) ++closed;
                if (!r && r.error().may_have_run()) ++may_have_run;
            });
        }
        poll_until("all calls to be under way", [&] { return client.statistics().commands == threads + 1U; });
        const stopwatch watch;
        client.close();
        for (auto& one : pool) one.join();
        EXPECT_LT(watch.elapsed(), stretched(10s));
    }
    EXPECT_EQ(closed, threads);
    // A call that waited for the write of another thread has not been sent. The node runs only the others.
    EXPECT_GT(may_have_run, 0);
    poll_until("the node to lose the client", [&] { return clients_with(nodes().node(2), " name=silent ").empty(); });
    EXPECT_LE(gets(nodes().node(2)) - gets_before, may_have_run);
}

}  // namespace
}  // namespace valkeyxx::testing::cluster_threads_test
