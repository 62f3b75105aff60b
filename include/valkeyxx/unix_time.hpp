// Points in time for commands: milliseconds since 1970, within 292 million years.
//
//   c.execute(expireat("contract", std::chrono::sys_days{2270y / 1 / 1}));   // beyond the range of system_clock
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>

#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// Converts from any time point of the system clock. Rounds down to milliseconds. A time that is out of range becomes
/// the first or last millisecond. One that is not a number throws `exception` with `invalid_argument`.
class unix_time {
  public:
    constexpr unix_time() noexcept = default;
    template <class Duration>
    constexpr unix_time(std::chrono::time_point<std::chrono::system_clock, Duration> t)
        : milliseconds_{whole(t.time_since_epoch())} {}

    /// Since 1970.
    [[nodiscard]] constexpr std::int64_t milliseconds() const noexcept { return milliseconds_; }

    friend constexpr auto operator<=>(unix_time, unix_time) noexcept = default;

  private:
    using limits = std::numeric_limits<std::int64_t>;

    template <class Rep, class Period>
    static constexpr std::int64_t whole(std::chrono::duration<Rep, Period> d) {
        using approximate = std::chrono::duration<long double, std::milli>;
        const long double about = approximate{d}.count();
        if (about >= static_cast<long double>((limits::max)())) return (limits::max)();
        if (about <= static_cast<long double>((limits::min)())) return (limits::min)();
        if (!(about < 0) && !(about >= 0)) detail::refuse_time_that_is_no_number();
        return std::chrono::floor<std::chrono::duration<std::int64_t, std::milli>>(d).count();
    }

    std::int64_t milliseconds_ = 0;
};

}  // namespace valkeyxx
