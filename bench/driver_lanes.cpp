// Our asynchronous client with several lanes. Each callback starts the next command, for any key, on the thread of its
// lane.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <latch>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/commands/strings.hpp>

#include "own_client.hpp"

namespace valkeyxx::bench {
namespace {

config with_lanes(const job& j) {
    config c = settings(j);
    c.lanes = j.what.lanes;
    return c;
}

class lanes_run {
  public:
    explicit lanes_run(job& j) : job_{j}, ends_{static_cast<std::ptrdiff_t>(j.what.width)} {
        const std::uint64_t fixed = j.clock.until().operations;
        const std::uint64_t each = fixed != 0 ? (fixed + j.what.width - 1) / j.what.width : UINT64_MAX;
        for (std::size_t i = 0; i < j.what.width; ++i) chains_.push_back({key_picker{i}, each});
    }

    void run() {
        connect();
        job_.clock.start();
        for (chain& c : chains_) next(c);
        if (job_.clock.until().operations == 0) {
            std::this_thread::sleep_for(std::chrono::duration<double>{job_.clock.until().seconds});
            over_ = true;
        }
        ends_.wait();
        job_.clock.stop();
        for (const measurement& m : of_threads_) job_.clock.add(m);
    }

  private:
    // Commands that follow each other. Only one thread at a time uses it.
    struct alignas(64) chain {
        key_picker pick;
        std::uint64_t left;
        std::uint64_t sent = 0;
    };

    // Until each lane has its connections.
    void connect() {
        constexpr std::uint32_t commands = 1000;
        std::latch ready{commands};
        for (std::uint32_t i = 0; i < commands; ++i) {
            client_.execute(commands::get(job_.keys.key(i)), [&ready](const auto& r) {
                if (!r) die(r.error().message());
                ready.count_down();
            });
        }
        ready.wait();
    }

    // What the calling thread has measured.
    measurement& own_clock() {
        thread_local measurement* own = nullptr;
        if (own == nullptr) {
            const std::lock_guard lock{mutex_};
            own = &of_threads_.emplace_back(job_.clock.until());
            own->start();
        }
        return *own;
    }

    void next(chain& c) {
        if (c.left == 0 || over_.load(std::memory_order_relaxed)) {
            ends_.count_down();
            return;
        }
        --c.left;
        const std::uint32_t key = c.pick();
        // One in sixteen tells the latency well enough, as in async_load.
        const std::uint64_t began = c.sent++ % 16 == 0 ? now() : 0;
        client_.execute(commands::get(job_.keys.key(key)).as<std::string>(),
                        [this, &c, key, began](const result<std::string>& value) {
                            if (!value) die(value.error().message());
                            if (!job_.keys.holds(key, std::string_view{*value})) job_.wrong_reply(key);
                            if (began != 0) {
                                own_clock().completed_since(began);
                            } else {
                                own_clock().completed_untimed();
                            }
                            next(c);
                        });
    }

    job& job_;
    std::latch ends_;
    std::atomic<bool> over_{false};
    std::vector<chain> chains_;
    std::mutex mutex_;
    std::deque<measurement> of_threads_;
    async_cluster client_{with_lanes(job_)};  // last: its callbacks use all others
};

void run_lanes(job& j) {
    std::make_unique<lanes_run>(j)->run();
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): without memory, the program may end
const registration lane_scenarios{"valkeyxx", {"lanes1", "lanes2", "lanes4"}, run_lanes};

}  // namespace
}  // namespace valkeyxx::bench
