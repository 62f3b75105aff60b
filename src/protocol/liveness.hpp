// Decides whether the peer of a connection still answers. While commands are in flight, the connection is checked at
// regular intervals. If there was no sign of life since the last check and the oldest command is the same, the peer is
// suspected. This alone does not close the connection, since a command may take long. A doubt, such as a command that
// has timed out, does, if no sign of life follows.
//
// A sign of life is a whole reply, or a sufficient part of a long one. Less does not count: a peer may send single
// bytes forever, or may have lost the end of a long reply, so that later replies are taken for the missing part.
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

    /// Why the connection is doubted, the weakest reason first.
    enum class doubt_by : std::uint8_t {
        question,  ///< a command of the client itself got no reply in time
        command,   ///< a user's command got no reply in time
        server,    ///< the server reports that it owes no replies: data is lost on the way
    };

    /// This many bytes of an incomplete reply are a sign of life.
    static constexpr std::size_t least_part = 1024;
    /// After a user's command has timed out, this many are needed: if less arrives, a new connection is faster for the
    /// others.
    static constexpr std::size_t least_part_in_doubt = 16384;

    /// A whole reply or push has arrived.
    void heard() noexcept { heard_ = heard_since_doubt_ = true; }
    /// More of an incomplete reply has arrived. Returns true if that is a sign of life, together with the earlier
    /// parts.
    bool heard_part(std::size_t bytes) noexcept {
        part_since_doubt_ += bytes;
        const bool in_vain = doubted_at_ && doubted_by_ != doubt_by::question;
        if (part_since_doubt_ >= (in_vain ? least_part_in_doubt : least_part)) heard_since_doubt_ = true;
        part_ += bytes;
        if (part_ < least_part) return false;
        part_ = 0;
        heard_ = true;
        return true;
    }
    /// Commands are in flight from now on. The first look() only records which one is the oldest.
    void begin_watch() noexcept { watched_ = heard_ = true; }
    void end_watch() noexcept { watched_ = false; }
    [[nodiscard]] bool watched() const noexcept { return watched_; }
    /// The peer has not answered the oldest command and sends nothing else either.
    [[nodiscard]] bool suspected() const noexcept { return suspected_; }

    enum class finding : std::uint8_t { well, recovered, silent };
    /// @param oldest   the position of the oldest command without a reply
    /// @param reading  false if the connection is not being read, so that silence means nothing
    finding look(std::uint64_t oldest, bool reading) noexcept {
        const bool life = std::exchange(heard_, false) || oldest != oldest_ || !reading;
        oldest_ = oldest;
        if (heard_since_doubt_) {
            doubted_at_.reset();
            asked_at_.reset();
        }
        if (!life) return finding::silent;
        silent_since_.reset();
        return std::exchange(suspected_, false) ? finding::recovered : finding::well;
    }
    /// look() has found the connection silent while a command waits. Returns true if that is new.
    bool suspect(time_point now) noexcept {
        if (!silent_since_) silent_since_ = now;
        return !std::exchange(suspected_, true);
    }

    /// @param from  when the time without a sign of life begins to count; may be in the future
    void doubt(doubt_by whom, time_point from) noexcept {
        if (!doubted_at_ || whom > doubted_by_) doubted_by_ = whom;
        if (doubted_at_) {
            doubted_at_ = std::min(*doubted_at_, from);
            return;
        }
        doubted_at_ = from;
        if (heard_since_doubt_) asked_at_.reset();
        heard_since_doubt_ = false;
        part_since_doubt_ = 0;
    }
    /// The server is working on commands, or makes them wait: unanswered commands of the client itself are no reason
    /// for doubt.
    void reassure() noexcept {
        if (doubted_by_ == doubt_by::question) doubted_at_.reset();
    }
    /// The client has sent a check while nothing else was in flight.
    void asked(time_point now) noexcept {
        asked_at_ = now;
        heard_since_doubt_ = false;
        part_since_doubt_ = 0;
    }

    /// Whether to close the connection, because there was no sign of life for `patience`.
    /// @param only_reads  other nodes can answer all commands in flight: silence is enough
    /// @param only_asked  only the check of asked() is in flight
    [[nodiscard]] bool gone(time_point now, duration patience, bool only_reads, bool only_asked) const noexcept {
        const auto since = only_reads ? silent_since_ : only_asked && asked_at_ ? asked_at_ : doubted_at_;
        return since && now - *since >= patience;
    }
    /// A command has timed out, and since then too little data has arrived to be a sign of life.
    [[nodiscard]] bool trickles() const noexcept {
        return doubted_at_ && !heard_since_doubt_ && part_since_doubt_ != 0;
    }
    /// The server has reported that it owes no replies.
    [[nodiscard]] bool blames_connection() const noexcept { return doubted_at_ && doubted_by_ == doubt_by::server; }

    /// The connection was closed.
    void reset() noexcept {
        watched_ = suspected_ = false;
        part_ = part_since_doubt_ = 0;
        silent_since_.reset();
        asked_at_.reset();
        doubted_at_.reset();
    }

  private:
    bool watched_ = false;
    bool suspected_ = false;
    bool heard_ = false;  // since the last look
    bool heard_since_doubt_ = false;
    doubt_by doubted_by_ = doubt_by::question;
    std::size_t part_ = 0;  // bytes of incomplete replies since they last counted as a sign of life
    std::size_t part_since_doubt_ = 0;
    std::uint64_t oldest_ = 0;              // at the last look
    std::optional<time_point> doubted_at_;  // when the doubt began
    std::optional<time_point> silent_since_;
    std::optional<time_point> asked_at_;
};

}  // namespace valkeyxx::protocol
