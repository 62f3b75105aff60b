#include "protocol/liveness.hpp"

namespace valkeyxx::protocol {

// If users wait, time in which the process did not run is left out: the whole machine may have been stopped, and a
// question to the server has made no progress. Each look counts for one interval, so a silence ends in any case.
auto liveness::judge(time_point now, const situation& s) noexcept -> verdict {
    const duration pause = s.at_stake == stake::users && s.late > s.interval ? s.late : duration{};
    if (!silent_since_) {
        if (pause != duration{} && !std::exchange(was_excused_, true)) return verdict::look_again;
        silent_since_ = now - s.interval - s.late + pause;
        return verdict::suspect;
    }
    *silent_since_ += pause;
    answered_at_ = std::min(answered_at_ + pause, now);
    return closing_helps(now, s) ? verdict::close : verdict::wait;
}

bool liveness::closing_helps(time_point now, const situation& s) const noexcept {
    if (silent_for(now) < s.patience) return false;
    const auto has_said = [&](answer said) { return answer_ == said && now - answered_at_ >= s.patience; };
    if (has_said(answer::owes_nothing)) return true;
    const bool is_overdue = silent_for(now) >= s.limit || timeouts_count_from_ <= now - s.patience;
    switch (s.at_stake) {
        case stake::nothing:
            return true;
        case stake::query:
            return false;
        case stake::given_up:
            return is_overdue;
        case stake::users:
            return is_overdue && has_said(answer::does_not_tell);
    }
    return false;
}

// The longer a server has had a reason for its silence, the less often it is asked.
void liveness::answered(answer said, time_point now) noexcept {
    if (std::exchange(answer_, said) != said) answered_at_ = now;
    const bool has_reason = said == answer::works || said == answer::does_not_tell;
    ask_at_ = has_reason ? now + std::min<duration>(silent_for(now) / 4, longest_between_questions) : now;
}

}  // namespace valkeyxx::protocol
