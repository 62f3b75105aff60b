// A long bulk string that is read directly into a buffer of its caller, who may take that back at any time.
//
//   string_in_buffer s{size, arrived, buffer};
//   while (!s.complete()) s.commit(read_into(s.space()));
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

namespace valkeyxx::resp {

class string_in_buffer {
  public:
    /// Shorter strings are cheaper to copy than to read by themselves.
    static constexpr std::size_t least = 32768;
    /// For a read into other memory.
    static constexpr std::size_t most_to_copy = 1024;

    /// @param size     of the text
    /// @param arrived  the part of it that is there already
    /// @param buffer   if it is too small, the text is discarded
    string_in_buffer(std::size_t size, std::string_view arrived, std::span<char> buffer);

    /// Where the next bytes belong; never empty, and never longer than what is missing. Requires !complete().
    [[nodiscard]] std::span<char> space() noexcept;
    /// The same for a read during which leave_buffer() may be called: memory of this object, which commit() copies.
    [[nodiscard]] std::span<char> own_space() noexcept;
    /// The next `more` bytes of the latest space were filled.
    void commit(std::size_t more) noexcept;
    /// The buffer is not touched any more, and the rest of the string is discarded.
    void leave_buffer() noexcept { buffer_ = {}; }

    /// These two count the line end.
    [[nodiscard]] std::size_t arrived() const noexcept { return arrived_; }
    [[nodiscard]] std::size_t size() const noexcept { return text_size_ + 2; }
    [[nodiscard]] bool complete() const noexcept { return arrived_ == size(); }
    /// Whether the text is followed by a line end. Requires complete().
    [[nodiscard]] bool is_valid() const noexcept { return is_valid_; }
    /// Requires complete(). Empty if it was discarded.
    [[nodiscard]] std::string_view text() const noexcept { return {buffer_.data(), buffer_.size()}; }

  private:
    void take(std::string_view bytes) noexcept;

    std::span<char> buffer_;
    std::size_t text_size_;
    std::size_t arrived_ = 0;
    std::unique_ptr<char[]> own_;
    bool reads_own_ = false;  // the latest space is `own_`
    bool is_valid_ = true;
};

}  // namespace valkeyxx::resp
