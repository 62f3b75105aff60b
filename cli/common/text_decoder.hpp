// Turns a user's text file into UTF-8, by its byte-order mark. Nothing is guessed.
#pragma once

#include <iconv.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/byte_order_mark.hpp"

namespace valkeyxx::cli {

/// Takes its input in pieces of any size, and needs no more memory for a longer one. Input without a mark of UTF-16 or
/// UTF-32 stays as it is, byte for byte. The mark is converted like any other character.
class text_decoder {
  public:
    /// The least size of a buffer for the functions below.
    static constexpr std::size_t least_room = 65'536;

    /// The part of the buffer into which the caller may put input. The rest is for its growth in UTF-8.
    [[nodiscard]] std::span<char> room_in(std::span<char> buffer) const noexcept;
    /// Replaces the `count` bytes at the start of the buffer by UTF-8, and returns its size. An incomplete character
    /// waits for the next call. Nothing is returned from the first flaw on.
    /// @param is_last  the input is over
    std::size_t to_utf8(std::span<char> buffer, std::size_t count, bool is_last) noexcept;

    /// Whether the input is in another encoding than UTF-8, as far as it has been read.
    [[nodiscard]] bool converts() const noexcept { return mark_ != nullptr; }
    /// How many bytes a part of the results of to_utf8() has had in the input.
    [[nodiscard]] std::uint64_t size_in_input(std::string_view utf8) const noexcept;
    [[nodiscard]] bool has_flaw() const noexcept { return state_ > state::converting; }
    /// What is wrong with the input after the last result of to_utf8(), and what to do. Requires has_flaw().
    [[nodiscard]] std::string flaw() const;

  private:
    enum class state : std::uint8_t { before_mark, unchanged, converting, invalid, cut_off, appended, unsupported };
    struct closer {
        void operator()(iconv_t converter) const noexcept { ::iconv_close(converter); }
    };

    void begin(std::string_view first) noexcept;
    void look_for_narrow_text(std::string_view input) noexcept;

    std::array<char, least_room / 2> waiting_{};  // two bytes of it take at most three in UTF-8
    std::size_t waiting_size_ = 0;
    std::size_t letters_ = 0;       // the input ends with so many bytes that are letters in ASCII
    bool has_narrow_word_ = false;  // a word in ASCII has followed its last zero byte
    char last_byte_ = 0;
    state state_ = state::before_mark;
    const base::byte_order_mark* mark_ = nullptr;
    std::unique_ptr<std::remove_pointer_t<iconv_t>, closer> converter_;
};

}  // namespace valkeyxx::cli
