// Finds the key by which a command is routed.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/command_pattern.hpp>

namespace valkeyxx::testing {

/// nullopt for a command without keys, or with keys of several slots.
inline std::optional<std::string> routing_key_of(const command_words& words) {
    if (words.size() < 2) return std::nullopt;
    const std::vector<std::string_view> views(words.begin(), words.end());
    const command_facts facts = encoded_command{views}.facts();
    if (facts.route != key_route::slot && facts.route != key_route::unlisted) return std::nullopt;
    const auto found =
        std::find_if(words.begin() + 1, words.end(), [&](const auto& word) { return key_slot(word) == facts.slot; });
    return found == words.end() ? std::nullopt : std::optional{*found};
}

}  // namespace valkeyxx::testing
