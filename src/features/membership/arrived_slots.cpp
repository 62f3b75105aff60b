#include "features/membership/arrived_slots.hpp"

#include <algorithm>
#include <vector>

#include "features/membership/node_flags.hpp"

#include <valkeyxx/commands/cluster_admin.hpp>

namespace valkeyxx::features {

bool lists_keys(std::string_view keyspace) noexcept {
    return keyspace.contains(":keys=");
}

std::optional<std::uint16_t> arrived_slot(reply_view nodes, const shard_map& before) {
    const auto all = decode<std::vector<commands::cluster_node>>(nodes);
    if (!all) return std::nullopt;
    const auto self = std::ranges::find_if(*all, [](const auto& node) { return flagged(node, "myself"); });
    if (self == all->end()) return std::nullopt;
    if (!self->importing.empty()) return self->importing.front().first;
    // A replica that was promoted meanwhile has got the command, or its effect.
    const auto is_of_node = [&self](const shard_info* shard) {
        return shard != nullptr && (shard->primary.id == self->id || shard->primary.id.empty() ||
                                    std::ranges::contains(shard->replicas, self->id, &node_info::id));
    };
    for (const slot_range& range : self->slots) {
        for (std::uint16_t slot = range.first; slot <= range.last; ++slot) {
            if (!is_of_node(before.shard_of(slot))) return slot;
        }
    }
    return std::nullopt;
}

}  // namespace valkeyxx::features
