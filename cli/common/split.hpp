// Splits text into lines or words.
#pragma once

#include <algorithm>
#include <array>
#include <climits>
#include <string_view>
#include <vector>

namespace valkeyxx::cli {

/// The parts between any of these characters, without empty ones.
inline std::vector<std::string_view> parts_of(std::string_view text, std::string_view separators) {
    std::vector<std::string_view> parts;
    std::array<bool, UCHAR_MAX + 1> separates{};  // find_first_of() would call memchr() for each character
    for (const char c : separators) separates[static_cast<unsigned char>(c)] = true;
    while (!text.empty()) {
        std::size_t size = 0;
        while (size < text.size() && !separates[static_cast<unsigned char>(text[size])]) ++size;
        const auto part = text.substr(0, size);
        if (!part.empty()) parts.push_back(part);
        text.remove_prefix(std::min(text.size(), part.size() + 1));
    }
    return parts;
}

}  // namespace valkeyxx::cli
