// The types of the numbers that a program passes to commands and patterns. You need not name them.
//
//   c.execute(incrby("visits", 2));          // an int, a std::size_t or 2.0
//   c.execute(incrby("visits", 2.9));        // throws, and does not add 2
#pragma once

#include <concepts>
#include <cstdint>
#include <format>
#include <limits>
#include <type_traits>
#include <utility>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

namespace detail {

/// These throw `exception` with `invalid_argument`.
[[noreturn]] void refuse_integer(std::int64_t given, std::int64_t least, std::uint64_t most);
[[noreturn]] void refuse_integer(std::uint64_t given, std::int64_t least, std::uint64_t most);
[[noreturn]] void refuse_integer(long double given, std::int64_t least, std::uint64_t most);
[[noreturn]] void refuse_real(std::int64_t given);
[[noreturn]] void refuse_real(std::uint64_t given);
[[noreturn]] void refuse_real(long double given);

/// The type of the three above that holds each value of an arithmetic type.
template <class Number>
using widest = std::conditional_t<std::is_floating_point_v<Number>, long double,
                                  std::conditional_t<std::is_signed_v<Number>, std::int64_t, std::uint64_t>>;

/// Whether a floating-point number is whole, and in the range of `Integer`.
template <std::integral Integer, std::floating_point Real>
constexpr bool is_whole(Real n) noexcept {
    using limits = std::numeric_limits<Integer>;
    constexpr Integer half = (limits::max)() / 2 + 1;  // a power of two, which `Real` holds exactly
    return n >= static_cast<Real>((limits::min)()) && n < static_cast<Real>(half) * 2 &&
           static_cast<Real>(static_cast<Integer>(n)) == n;
}

/// Whether `To` holds this number. Between floating-point types, only the range counts.
template <class To, class From>
constexpr bool fits(From n) noexcept {
    if constexpr (std::integral<To> && std::integral<From>) {
        return std::in_range<To>(n);
    } else if constexpr (std::integral<To>) {
        return is_whole<To>(n);
    } else if constexpr (std::integral<From>) {
        return is_whole<From>(static_cast<To>(n)) && static_cast<From>(static_cast<To>(n)) == n;
    } else if constexpr (sizeof(From) > sizeof(To)) {
        const From size = n < 0 ? -n : n;
        const bool is_finite = size <= (std::numeric_limits<From>::max)();
        return !is_finite || n == 0 || (size <= (std::numeric_limits<To>::max)() && static_cast<To>(n) != 0);
    } else {
        return true;
    }
}

/// A number, or what stands for one in arithmetic: an enumerator, a std::atomic.
template <class T>
concept counts_as_number = std::is_arithmetic_v<decltype(+std::declval<const T&>())>;

}  // namespace detail

/// A number of the type `T`. It converts from any number that `T` can hold, and back to `T`.
///
/// Any other number throws `exception` with `invalid_argument`: 2.9 or 2^64 - 1 for a `std::int64_t`, and 2^60 + 1 for
/// a `double`. To allow the loss, convert the number yourself.
template <class T>
class exact {
  public:
    constexpr exact() noexcept = default;
    template <class Number>
        requires std::is_convertible_v<const Number&, T>
    constexpr exact(const Number& n) : value_{checked(n)} {}

    constexpr operator T() const noexcept { return value_; }

    /// For a member of options that the program changes, such as an offset. These compute as C++ does, and the result
    /// must fit.
    constexpr exact& operator+=(const auto& more) { return *this = value_ + more; }
    constexpr exact& operator-=(const auto& less) { return *this = value_ - less; }
    constexpr exact& operator*=(const auto& factor) { return *this = value_ * factor; }
    constexpr exact& operator/=(const auto& divisor) { return *this = value_ / divisor; }
    constexpr exact& operator++() { return *this += 1; }
    constexpr exact& operator--() { return *this -= 1; }
    constexpr exact operator++(int) { return std::exchange(*this, value_ + 1); }
    constexpr exact operator--(int) { return std::exchange(*this, value_ - 1); }

  private:
    template <class Number>
    static constexpr T checked(const Number& given) {
        if constexpr (detail::counts_as_number<Number>) {
            const auto n = +given;
            static_assert(std::is_floating_point_v<decltype(n)> || sizeof(n) <= sizeof(std::int64_t),
                          "convert an integer of 128 bits yourself");
            if (!detail::fits<T>(n)) refuse(static_cast<detail::widest<decltype(n)>>(n));
            return static_cast<T>(n);
        } else {
            return given;
        }
    }

    template <class Wide>
    [[noreturn]] static void refuse(Wide n) {
        if constexpr (std::integral<T>) {
            detail::refuse_integer(n, (std::numeric_limits<T>::min)(), (std::numeric_limits<T>::max)());
        } else {
            detail::refuse_real(n);
        }
    }

    T value_{};
};

/// An `exact` number that limits a count or ends a range. The greatest value of a 64-bit integer, such as `SIZE_MAX` or
/// `std::string::npos`, is accepted too, and becomes the nearest `T`.
template <class T = std::int64_t>
class upper_limit : public exact<T> {
  public:
    constexpr upper_limit() noexcept = default;
    template <class Number>
        requires std::is_convertible_v<const Number&, T>
    constexpr upper_limit(const Number& n) : exact<T>{nearest(n)} {}

  private:
    template <class Number>
    static constexpr exact<T> nearest(const Number& n) {
        if constexpr (std::integral<Number> && sizeof(Number) == sizeof(std::int64_t)) {
            if (n == (std::numeric_limits<Number>::max)()) {
                return std::integral<T> ? (std::numeric_limits<T>::max)() : static_cast<T>(n);
            }
        }
        return n;
    }
};

}  // namespace valkeyxx

// NOLINTBEGIN(bugprone-std-namespace-modification): the standard allows it for a type of the program
template <class T, class Char>
struct std::formatter<valkeyxx::exact<T>, Char> : std::formatter<T, Char> {
    template <class Context>
    Context::iterator format(valkeyxx::exact<T> number, Context& out) const {
        return std::formatter<T, Char>::format(static_cast<T>(number), out);  // that of libc++ does not convert
    }
};
template <class T, class Char>
struct std::formatter<valkeyxx::upper_limit<T>, Char> : std::formatter<valkeyxx::exact<T>, Char> {};
// NOLINTEND(bugprone-std-namespace-modification)
