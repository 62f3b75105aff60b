#include "client/engine/threads/leader_follower.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "io/context.hpp"
#include "io/mutex.hpp"

namespace valkeyxx::clients {
namespace {

// A woken thread often runs at once in place of this one, which should not have the lock then.
[[gnu::noinline]] void wake_unlocked(std::unique_lock<std::mutex>& lock, io::wake_group::call& threads) {
    lock.unlock();
    threads.wake();
    io::lock_again(lock);
}

}  // namespace

bool leader_follower::wait_and_leave(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    if (w.done_) return true;               // it finished before it had to wait
    if (engine_.inherited()) return false;  // in a forked child: the other waiters are threads of the parent
    bool overdue = false;                   // timers are due: a reply that arrives in pieces must not delay them
    bool reads_directly = true;             // until the connection has been silent for a while
    io::wake_group::call wakes{group_};
    for (bool is_new = true; !w.done_; is_new = false) {
        connection* const own = reads_directly && !overdue ? w.awaited() : nullptr;
        const bool reads = own != nullptr && !has_thread() && own->can_read_directly() && engine_.quiet();
        const bool sleeps =
            !reads && (has_thread() || driver_ != nullptr || (own != nullptr && own->is_read_directly()));
        // This thread may have been serving others, or may have been woken to do so.
        if (!is_new && (reads || sleeps) && !sleepers_.empty()) pass_on(wakes, own);
        if (!wakes.empty()) [[unlikely]] {
            wake_unlocked(lock, wakes);
            continue;
        }
        w.is_load_ = own != nullptr;
        if (sleeps && is_new && own != nullptr) count_meeting(*own);
        if (reads) {
            reads_directly = read(lock, *own, wakes);
        } else if (!sleeps) {
            drive(lock, w, w.next_check(deadline));
        } else if (sleep(lock, w, w.next_check(deadline))) {
            return true;
        }
        if (w.done_) break;
        const auto now = io::clock::now();
        if (w.cancelled_ != nullptr && w.cancelled_()) break;
        if (now >= deadline) [[unlikely]] {
            wakes.wake();
            if (look_last_time(lock, w, now, deadline)) return true;
            break;
        }
        overdue = engine_.has_due(now);
    }
    if (!sleepers_.empty()) pass_on(wakes);
    if (load_.has_sample() && !has_thread()) [[unlikely]]
        begin_thread_if_needed();
    if (!w.done_) return false;
    if (!wakes.empty()) lock.unlock();
    return true;
}

// A pipeline has many commands, so the number is limited to that of all other callers. One of them may be reading.
void leader_follower::count_meeting(const connection& own) noexcept {
    if (own.backlog() > 1) load_.count_meeting(std::min(own.backlog() - 1, sleepers_as_load_ + 1));
}

// False: nothing has arrived.
inline bool leader_follower::read(std::unique_lock<std::mutex>& lock, connection& own, io::wake_group::call& wakes) {
    const connection::direct_read data = own.read_directly(lock);
    wakes_of_reader_ = &wakes;
    const bool has_arrived = !data.got || own.take_data(data);
    if (!engine_.at_rest()) engine_.flush_soon();
    wakes_of_reader_ = nullptr;
    return has_arrived;
}

// The reply may lie in the socket, above all after a pause of the process. True: as for sleep().
[[gnu::noinline]] bool leader_follower::look_last_time(std::unique_lock<std::mutex>& lock, waiter& w,
                                                       io::time_point now, io::time_point deadline) {
    engine_.read_arrived(deadline, w.only_request());
    if (!engine_.at_rest()) engine_.flush_soon();
    if (w.done_ || now < deadline + engine::too_late) return false;
    // The thread that reads this connection has been paused, too.
    const connection* const own = w.awaited();
    return own != nullptr && own->is_read_directly() && sleep(lock, w, now + engine::too_late);
}

// True: `w` is finished, and the lock is released.
bool leader_follower::sleep(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    engine_.gate().threads_meet();
    w.woken_ = false;
    w.asleep_ = true;
    w.wake_.reset();
    w.wake_.join(group_);
    sleepers_.push_back(w);
    sleepers_as_load_ += w.is_load_ ? 1 : 0;
    together_ = std::max(together_, sleepers_.size());
    lock.unlock();
    if (w.wake_.wait_until(deadline) == io::event::news::done) return true;
    io::lock_again(lock);
    end_sleep(w);
    if (!w.called_) return false;
    // The reply arrived at the deadline. `w` must exist until the other thread has woken it.
    lock.unlock();
    w.wake_.wait();
    return true;
}

[[gnu::always_inline]] inline bool leader_follower::end_sleep(waiter& w) noexcept {
    if (!std::exchange(w.asleep_, false)) return false;
    sleepers_.erase(sleepers_.iterator_to(w));
    sleepers_as_load_ -= w.is_load_ ? 1 : 0;
    return true;
}

void leader_follower::drive(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
    driver_ = &w;
    driving_thread_ = io::this_thread_id();
    lock.unlock();
    engine_.loop().run_one_until(deadline);
    io::lock_again(lock);
    driver_ = nullptr;
    if (has_thread()) driver_left_.set(io::event::news::done);
}

void leader_follower::finish(waiter& w) noexcept {
    w.done_ = true;
    load_.count_call(sleepers_as_load_ + queued_callers_);
    const bool sleeps = end_sleep(w);
    // It was woken to take over, but leaves. A thread that reads directly passes on by itself.
    if (sleeps && w.woken_ && wakes_of_reader_ == nullptr) pass_on();
    if (w.is_queued_) --queued_callers_;
    if (w.is_queued_ || (sleeps && has_thread())) {
        // The woken thread starts its next command, and should not have to wait for the lock that this thread holds.
        w.called_ = true;
        if (called_.empty() && !reads_replies_) engine_.defer(*this);
        (reads_replies_ ? answered_ : called_).push_back(w);
    } else if (sleeps) {
        wakes_of_reader_ != nullptr ? wakes_of_reader_->add(w.wake_) : w.wake_.set(io::event::news::done);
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

// Wakes a sleeper for each connection that no thread reads. One who awaits no connection runs the event loop, and so
// serves all behind it.
// @param own  this thread goes on to read it, or to sleep for it
void leader_follower::pass_on(io::wake_group::call& wakes, const connection* own) noexcept {
    if (driver_ != nullptr || has_thread()) return;
    // With more of them, the woken threads wake the rest.
    std::array<const connection*, 8> taken{};
    std::size_t size = 0;
    for (waiter& w : sleepers_) {
        const connection* const awaited = w.awaited();
        if (awaited != nullptr && (awaited == own || awaited->is_read_directly())) continue;
        const std::span so_far{taken.data(), size};
        if (std::ranges::find(so_far, awaited) != so_far.end()) continue;
        if (!std::exchange(w.woken_, true)) wakes.add_woken(w.wake_);
        taken[size++] = awaited;
        if (awaited == nullptr || size == taken.size()) return;
    }
}

void leader_follower::pass_on() noexcept {
    io::wake_group::call now{group_};
    pass_on(now);
}

}  // namespace valkeyxx::clients
