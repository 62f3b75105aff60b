// Checks that an option is in its range. Each function throws `exception` with `invalid_argument` if not.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::patterns {

inline void require_option(bool holds, std::string_view otherwise) {
    if (!holds) throw exception{error{errc::invalid_argument, std::string{otherwise}}};
}

inline void require_range(std::string_view name, std::int64_t number, std::int64_t least, std::int64_t most) {
    if (number >= least && number <= most) return;
    require_option(false, std::string{name} + " is " + std::to_string(number) + ", but must be from " +
                              std::to_string(least) + " to " + std::to_string(most));
}

/// Stands for "for ever". Sums of such times fit into a clock's nanoseconds and into the numbers of Lua.
inline constexpr time_span longest_option = std::chrono::years{10};

/// Shortens a time that is longer than `longest_option`.
inline void limit_time(const std::string& name, time_span& time, int least_ms) {
    require_option(time.count() >= least_ms, name + " is " + std::to_string(time.count()) +
                                                 " ms, but must be at least " + std::to_string(least_ms) + " ms");
    time = std::min(time, longest_option);
}

}  // namespace valkeyxx::patterns
