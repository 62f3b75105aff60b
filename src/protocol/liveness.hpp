// Decides whether a connection is silent, and whether closing it can help. One rule serves all kinds of connection: see
// decision 022.
//
// While replies are due, the connection is looked at regularly. If there was no sign of life since the last look, it is
// suspected. What follows depends on who waits on it, and on what its server says when it is asked on another one.
//
// A sign of life is the beginning or the end of a reply, or a sufficient part of a long one. Less does not count: a
// peer may send single bytes forever, or may have lost the end of a long reply, so that later replies are taken for the
// missing part.
//
//   life.begin_watch(now);
//   if (life.look(now, oldest, true) == finding::silent) { ... life.judge(now, situation) ... }
//   life.answered(answer::works, now);   // the server was asked, since wants_answer()
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

namespace valkeyxx::protocol {

class liveness {
  public:
    using time_point = std::chrono::steady_clock::time_point;
    using duration = std::chrono::steady_clock::duration;

    /// This many bytes of an incomplete reply are a sign of life.
    static constexpr std::size_t least_part = 1024;
    /// After a user's command has timed out, this many are needed: if less arrives, a new connection is faster for the
    /// others.
    static constexpr std::size_t least_part_in_doubt = 16384;
    /// The longest pause between two questions about a connection that stays silent.
    static constexpr std::chrono::seconds longest_between_questions{2};

    /// What depends on a silent connection.
    enum class stake : std::uint8_t {
        nothing,   ///< it has only checks of the client, or reads that other nodes can answer
        query,     ///< the oldest command is a query of the client, whose time is not over
        given_up,  ///< all commands of users on it were given up
        users,     ///< a user's call or subscription that no other node can serve
    };
    /// What the server has said about the connection.
    enum class answer : std::uint8_t {
        none,           ///< it was not asked, or is silent on the other connection, too
        works,          ///< it has work left for it, or lets it wait
        owes_nothing,   ///< commands or replies are lost on the way
        does_not_tell,  ///< it answers, but not this question
    };
    struct situation {
        stake at_stake = stake::nothing;
        duration interval{};               ///< between two looks
        duration late{};                   ///< how much later than planned this look is
        duration patience{};               ///< for packets that are only late
        duration limit = duration::max();  ///< a silence of this length counts like a command that has timed out
    };
    enum class finding : std::uint8_t { well, recovered, silent };
    enum class verdict : std::uint8_t {
        look_again,  ///< the silence proves nothing yet
        suspect,     ///< it is new
        wait,
        close,
    };

    // --- signs of life ---

    /// A whole reply or push has arrived.
    void heard() noexcept { heard_ = heard_whole_ = true; }
    /// The first bytes of one have arrived.
    void heard_beginning() noexcept { heard_ = true; }
    /// More of an incomplete reply has arrived. Returns true if that is a sign of life, together with the earlier
    /// parts.
    bool heard_part(std::size_t bytes) noexcept {
        part_ += bytes;
        if (part_ < (in_doubt_ ? least_part_in_doubt : least_part)) return false;
        part_ = 0;
        heard_ = true;
        return true;
    }
    /// Ends a suspicion if there has been a sign of life, and returns true then.
    bool recovers() noexcept { return heard_ && end_silence(); }

    /// The peer has just answered a handshake or a check.
    void checked(time_point now) noexcept { checked_at_ = now; }
    /// The peer has answered at this time or later. What is read after a pause may have arrived before it.
    [[nodiscard]] time_point checked_at() const noexcept {
        return heard_ ? std::max(checked_at_, seen_at_) : checked_at_;
    }

    // --- looks ---

    /// Replies are due from now on. The first look() only records which command is the oldest.
    void begin_watch(time_point now) noexcept {
        const bool has_recovered = heard_ && suspected();  // recovers() is still to come
        take_signs(now);
        heard_ = has_recovered;
        watched_ = true;
        oldest_.reset();
    }
    /// The same for a command that blocks. The first look() is when its reply is overdue.
    void begin_watch(time_point now, std::uint64_t position) noexcept {
        begin_watch(now);
        oldest_ = position;
    }
    void end_watch() noexcept { watched_ = false; }
    [[nodiscard]] bool watched() const noexcept { return watched_; }

    /// Whether look() would find silence, unless the socket has data.
    [[nodiscard]] bool seems_silent(std::uint64_t oldest) const noexcept { return !heard_ && oldest == oldest_; }
    /// @param oldest   the position of the oldest command without a reply
    /// @param reading  false if the connection is not being read, so that silence means nothing
    finding look(time_point now, std::uint64_t oldest, bool reading) noexcept {
        const bool is_silent = seems_silent(oldest) && reading;
        take_signs(now);
        oldest_ = oldest;
        in_doubt_ = timeouts_count_from_ <= now;
        if (is_silent) return finding::silent;
        was_excused_ = false;
        return end_silence() ? finding::recovered : finding::well;
    }
    /// After a look that has found silence.
    verdict judge(time_point now, const situation& s) noexcept;

    // --- the silence ---

    [[nodiscard]] bool suspected() const noexcept { return silent_since_.has_value(); }
    /// These two require suspected().
    [[nodiscard]] time_point silent_since() const noexcept { return *silent_since_; }
    [[nodiscard]] duration silent_for(time_point now) const noexcept { return now - *silent_since_; }

    /// A user's command has had no reply in time.
    /// @param counts_from  when commands with the usual deadline time out, too
    void timed_out(time_point counts_from) noexcept {
        forget_timeouts_if_heard();
        timeouts_count_from_ = std::min(timeouts_count_from_, counts_from);
    }
    /// Whether further commands should wait in the client: if they time out there, they are known not to have run.
    [[nodiscard]] bool holds_back() const noexcept { return suspected() && timeouts_count_from_ != never; }

    /// Whether to ask the server about the connection.
    [[nodiscard]] bool wants_answer(time_point now) const noexcept { return now >= ask_at_; }
    /// Requires that the question was asked during this silence.
    void answered(answer said, time_point now) noexcept;
    [[nodiscard]] answer last_answer() const noexcept { return answer_; }

    /// The connection was closed.
    void reset() noexcept { *this = {}; }

  private:
    static constexpr time_point never = time_point::max();

    void forget_timeouts_if_heard() noexcept {
        if (std::exchange(heard_whole_, false)) timeouts_count_from_ = never;
    }
    void take_signs(time_point now) noexcept {
        checked_at_ = checked_at();
        seen_at_ = now;
        heard_ = false;
        forget_timeouts_if_heard();
    }
    bool end_silence() noexcept {
        answer_ = answer::none;
        ask_at_ = {};
        return std::exchange(silent_since_, std::nullopt).has_value();
    }
    [[nodiscard]] bool closing_helps(time_point now, const situation& s) const noexcept;

    bool watched_ = false;
    bool heard_ = false;  // since `seen_at_`
    bool heard_whole_ = false;
    bool in_doubt_ = false;     // see least_part_in_doubt
    bool was_excused_ = false;  // a late look has found this silence first
    answer answer_ = answer::none;
    std::size_t part_ = 0;                 // bytes of incomplete replies since they last counted as a sign of life
    std::optional<std::uint64_t> oldest_;  // at the last look
    std::optional<time_point> silent_since_;
    time_point seen_at_{};
    time_point checked_at_{};
    time_point answered_at_{};  // since when the server has given this answer
    time_point ask_at_{};
    time_point timeouts_count_from_ = never;
};

}  // namespace valkeyxx::protocol
