// Sends a value from the caller's memory, without a copy. For replies, see command::into().
//
//   client.execute(set("weights", vk::borrowed{bytes}, 1h));
//   client.execute(raw("RESTORE", "weights", 0, vk::borrowed{dump}));
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// A value that its command refers to, instead of copying it. So do copies of the command, and pipelines. The memory
/// must exist, and must not change, from the start of each call to its result. After that the client never reads it.
/// For other elements than bytes, use std::as_bytes().
///
/// Transactions and exactly-once writes copy it nevertheless: see docs/commands.md#send-and-read-large-values.
class borrowed {
  public:
    explicit borrowed(std::string_view text) noexcept : text_{text} {}
    explicit borrowed(std::span<const std::byte> bytes) noexcept
        : text_{reinterpret_cast<const char*>(bytes.data()), bytes.size()} {}
    explicit borrowed(std::span<const std::uint8_t> bytes) noexcept : borrowed{std::as_bytes(bytes)} {}
    /// Such as a std::vector<char>.
    template <std::convertible_to<std::span<const char>> Characters>
        requires(!std::convertible_to<Characters, std::string_view>)
    explicit borrowed(const Characters& all) noexcept : borrowed{std::as_bytes(std::span<const char>{all})} {}
    template <class Owner>
        requires(requires(const Owner& all) { all.data(); } && !std::ranges::enable_borrowed_range<Owner>)
    explicit borrowed(const Owner&&) = delete;  // a temporary object may be gone before the call has ended
    template <std::size_t Size>
    explicit borrowed(const char (&)[Size]) = delete;  // all of it, or up to a zero? Pass a std::string_view

    [[nodiscard]] std::string_view text() const noexcept { return text_; }

  private:
    std::string_view text_;
};

namespace detail {

/// @param word  the index of an empty argument; the name has 0
template <class R>
command<R> with_borrowed(command<R> c, std::size_t word, borrowed bytes) {
    encoded_command whole = std::move(c).encoded();
    whole.borrow(word, bytes.text());
    return command<R>{std::move(whole)};
}

template <class Word>
const Word& empty_if_borrowed(const Word& word) noexcept {
    return word;  // NOLINT(bugprone-return-const-ref-from-parameter): it is a parameter of the caller, too
}
inline std::string_view empty_if_borrowed(borrowed /*word*/) noexcept {
    return "";
}

}  // namespace detail

/// A command with one borrowed argument. Throws `exception` with `invalid_argument`, unless the client knows it as a
/// write that does not block, and whose only key is its first argument. The key cannot be borrowed.
template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
    requires((0 + ... + (std::is_same_v<Words, borrowed> ? 1 : 0)) == 1)
[[nodiscard]] command<R> raw(const Name& name, const Words&... words) {
    command<R> made = valkeyxx::raw<R>(name, detail::empty_if_borrowed(words)...);
    std::size_t index = 0;
    const auto add = [&]<class Word>([[maybe_unused]] const Word& word) {
        ++index;
        if constexpr (std::is_same_v<Word, borrowed>) made = detail::with_borrowed(std::move(made), index, word);
    };
    (add(words), ...);
    return made;
}

// These are templates, so that a braced list still means an `argument`.
namespace commands {

/// As the commands of the same name, but with a `borrowed` value.
template <std::same_as<borrowed> Borrowed>
[[nodiscard]] command<bool> set(std::string_view key, Borrowed bytes, const set_options& options = {}) {
    return detail::with_borrowed(commands::set(key, "", options), 2, bytes);
}
template <std::same_as<borrowed> Borrowed, std::convertible_to<time_span> Duration>
[[nodiscard]] command<bool> set(std::string_view key, Borrowed bytes, const Duration& expiry) {
    return detail::with_borrowed(commands::set(key, "", expiry), 2, bytes);
}
template <std::same_as<borrowed> Borrowed>
[[nodiscard]] command<std::int64_t> setrange(std::string_view key, exact<std::int64_t> offset, Borrowed bytes) {
    return detail::with_borrowed(commands::setrange(key, offset, ""), 3, bytes);
}
template <std::same_as<borrowed> Borrowed>
[[nodiscard]] command<std::int64_t> hset(std::string_view key, const argument& field, Borrowed bytes) {
    return detail::with_borrowed(commands::hset(key, field, ""), 3, bytes);
}

}  // namespace commands
}  // namespace valkeyxx
