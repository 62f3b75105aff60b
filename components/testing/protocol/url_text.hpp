// Parts of URLs.
#pragma once

#include <string>
#include <string_view>

#include "base/hex.hpp"

namespace valkeyxx::testing {

inline std::string percent_encoded(std::string_view text) {
    std::string encoded;
    for (const char c : text) {
        if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.') {
            encoded += c;
        } else {
            encoded += base::percent_escape(c);
        }
    }
    return encoded;
}

/// `options` may begin with '?' or '&'.
inline std::string with_url_options(std::string url, std::string_view options) {
    if (options.starts_with('?') || options.starts_with('&')) options.remove_prefix(1);
    if (!options.empty()) url.append(url.find('?') == std::string::npos ? "?" : "&").append(options);
    return url;
}

}  // namespace valkeyxx::testing
