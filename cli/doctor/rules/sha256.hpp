// The digest by which servers list passwords. It is computed here, since a build may have no OpenSSL.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::cli::health {

/// SHA-256, as 64 hexadecimal digits in lower case.
std::string sha256_text(std::string_view data);

}  // namespace valkeyxx::cli::health
