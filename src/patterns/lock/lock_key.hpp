// The key of a lock at the server, for one token. Chooses the commands that the server has.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "patterns/common/runner.hpp"
#include "patterns/lock/lock_commands.hpp"

namespace valkeyxx::patterns::locking {

/// Each function ends by its deadline, and each of its commands by `command_timeout`. Thread-safe.
class lock_key {
  public:
    /// Chooses a new token.
    lock_key(std::shared_ptr<runner> run, std::string name, const lock_settings& options, milliseconds command_timeout);
    [[nodiscard]] std::shared_ptr<lock_key> with_new_token() const;

    [[nodiscard]] const lock_commands& terms() const noexcept { return commands_; }

    /// Sets the key, or starts its lease again. Returns 0 if it has another owner; else the fencing number, or 1.
    task<result<std::int64_t>> take(time_point deadline, event stop);
    /// Returns whether the key had the token. A release with event::never() also ignores the thread's `cancel_scope`.
    /// @param lease_end  until when the lock is held without this change
    task<result<bool>> apply(change what, milliseconds time, time_point deadline, event stop,
                             time_point lease_end = time_point::max());
    task<result<bool>> has_token(time_point deadline, event stop);
    task<result<bool>> exists(time_point deadline, event stop);

    /// Whether a release makes sense.
    [[nodiscard]] bool may_have_token() const noexcept { return may_have_token_; }
    /// Whether a command that ends or shortens the lock may still arrive, so that a new acquisition needs a new token.
    /// That holds after any release: the client may have repeated it, while its first attempt is on its way.
    [[nodiscard]] bool is_endangered() const noexcept { return has_released_ || late_lease() != no_lease; }
    /// The shortest lease that such a command sets; `no_lease` if there is none.
    [[nodiscard]] milliseconds late_lease() const noexcept { return late_lease_; }

  private:
    task<result<std::int64_t>> claim(time_point deadline, event stop);
    task<result<bool>> renew(milliseconds lease, time_point deadline, time_point lease_end, event stop);
    [[nodiscard]] replica_terms terms_until(time_point deadline) const noexcept;
    task<result<std::int64_t>> set_or_renew(time_point deadline, event stop);
    task<result<bool>> apply_without_script(change what, milliseconds time, time_point deadline, event stop);
    task<result<bool>> replace_lease(command<bool> c, milliseconds lease, time_point deadline, event stop);
    template <class R>
    task<result<R>> send(const command<R>& c, time_point deadline, const event& stop, bool cleans_up = false);

    std::shared_ptr<runner> run_;
    lock_commands commands_;
    milliseconds command_timeout_;
    std::atomic<bool> sets_by_script_ = false;
    std::atomic<bool> had_other_owner_ = false;  // at the last attempt
    std::atomic<bool> may_have_token_ = false;
    std::atomic<bool> has_released_ = false;
    std::atomic<milliseconds> late_lease_ = no_lease;
};

}  // namespace valkeyxx::patterns::locking
