// Many clients read from their caches while keys change, slots move and a primary dies: no reply is older than the
// bound.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/faults/kill.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_stress_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

using clock = std::chrono::steady_clock;

valkey_cluster& nodes() {
    return world<replicated_cluster>().nodes;
}

int number_in(const std::optional<std::string>& value) {
    return value ? std::stoi(*value) : 0;
}

/// One key with values that only grow, and when each of them was there for good: at the primary and its replica.
class growing {
  public:
    explicit growing(std::string name) : name_{std::move(name)}, there_(most) {}
    const std::string& name() const { return name_; }

    /// Writes the next value, however long that takes. False: `over` came first.
    bool grow(const std::atomic<bool>& over) {
        const auto next = std::to_string(last_ + 1);
        if (last_ + 1 == most) return false;
        while (!over) {
            try {
                auto owner = nodes().node_serving(key_slot(name_)).admin(1s);
                if (owner({"SET", name_, next}) == "OK" && owner({"WAIT", "1", "500"}) == "1") {
                    ++last_;
                    there_[static_cast<std::size_t>(last_)] = clock::now().time_since_epoch().count();
                    return true;
                }
            } catch (const std::exception&) {
                std::this_thread::yield();  // migrating, failing over: the same value again
            }
        }
        return false;
    }
    int last() const { return last_; }
    /// Whether somebody who asked at that time may still be told `value`: no later one had been there for longer than
    /// the bound.
    bool may_be(int value, clock::time_point asked, clock::duration bound) const {
        if (value + 1 >= most) return true;
        const auto since = there_[static_cast<std::size_t>(value) + 1].load();
        return since == 0 || clock::time_point{clock::duration{since}} + bound >= asked;
    }

  private:
    static constexpr int most = 100'000;
    std::string name_;
    std::vector<std::atomic<clock::rep>> there_;
    std::atomic<int> last_{0};
};

/// What readers saw against the truth.
class judge {
  public:
    judge(std::vector<std::unique_ptr<growing>>& keys, clock::duration bound) : keys_{keys}, bound_{bound} {}

    void saw(std::size_t key, clock::time_point asked, const result<std::optional<std::string>>& got) {
        if (!got) {
            ++failures_;
            return;
        }
        ++reads_;
        const int value = number_in(*got);
        if (keys_[key]->may_be(value, asked, bound_)) return;
        const std::lock_guard lock{mutex_};
        wrong_.push_back(keys_[key]->name() + " was given as " + std::to_string(value) + ", and is " +
                         std::to_string(keys_[key]->last()));
    }
    std::vector<std::string> wrong() {
        const std::lock_guard lock{mutex_};
        return wrong_;
    }
    int reads() const { return reads_; }
    int failures() const { return failures_; }

  private:
    std::vector<std::unique_ptr<growing>>& keys_;
    clock::duration bound_;
    std::mutex mutex_;
    std::vector<std::string> wrong_;
    std::atomic<int> reads_{0};
    std::atomic<int> failures_{0};
};

class async_readers {
  public:
    async_readers(const config& settings, std::vector<std::unique_ptr<growing>>& keys, judge& by)
        : keys_{keys}, judge_{by}, client_{settings} {
        for (std::size_t i = 0; i < 4; ++i) {
            ++chains_;
            read(i);
        }
    }
    async_readers(const async_readers&) = delete;
    async_readers& operator=(const async_readers&) = delete;
    ~async_readers() { over_ = true; }
    void finish() {
        over_ = true;
        poll_until("the chains to end", [this] { return chains_ == 0; });
    }
    async_cluster& client() { return client_; }

  private:
    void read(std::size_t i) {
        const auto asked = clock::now();
        client_.execute(get(keys_[i % keys_.size()]->name()).cached(60s),
                        [this, i, asked](const result<std::optional<std::string>>& got) {
                            judge_.saw(i % keys_.size(), asked, got);
                            over_ ? static_cast<void>(--chains_) : read(i + 1);
                        });
    }
    std::vector<std::unique_ptr<growing>>& keys_;
    judge& judge_;
    std::atomic<bool> over_{false};
    std::atomic<int> chains_{0};
    async_cluster client_;  // last: its callbacks use the others
};

/// Writes a key of its own and reads it back, with the client that keeps replies: never goes back behind itself.
void write_and_read(cluster& client, const std::string& key, const std::atomic<bool>& over, std::atomic<int>& rounds) {
    int known = 0;  // acknowledged
    int tried = 0;
    while (!over) {
        ++tried;
        if (client.try_execute(set(key, std::to_string(tried))).has_value()) known = tried;
        for (int i = 0; i < 3; ++i) {
            const auto got = client.try_execute(get(key).cached(60s));
            if (!got || number_in(*got) >= known) continue;
            // A machine that is too busy has servers replace each other, which then lose what they have acknowledged.
            const auto truth = client.try_execute(get(key));
            if (!truth) continue;
            ASSERT_LT(number_in(*truth), known) << key << " was given as " << number_in(*got);
            known = number_in(*truth);
        }
        ++rounds;
    }
}

TEST(cache_stress, what_is_given_was_true_within_the_bound) {
    SKIP_WITHOUT("client-side caching");
    nodes().heal();
    nodes().flush_all();
    config settings = caching(with_usual_timers(config_for(nodes())));
    settings.cache.max_silence = 400ms;
    const auto bound = settings.cache.max_silence;

    std::vector<std::unique_ptr<growing>> keys;
    for (int shard = 0; shard < 3; ++shard) {
        for (const char* prefix : {"{x}", "{y}", "{z}"}) {  // several keys of one slot: a migration splits them
            const auto base = key_served_by(nodes(), nodes().primary(shard), "grow:" + std::to_string(shard) + ":");
            keys.push_back(std::make_unique<growing>("{" + base + "}" + prefix));
        }
    }
    const auto own_first = key_served_by(nodes(), nodes().primary(0), "own:a:");
    const auto own_second = key_served_by(nodes(), nodes().primary(1), "own:b:");

    std::atomic<bool> over{false};
    std::atomic<int> rounds{0};
    judge verdict{keys, bound};
    cluster shared{settings};
    async_readers chains{settings, keys, verdict};
    {
        std::vector<std::jthread> pool;
        for (std::size_t first = 0; first < 3; ++first) {
            pool.emplace_back([&, first] {
                for (std::size_t i = first; !over; ++i) {
                    const auto asked = clock::now();
                    verdict.saw(i % keys.size(), asked,
                                shared.try_execute(get(keys[i % keys.size()]->name()).cached(60s)));
                }
            });
        }
        pool.emplace_back([&] { write_and_read(shared, own_first, over, rounds); });
        pool.emplace_back([&] { write_and_read(shared, own_second, over, rounds); });
        pool.emplace_back([&] {
            for (std::size_t i = 0; !over; ++i) keys[i % keys.size()]->grow(over);
        });
        struct ending {
            std::atomic<bool>& over;
            ~ending() { over = true; }
        } at_the_end{over};

        for (int round = 0; round < 2; ++round) {
            for (const std::size_t key : {std::size_t{0}, std::size_t{3}}) {
                const auto slot = key_slot(keys[key]->name());
                valkey_server& from = nodes().node_serving(slot);
                valkey_server& to = nodes().primary(key == 0 ? 1 : 0);
                nodes().begin_migration(slot, to);
                nodes().migrate_keys(slot, to, 1);
                const int before = verdict.reads();
                poll_until("reads while the slot is split", [&] { return verdict.reads() > before + 200; });
                nodes().migrate_keys(slot, to);
                nodes().finish_migration(slot, to);
                nodes().move_slot(slot, from);
            }
        }
        valkey_server& victim = nodes().primary(2);
        kill(victim);
        nodes().wait_ok();
        const int before = keys[6]->last();
        nodes().heal();  // a replica again, without which nothing counts as written
        poll_until("writes after the failover", [&] { return keys[6]->last() > before + 3; });
    }
    chains.finish();
    EXPECT_EQ(verdict.wrong(), std::vector<std::string>{});
    EXPECT_GT(verdict.reads(), 1000);
    EXPECT_GT(rounds, 10);
    EXPECT_GT(shared.cache_statistics().hits, 100U);
    EXPECT_GT(chains.client().cache_statistics().hits, 100U);
    // Nobody writes any more: within the bound everything is as it is.
    const stopwatch quiet;
    poll_until("the bound to pass", [&] { return quiet.elapsed() > bound; });
    for (const auto& key : keys) {
        const auto truth = nodes().node_serving(key_slot(key->name())).admin()({"GET", key->name()});
        EXPECT_EQ(read_cached(shared, key->name()).value_or(""), truth);
        EXPECT_EQ(read_cached(chains.client(), key->name()).value_or(""), truth);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::cache_stress_test
