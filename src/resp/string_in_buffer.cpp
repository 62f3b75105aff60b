#include "resp/string_in_buffer.hpp"

#include <algorithm>

namespace valkeyxx::resp {
namespace {

// In bytes, for one read.
constexpr std::size_t most_into_buffer = 1048576;  // it holds the client's lock
constexpr std::size_t most_to_discard = 32768;

}  // namespace

string_in_buffer::string_in_buffer(std::size_t size, std::string_view arrived, std::span<char> buffer)
    : buffer_{buffer.first(size <= buffer.size() ? size : 0)},
      text_size_{size},
      own_{std::make_unique_for_overwrite<char[]>(most_to_discard)} {
    take(arrived);
}

std::span<char> string_in_buffer::space() noexcept {
    if (arrived_ >= buffer_.size()) return own_space();
    reads_own_ = false;
    return buffer_.subspan(arrived_, std::min(text_size_ - arrived_, most_into_buffer));
}

std::span<char> string_in_buffer::own_space() noexcept {
    reads_own_ = true;
    return {own_.get(), std::min(size() - arrived_, buffer_.empty() ? most_to_discard : most_to_copy)};
}

void string_in_buffer::commit(std::size_t more) noexcept {
    if (reads_own_) {
        take({own_.get(), more});
    } else {
        arrived_ += more;
    }
}

void string_in_buffer::take(std::string_view bytes) noexcept {
    const std::size_t of_text = std::min(bytes.size(), text_size_ - std::min(arrived_, text_size_));
    if (arrived_ < buffer_.size()) std::copy_n(bytes.data(), of_text, buffer_.data() + arrived_);
    arrived_ += of_text;
    bytes.remove_prefix(of_text);
    for (const char c : bytes) {
        if (c != (arrived_ == text_size_ ? '\r' : '\n')) is_valid_ = false;
        ++arrived_;
    }
}

}  // namespace valkeyxx::resp
