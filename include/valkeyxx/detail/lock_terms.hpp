// The protocol between a lock and its server, for the synchronous and the coroutine form. Internal.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::detail {

/// 32 random hexadecimal digits from the system's random number generator.
std::string new_lock_token();

class lock_terms {
  public:
    /// @param lease  zero: no limit
    lock_terms(std::string key, std::string token, std::chrono::milliseconds lease)
        : key_{std::move(key)}, token_{std::move(token)}, lease_{lease} {}

    [[nodiscard]] const std::string& key() const noexcept { return key_; }
    [[nodiscard]] const std::string& token() const noexcept { return token_; }
    [[nodiscard]] std::chrono::milliseconds lease() const noexcept { return lease_; }

    /// Sets the key if it does not exist, and returns the previous owner. Safe to repeat: if that is the lock's own
    /// token, lock_change::renew() must follow.
    [[nodiscard]] command<std::optional<std::string>> acquire() const;
    /// Whether this reply to acquire() shows that the server needs an older command. acquire() then returns that one.
    [[nodiscard]] bool falls_back(const result<std::optional<std::string>>& holder) noexcept;
    [[nodiscard]] command<std::optional<std::string>> holder() const;
    [[nodiscard]] command<bool> locked() const;

  private:
    std::string key_;
    std::string token_;
    std::chrono::milliseconds lease_;
    bool by_script_ = false;  // the server does not take NX together with GET
};

/// What a lock object knows of its key. One that was moved from knows of none, so only one object releases a lock.
class lock_hold {
  public:
    lock_hold() = default;
    lock_hold(const lock_hold&) = default;
    lock_hold(lock_hold&& other) noexcept : now_{std::exchange(other.now_, state::none)} {}
    lock_hold& operator=(const lock_hold&) = default;
    lock_hold& operator=(lock_hold&& other) noexcept {
        now_ = std::exchange(other.now_, state::none);
        return *this;
    }
    ~lock_hold() = default;

    [[nodiscard]] bool held() const noexcept { return now_ == state::held; }
    /// The key may have the lock's token: release() makes sense.
    [[nodiscard]] bool possible() const noexcept { return now_ != state::none; }

    /// The reply to lock_terms::acquire(). Returns whether the lock is held now; nullopt: the key had its token
    /// already, and lock_change::renew() must follow. Throws the `exception` for an error.
    std::optional<bool> answered(const result<std::optional<std::string>>& holder, const lock_terms& terms);
    /// Returns whether the lock is held now. False: its lease had ended, so another attempt must follow. Throws the
    /// `exception` for any other error.
    bool renewed(const result<void>& outcome);
    /// From now on, the lock is not held. Returns possible() as it was before.
    bool begin_release() noexcept;
    void released(const result<void>& outcome) noexcept;

  private:
    enum class state : std::uint8_t {
        none,
        unknown,  ///< a command has failed, but may have set the key or left it
        held,
    };
    state now_ = state::none;
};

/// A release or an extension. Supplies commands until the outcome is known. A script compares the token and changes the
/// key; if the server does not run scripts, DELIFEQ and SET IFEQ do the same (since Valkey 9.0).
class lock_change {
  public:
    static lock_change release(const lock_terms& terms) { return lock_change{terms, kind::release, {}}; }
    /// The lease starts now.
    static lock_change extend(const lock_terms& terms, std::chrono::milliseconds lease) {
        return lock_change{terms, kind::extend, lease};
    }
    /// The lease starts now, unless it ends later anyway.
    static lock_change renew(const lock_terms& terms) { return lock_change{terms, kind::renew, terms.lease()}; }
    /// Adds to the remaining lease.
    static lock_change prolong(const lock_terms& terms, std::chrono::milliseconds more) {
        return lock_change{terms, kind::prolong, more};
    }

    /// The error if the change is not possible, regardless of the server.
    [[nodiscard]] std::optional<error> refusal(bool held) const;
    [[nodiscard]] command<value> question() const;
    /// Evaluates the reply. Returns the outcome, or nullopt if another command has to follow.
    [[nodiscard]] std::optional<result<void>> answered(result<value> answer);

  private:
    enum class kind : std::uint8_t { release, extend, renew, prolong };
    enum class step : std::uint8_t { script, time_left, plain };

    lock_change(const lock_terms& terms, kind what, std::chrono::milliseconds time)
        : terms_{&terms}, what_{what}, time_{time} {}
    [[nodiscard]] command<value> by_script() const;
    [[nodiscard]] command<value> without_script() const;
    void set_time(std::chrono::milliseconds left) noexcept;
    [[nodiscard]] result<void> outcome(result<bool> ours) const;

    const lock_terms* terms_;
    kind what_;
    step step_ = step::script;
    std::chrono::milliseconds time_;
    std::optional<error> no_scripts_;
};

/// The times of the attempts to acquire a lock.
class lock_course {
  public:
    lock_course(std::chrono::milliseconds patience, std::chrono::milliseconds every) noexcept;
    /// The pause before the next attempt; nullopt if the time is over.
    [[nodiscard]] std::optional<std::chrono::milliseconds> next() const;

  private:
    std::chrono::steady_clock::time_point end_;
    std::chrono::milliseconds every_;
};

}  // namespace valkeyxx::detail
