#include "routing/retry/order_key.hpp"

#include <algorithm>

#include "command_core/keys.hpp"
#include "command_core/table.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::routing {

const listed_command& entry_across_slots() noexcept {
    static const listed_command entry = info_of(command_id::exec);
    return entry;
}

bool is_transaction_across_slots(const command_facts& command) noexcept {
    return command.info->id == command_id::exec && command.info == &entry_across_slots();
}

bool spans_slots(const command_facts& command) noexcept {
    if (is_transaction_across_slots(command)) return true;
    // A command of a module may use other keys than it declares.
    if (command.route == key_route::cross_slot || command.info->id == command_id::raw) return true;
    if (command.info->has(command_flags::module)) return true;
    if (command.route != key_route::any) return false;
    return command.info->has(command_flags::write) || command.info->has(command_flags::readonly) ||
           command.how == handling::transaction || runs_program(command);
}

// FNV-1a.
key_id id_of_key(std::string_view name, std::uint16_t slot) noexcept {
    std::uint64_t hash = 0xCBF2'9CE4'8422'2325U;
    for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100'0000'01B3U;
    return (hash ^ hash >> 32U) << 17U | 1U << 16U | slot;
}

std::vector<key_id> keys_named_by(const command_facts& command, std::string_view request) {
    if ((command.how == handling::ordinary || command.how == handling::cached) && command.route == key_route::slot) {
        if (const auto key = only_key_of(*command.info, request)) return {id_of_key(*key, command.slot)};
    }
    std::vector<key_id> keys;
    std::vector<std::uint32_t> positions;
    for (const auto each : command.how == handling::transaction ? queued_in(request) : std::vector{request}) {
        const auto words = words_of(each);
        const listed_command* const info = listed(words);
        if (info == nullptr || find_keys(*info, words, positions) != key_search::found) return {};
        for (const auto at : positions) keys.push_back(id_of_key(words[at], key_slot(words[at])));
    }
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return keys;
}

std::vector<key_id> likely_keys_of(const command_facts& command, std::string_view request, bool all_arguments) {
    std::vector<key_id> keys = keys_named_by(command, request);
    if (!keys.empty()) return keys;
    for (const auto each : command.how == handling::transaction ? queued_in(request) : std::vector{request}) {
        const auto words = words_of(each);
        const listed_command* const info = listed(words);
        const auto own = info != nullptr ? keys_named_by({.info = info}, each) : std::vector<key_id>{};
        keys.insert(keys.end(), own.begin(), own.end());
        const std::size_t guessed = info != nullptr ? 0 : all_arguments ? words.size() : 2;
        for (std::size_t i = 1; i < std::min(guessed, words.size()); ++i)
            keys.push_back(id_of_key(words[i], key_slot(words[i])));
    }
    return keys;
}

}  // namespace valkeyxx::routing
