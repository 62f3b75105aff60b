// For how many replicas a write of a pattern waits, and for how long. Without I/O. See decision 053.
//
// The script of the write counts the primary's online replicas. If the client has expected another number, the script
// says so instead of finishing, and is sent again. So what the client remembers only saves a round trip.
//
// A script that may not read INFO says that, too. Then the replicas that the client's topology or WAIT shows count
// while they confirm.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::patterns {

using time_point = std::chrono::steady_clock::time_point;

/// A replica that has stopped does not count as online after this time.
inline constexpr std::chrono::milliseconds silence_shows_after{3100};
/// A write tries so often, and for so long, whether a listed replica that was left out confirms again.
inline constexpr std::chrono::milliseconds probe_interval{1000};
inline constexpr std::chrono::milliseconds probe_time{250};
/// WAIT can count a replica that hangs until the server drops it, by default after this time.
inline constexpr std::chrono::seconds server_drops_after{60};

/// Puts the Lua function `other_replicas(writes)` before a script. It reads replica_try::expectation from the last
/// argument. If it returns something, the script must return that. Each reply waits for replicas, so a script that
/// writes nothing must call it too. A script that has certainly written returns its number through `written(number)`.
[[nodiscard]] std::string with_replica_count(std::string_view script);

/// What the writes of one client have found out about the replicas of a shard.
class known_replicas {
  public:
    [[nodiscard]] int online() const noexcept { return online_; }
    /// When the first write was sent that they have not confirmed.
    [[nodiscard]] std::optional<time_point> silent_since() const noexcept { return silent_since_; }
    /// Whether they have not confirmed a write, and it is too early to tell whether they are online.
    [[nodiscard]] bool may_have_stopped(time_point now) const noexcept { return silent_since_ && !is_overdue(now); }
    /// A replica without an offset is either new, and confirms at once, or is still loading its data.
    [[nodiscard]] bool needs_offset(time_point now) const noexcept { return has_loading_one_ || is_overdue(now); }
    /// Whether scripts cannot count, so that listed() must tell of the replicas.
    [[nodiscard]] bool goes_by_list() const noexcept { return goes_by_list_; }
    /// Whether a higher count of WAIT would show a new replica, and not one that was left out.
    [[nodiscard]] bool asks_wait(time_point now) const noexcept {
        return goes_by_list_ && online_ >= listed_ && now >= asks_wait_from_;
    }

    void counted(int online, time_point now) noexcept;
    void not_counted() noexcept;
    /// The topology has so many.
    void listed(int replicas) noexcept;
    /// WAIT has counted so many.
    void found(int replicas, time_point now) noexcept;
    void confirmed(int replicas) noexcept;
    /// @param answered  how many of `replicas` have confirmed
    void not_confirmed(int replicas, time_point sent, int answered = 0) noexcept;

    /// Does for listed replicas what the lag does for counted ones.
    void leave_out_silent(time_point now) noexcept;
    /// Whether it is the caller's turn to wait for one replica more than online(), for probe_time.
    [[nodiscard]] bool take_probe(time_point now) noexcept;

  private:
    [[nodiscard]] bool is_overdue(time_point now) const noexcept {
        return silent_since_ && now - *silent_since_ >= silence_shows_after;
    }

    int online_ = 0;
    bool has_loading_one_ = false;
    std::optional<time_point> silent_since_;

    bool goes_by_list_ = false;
    int listed_ = 0;
    int answered_ = 0;  // how many had the last write that was not confirmed
    time_point next_probe_;
    time_point asks_wait_from_;
};

/// What a write demands.
struct replica_terms {
    int least = 0;                 ///< `confirmed_by`: so many in any case
    bool waits_for_online = true;  ///< `wait_for_replicas`
    time_point deadline = time_point::max();
    std::chrono::milliseconds command_timeout = std::chrono::milliseconds::max();
    /// The end of the lease that the write renews, if it does.
    time_point lease_end = time_point::max();
    /// The script will probably end before it counts, so the first try does not wait.
    bool expects_no_write = false;
};

/// One command of a write.
struct replica_try {
    int replicas = 0;
    std::string expectation = {};  ///< empty: the script does not count
    time_point deadline;
    bool must_write = false;  ///< without INFO, replicas confirm only a script that writes
};

/// The tries of one write.
class replica_plan {
  public:
    replica_plan(const replica_terms& terms, time_point now) noexcept : terms_{terms}, began_{now} {}

    [[nodiscard]] replica_try next(known_replicas& known, time_point now);
    /// Takes the outcome of that try. Returns the outcome of the write; nullopt: another try follows.
    [[nodiscard]] std::optional<result<value>> take(result<value> reply, known_replicas& known, time_point now);
    /// Whether that try waits for more replicas than `least`.
    [[nodiscard]] bool waits_for_more() const noexcept { return replicas_ > terms_.least; }
    /// The error, which may have run if there was an earlier try.
    [[nodiscard]] error failure(const error& last) const;

  private:
    [[nodiscard]] time_point last_resort(const known_replicas& known) const noexcept;
    [[nodiscard]] std::string expectation(const known_replicas& known, time_point now) const;
    [[nodiscard]] bool takes_count(const result<value>& reply, known_replicas& known, time_point now);
    [[nodiscard]] std::optional<int> other_count_in(const result<value>& reply) const;
    [[nodiscard]] bool goes_on_after_timeout(const error& why, known_replicas& known, time_point now);

    replica_terms terms_;
    time_point began_;
    bool has_earlier_try_ = false;
    bool may_probe_ = true;
    int reporting_ = 0;                 // the count of a last resort
    std::optional<error> unconfirmed_;  // says more than the timeout of a later try

    // Of the last try.
    int replicas_ = 0;
    time_point sent_;
    bool is_cut_short_ = false;
    bool is_last_resort_ = false;
};

/// Whether the primary has run the write, and replicas have not confirmed it.
[[nodiscard]] bool is_unconfirmed(const error& why) noexcept;
/// The error with a remedy after its text.
[[nodiscard]] error with_advice(const error& why, std::string_view advice);
/// For a proxy that would close the connection at WAIT.
[[nodiscard]] error proxy_refuses_wait();

}  // namespace valkeyxx::patterns
