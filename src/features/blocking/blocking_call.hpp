// What is sent for a command that blocks (BLPOP, XREAD BLOCK), each time that it is sent.
//
// A silent connection proves nothing while the server may block. So the server gets at most one slice of the time, and
// the command is sent again after each null reply, until its time is over: see decision 029.
//
// An element that the server sends at the deadline would be lost with the connection. So the server gets a time that
// ends before it.
//
// XREAD with `$` would miss entries between two attempts. Its first attempt therefore does not block, and asks for the
// last ID of each such stream. All later attempts read from these IDs. It asks with XREVRANGE; if the user may not run
// that, a second attempt asks with XREAD itself.
//
//   blocking_call call{info, request, now, 3s};
//   const auto next = call.send(now, limit);   // write next.questions, then next.command
//   if (reply.is_null() && call.after_null(later, deadline) == sequel::next_slice) ...  // send it again
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "command_core/table.hpp"

#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

class blocking_call {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using milliseconds = std::chrono::milliseconds;

    /// @param request  must outlive this object. Requires that blocking_time() has a value for it
    /// @param begun    when its time began
    /// @param slice    0: the server gets all of the time
    blocking_call(const listed_command& command, std::string_view request, time_point begun, milliseconds slice);

    [[nodiscard]] time_point begun() const noexcept { return begun_; }

    struct attempt {
        std::vector<std::string> questions;  ///< to send before the command; their replies are for answered()
        std::string command;
        std::optional<milliseconds> blocks_for;  ///< nullopt: without limit
        /// Set if its time ends shortly before the deadline, or the caller does not want to wait. An idle server
        /// notices the end up to 100 ms late, unless a command arrives. So a PING has to follow at this time.
        std::optional<time_point> wake_at = {};
    };
    struct time_limit {
        time_point deadline;
        time_point::duration round_trip;  ///< of the connection; may be too high
    };
    [[nodiscard]] attempt send(time_point now, const time_limit& limit);
    /// In place of send(), for a write: an attempt with the command that does the same without blocking, such as LMOVE.
    [[nodiscard]] attempt poll();
    static constexpr milliseconds between_polls{50};
    /// Whether the last attempt was one of poll().
    [[nodiscard]] bool has_polled() const noexcept { return has_polled_; }
    /// A reply that is not null, in the form that the user's command has.
    /// @param room  for the result, if that differs from `reply`
    [[nodiscard]] reply_view result_in(reply_view reply, std::vector<resp::node>& room) const;

    void ask_without_xrevrange() noexcept { asks_ = question::xread; }
    /// The reply to the next question of the last attempt.
    void answered(reply_view reply);
    /// What a null reply means.
    enum class sequel : std::uint8_t {
        result,      ///< the command's own time is over, or somebody has ended it (CLIENT UNBLOCK)
        next_slice,  ///< only the last attempt is over
        next_poll,   ///< the same, and the next one follows after `between_polls`
        timed_out,   ///< the deadline leaves no time for another one
    };
    [[nodiscard]] sequel after_null(time_point now, time_point deadline) noexcept;

    /// Whether each `$` has been replaced with an ID, so that the command is safe to repeat.
    [[nodiscard]] bool reads_from_ids() const noexcept { return from_ == start::ids; }
    /// Whether the last attempt blocks with `$`, since the server does not tell the IDs. Another would miss entries.
    [[nodiscard]] bool must_not_be_sent_again() const noexcept { return from_ == start::now && has_blocked_; }

  private:
    // Where XREAD reads from.
    enum class start : std::uint8_t { as_given, unknown, ids, now };
    // How the last IDs are asked for.
    enum class question : std::uint8_t { xrevrange, xrevrange_refused, xread };
    struct stream {
        std::size_t key;  // positions in words_
        std::size_t id;
        std::string last = {};  // empty: not known yet
    };

    void find_streams();
    [[nodiscard]] attempt ask_for_ids();
    [[nodiscard]] std::vector<std::string_view> with_ids() const;
    [[nodiscard]] std::string time_text(milliseconds time) const;
    // What is kept before the deadline for delays, apart from the round trip.
    [[nodiscard]] time_point::duration margin(time_point deadline) const noexcept;
    // The longest time to block after which the reply arrives before the deadline; may be negative.
    [[nodiscard]] milliseconds time_until(time_point deadline, time_point now) const noexcept;

    command_id id_;
    std::vector<std::string_view> words_;
    std::size_t time_at_;  // position in words_; 0: unknown
    bool in_seconds_;
    milliseconds whole_;  // max(): without limit
    milliseconds slice_;
    time_point begun_;
    time_point reply_due_{};  // of the last attempt, without the round trip
    time_point::duration round_trip_ = time_point::duration::max();
    std::optional<time_point> goes_on_from_;  // a null reply from this time on does not end the call
    std::vector<stream> streams_;             // those with `$`
    std::size_t next_answer_ = 0;
    start from_ = start::as_given;
    question asks_ = question::xrevrange;
    bool has_blocked_ = false;
    bool has_polled_ = false;
};

}  // namespace valkeyxx::features
