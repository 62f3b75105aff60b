#include "resp/utf8.hpp"

#include <algorithm>
#include <array>

#include "base/utf8.hpp"

namespace valkeyxx::resp {
namespace {

struct range {
    char32_t first;
    char32_t last;
};

// Unicode's categories Cc, Cf, Zl and Zp, without U+200C and U+200D; in order.
constexpr std::array invisible{
    range{0x0000, 0x001f},   range{0x007f, 0x009f},   range{0x00ad, 0x00ad},   range{0x0600, 0x0605},
    range{0x061c, 0x061c},   range{0x06dd, 0x06dd},   range{0x070f, 0x070f},   range{0x0890, 0x0891},
    range{0x08e2, 0x08e2},   range{0x180e, 0x180e},   range{0x200b, 0x200b},   range{0x200e, 0x200f},
    range{0x2028, 0x202e},   range{0x2060, 0x206f},   range{0xfeff, 0xfeff},   range{0xfff9, 0xfffb},
    range{0x110bd, 0x110bd}, range{0x110cd, 0x110cd}, range{0x13430, 0x1343f}, range{0x1bca0, 0x1bca3},
    range{0x1d173, 0x1d17a}, range{0xe0000, 0xe007f},
};

}  // namespace

bool is_printable(char32_t point) noexcept {
    if (point < 0x7f) return point >= ' ';
    // NOLINTNEXTLINE(readability-qualified-auto): with MSVC it is no pointer
    const auto found = std::lower_bound(invisible.begin(), invisible.end(), point,
                                        [](const range& r, char32_t c) { return r.last < c; });
    return found == invisible.end() || point < found->first;
}

std::string as_utf8(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const std::size_t size = base::first_char(text).size;
        if (size == 0) {
            const auto byte = static_cast<unsigned char>(text.front());
            out += {static_cast<char>(0xc0U | byte >> 6U), static_cast<char>(0x80U | (byte & 0x3fU))};
        } else {
            out += text.substr(0, size);
        }
        text.remove_prefix(std::max<std::size_t>(size, 1));
    }
    return out;
}

}  // namespace valkeyxx::resp
