// The numbers that commands send for durations. Servers refuse or misread the longest and the negative ones.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <valkeyxx/time_span.hpp>

#include "command_core/longest_expiry.hpp"

namespace valkeyxx::detail {

inline std::int64_t milliseconds_of(time_span time) noexcept {
    return std::clamp<std::chrono::milliseconds>(time, -longest_expiry, longest_expiry).count();
}

/// As in `time_span`, a part of the unit counts as a whole one.
inline std::int64_t seconds_of(time_span time) noexcept {
    const std::int64_t count = milliseconds_of(time);
    return (count + (count < 0 ? -999 : 999)) / 1000;
}

/// For a time to block, where 0 means no limit. One that has passed becomes the shortest that servers know.
inline std::int64_t milliseconds_to_block(time_span time) noexcept {
    return time.count() < 0 ? 1 : milliseconds_of(time);
}

/// The same for BLPOP and similar commands, which take seconds with a fraction.
inline double seconds_to_block(time_span time) noexcept {
    return static_cast<double>(milliseconds_to_block(time)) / 1000;
}

}  // namespace valkeyxx::detail
