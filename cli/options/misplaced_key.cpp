#include "cli/options/misplaced_key.hpp"

#include <cstddef>
#include <string_view>

namespace valkeyxx::cli {

std::optional<std::string> misplaced_key_in(std::span<const char* const> words) {
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string_view word = words[i];
        const std::string_view option = word.substr(0, word.find('='));
        if (option != "--key" && option != "--cert" && option != "--cacert" && option != "--cacertdir" &&
            option != "--password-file") {
            continue;
        }
        const std::string_view value = option != word || i + 1 == words.size() ? word : words[i + 1];
        if (value.find("-----BEGIN") == std::string_view::npos) continue;
        return std::string{option} + " takes the path of a file, not the text of a key or a certificate; for text in " +
               "a variable, write " + std::string{option} + " <(printenv NAME)";
    }
    return std::nullopt;
}

}  // namespace valkeyxx::cli
