// Splits text into lines or words.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace valkeyxx::cli {

/// The parts between any of these characters, without empty ones.
inline std::vector<std::string_view> parts_of(std::string_view text, std::string_view separators) {
    std::vector<std::string_view> parts;
    while (!text.empty()) {
        const auto part = text.substr(0, text.find_first_of(separators));
        if (!part.empty()) parts.push_back(part);
        text.remove_prefix(std::min(text.size(), part.size() + 1));
    }
    return parts;
}

}  // namespace valkeyxx::cli
