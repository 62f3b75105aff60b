// Recognizes a key that was given in place of the path of its file, so that no error quotes it. Internal.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace valkeyxx::detail {

/// Whether the text is PEM, PEM in Base64 as in a Kubernetes secret, or only the Base64 of PEM without its first line.
[[nodiscard]] inline bool is_key_text(std::string_view path) noexcept {
    constexpr std::size_t shortest_key = 60;  // Ed25519 has 64 characters
    for (const std::string_view mark : {"-----BEGIN", "-----END", "PRIVATE KEY", "LS0tLS1CRUdJT"}) {
        if (path.find(mark) != std::string_view::npos) return true;
    }
    path.remove_prefix((std::min)(path.find_first_not_of(" \t\r\n\"'"), path.size()));
    const auto is_base64 = [](char c) {
        return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '+' || c == '/';
    };
    // DER begins with 0x30, which is an M in Base64.
    return path.size() >= shortest_key && path.front() == 'M' &&
           std::ranges::all_of(path.substr(0, shortest_key), is_base64);
}

}  // namespace valkeyxx::detail
