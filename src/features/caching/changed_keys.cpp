#include "features/caching/changed_keys.hpp"

#include <span>

#include "command_core/keys.hpp"
#include "command_core/library_calls.hpp"
#include "command_core/table.hpp"
#include "routing/reads/key_reach.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::features {
namespace {

// Without the source of COPY, SUNIONSTORE and their like.
listed_command with_written_keys(listed_command command) noexcept {
    if (command.keys.size() != 2) return command;
    const bool reads_first = has(command.keys[0].flags, key_flags::read_only);
    if (reads_first != has(command.keys[1].flags, key_flags::read_only))
        command.keys = key_spec_list{command.keys[reads_first ? 1 : 0]};
    return command;
}

// Servers send no invalidation for it.
bool mentions_swapdb(std::string_view script) noexcept {
    constexpr std::string_view name = "SWAPDB";
    for (const char second : {'W', 'w'}) {  // its rarest letter
        for (auto at = script.find(second, 1); at != std::string_view::npos; at = script.find(second, at + 1)) {
            if (same_word(script.substr(at - 1, name.size()), name)) return true;
        }
    }
    return false;
}

void add_changes(const listed_command& command, std::span<const std::string_view> words, changed_keys& to) {
    if (command.has(command_flags::readonly) || command.name.starts_with("FUNCTION ")) return;
    std::vector<std::uint32_t> positions;
    const bool has_keys = find_keys(with_written_keys(command), words, positions) == key_search::found;
    for (const auto at : positions) to.keys.push_back(words[at]);
    // EXEC runs what a session has queued.
    if (is_users_script(command) || command.id == command_id::exec) to.unnamed = true;
    if (is_users_script(command) && words.size() > 1 && mentions_swapdb(words[1])) to.all = true;
    if (!has_keys && command.has(command_flags::write)) to.all = true;  // FLUSHALL, SWAPDB
}

}  // namespace

changed_keys changes_of(const command_facts& facts, std::string_view request, bool one_server,
                        std::string_view script) {
    changed_keys changed;
    if (facts.how == handling::transaction) {
        for (const std::string_view queued : routing::queued_in(request)) {
            const auto words = routing::words_of(queued);
            const listed_command& command = entry_of(words);
            add_changes(command, words, changed);
            changed.unnamed = changed.unnamed || command.id == command_id::raw;
        }
    } else {
        add_changes(*facts.info, routing::words_of(request), changed);
        if (is_users_script(*facts.info) && mentions_swapdb(script)) changed.all = true;
        if (facts.info->id == command_id::raw) changed.slot = facts.slot;  // its first argument is probably its key
    }
    // In a cluster, a request with keys stays in their slot, and a script without keys has none.
    if (!one_server && is_users_script(*facts.info) && changed.keys.empty()) return {};
    const bool has_slot = facts.route == key_route::slot || (facts.route == key_route::any && !changed.keys.empty());
    if (one_server || !has_slot || !(changed.all || changed.unnamed)) return changed;
    return {.keys = {}, .slot = facts.route == key_route::slot ? facts.slot : key_slot(changed.keys.front())};
}

std::vector<routing::key_id> keys_written_by(const command_facts& facts, std::string_view request, bool one_server) {
    const routing::key_reach reach = routing::reach_of_write(facts, one_server, false);
    if (reach == routing::key_reach::nothing) return {};
    if (reach == routing::key_reach::everything && changes_of(facts, request, one_server).unnamed)
        return {routing::every_slot};
    std::vector<routing::key_id> keys = routing::keys_named_by(facts, request);
    const bool has_slot = reach != routing::key_reach::everything && facts.route == key_route::slot;
    if (keys.empty()) keys.push_back(has_slot ? facts.slot : routing::every_slot);
    return keys;
}

}  // namespace valkeyxx::features
