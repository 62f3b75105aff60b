#include "cli/pipe/input_encoding.hpp"

#include <algorithm>
#include <cstring>

namespace valkeyxx::cli {

namespace {

using namespace std::string_view_literals;

bool is_high(char32_t unit) noexcept {
    return unit >= 0xd800 && unit <= 0xdbff;
}

bool is_low(char32_t unit) noexcept {
    return unit >= 0xdc00 && unit <= 0xdfff;
}

char* put_utf8(char32_t code, char* to) noexcept {
    const auto put = [&to](char32_t byte) { *to++ = static_cast<char>(byte); };
    const auto put_rest = [&](unsigned bits) { put(0x80 | (code >> bits & 0x3f)); };
    if (code < 0x80) {
        put(code);
    } else if (code < 0x800) {
        put(0xc0 | code >> 6U);
        put_rest(0);
    } else if (code < 0x10000) {
        put(0xe0 | code >> 12U);
        put_rest(6);
        put_rest(0);
    } else {
        put(0xf0 | code >> 18U);
        put_rest(12);
        put_rest(6);
        put_rest(0);
    }
    return to;
}

}  // namespace

input_start start_of(std::string_view first) noexcept {
    if (first.starts_with("\xff\xfe\0\0"sv) || first.starts_with("\0\0\xfe\xff"sv)) return {encoding::utf32, 4};
    if (first.starts_with("\xff\xfe"sv)) return {encoding::utf16_little, 2};
    if (first.starts_with("\xfe\xff"sv)) return {encoding::utf16_big, 2};
    if (first.starts_with("\xef\xbb\xbf"sv)) return {encoding::bytes, 3};
    if (first.size() < 4) return {};
    const auto is_ascii = [&](std::size_t at) { return first[at] > 0; };
    const auto is_zero = [&](std::size_t at) { return first[at] == 0; };
    if (is_ascii(0) && is_zero(1) && is_zero(2) && is_zero(3)) return {encoding::utf32, 0};
    if (is_zero(0) && is_zero(1) && is_zero(2) && is_ascii(3)) return {encoding::utf32, 0};
    if (is_ascii(0) && is_zero(1) && is_ascii(2) && is_zero(3)) return {encoding::utf16_little, 0};
    if (is_zero(0) && is_ascii(1) && is_zero(2) && is_ascii(3)) return {encoding::utf16_big, 0};
    return {};
}

std::uint64_t utf16_size(std::string_view utf8) noexcept {
    std::uint64_t units = 0;
    for (const char c : utf8) {
        const auto byte = static_cast<unsigned char>(c);
        units += static_cast<unsigned>(byte < 0x80 || byte >= 0xc0) + static_cast<unsigned>(byte >= 0xf0);
    }
    return 2 * units;
}

char32_t utf16_input::unit(std::size_t at) const noexcept {
    const auto byte = [&](std::size_t i) { return static_cast<char32_t>(static_cast<unsigned char>(raw_[i])); };
    return big_endian_ ? byte(at) << 8U | byte(at + 1) : byte(at + 1) << 8U | byte(at);
}

std::size_t utf16_input::decode(std::size_t count, char* to) noexcept {
    const std::size_t filled = kept_ + count;
    const char* const begin = to;
    std::size_t at = 0;
    while (!broken_ && filled - at >= 2) {
        char32_t code = unit(at);
        std::size_t size = 2;
        if (is_high(code)) {
            if (filled - at < 4) break;
            const char32_t low = unit(at + 2);
            if (!is_low(low)) broken_ = true;
            code = 0x10000 + ((code - 0xd800) << 10U) + (low - 0xdc00);
            size = 4;
        } else if (is_low(code)) {
            broken_ = true;
        }
        if (broken_) break;
        to = put_utf8(code, to);
        at += size;
    }
    kept_ = broken_ ? 0 : filled - at;
    std::memmove(raw_.data(), raw_.data() + at, kept_);
    return static_cast<std::size_t>(to - begin);
}

}  // namespace valkeyxx::cli
