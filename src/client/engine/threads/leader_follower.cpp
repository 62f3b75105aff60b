#include "client/engine/threads/leader_follower.hpp"

#include <algorithm>
#include <utility>

#include "io/context.hpp"

namespace valkeyxx::clients {

bool leader_follower::wait_and_leave(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    if (w.done_) return true;               // it finished before it had to wait
    if (engine_.inherited()) return false;  // in a forked child: the other waiters are threads of the parent
    bool overdue = false;                   // timers are due: a reply that arrives in pieces must not delay them
    bool reads_directly = true;             // until the connection has been silent for a while
    bool met_others = false;
    while (!w.done_) {
        connection* const own = reads_directly && !overdue ? w.awaited() : nullptr;
        if (has_thread()) {
            if (sleep(lock, w, w.next_check(deadline))) return true;
        } else if (driver_ != nullptr || (own != nullptr && own->is_read_directly())) {
            if (!std::exchange(met_others, true) && ++meetings_ >= many_meetings_) begin_thread();
            if (sleep(lock, w, w.next_check(deadline))) return true;
        } else if (own != nullptr && sleepers_.empty() && engine_.quiet() && own->can_read_directly()) {
            reads_directly = own->read_directly(lock);
            if (!engine_.at_rest()) engine_.flush_soon();
        } else {
            drive(lock, w, w.next_check(deadline));
        }
        if (w.done_) break;
        const auto now = io::clock::now();
        if (w.cancelled_ != nullptr && w.cancelled_()) break;
        if (now >= deadline) [[unlikely]] {
            if (look_last_time(lock, w, now, deadline)) return true;
            break;
        }
        overdue = engine_.has_due(now);
    }
    if (!met_others && sleepers_.empty()) meetings_ = 0;
    if (!sleepers_.empty()) pass_on();
    return w.done_;
}

// The reply may lie in the socket, above all after a pause of the process. True: as for sleep().
[[gnu::noinline]] bool leader_follower::look_last_time(std::unique_lock<std::mutex>& lock, waiter& w,
                                                       io::time_point now, io::time_point deadline) {
    engine_.read_arrived();
    if (!engine_.at_rest()) engine_.flush_soon();
    if (w.done_ || now < deadline + engine::too_late) return false;
    // The thread that reads this connection has been paused, too.
    const connection* const own = w.awaited();
    return own != nullptr && own->is_read_directly() && sleep(lock, w, now + engine::too_late);
}

// True: `w` is finished, and the lock is released.
bool leader_follower::sleep(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    w.woken_ = false;
    w.asleep_ = true;
    w.wake_.reset();
    w.wake_.join(group_);
    sleepers_.push_back(w);
    together_ = std::max(together_, sleepers_.size());
    lock.unlock();
    if (w.wake_.wait_until(deadline) == io::event::news::done) return true;
    lock.lock();
    if (std::exchange(w.asleep_, false)) sleepers_.erase(sleepers_.iterator_to(w));
    if (!w.called_) return false;
    // The reply arrived at the deadline. `w` must exist until the other thread has woken it.
    lock.unlock();
    w.wake_.wait();
    return true;
}

void leader_follower::drive(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    driver_ = &w;
    driving_thread_ = io::this_thread_id();
    lock.unlock();
    engine_.loop().run_one_until(deadline);
    lock.lock();
    driver_ = nullptr;
    if (has_thread()) driver_left_.set(io::event::news::done);
}

void leader_follower::finish(waiter& w) noexcept {
    w.done_ = true;
    const bool sleeps = std::exchange(w.asleep_, false);
    if (sleeps) {
        sleepers_.erase(sleepers_.iterator_to(w));
        if (w.woken_) pass_on();  // it was woken to take over, but leaves
    }
    if (w.is_queued_) --queued_callers_;
    if (w.is_queued_ || (sleeps && has_thread())) {
        // The woken thread starts its next command, and should not have to wait for the lock that this thread holds.
        w.called_ = true;
        if (called_.empty() && !reads_replies_) engine_.defer(*this);
        (reads_replies_ ? answered_ : called_).push_back(w);
    } else if (sleeps) {
        w.wake_.set(io::event::news::done);
    } else if (&w == driver_ && driving_thread_ != io::this_thread_id()) {
        // Another thread has received the reply for the driver, which sleeps in the event loop. Only an event wakes it
        // there.
        io::post(engine_.loop(), [] {});
    }
}

// Called without the lock: wakes the callers that were finished while it was held.
void leader_follower::run() {
    waiters now;
    {
        const std::lock_guard lock{engine_.mutex()};
        now.swap(called_);
    }
    wake(now, now.size());
}

void leader_follower::wake(waiters& finished, std::size_t most) noexcept {
    io::wake_group::call together{group_};
    for (; most != 0 && !finished.empty(); --most) {
        waiter& w = finished.front();
        finished.pop_front();  // first: `w` may be destroyed as soon as its event is set
        together.add(w.wake_);
    }
}

void leader_follower::pass_on() noexcept {
    if (driver_ != nullptr || has_thread()) return;
    for (waiter& w : sleepers_) {
        if (w.woken_) continue;
        // Another thread is reading that connection and will deliver the reply. If woken, this one could only sleep
        // again.
        if (const connection* const own = w.awaited(); own != nullptr && own->is_read_directly()) continue;
        w.woken_ = true;
        w.wake_.set(io::event::news::woken);
        return;
    }
}

}  // namespace valkeyxx::clients
