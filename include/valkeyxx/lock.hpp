// A distributed lock: a key that only one client can set.
//
//   vk::lock lock{cluster, "reports"};
//   if (lock.acquire(5s)) {
//       while (lock.held() && has_work()) work();
//   }                                       // released
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/client.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

class async_client;
class cancel_source;

struct lock_options {
    /// The time after which the server releases the lock if the owner neither releases nor extends it, for example
    /// after a crash. At least 1 ms; 0: never. Not set: 30 s.
    std::optional<time_span> lease = std::nullopt;
    /// The average time between two attempts of acquire().
    time_span retry_every = std::chrono::milliseconds{50};
    /// Starts the lease again whenever a third of it has passed, until the lock is released or destroyed. Requires a
    /// lease other than 0. Not set: it does so if `lease` is not set either.
    std::optional<bool> renew = std::nullopt;
    /// At least so many replicas (at most 30) must have the lock, and each extension, even if fewer are online. If
    /// these are all replicas of the shard, no failover gives the lock to a second holder. 0: `config::confirmed_by`.
    exact<int> confirmed_by = 0;
    /// Each acquisition gets a fencing_number().
    bool fencing = false;
    /// release() publishes a message, and acquire() waits for such a message between its attempts. It wakes
    /// one waiter of each client.
    bool wake_waiters = false;
    /// The lock, and each extension, counts only when all online replicas have it. Turn it off for a server that
    /// refuses WAIT or scripts. `confirmed_by` applies in any case.
    bool wait_for_replicas = true;
};

/// The functions that `lock` and `async_lock` share. None of them asks the server.
class basic_lock {
  public:
    /// True from a successful attempt until the lock is released or lost, or its lease may have ended by this process's
    /// steady clock. Only another attempt makes it true again. Any thread may call it.
    [[nodiscard]] bool held() const noexcept;
    /// The value of the key while this object holds the lock. It may change when the lock is acquired again.
    [[nodiscard]] const std::string& token() const noexcept;
    /// The number of this object's last acquisition, which is greater than those of all earlier holders. Pass it to
    /// what the lock protects, which must refuse a number below the highest that it has seen. Throws `exception` with
    /// `invalid_argument` without `lock_options::fencing`, or before the first acquisition.
    [[nodiscard]] std::int64_t fencing_number() const;

    /// Calls `tell` once, with the reason, if this acquisition ends before release() or the destructor; at once if it
    /// has. From now on the lock counts as lost when a fifth of its lease is left, so that there is time to stop.
    ///
    /// `tell` runs on a thread of its own, on the event loop, or in the call that finds the loss. It must not throw.
    /// Throws `exception` with `invalid_argument` if the lock was not acquired.
    void on_loss(std::function<void(const error&)> tell);
    /// The same, but cancels a source of <valkeyxx/cancel.hpp>.
    void on_loss(const cancel_source& source);
    /// The same for a std::stop_source. Example: `lock.on_loss(worker.get_stop_source())`
    template <class StopSource>
        requires requires(StopSource source) { source.request_stop(); }
    void on_loss(StopSource source) {
        on_loss([kept = std::move(source)](const error&) mutable { kept.request_stop(); });
    }

  protected:
    basic_lock(client& c, std::string name, const lock_options& options);
    basic_lock(async_client& c, std::string name, const lock_options& options);

    struct state;
    detail::movable_state<std::shared_ptr<state>> state_;
};

/// A lock with a limited lease. The owner is the object that has set the key `name` to its own random token.
///
/// Release and extension compare the token on the server, so they never affect the lock of another owner. Each call
/// has a time limit, also in an outage. docs/locks.md has these times, and what holds in a failover.
///
/// Only one thread may use it at a time. Its client must not be moved or destroyed while it exists.
class lock : public basic_lock {
  public:
    /// Sends nothing. Throws `exception` with `invalid_argument` for invalid options.
    lock(client& c, std::string name, lock_options options = {});
    /// With this `lock_options::lease`, which it does not renew. Example: `lock mine{client, "reports", 10s}`
    template <std::convertible_to<time_span> Duration>
    lock(client& c, std::string name, const Duration& lease) : lock{c, std::move(name), lock_options{.lease = lease}} {}
    lock(lock&&) noexcept = default;
    lock& operator=(lock&&) = delete;
    /// Releases the lock if it is held, or may be held because a call has failed. If the server cannot be reached, the
    /// lock ends with its lease. Waits for a function of on_loss() that runs on its own thread.
    ~lock();

    /// Makes one attempt. Returns false if another owner has the lock. If it is held already, its lease starts again,
    /// but never becomes shorter, and the fencing number stays. If its key is gone, the call signals the loss and
    /// attempts a new acquisition. Throws `exception`.
    [[nodiscard]] bool try_acquire();
    /// Makes attempts, also through an outage, until it has the lock or `patience` is over. The first one gets up to a
    /// second in any case. Returns whether it has the lock. Throws `exception` if the last attempt has failed.
    [[nodiscard]] bool acquire(time_span patience);

    /// Releases the lock, also in a `cancel_scope` that is cancelled. Errors: `lock_lost` if its lease had ended;
    /// `invalid_argument` if it was not acquired or is already released. After any other error, the lock may still
    /// exist on the server, and release() can be called again.
    result<void> release();
    /// Sets the lease to this time from now, at least 1 ms; if the lock renews itself, only if that is later. Errors
    /// as release(); `invalid_argument` also for less than 1 ms.
    result<void> extend(time_span lease);
    /// Adds this time to the rest of the lease. Errors as release(); `lock_lost` also if the lock has no limit.
    result<void> prolong(time_span more);

    /// Ask the server whether this object, or any owner, holds the lock. While this object holds it, they give up when
    /// the lease ends; otherwise after one lease or a second, whichever is longer. Throw `exception`.
    [[nodiscard]] bool owned();
    [[nodiscard]] bool locked();
};

}  // namespace valkeyxx
