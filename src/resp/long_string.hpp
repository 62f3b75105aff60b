// A long bulk string that is read directly into the std::string that its user gets: it is in memory once, and is not
// copied.
//
//   long_string s{size, arrived};
//   while (!s.complete()) s.commit(read_into(s.space()));
//   if (s.is_valid()) use(std::move(s).text());
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace valkeyxx::resp {

/// If an allocation fails, the exception std::bad_alloc is passed on, and the string is of no further use.
class long_string {
  public:
    /// Shorter strings are cheaper to copy than to read by themselves.
    static constexpr std::size_t least = 65536;

    /// Gets each block of memory before it is used.
    using new_block = void (*)(char* block, std::size_t size) noexcept;

    /// @param size     of the text
    /// @param arrived  the part of it that is there already; does not contain all of the line end after it
    long_string(
        std::size_t size, std::string_view arrived, new_block tell = [](char*, std::size_t) noexcept {});

    /// Where the next bytes belong; never empty, and never longer than what is missing. Requires !complete().
    std::span<char> space();
    /// The next `more` bytes of space() were filled.
    void commit(std::size_t more) noexcept { arrived_ += more; }
    /// The number of bytes that have arrived, including the line end.
    [[nodiscard]] std::size_t arrived() const noexcept { return arrived_; }
    /// The number of all bytes, including the line end.
    [[nodiscard]] std::size_t size() const noexcept { return whole_; }
    [[nodiscard]] bool complete() const noexcept { return arrived_ == whole_; }

    /// Whether the text is followed by a line end. Requires complete().
    [[nodiscard]] bool is_valid() const noexcept { return text_.ends_with("\r\n"); }
    /// Requires complete().
    [[nodiscard]] std::string text() && {
        text_.resize(whole_ - 2);
        return std::move(text_);
    }

  private:
    void reserve(std::size_t size);

    new_block tell_;
    std::size_t whole_;  // with the line end
    std::size_t arrived_;
    std::string text_;  // what has arrived, and zeros where the next bytes will be
};

}  // namespace valkeyxx::resp
