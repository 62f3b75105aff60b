#include "features/caching/changed_keys.hpp"

#include <span>

#include "command_core/keys.hpp"
#include "command_core/library_calls.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::features {
namespace {

void add_changes(const listed_command& command, std::span<const std::string_view> words, changed_keys& to) {
    if (command.has(command_flags::readonly)) return;
    std::vector<std::uint32_t> positions;
    const bool has_keys = find_keys(command, words, positions) == key_search::found;
    for (const auto at : positions) to.keys.push_back(words[at]);
    // EXEC runs what a session has queued.
    if (is_users_script(command) || command.id == command_id::exec) to.unnamed = true;
    if (!has_keys && command.has(command_flags::write)) to.all = true;  // FLUSHALL, SWAPDB
}

}  // namespace

changed_keys changes_of(const command_facts& facts, std::string_view request, bool one_server) {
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
        if (facts.info->id == command_id::raw) changed.slot = facts.slot;  // its first argument is probably its key
    }
    // In a cluster, a request with keys stays in their slot.
    const bool has_slot = facts.route == key_route::slot || (facts.route == key_route::any && !changed.keys.empty());
    if (one_server || !has_slot || !(changed.all || changed.unnamed)) return changed;
    return {.keys = {}, .slot = facts.route == key_route::slot ? facts.slot : key_slot(changed.keys.front())};
}

}  // namespace valkeyxx::features
