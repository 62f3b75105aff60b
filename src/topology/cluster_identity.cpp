#include "topology/cluster_identity.hpp"

#include <algorithm>
#include <functional>

namespace valkeyxx::topology {

cluster_identity::cluster_identity(const shard_map& map, std::string_view teller)
    : ids_{std::string{teller}}, teller_{teller} {
    for (const shard_info& shard : map.shards()) {
        if (shard.slots.empty()) continue;  // CLUSTER SLOTS does not list it
        ids_.push_back(shard.primary.id);
        primaries_.push_back(shard.primary.id);
        for (const node_info& replica : shard.replicas) {
            ids_.push_back(replica.id);
            if (!teller.empty() && replica.id == teller) is_told_by_replica_ = true;
        }
    }
    std::erase(ids_, std::string{});
    std::sort(ids_.begin(), ids_.end());
    ids_.erase(std::unique(ids_.begin(), ids_.end()), ids_.end());
}

bool cluster_identity::has(std::string_view id) const noexcept {
    return std::binary_search(ids_.begin(), ids_.end(), id, std::less<>{}) && !distrusted_.contains(id);
}

void cluster_identity::distrust_all_but(const cluster_identity& listed) {
    for (const std::string& id : ids_) {
        if (!listed.has(id)) distrust(id);
    }
}

// CLUSTER RESET keeps the ID by default. So one shared node proves little, unless hardly more are known. Of two known
// nodes, one that names only itself and unknown ones may have changed clusters.
auto cluster_identity::relation_to(const cluster_identity& other) const noexcept -> relation {
    if (empty() || other.empty()) return relation::same;
    const auto shared = std::count_if(ids_.begin(), ids_.end(), [&](const std::string& id) { return other.has(id); });
    if (shared == 0) return relation::other;
    if (shared > 1 || ids_.size() == 1) return relation::same;
    // A new member lists a primary of the client's cluster, and knows no other one yet, except perhaps itself.
    const auto is_known_primary = [&](const std::string& id) { return std::ranges::contains(primaries_, id); };
    const auto is_plausible = [&](const std::string& id) { return id == other.teller_ || has(id); };
    const bool is_new_member = !other.teller_.empty() && !std::ranges::binary_search(ids_, other.teller_);
    if (is_new_member && std::ranges::any_of(other.ids_, is_known_primary) &&
        std::ranges::all_of(other.primaries_, is_plausible))
        return relation::same;
    const bool is_among_unknown = other.ids_.size() > 1 && std::ranges::binary_search(ids_, other.teller_);
    return ids_.size() == 2 && !is_among_unknown ? relation::same : relation::unclear;
}

auto cluster_identity::relation_to(const cluster_identity& other, bool is_from_url) const noexcept -> relation {
    const relation found = relation_to(other);
    // A new member that takes over omits the former primary for a second or two. Until then, only that one links them.
    const bool names_successor = other.is_told_by_replica_ && other.primaries_.size() == 1 && primaries_.size() == 1 &&
                                 primaries_.front() == other.teller_;
    if (names_successor) return found;
    const bool names_unknown = other.ids_.size() > 1;  // and not just itself, since all others have failed or left
    return found == relation::unclear && !is_from_url && ids_.size() > 2 && names_unknown ? relation::other : found;
}

bool has_taken_over(const shard_map& its, std::string_view own_id, std::string_view primary_id) noexcept {
    const auto has_slots = [&its](std::string_view id) {
        return std::ranges::any_of(its.shards(), [id](const shard_info& shard) { return shard.primary.id == id; });
    };
    return own_id.empty() || primary_id.empty() || (has_slots(own_id) && !has_slots(primary_id));
}

// The reply names the nodes of a shard for each of its ranges.
void id_expiry::note_size(const shard_map& map) noexcept {
    constexpr std::size_t bytes_for_a_node = 85;
    reply_bytes_ = 0;
    for (const shard_info& shard : map.shards())
        reply_bytes_ += shard.slots.size() * (1 + shard.replicas.size()) * bytes_for_a_node;
}

void id_expiry::refresh_failed(const error& why, time_point asked, time_point now) noexcept {
    constexpr std::chrono::seconds longest_refresh{10};
    if (!why.server_code().empty() || !why.text().contains(of_other_cluster)) return;
    renew(std::min(now, asked + longest_refresh));
}

}  // namespace valkeyxx::topology
