// The type of every duration that a program passes to the library.
//
//   c.execute(expire("session:1", 30min));
//   c.execute(blpop("jobs", deadline - std::chrono::steady_clock::now()));
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <format>
#include <limits>
#include <ratio>
#include <type_traits>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

namespace detail {

/// Throws `exception` with `invalid_argument`.
[[noreturn]] void refuse_time_that_is_no_number();

inline constexpr std::int64_t most_milliseconds = (std::numeric_limits<std::int64_t>::max)();

/// @tparam Tick  in milliseconds
template <class Tick, std::integral Count>
constexpr std::int64_t whole_milliseconds(Count ticks) noexcept {
    static_assert(sizeof(Count) <= sizeof(most_milliseconds) && Tick::num <= most_milliseconds / Tick::den,
                  "convert it to a usual duration");
    constexpr std::uint64_t times = Tick::num;
    constexpr std::uint64_t parts = Tick::den;
    const bool negative = ticks < Count{1} && ticks != Count{0};
    const auto size = negative ? 0 - static_cast<std::uint64_t>(ticks) : static_cast<std::uint64_t>(ticks);
    const std::uint64_t rest = (size % parts * times + parts - 1) / parts;
    const bool fits = size / parts <= (most_milliseconds - rest) / times;
    const auto count = fits ? static_cast<std::int64_t>(size / parts * times + rest) : most_milliseconds;
    return negative ? -count : count;
}

template <class Tick, std::floating_point Count>
constexpr std::int64_t whole_milliseconds(Count ticks) {
    if (ticks < 0) return -whole_milliseconds<Tick>(-ticks);
    if (!(ticks >= 0)) refuse_time_that_is_no_number();
    const long double about = static_cast<long double>(ticks) * Tick::num / Tick::den;
    if (about >= static_cast<long double>(most_milliseconds)) return most_milliseconds;
    const auto below = static_cast<std::int64_t>(about);
    // The double that is nearest to 1.1 is a little greater, but 1.1 s must not become 1,101 ms.
    const long double error = about * static_cast<long double>(std::numeric_limits<Count>::epsilon());
    return about - static_cast<long double>(below) > error || (below == 0 && ticks > 0) ? below + 1 : below;
}

}  // namespace detail

/// Milliseconds that convert from any `std::chrono` duration, without overflow.
///
/// A part of a millisecond counts as a whole one, so only zero becomes zero. A duration that is out of range, such as
/// `std::chrono::seconds::max()`, becomes the longest or the most negative one. One that is not a number throws
/// `exception` with `invalid_argument`.
class time_span : public std::chrono::milliseconds {
  public:
    constexpr time_span() noexcept : std::chrono::milliseconds{0} {}
    template <class Count, class Period>
    constexpr time_span(const std::chrono::duration<Count, Period>& time) noexcept(std::integral<Count>)
        : std::chrono::milliseconds{detail::whole_milliseconds<std::ratio_divide<Period, std::milli>>(time.count())} {}
    /// From a type that holds a duration, such as `std::atomic<std::chrono::milliseconds>`.
    template <class Holder>
        requires(!requires { typename Holder::period; } &&
                 std::is_convertible_v<const Holder&, std::chrono::milliseconds>)
    constexpr time_span(const Holder& holder) : time_span{static_cast<std::chrono::milliseconds>(holder)} {}
};

}  // namespace valkeyxx

template <class Char>
struct std::formatter<valkeyxx::time_span, Char> : std::formatter<std::chrono::milliseconds, Char> {
    template <class Context>
    Context::iterator format(std::chrono::milliseconds time, Context& out) const {
        return std::formatter<std::chrono::milliseconds, Char>::format(time, out);  // that of libc++ does not convert
    }
};
