// Which writes a replica is known to have: its last report, compared with the samples of its primary.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "routing/reads/offset_samples.hpp"

namespace valkeyxx::routing {

class replica_progress {
  public:
    using duration = offset_samples::duration;
    using time_point = offset_samples::time_point;

    /// A replica can lose its data without closing its connections: REPLICAOF, or a full synchronization that fails.
    /// So a report counts only for this long.
    static constexpr std::chrono::seconds report_lasts{3};

    /// Takes effect with compare().
    void reported(stream_position at, time_point asked) noexcept {
        position_ = std::move(at);
        asked_ = asked;
    }
    /// The connection of the report has ended, or the replica cannot answer reads.
    void forget() noexcept { *this = {}; }
    /// Called after each report and each sample.
    void compare(const offset_samples& primary) noexcept {
        reached_ = position_ ? primary.reached_by(*position_) : std::nullopt;
        lag_ = position_ ? primary.lag_of(*position_, asked_) : std::nullopt;
        is_comparable_ = position_ && primary.can_prove() && !position_->history.empty();
        is_foreign_ = position_ && primary.is_foreign(*position_);
    }

    /// Whether there is a recent report that can show which writes the replica has.
    [[nodiscard]] bool is_known(std::uint64_t term, time_point now) const noexcept {
        return is_comparable_ && now - asked_ <= report_lasts && (!reached_ || reached_->term == term);
    }
    /// The replica has every write that was acknowledged before this time; time_point::min(): none is known.
    /// @param term  of its primary now
    [[nodiscard]] time_point watermark(std::uint64_t term, time_point now) const noexcept {
        return reached_ && is_known(term, now) ? reached_->asked : time_point::min();
    }
    [[nodiscard]] std::optional<duration> lag() const noexcept { return lag_; }
    /// The same for statistics, which must not show an old value for as long as a client is idle.
    [[nodiscard]] std::optional<duration> recent_lag(time_point now) const noexcept {
        return now - asked_ <= report_lasts ? lag_ : std::nullopt;
    }
    /// Whether it follows another stream than that of its primary.
    [[nodiscard]] bool is_foreign() const noexcept { return is_foreign_; }

  private:
    std::optional<stream_position> position_;
    time_point asked_{};
    std::optional<offset_samples::question> reached_;
    std::optional<duration> lag_;
    bool is_comparable_ = false;
    bool is_foreign_ = false;
};

}  // namespace valkeyxx::routing
