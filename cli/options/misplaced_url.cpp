#include "cli/options/misplaced_url.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>
#include <vector>

namespace valkeyxx::cli {

namespace {

std::vector<std::string>& urls() {
    static std::vector<std::string> all;
    return all;
}

}  // namespace

void remember_urls(std::span<const std::string> words) {
    for (const std::string& word : words) {
        std::string scheme = word.substr(0, std::min(word.find("://"), word.size()));
        std::transform(scheme.begin(), scheme.end(), scheme.begin(), [](unsigned char c) { return std::tolower(c); });
        // Other URLs without a user are keys and values.
        const bool ours = scheme.size() < word.size() && (scheme.contains("valkey") || scheme.contains("redis"));
        // Also recognises URLs without a scheme, and "host:port,password=...".
        const bool has_user = word.find('@', 1) != std::string::npos || word.contains("password=");
        if (ours || has_user) urls().push_back(word);
    }
}

std::string without_urls(std::string sentence) {
    for (const auto& url : urls()) {
        constexpr std::string_view shown = "URL (use --url for it)";
        for (auto at = sentence.find(url); at != std::string::npos; at = sentence.find(url, at + shown.size())) {
            sentence.replace(at, url.size(), shown);
        }
    }
    return sentence;
}

}  // namespace valkeyxx::cli
