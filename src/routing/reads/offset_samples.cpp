#include "routing/reads/offset_samples.hpp"

#include <algorithm>
#include <iterator>

namespace valkeyxx::routing {

void offset_samples::add(const stream_position& primary, const question& by, time_point answered) {
    if (primary.history != history_ || (!samples_.empty() && primary.offset < samples_.back().offset)) {
        samples_.clear();
        history_ = primary.history;
    }
    if (!samples_.empty() && samples_.back().offset == primary.offset) {
        samples_.back().last = by;
        return;
    }
    if (samples_.size() == most) drop_one(answered);
    samples_.push_back({.offset = primary.offset, .last = by, .first_seen = answered});
}

// Drops the sample whose neighbours are closest to each other, compared with their age.
void offset_samples::drop_one(time_point now) noexcept {
    const auto gap_without = [&](std::size_t i) {
        const std::chrono::duration<double> gap = samples_[i + 1].first_seen - samples_[i - 1].first_seen;
        return gap / (now - samples_[i - 1].first_seen + duration{1});
    };
    std::size_t closest = 1;
    for (std::size_t i = 2; i + 1 < samples_.size(); ++i) {
        if (gap_without(i) < gap_without(closest)) closest = i;
    }
    samples_.erase(samples_.begin() + static_cast<std::ptrdiff_t>(closest));
}

auto offset_samples::first_above(std::int64_t offset) const noexcept -> std::vector<sample>::const_iterator {
    return std::partition_point(samples_.begin(), samples_.end(),
                                [offset](const sample& s) { return s.offset <= offset; });
}

bool offset_samples::is_foreign(const stream_position& replica) const noexcept {
    return can_prove() && !replica.history.empty() && replica.history != history_;
}

auto offset_samples::reached_by(const stream_position& replica) const noexcept -> std::optional<question> {
    if (!can_prove() || replica.history != history_) return std::nullopt;
    const auto lacking = first_above(replica.offset);
    return lacking == samples_.begin() ? std::nullopt : std::optional{std::prev(lacking)->last};
}

auto offset_samples::lag_of(const stream_position& replica, time_point asked) const noexcept
    -> std::optional<duration> {
    if (samples_.empty()) return std::nullopt;
    const auto lacking = is_foreign(replica) ? samples_.begin() : first_above(replica.offset);
    return lacking == samples_.end() ? duration{} : std::max(duration{}, asked - lacking->first_seen);
}

}  // namespace valkeyxx::routing
