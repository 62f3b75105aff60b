// Finds out which characters are printable, and makes any text valid UTF-8.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::resp {

/// False for control characters, and for characters without a shape that change how others are shown: they reorder or
/// hide them, or begin a line. Joiners, which scripts and emoji need, are printable.
bool is_printable(char32_t point) noexcept;

/// Converts to UTF-8: each byte that is not part of valid UTF-8 is read as a Latin-1 character.
std::string as_utf8(std::string_view text);

}  // namespace valkeyxx::resp
