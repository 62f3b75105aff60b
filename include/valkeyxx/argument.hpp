// An argument of a command: text, a number, bytes, or a type with a codec (codec.hpp).
//
//   set("visits", 42)                                 // stores "42"
//   hset("user:1", "name", "ada", "height", 1.68)
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include <valkeyxx/detail/codec_hook.hpp>
#include <valkeyxx/exact.hpp>

namespace valkeyxx {

namespace detail {

/// Numbers with one obvious text. Types of one byte are none, since they are often meant as characters.
template <class T>
concept plain_number = (std::integral<T> && sizeof(T) > 1 && sizeof(T) <= sizeof(std::int64_t) &&
                        !std::same_as<T, wchar_t> && !std::same_as<T, char16_t> && !std::same_as<T, char32_t>) ||
                       std::same_as<T, float> || std::same_as<T, double>;

template <class T>
concept unclear_text = std::is_arithmetic_v<T> && !plain_number<T> && !std::same_as<T, bool> && !has_codec<T>;

template <class T>
concept plain_text = std::convertible_to<T, std::string_view> && !has_codec<std::remove_cvref_t<T>>;

template <class T>
concept text_or_encoded = std::convertible_to<T, std::string_view> || has_codec<T> || is_byte_span<T>;

}  // namespace detail

/// Text, or a number that is sent as its decimal text. Floating-point numbers get the shortest text from which the same
/// number can be read. Refers to text and bytes, which have to outlive the call; commands copy them. Owns the string
/// that a codec returns.
///
/// For another type, specialize `codec<T>`; for a time, write `in_milliseconds{t}`. Such types have no deleted
/// constructor, which would make calls of a program's overloads ambiguous.
class argument {
  public:
    /// An empty string.
    argument() noexcept = default;
    template <detail::plain_text Text>
    argument(Text&& text) : argument{static_cast<std::string_view>(text)} {}  // NOLINT(bugprone-*): hides no copy
    argument(std::string_view text) noexcept : text_{text.data()}, size_{text.size()} {}
    template <detail::plain_number Number>
    argument(Number n) noexcept {
        if constexpr (std::floating_point<Number>) {
            write(n);
        } else if constexpr (std::signed_integral<Number>) {
            write(static_cast<std::int64_t>(n));
        } else {
            write(static_cast<std::uint64_t>(n));
        }
    }
    template <detail::plain_number Number>
    argument(exact<Number> n) noexcept : argument{Number{n}} {}
    /// "1" or "0".
    template <std::same_as<bool> Truth>
    argument(Truth on) noexcept : text_{on ? "1" : "0"}, size_{1} {}
    template <class Span>
        requires detail::is_byte_span<Span>
    argument(Span bytes) noexcept : text_{reinterpret_cast<const char*>(bytes.data())}, size_{bytes.size()} {}
    template <detail::has_codec T>
    argument(const T& object) {
        if constexpr (std::same_as<decltype(codec<T>::encode(object)), std::string_view>) {
            *this = argument{codec<T>::encode(object)};
        } else {
            own(codec<T>::encode(object));
        }
    }
    template <detail::unclear_text T>
    argument(T) = delete;  // a character: std::string_view{&c, 1}; a small number: +n

    /// What a braced list makes a std::string_view from.
    argument(const char* text, std::size_t size) noexcept : text_{text}, size_{size} {}
    template <class Iterator, class End>
        requires(std::constructible_from<std::string_view, Iterator, End> && !std::integral<End> &&
                 !std::is_array_v<Iterator>)
    argument(const Iterator& begin, const End& end) : argument{std::string_view(begin, end)} {}

    argument(const argument& other) noexcept
        : text_{other.text_}, size_{other.size_}, digits_{other.digits_}, owned_{other.owned_} {
        if (owned_ != nullptr) share(owned_);
    }
    argument& operator=(const argument& other) noexcept;
    ~argument() {
        if (owned_ != nullptr) release(owned_);
    }

    /// Valid only as long as this object if owns_text().
    [[nodiscard]] std::string_view text() const noexcept { return {text_ != nullptr ? text_ : digits_.data(), size_}; }
    [[nodiscard]] bool is_number() const noexcept { return text_ == nullptr && size_ != 0; }
    [[nodiscard]] bool owns_text() const noexcept { return is_number() || owned_ != nullptr; }

  private:
    struct shared_text;

    void own(std::string text);
    static void share(shared_text* text) noexcept;
    static void release(shared_text* text) noexcept;
    void write(std::int64_t n) noexcept;
    void write(std::uint64_t n) noexcept;
    void write(float n) noexcept;
    void write(double n) noexcept;
    void take(std::string_view digits) noexcept;

    const char* text_ = nullptr;  // nullptr: see digits_
    std::size_t size_ = 0;
    std::array<char, 24> digits_ = {};  // as long as the longest text of a double
    shared_text* owned_ = nullptr;
};

/// Bytes, or a type with a codec.
template <class T>
concept encoded_type = detail::has_codec<T> || detail::is_byte_span<T>;

// These take lists of types, since GCC then shows their comments in its messages.

/// Types that commands take as arguments.
template <class... T>
concept argument_types = (std::is_convertible_v<const T&, argument> && ...);  // codec.hpp: specialize codec<T>

/// The same for the further members or fields of a command. A bool there is probably meant as an option.
template <class... T>
concept further_members = argument_types<T...> && (!std::is_same_v<T, bool> && ...);  // a bool: write argument{on}

}  // namespace valkeyxx
