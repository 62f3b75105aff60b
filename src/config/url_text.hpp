// Percent-decoding of URLs, and removal of quotes and white space that copying has put around them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <valkeyxx/result.hpp>

namespace valkeyxx::urls {

/// Removes white space, line ends and byte-order marks at both ends.
std::string_view trimmed(std::string_view text);
/// Also removes quotes around the text.
std::string_view unwrapped(std::string_view text);

/// Decodes each %XX. The error names the character that must be encoded: a control character, a % that is not followed
/// by two hexadecimal digits, or one of `others`. `where`: "the user or password".
result<std::string> decoded(std::string_view text, const std::string& where, std::string_view others = {});

/// How to encode such a character: "write %40 for the @".
std::string how_to_write(char c);

/// An `invalid_url` error. These errors never repeat text of the URL, since it may be part of a password.
error bad_url(const std::string& what);

/// Enough for a thousand hosts with long names, and a token as the password.
inline constexpr std::size_t longest_url = std::size_t{128} * 1024;
/// The error for a longer text. `what`: "the URL".
error too_long(const std::string& what, std::size_t size);

bool is_hexadecimal(char c);

/// Converts ASCII letters to lower case.
std::string lower(std::string_view text);

/// The Levenshtein distance of two words.
std::size_t distance(std::string_view a, std::string_view b);

}  // namespace valkeyxx::urls
