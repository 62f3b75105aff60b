#include "features/caching/cache_rules.hpp"

#include <algorithm>
#include <cstdint>

#include "command_core/keys.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::features {
namespace {

std::vector<command_id> commands_named(const std::vector<std::string>& names) {
    std::vector<command_id> all;
    for (const std::string& name : names) {
        const listed_command* const known = find_command(name, {});
        if (known == nullptr || !reads_only_its_keys(*known)) {
            throw exception{error{errc::invalid_argument,
                                  "config::cache names \"" + name + "\", which is no command that can be cached"}};
        }
        all.push_back(known->id);
    }
    return all;
}

bool contains(const std::vector<command_id>& all, command_id one) noexcept {
    return std::find(all.begin(), all.end(), one) != all.end();
}

bool begins_with_one_of(std::string_view key, const std::vector<std::string>& prefixes) noexcept {
    return std::any_of(prefixes.begin(), prefixes.end(), [key](const auto& prefix) { return key.starts_with(prefix); });
}

}  // namespace

cache_rules::cache_rules(const cache_options& options)
    : commands_{commands_named(options.commands)},
      excluded_commands_{commands_named(options.excluded_commands)},
      prefixes_{options.key_prefixes},
      excluded_prefixes_{options.excluded_key_prefixes},
      empty_{commands_.empty() && excluded_commands_.empty() && prefixes_.empty() && excluded_prefixes_.empty()} {}

bool cache_rules::judge(const listed_command& command, std::string_view request) const {
    if (!commands_.empty() && !contains(commands_, command.id)) return false;
    if (contains(excluded_commands_, command.id)) return false;
    if (prefixes_.empty() && excluded_prefixes_.empty()) return true;
    const auto words = routing::words_of(request);
    std::vector<std::uint32_t> positions;
    return find_keys(command, words, positions) == key_search::found &&
           std::all_of(positions.begin(), positions.end(), [&](auto at) { return allow_key(words[at]); });
}

bool cache_rules::allow_key(std::string_view key) const noexcept {
    return (prefixes_.empty() || begins_with_one_of(key, prefixes_)) && !begins_with_one_of(key, excluded_prefixes_);
}

}  // namespace valkeyxx::features
