// A primary that hangs until the cluster replaces it is no longer used, also when it runs again.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <iostream>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/suspicion_world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::suspicion_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

using clock = std::chrono::steady_clock;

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
    stream writes{client, set(text, "w").repeatable(), 2};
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

}  // namespace
}  // namespace valkeyxx::testing::suspicion_test
