#include "cli/common/text_decoder.hpp"

#include <algorithm>
#include <bit>
#include <cctype>
#include <cerrno>
#include <cstring>

namespace valkeyxx::cli {

std::span<char> text_decoder::room_in(std::span<char> buffer) const noexcept {
    return state_ == state::unchanged ? buffer : buffer.first(waiting_.size() - waiting_size_);
}

std::size_t text_decoder::to_utf8(std::span<char> buffer, std::size_t count, bool is_last) noexcept {
    if (state_ == state::unchanged) return count;
    if (has_flaw()) return 0;
    std::copy_n(buffer.data(), count, waiting_.data() + waiting_size_);
    waiting_size_ += count;
    look_for_narrow_text({buffer.data(), count});
    if (state_ == state::before_mark) {
        const std::string_view first{waiting_.data(), waiting_size_};
        if (!is_last && base::may_become_wide_mark(first)) return 0;
        begin(first);
        if (has_flaw()) return 0;
        if (state_ == state::unchanged) return first.empty() ? 0 : first.copy(buffer.data(), first.size());
    }

    char* from = waiting_.data();
    char* to = buffer.data();
    std::size_t room = buffer.size();
    const bool has_stopped = ::iconv(converter_.get(), &from, &waiting_size_, &to, &room) == SIZE_MAX;
    if (has_stopped && errno != EINVAL) {  // which stands for an incomplete character
        state_ = state::invalid;
        waiting_size_ = 0;
    } else if (is_last && has_narrow_word_ && last_byte_ == '\n') {
        state_ = state::appended;
    } else if (is_last && has_stopped) {
        state_ = state::cut_off;
    }
    std::memmove(waiting_.data(), from, waiting_size_);
    return buffer.size() - room;
}

// An appended line of UTF-8 is valid UTF-16, mostly Chinese. The bytes of real Chinese can spell a word and a space,
// too, so the input must also end with the byte of a line feed.
void text_decoder::look_for_narrow_text(std::string_view input) noexcept {
    for (const char c : input) {
        const auto byte = static_cast<unsigned char>(c);
        last_byte_ = c;
        has_narrow_word_ = c != 0 && (has_narrow_word_ || (letters_ >= 3 && byte < 0x80 && std::isspace(byte) != 0));
        letters_ = byte < 0x80 && std::isalpha(byte) != 0 ? letters_ + 1 : 0;
    }
}

void text_decoder::begin(std::string_view first) noexcept {
    mark_ = base::wide_mark_of(first);
    if (mark_ == nullptr) {
        state_ = state::unchanged;
        return;
    }
    iconv_t made = ::iconv_open("UTF-8", mark_->encoding);
    if (std::bit_cast<std::intptr_t>(made) == -1) {
        state_ = state::unsupported;
        waiting_size_ = 0;
        return;
    }
    converter_.reset(made);
    state_ = state::converting;
}

std::uint64_t text_decoder::size_in_input(std::string_view utf8) const noexcept {
    if (!converts()) return utf8.size();
    // A character is as long as the mark. But one of four bytes in UTF-8 has four in all encodings.
    std::uint64_t size = 0;
    for (const char c : utf8) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte < 0x80 || byte >= 0xc0) size += byte >= 0xf0 ? 4 : mark_->bytes.size();
    }
    return size;
}

std::string text_decoder::flaw() const {
    const std::string encoding = mark_->encoding;
    if (state_ == state::unsupported) return "this system cannot convert " + encoding + "; save the file as UTF-8";
    if (state_ == state::appended) {
        return "UTF-8 seems to be appended to this " + encoding +
               "; save all of it in one encoding, or else add a line end at its end";
    }
    if (state_ == state::cut_off) {
        return "the input ends within a character of " + encoding +
               "; get a complete copy, or remove what was appended in another encoding";
    }
    return "this is no character of " + encoding +
           ", which the byte-order mark announces; correct it, or save the file as UTF-8";
}

}  // namespace valkeyxx::cli
