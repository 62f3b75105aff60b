// One acquisition of a lock, until it is released or lost.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "patterns/common/runner.hpp"
#include "patterns/lock/lock_key.hpp"

namespace valkeyxx::patterns::locking {

/// Once it has ended, no reply brings it back. Thread-safe.
class holding : public std::enable_shared_from_this<holding> {
  public:
    using listener = std::function<void(const error&)>;

    holding(std::shared_ptr<runner> run, std::shared_ptr<lock_key> key, const lease_term& term)
        : run_{std::move(run)}, key_{std::move(key)}, term_{term} {}

    [[nodiscard]] bool is_held() const noexcept;
    [[nodiscard]] bool is_released() const noexcept;
    [[nodiscard]] lease_term term() const noexcept;

    /// Changes the lease. Ends by `deadline` or with the holding. Fails with `lock_lost` if that has ended.
    task<result<void>> apply(change what, milliseconds time, time_point deadline, event stop);

    /// Starts the task that renews the lease, if the options say so, and notices its end.
    void keep();
    void on_loss(listener tell);

    /// Ends it, and tells the listeners. Returns the `lock_lost` for the first reason.
    error lose(std::string_view reason) noexcept;
    error lose_key() { return lose("its lease has ended, or its key was removed or lost in a failover"); }
    error lose_by_time() noexcept;
    /// Ends it. Returns the `lock_lost` if it was lost before the first call; only then are the listeners told.
    std::optional<error> release() noexcept;

  private:
    static task<> run_keeper(std::shared_ptr<holding> self);
    task<> renew_until_end();
    void tell_all(std::vector<listener> listeners, const error& why) noexcept;
    // These require the mutex.
    [[nodiscard]] time_point limit() const noexcept { return warns_ ? term_.warn_at() : term_.end(); }
    [[nodiscard]] bool is_running() const noexcept { return !is_released_ && !loss_ && now() < limit(); }
    // These unlock it.
    error end_with(const error& reason, std::unique_lock<std::mutex>& guard) noexcept;
    void wake_keeper(std::unique_lock<std::mutex>& guard);

    std::shared_ptr<runner> run_;
    std::shared_ptr<lock_key> key_;
    event ended_;
    std::atomic<bool> has_keeper_ = false;

    mutable std::mutex mutex_;
    lease_term term_;
    bool warns_ = false;
    bool is_released_ = false;
    bool was_held_to_release_ = false;
    std::optional<error> loss_;
    std::optional<error> last_failure_;
    std::vector<listener> listeners_;
    event limit_changed_ = event::never();
};

}  // namespace valkeyxx::patterns::locking
