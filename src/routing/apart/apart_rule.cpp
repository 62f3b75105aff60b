#include "routing/apart/apart_rule.hpp"

#include <algorithm>

#include "command_core/table.hpp"

namespace valkeyxx::routing {
namespace {

constexpr order_key some_slot = no_slot;  // Each write is also entered under this key.

bool only_answers(const command_facts& command) noexcept {
    return command.info->id == command_id::ping || command.info->id == command_id::echo;
}

}  // namespace

bool is_same_on_any_connection(const command_facts& command) noexcept {
    if (command.route == key_route::slot || spans_slots(command)) return true;
    return only_answers(command) || command.info->id == command_id::publish || command.how == handling::without_keys;
}

bool may_have_effect(const command_facts& command) noexcept {
    // It has the facts of a read only if its whole group reads: see once_group::harmful.
    if (command.how == handling::once_script) return !command.info->has(command_flags::readonly);
    return is_same_on_any_connection(command) && command.how != handling::without_keys &&
           !command.info->has(command_flags::readonly) && !only_answers(command) && !is_reading_transaction(command);
}

std::vector<order_key> slots_reached_by(const command_facts& command, std::string_view request) {
    std::vector<order_key> slots;
    if (spans_slots(command)) {
        for (const key_id key : keys_named_by(command, request)) slots.push_back(slot_of(key));
    }
    if (slots.empty()) slots.push_back(keys_reached_by(command));
    return slots;
}

void given_up_writes::add(std::span<const order_key> slots, std::uint64_t position, std::uint64_t oldest,
                          std::uint64_t last_call) {
    end_ = std::max(end_, position + 1);
    for (const order_key slot : slots) {
        for (const order_key key : {slot, some_slot}) {
            last_calls_.erase(last_calls_.lower_bound({key, 0}), last_calls_.lower_bound({key, oldest}));
            last_calls_.try_emplace({key, position}, last_call);
        }
    }
}

bool given_up_writes::precede(std::span<const order_key> slots, std::uint64_t oldest,
                              std::uint64_t call) const noexcept {
    const auto has = [&](order_key key) {
        return std::any_of(last_calls_.lower_bound({key, oldest}), last_calls_.lower_bound({key, UINT64_MAX}),
                           [call](const auto& write) { return write.second < call; });
    };
    return has(every_slot) ||
           std::ranges::any_of(slots, [&](order_key slot) { return has(slot == every_slot ? some_slot : slot); });
}

}  // namespace valkeyxx::routing
