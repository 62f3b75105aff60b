// Reads a number such as 0.5 or 1e6.
#pragma once

#include <charconv>
#include <cmath>
#include <optional>
#include <string_view>

namespace valkeyxx::cli {

/// nullopt unless the whole text is a finite number.
inline std::optional<double> parse_decimal(std::string_view text) {
    double number = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (failure != std::errc{} || end != text.data() + text.size() || !std::isfinite(number)) return std::nullopt;
    return number;
}

}  // namespace valkeyxx::cli
