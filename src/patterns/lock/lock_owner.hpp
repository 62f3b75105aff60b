// The calls of a lock, for all kinds of client. <valkeyxx/lock.hpp> describes them.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "patterns/common/waiting_lines.hpp"
#include "patterns/lock/holding.hpp"

namespace valkeyxx::patterns::locking {

/// One call at a time, but any thread may call is_held() and close().
class lock_owner {
  public:
    lock_owner(std::shared_ptr<runner> run, std::string name, const lock_settings& options,
               milliseconds command_timeout);

    [[nodiscard]] runner& run() const noexcept { return *run_; }

    task<result<bool>> try_acquire(event stop);
    task<result<bool>> acquire(milliseconds patience, event stop);
    /// The lock is not held from this call on, before the task starts.
    task<result<void>> release(const event& stop);
    task<result<void>> extend(milliseconds lease, event stop);
    task<result<void>> prolong(milliseconds more, event stop);
    task<result<bool>> owned(event stop);
    task<result<bool>> locked(event stop);

    [[nodiscard]] bool is_held() const noexcept;
    [[nodiscard]] bool needs_release() const noexcept { return !run_->is_inherited() && key_->may_have_token(); }
    [[nodiscard]] const std::string& token() const noexcept { return token_; }
    [[nodiscard]] result<std::int64_t> fencing_number() const;
    result<void> on_loss(holding::listener tell);
    /// Stops the renewal and all calls. Sends nothing.
    void close() noexcept;

  private:
    task<result<bool>> attempt(time_point deadline, event stop);
    task<result<bool>> take(time_point deadline, event stop);
    task<result<void>> wait_in_line(waiting_lines::place& own, time_point end, event stop);
    task<result<void>> remove_key(event stop);
    [[nodiscard]] std::string name_of_line() const;
    [[nodiscard]] time_point next_attempt() const;
    [[nodiscard]] time_point question_deadline() const;

    // The last acquisition, until its release has succeeded. Null in a forked child.
    [[nodiscard]] std::shared_ptr<holding> current() const noexcept;
    void set_current(std::shared_ptr<holding> next) noexcept;
    // The same, or the error for a lock that was not acquired.
    [[nodiscard]] result<std::shared_ptr<holding>> acquired() const;
    [[nodiscard]] error refusal(const std::string& why) const;
    [[nodiscard]] error refusal_of_time(milliseconds time) const;

    std::shared_ptr<runner> run_;
    lock_settings options_;
    std::shared_ptr<lock_key> key_;
    std::string token_;  // that of key_, where references to it stay valid
    std::atomic<std::int64_t> fencing_number_ = 0;
    mutable std::mutex mutex_;
    std::shared_ptr<holding> current_;
};

}  // namespace valkeyxx::patterns::locking
