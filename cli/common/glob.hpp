// Matches patterns as a server does for KEYS and SCAN.
#pragma once

#include <string_view>

namespace valkeyxx::cli {

/// Both may contain any bytes. Takes at most the product of their sizes in steps.
bool glob_matches(std::string_view pattern, std::string_view text) noexcept;

}  // namespace valkeyxx::cli
