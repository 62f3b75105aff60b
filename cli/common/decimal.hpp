// Reads a number such as 0.5 or 1e6. std::from_chars() does so in libc++ only since version 20.
#pragma once

#include <cstdlib>
#include <optional>
#include <string>

namespace valkeyxx::cli {

/// nullopt unless the whole text is such a number. One that is too large for a double is infinite.
inline std::optional<double> parse_decimal(const std::string& text) {
    if (text.empty() || text.front() == '+' || text.find_first_not_of("0123456789.eE+-") != std::string::npos) {
        return std::nullopt;
    }
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);  // the program never changes LC_NUMERIC
    return *end == '\0' ? std::optional{number} : std::nullopt;
}

}  // namespace valkeyxx::cli
