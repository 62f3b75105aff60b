// Detects the encoding of an input from its first bytes, and converts UTF-16 to UTF-8.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace valkeyxx::cli {

/// `bytes`: UTF-8, or another encoding in which ASCII characters take one byte.
enum class encoding : std::uint8_t { bytes, utf16_little, utf16_big, utf32 };

struct input_start {
    encoding as = encoding::bytes;
    std::size_t mark = 0;  ///< size of the byte-order mark

    bool operator==(const input_start&) const = default;
};

/// @param first  the first four bytes of the input, or all of it if there are fewer
/// Without a byte-order mark, the input is UTF-16 if it begins with two ASCII characters.
input_start start_of(std::string_view first) noexcept;

/// The size of a valid UTF-8 text in UTF-16, in bytes.
std::uint64_t utf16_size(std::string_view utf8) noexcept;

/// Converts UTF-16 that arrives in pieces of any size.
class utf16_input {
  public:
    static constexpr std::size_t piece = 32'768;
    /// The maximum size of one piece in UTF-8, where characters of two bytes take up to three.
    static constexpr std::size_t most_decoded = piece / 2 * 3 + 4;

    explicit utf16_input(bool big_endian) : big_endian_{big_endian} {}

    /// Where to put more input; never empty.
    [[nodiscard]] std::span<char> room() noexcept { return std::span{raw_}.subspan(kept_); }
    /// `count` bytes were put into room(). Writes the complete characters to `to`, and returns their size.
    std::size_t decode(std::size_t count, char* to) noexcept;
    /// Half a character was followed by another one: nothing more is decoded.
    [[nodiscard]] bool broken() const noexcept { return broken_; }
    /// The last character is incomplete.
    [[nodiscard]] bool has_rest() const noexcept { return kept_ != 0; }

  private:
    [[nodiscard]] char32_t unit(std::size_t at) const noexcept;

    std::array<char, piece> raw_{};
    std::size_t kept_ = 0;
    bool big_endian_;
    bool broken_ = false;
};

}  // namespace valkeyxx::cli
