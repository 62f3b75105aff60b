// The byte-order marks with which a text file can state its encoding.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace valkeyxx::base {

struct byte_order_mark {
    std::string_view bytes;
    const char* encoding;  ///< as iconv calls it
};

inline constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";

/// Those of the encodings in which ASCII takes several bytes: as many as the mark has. The first that fits counts.
inline constexpr std::array wide_marks{
    byte_order_mark{{"\xFF\xFE\0\0", 4}, "UTF-32LE"},
    byte_order_mark{{"\0\0\xFE\xFF", 4}, "UTF-32BE"},
    byte_order_mark{"\xFF\xFE", "UTF-16LE"},
    byte_order_mark{"\xFE\xFF", "UTF-16BE"},
};

/// The end of a sentence about a text that has zero bytes, as these encodings have when their mark is missing.
inline constexpr const char* has_zero_bytes = "has zero bytes; if it is in UTF-16, save it as UTF-8";

/// The one of wide_marks that the text begins with, or nullptr.
constexpr const byte_order_mark* wide_mark_of(std::string_view text) noexcept {
    for (const byte_order_mark& mark : wide_marks) {
        if (text.starts_with(mark.bytes)) return &mark;
    }
    return nullptr;
}

/// Whether further bytes can change the result of wide_mark_of().
constexpr bool may_become_wide_mark(std::string_view text) noexcept {
    return std::any_of(wide_marks.begin(), wide_marks.end(), [text](const byte_order_mark& mark) {
        return text.size() < mark.bytes.size() && mark.bytes.starts_with(text);
    });
}

/// For the library, which converts no files: what to tell the user if the text has one of wide_marks; else empty.
inline std::string refusal_of_wide_text(std::string_view text) {
    const byte_order_mark* const mark = wide_mark_of(text);
    return mark == nullptr ? "" : std::string{"it is in "} + mark->encoding + "; save it as UTF-8";
}

constexpr std::string_view without_utf8_mark(std::string_view text) noexcept {
    return text.substr(text.starts_with(utf8_mark) ? utf8_mark.size() : 0);
}

}  // namespace valkeyxx::base
