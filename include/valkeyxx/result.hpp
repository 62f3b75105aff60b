// A value or an error.
//
//   auto r = cluster.try_execute(get("k"));   // result<std::optional<std::string>>
//   if (r) use(*r); else log(r.error().message());
#pragma once

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx {

namespace detail {
template <class T>
concept yes_or_no =
    std::is_same_v<T, bool> || std::is_same_v<T, std::optional<bool>> || requires { typename T::has_own_truth; };
}  // namespace detail

/// Holds a `T` or an `error`. value() throws `exception` if there is no value; `operator*` requires a value.
template <class T>
class [[nodiscard]] result {
  public:
    using value_type = T;

    result(T value) : value_(std::move(value)), has_value_{true} {}
    /// Constructs the value in place.
    template <class... Args>
    explicit result(std::in_place_t /*tag*/, Args&&... args) : value_(std::forward<Args>(args)...), has_value_{true} {}
    result(valkeyxx::error e) : error_{std::move(e)}, has_value_{false} {}

    result(const result& other)
        requires std::is_copy_constructible_v<T>
        : has_value_{other.has_value_} {
        if (has_value_) {
            ::new (static_cast<void*>(&value_)) T(other.value_);
        } else {
            ::new (static_cast<void*>(&error_)) valkeyxx::error{other.error_};
        }
    }
    result(result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) : has_value_{other.has_value_} {
        if (has_value_) {
            ::new (static_cast<void*>(&value_)) T(std::move(other.value_));
        } else {
            ::new (static_cast<void*>(&error_)) valkeyxx::error{std::move(other.error_)};
        }
    }
    result& operator=(const result& other)
        requires std::is_copy_constructible_v<T> && std::is_move_assignable_v<T>
    {
        return *this = result{other};  // NOLINT(misc-unconventional-assign-operator): it does return *this
    }
    result& operator=(result&& other) noexcept(
        std::is_nothrow_move_constructible_v<T>&& std::is_nothrow_move_assignable_v<T>)  // NOLINT: depends on T
        requires std::is_move_assignable_v<T>
    {
        if (has_value_ && other.has_value_) {
            value_ = std::move(other.value_);
        } else if (other.has_value_) {
            // The error stays if the value cannot be moved here.
            const saved_error keep{*this};
            ::new (static_cast<void*>(&value_)) T(std::move(other.value_));
            has_value_ = true;
        } else if (has_value_) {
            value_.~T();
            ::new (static_cast<void*>(&error_)) valkeyxx::error{std::move(other.error_)};
            has_value_ = false;
        } else {
            error_ = std::move(other.error_);
        }
        return *this;
    }
    ~result() {
        if (has_value_) {
            value_.~T();
        } else {
            error_.~error();
        }
    }

    [[nodiscard]] bool has_value() const noexcept { return has_value_; }
    explicit operator bool() const noexcept { return has_value_; }
    /// The same, with a warning, for an unnamed result whose value is itself a yes or no: a `bool`, an
    /// `optional<bool>` or a `rate_decision`.
    template <class Truth>
        requires std::is_same_v<Truth, bool> && detail::yes_or_no<T>
    [[deprecated(
        "this is also true if the answer is no: call value() for the answer, or has_value() for success")]] explicit
    operator Truth() && noexcept {
        return has_value_;
    }

    /// The value. Throws `exception` if there is an error.
    T& value() & { return check(), value_; }
    const T& value() const& { return check(), value_; }
    T&& value() && { return check(), std::move(value_); }

    /// The value, or `fallback` if there is an error.
    template <class U = T>
    T value_or(U&& fallback) const& {
        return has_value_ ? value_ : static_cast<T>(std::forward<U>(fallback));
    }
    template <class U = T>
    T value_or(U&& fallback) && {
        return has_value_ ? std::move(value_) : static_cast<T>(std::forward<U>(fallback));
    }

    T& operator*() & noexcept { return *get(); }
    const T& operator*() const& noexcept { return *get(); }
    T&& operator*() && noexcept { return std::move(*get()); }
    T* operator->() noexcept { return get(); }
    const T* operator->() const noexcept { return get(); }

    /// The error. Requires that there is one.
    [[nodiscard]] const valkeyxx::error& error() const& noexcept { return *(has_value_ ? nullptr : &error_); }
    [[nodiscard]] valkeyxx::error&& error() && noexcept { return std::move(*(has_value_ ? nullptr : &error_)); }

  private:
    struct saved_error {
        explicit saved_error(result& from) : owner{from}, kept{std::move(from.error_)} { from.error_.~error(); }
        saved_error(const saved_error&) = delete;
        ~saved_error() {
            if (!owner.has_value_) ::new (static_cast<void*>(&owner.error_)) valkeyxx::error{std::move(kept)};
        }
        result& owner;
        valkeyxx::error kept;
    };

    // Null if there is none, so that a program that does not look ends at once. error() does the same.
    T* get() noexcept { return has_value_ ? &value_ : nullptr; }
    const T* get() const noexcept { return has_value_ ? &value_ : nullptr; }
    void check() const {
        if (!has_value_) detail::throw_error(error_);
    }

    // Not a std::variant: its fifty functions for each `T` would take a third of the time to compile a small program.
    union {
        T value_;                // NOLINT(readability-identifier-naming): private, as the union is
        valkeyxx::error error_;  // NOLINT(readability-identifier-naming)
    };
    bool has_value_;
};

/// Success without a value, or an error.
template <>
class [[nodiscard]] result<void> {
  public:
    using value_type = void;

    result() = default;
    result(valkeyxx::error e) : error_{std::move(e)} {}

    [[nodiscard]] bool has_value() const noexcept { return !error_; }
    explicit operator bool() const noexcept { return has_value(); }
    void value() const {
        if (!has_value()) detail::throw_error(error());
    }
    [[nodiscard]] const valkeyxx::error& error() const& noexcept { return *(error_ ? &*error_ : nullptr); }

  private:
    std::optional<valkeyxx::error> error_;
};

/// For GoogleTest: the value, or the code and the message of the error.
template <class R>
    requires std::is_same_v<R, result<typename R::value_type>>
void PrintTo(const R& r, std::ostream* out) {  // NOLINT(readability-identifier-naming): GoogleTest's name
    if (!r.has_value()) {
        *out << to_string(r.error().which()) << ": " << r.error();
    } else if constexpr (std::is_void_v<typename R::value_type>) {
        detail::show_in_test(*out, "success");
    } else {
        detail::show_in_test(*out, *r);
    }
}

}  // namespace valkeyxx
