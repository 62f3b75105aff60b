// Distributes the I/O of a synchronous client among the threads that wait for replies.
//
// A waiting thread does one of three things:
//   - it reads the connection of its command directly, blocked in the kernel. Each connection can have such a reader;
//   - it runs the event loop for all threads, if there is other work;
//   - it sleeps, if another thread does one of these and will deliver its reply.
// A thread that leaves a connection wakes the caller that has slept longest for it, after it has released the lock.
//
// At full load, a background thread does the I/O: callers queue their commands and sleep, and queued commands share a
// write. The thread ends with that load.
//
// Everything here requires the engine's lock.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <span>

#include <boost/intrusive/list.hpp>

#include "client/engine/engine.hpp"
#include "client/engine/threads/call_queue.hpp"
#include "client/engine/threads/load_meter.hpp"
#include "io/context.hpp"
#include "io/event.hpp"
#include "io/limited_yield.hpp"
#include "io/mutex.hpp"
#include "io/socket_watch.hpp"
#include "io/thread.hpp"
#include "io/thread_id.hpp"

namespace valkeyxx::clients {

struct asleep_tag;

/// A thread that waits for a result. The object is on its stack.
class waiter : public boost::intrusive::list_base_hook<boost::intrusive::tag<asleep_tag>> {
  public:
    [[nodiscard]] bool done() const noexcept { return done_; }
    /// A connection on which something that the thread waits for is in flight; nullptr if there is none.
    [[nodiscard]] virtual connection* awaited() noexcept = 0;
    /// nullptr: the thread waits for several requests, or for something else.
    [[nodiscard]] virtual const request* only_request() const noexcept { return nullptr; }
    /// The thread asks this function every `check_interval` while it waits, and stops if it returns true. nullptr: it
    /// waits until its deadline. Has no effect on leader_follower::leave_to_thread().
    void leave_if(bool (*cancelled)() noexcept) noexcept { cancelled_ = cancelled; }
    [[nodiscard]] bool may_be_cancelled() const noexcept { return cancelled_ != nullptr; }

    static constexpr std::chrono::milliseconds check_interval{20};

  protected:
    virtual ~waiter() = default;

  private:
    friend class leader_follower;

    [[nodiscard]] io::time_point next_check(io::time_point deadline) const noexcept {
        return cancelled_ == nullptr ? deadline : std::min(deadline, io::clock::now() + check_interval);
    }

    io::event wake_;
    bool (*cancelled_)() noexcept = nullptr;
    bool done_ = false;
    bool asleep_ = false;   // in `sleepers_`
    bool is_load_ = false;  // while asleep: it expects a reply soon, unlike a subscriber or a command that blocks
    bool woken_ = false;
    bool called_ = false;     // finished, and woken after the lock is released: was in `called_` or `answered_`
    bool is_queued_ = false;  // the background thread does its I/O
};

class leader_follower final : private completion {
  public:
    explicit leader_follower(engine& e, load_limits of_thread = {}) : engine_{e}, load_{of_thread} {}
    leader_follower(const leader_follower&) = delete;
    leader_follower& operator=(const leader_follower&) = delete;
    /// Requires end_thread().
    ~leader_follower() = default;

    /// Returns true when `w` is finished, or false when the deadline has passed or the wait was cancelled.
    bool wait(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline) {
        const bool done = wait_and_leave(lock, w, deadline);
        if (!lock.owns_lock()) io::lock_again(lock);
        return done;
    }
    /// Like wait(), for a caller that does not need the lock afterwards: if `w` is finished, the lock may be released.
    bool wait_and_leave(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline);

    /// Whether the background thread accepts queued calls. Does not require the lock. This can change at any time.
    [[nodiscard]] bool takes_calls() const noexcept { return calls_.open() && !engine_.inherited(); }
    /// Lets the background thread submit a request whose deadline the engine checks, and returns when `w` is finished,
    /// which waits for it. Does not require the lock. False: there is no such thread, and nothing was submitted.
    bool leave_to_thread(queued_call& submits, waiter& w);

    /// Called when the result that `w` waits for is there. If `w` sleeps, it may be destroyed before this returns.
    void finish(waiter& w) noexcept;

    /// This thread has run the event loop while another one is driving it, and may have taken the event that should
    /// wake the other one.
    void wake_driver_again() {
        if (driver_ != nullptr && driver_->done_) io::post(engine_.loop(), [] {});
    }

    /// Whether the background thread does the I/O.
    [[nodiscard]] bool has_thread() const noexcept { return engine_.driven() == drive::by_loop; }
    /// Requires that the client is closed and that no thread waits. Does not require the lock.
    void end_thread();

    /// A thread that may still wait when the client is destroyed. The destructor waits until it has left.
    class guest {
      public:
        explicit guest(leader_follower& of) noexcept : of_{of} { ++of_.guests_; }
        guest(const guest&) = delete;
        guest& operator=(const guest&) = delete;
        ~guest() {
            if (--of_.guests_ == 0) of_.all_left_.notify_all();
        }

      private:
        leader_follower& of_;
    };
    /// Waits until all guests have left. Requires that the client is closed.
    void see_off_guests(std::unique_lock<std::mutex>& lock) {
        all_left_.wait(lock, [this] { return guests_ == 0; });
    }

  private:
    using waiters = boost::intrusive::list<
        waiter, boost::intrusive::base_hook<boost::intrusive::list_base_hook<boost::intrusive::tag<asleep_tag>>>>;

    void run() override;
    void wake(waiters& finished, std::size_t most) noexcept;
    bool sleep(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline);
    // False: it was not asleep.
    bool end_sleep(waiter& w) noexcept;
    bool look_last_time(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point now, io::time_point deadline);
    void drive(std::unique_lock<std::mutex>& lock, waiter& w, io::time_point deadline);
    void count_meeting(const connection& own) noexcept;
    bool read(std::unique_lock<std::mutex>& lock, connection& own, io::wake_group::call& wakes);
    void pass_on(io::wake_group::call& wakes, const connection* own = nullptr) noexcept;
    void pass_on() noexcept;
    void begin_thread_if_needed();
    void run_thread();
    void serve_full_load(std::unique_lock<std::mutex>& lock);
    [[nodiscard]] bool finish_calls(std::unique_lock<std::mutex>& lock);
    void serve();
    void read_replies(std::span<const std::uint32_t> arrived);
    void wake_answered() noexcept;
    void begin(queued_call& e);
    void begin_calls();

    engine& engine_;
    load_meter<io::time_point> load_;
    waiters sleepers_;
    std::size_t sleepers_as_load_ = 0;
    waiters called_;  // if there are any, run() will be called
    io::wake_group group_;
    io::wake_group::call* wakes_of_reader_ = nullptr;  // of a thread that processes what it has read directly
    waiter* driver_ = nullptr;
    io::thread_id driving_thread_{};
    io::event driver_left_;
    int guests_ = 0;
    std::condition_variable all_left_;

    io::thread thread_;
    io::socket_watch watch_;
    io::time_point loop_due_{};  // when the background thread runs the event loop again
    std::chrono::milliseconds loop_pause_{1};
    call_queue calls_;
    io::limited_yield processor_;
    waiters answered_;                 // finished, not woken yet; only for the background thread
    std::size_t half_of_callers_ = 0;  // that waited at the last read
    bool reads_replies_ = false;       // the background thread has the lock, and finish() adds to `answered_`
    std::size_t queued_callers_ = 0;   // threads whose queued calls have started and not ended
    std::size_t together_ = 0;         // most threads that waited at once since the background thread last checked
    bool thread_ended_ = true;         // the background thread does not need the lock any more
    std::atomic<bool> over_ = false;   // end_thread() was called
};

}  // namespace valkeyxx::clients
