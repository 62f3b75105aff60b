#include "routing/retry/order_key.hpp"

#include <algorithm>

#include "command_core/keys.hpp"
#include "command_core/table.hpp"
#include "routing/request_text.hpp"
#include "routing/retry/program_error.hpp"

namespace valkeyxx::routing {

const listed_command& exec_across_slots() noexcept {
    static const listed_command entry = info_of(command_id::exec);
    return entry;
}

bool spans_slots(const command_facts& command) noexcept {
    if (command.info->id == command_id::exec && command.info == &exec_across_slots()) return true;
    // A command of a module may use other keys than it declares.
    if (command.route == key_route::cross_slot || command.info->id == command_id::raw) return true;
    if (command.info->has(command_flags::module)) return true;
    if (command.route != key_route::any) return false;
    return command.info->has(command_flags::write) || command.info->has(command_flags::readonly) ||
           command.how == handling::transaction || runs_program(command);
}

std::vector<order_key> slots_of(order_key keys, const command_facts& command, std::string_view request) {
    if (keys == no_slot) return {};
    if (keys != every_slot || command.info->has(command_flags::module)) return {keys};
    std::vector<order_key> slots;
    std::vector<std::uint32_t> positions;
    for (const auto each : command.how == handling::transaction ? queued_in(request) : std::vector{request}) {
        const auto words = words_of(each);
        const listed_command* const info = listed(words);
        if (info == nullptr || find_keys(*info, words, positions) != key_search::found) return {every_slot};
        for (const auto at : positions) slots.push_back(key_slot(words[at]));
    }
    std::ranges::sort(slots);
    slots.erase(std::unique(slots.begin(), slots.end()), slots.end());
    return slots;
}

}  // namespace valkeyxx::routing
