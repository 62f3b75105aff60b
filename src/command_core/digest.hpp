// The digest by which a server identifies a script.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx {

/// The SHA1 digest of `text` in hexadecimal, in lower case: 40 characters.
std::string sha1_of(std::string_view text);

}  // namespace valkeyxx
