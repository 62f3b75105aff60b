// The threads and asynchronous calls that wait for a subscriber, by what they wait for. Requires the engine's lock.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include <valkeyxx/detail/subscriber_wait.hpp>

namespace valkeyxx::clients {

/// A thread that waits for something in the queue. It stops waiting when it is woken or destroyed.
class queue_waiter : public boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>,
                                                             boost::intrusive::tag<queue_waiter>> {
  public:
    using hook = list_base_hook;

    /// Called once, when there may be something for it.
    virtual void wake() noexcept = 0;

  protected:
    ~queue_waiter() = default;
};

/// Calls that wait for a PING are in the order of their PINGs, and all others in the order of their arrival.
class subscriber_waiters {
  public:
    using kind = detail::subscriber_interest::kind;
    using time_point = std::chrono::steady_clock::time_point;

    void add(queue_waiter& thread, kind what) noexcept { of(what).threads.push_back(thread); }
    void add(detail::subscriber_wait& call, const detail::subscriber_interest& what);
    /// False: the call is being notified.
    bool remove(detail::subscriber_wait& call) noexcept;

    [[nodiscard]] bool has_threads(kind what) const noexcept { return !of(what).threads.empty(); }
    [[nodiscard]] bool has_calls(kind what) const noexcept { return !of(what).calls.empty(); }
    [[nodiscard]] std::size_t calls(kind what) const noexcept { return of(what).calls.size(); }
    /// When the oldest PING was sent that a call waits for. Requires that there is such a call.
    [[nodiscard]] time_point first_ping() const noexcept { return of(kind::pong).calls.begin()->what.since; }
    /// The number of calls whose PING was sent at this time or earlier.
    [[nodiscard]] std::size_t pings_until(time_point sent) const noexcept;

    /// Wakes the thread that has waited longest. Requires has_threads().
    void wake_thread(kind what) noexcept;
    void wake_all_threads(kind what) noexcept;
    /// Notifies the first calls, each without the lock. It may start another call, or end one that still waits.
    void wake_calls(std::unique_lock<std::mutex>& lock, kind what, std::size_t most) noexcept;

  private:
    struct waiting_call : boost::intrusive::set_base_hook<> {
        detail::subscriber_wait* call = nullptr;
        detail::subscriber_interest what;

        bool operator<(const waiting_call& other) const noexcept { return what.since < other.what.since; }
    };
    using call_map = std::map<const detail::subscriber_wait*, waiting_call>;
    struct queues {
        boost::intrusive::list<queue_waiter, boost::intrusive::base_hook<queue_waiter::hook>,
                               boost::intrusive::constant_time_size<false>>
            threads;
        boost::intrusive::multiset<waiting_call> calls;
    };

    [[nodiscard]] queues& of(kind what) noexcept { return by_kind_[static_cast<std::size_t>(what)]; }
    [[nodiscard]] const queues& of(kind what) const noexcept { return by_kind_[static_cast<std::size_t>(what)]; }

    call_map calls_;
    call_map::node_type spare_;  // so that a loop of next() allocates nothing here
    std::array<queues, 3> by_kind_;
};

}  // namespace valkeyxx::clients
