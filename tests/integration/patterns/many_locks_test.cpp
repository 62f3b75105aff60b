// Locks that share the background thread and the subscriptions of their client.
#include <list>
#include <thread>

#include "integration/patterns/function_fixture.hpp"

namespace valkeyxx::testing::many_locks_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

class many_locks : public function_fixture {
  public:
    void await_renewal(const std::string& name) {
        auto last = db.execute<int>("PTTL", name);
        poll_until("a renewal", [&] {
            const auto left = db.execute<int>("PTTL", name);
            return left > std::exchange(last, left);
        });
    }
    std::future<bool> wait_for_lock(std::chrono::milliseconds patience) {
        return std::async(std::launch::async, [this, patience] { return lock{db, "l", woken}.acquire(patience); });
    }

    const lock_options woken{.lease = 10h, .retry_every = 10h, .renew = true, .wake_waiters = true};
};

TEST_F(many_locks, are_renewed_beside_a_shard_that_hangs_and_a_listener_that_blocks) {
    lock healthy{db, "b", {.lease = 6s, .renew = true}};
    lock lost{db, "a", {.lease = 1500ms, .renew = true}};
    ASSERT_TRUE(healthy.acquire(1min) && lost.acquire(1min));
    held_call listener;
    std::atomic<bool> has_returned = false;
    lost.on_loss([&, caller = std::this_thread::get_id()](const error&) {
        if (std::this_thread::get_id() != caller) listener.enter();  // on a busy machine, it may be lost already
        has_returned = true;
    });
    servers.hang_primary("a");
    poll_until("the loss", [&] { return has_returned || listener.entered() > 0; });
    EXPECT_NO_THROW(await_renewal("b"));
    EXPECT_TRUE(healthy.held());
    listener.release();
    poll_until("the listener to return", [&] { return has_returned.load(); });
}

TEST_F(many_locks, that_wait_are_woken_one_at_a_time) {
    constexpr std::size_t count = 30;
    lock first{db, "l", woken};
    ASSERT_TRUE(first.acquire(1min));
    const auto before = db.statistics().commands;
    std::list<std::future<bool>> waiters;
    for (std::size_t i = 0; i < count; ++i) waiters.push_back(wait_for_lock(1h));
    poll_until("their attempts", [&] { return db.statistics().commands >= before + count; });
    EXPECT_TRUE(first.release());
    for (auto& one : waiters) EXPECT_TRUE(one.get());
    EXPECT_LT(db.statistics().commands - before, 6 * count);
}

TEST_F(many_locks, that_give_up_pass_their_turn_on) {
    lock first{db, "l", woken};
    ASSERT_TRUE(first.acquire(1min));
    const cancel_source stop;
    const auto before = db.statistics().commands;
    auto impatient = std::async(std::launch::async, [&] {
        const cancel_scope scope{stop};
        EXPECT_THROW(static_cast<void>(lock(db, "l", woken).acquire(1h)), exception);
    });
    poll_until("its subscription", [&] { return db.statistics().commands >= before + 2; });
    auto next = wait_for_lock(1h);
    poll_until("the other attempt", [&] { return db.statistics().commands >= before + 3; });
    stop.cancel();
    impatient.get();
    EXPECT_TRUE(first.release());
    EXPECT_TRUE(next.get());
}

}  // namespace
}  // namespace valkeyxx::testing::many_locks_test
