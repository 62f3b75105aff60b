#include "features/exactly_once/once_sharing.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "command_core/module_table.hpp"
#include "features/exactly_once/once_script.hpp"
#include "routing/replication/replication.hpp"
#include "routing/retry/order_key.hpp"

namespace valkeyxx::features {
namespace {

constexpr std::size_t most_bytes_of_one = 4096;

bool have_same_options(const sharing_call& a, const sharing_call& b) noexcept {
    return std::bit_cast<std::uint32_t>(a.options) == std::bit_cast<std::uint32_t>(b.options) &&
           have_same_retries(*a.command.facts, *b.command.facts);
}

// A request is retried after OOM only if none of its writes has run, and all of them wait for that retry.
bool fare_alike_without_memory(const sharing_call& a, const sharing_call& b) noexcept {
    return !a.waits_for_memory || needs_memory(*a.command.facts->info) == needs_memory(*b.command.facts->info);
}

bool may_share(const sharing_call& a, const sharing_call& b, const sharing_scope& scope) {
    if (!have_same_options(a, b) || !fare_alike_without_memory(a, b)) return false;
    if (scope.spans_slots) return true;
    return a.command.facts->slot == b.command.facts->slot && !may_be_apart(a.command, b.command, scope.places);
}

}  // namespace

// A command of a module may use other keys than it declares, so it would concern more calls than the others do.
bool may_share_call(const once_member& command, detail::call_options options) noexcept {
    const command_facts& facts = *command.facts;
    return facts.how == handling::ordinary && facts.route == key_route::slot && !routing::spans_slots(facts) &&
           routing::is_replicated(facts) && !has_program(facts) && !is_of_pattern(facts) &&
           !is_module_id(facts.info->id) && !options.apart() && command.bytes.size() <= most_bytes_of_one;
}

void gather_call(sharing_call call, std::vector<sharing_call>& all, routing::slot_set& slots) {
    const std::uint16_t slot = call.command.facts->slot;
    if (slots.has(slot)) {
        const auto has_slot = [slot](const sharing_call& other) { return other.command.facts->slot == slot; };
        if (const auto last = std::find_if(all.rbegin(), all.rend(), has_slot); last != all.rend())
            last->is_last_of_slot = false;
    }
    slots.insert(slot);
    call.is_last_of_slot = true;
    all.push_back(call);
}

void take_group(std::span<const sharing_call> all, std::size_t first, const sharing_scope& scope,
                std::span<bool> is_taken, std::vector<std::size_t>& group) {
    group.assign(1, first);
    is_taken[first] = true;
    if (scope.is_cluster && all[first].is_last_of_slot) return;
    const std::uint16_t slot = all[first].command.facts->slot;
    for (std::size_t next = first + 1; next < all.size(); ++next) {
        if (scope.is_cluster && all[next].command.facts->slot != slot) continue;
        if (!may_share(all[first], all[next], scope)) return;
        group.push_back(next);
        is_taken[next] = true;
    }
}

// While a slot moves, a write can run by itself if its key and its record are at one node. If each group had to find
// that out in its turn, all later requests for the key would be refused once for each group. A request that waited for
// memory would hold up the writes for all slots, also the one that makes room.
bool ends_sharing(std::string_view error, bool slot_moves) noexcept {
    if (is_order_error(error)) return slot_moves;
    return is_slot_refusal(error) || is_proxy_error(error) || is_moving_slot_error(error) || error.starts_with("OOM ");
}

bool fails_if_overtaken(std::string_view error) noexcept {
    return is_lost_script(error) || is_order_error(error);
}

bool is_lost_script(std::string_view error) noexcept {
    return error.starts_with("NOSCRIPT ");
}

}  // namespace valkeyxx::features
