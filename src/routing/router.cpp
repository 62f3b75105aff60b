#include "routing/router.hpp"

#include <algorithm>
#include <memory>
#include <new>
#include <string>
#include <unordered_map>
#include <utility>

#include "routing/own_machine.hpp"

namespace valkeyxx::routing {
namespace {

// IDs are never reused. A cluster has about 1000 nodes at most, and restarts with new addresses add some over the
// years.
constexpr std::size_t most_nodes = 50'000;

// A node continues one shard at most: the one that has left it the most slots. The others have merged into it.
// @param left_slots  by shard: the slots that its successor has got; 0 if its primary still has slots
void merge_all_but_largest(const std::vector<node_id>& successors, const std::vector<std::size_t>& left_slots,
                           std::vector<bool>& has_merged) {
    std::unordered_map<node_id, std::size_t> largest;
    for (std::size_t shard = 0; shard < successors.size(); ++shard) {
        if (successors[shard] == no_node || left_slots[shard] == 0) continue;
        const auto [found, is_first] = largest.try_emplace(successors[shard], shard);
        if (is_first) continue;
        std::size_t smaller = shard;
        if (left_slots[shard] > left_slots[found->second]) std::swap(smaller, found->second);
        has_merged[smaller] = true;
    }
}

}  // namespace

router::router(std::uint64_t seed, remap how) : remap_{std::move(how)}, random_{seed} {
    shard_of_.fill(no_shard);
}

node_id router::intern(const endpoint& at) {
    if (const auto known = ids_.find(at); known != ids_.end()) return known->second;
    const auto id = static_cast<node_id>(nodes_.size());
    nodes_.push_back(
        {.at = at, .address = id, .announced_host = at.host, .reads = {.address_hash = std::hash<endpoint>{}(at)}});
    try {
        ids_.emplace(at, id);
    } catch (const std::bad_alloc&) {
        nodes_.pop_back();
        throw;
    }
    return id;
}

node_id router::spare_at(node_id address, const std::function<bool(node_id)>& is_unused) {
    for (node_id id = address; id < nodes_.size(); ++id) {
        if (nodes_[id].address == address && !serves(id) && is_unused(id)) return id;
    }
    const member& first = nodes_[address];
    nodes_.push_back({.at = first.at,
                      .address = address,
                      .announced_host = first.announced_host,
                      .reads = {.address_hash = first.reads.address_hash}});
    return static_cast<node_id>(nodes_.size() - 1);
}

node_id router::named(const endpoint& by_cluster) {
    const endpoint at = remap_ ? remap_(by_cluster) : by_cluster;
    if (nodes_.size() >= most_nodes && !ids_.contains(at)) return no_node;
    const node_id id = intern(at);
    nodes_[id].announced_host = by_cluster.host;
    return id;
}

endpoint router::meant(const endpoint& told, std::string_view by, const remap& how) {
    if (!means_itself(told.host, by)) return told;
    const bool by_user = !told.host.empty() && how && how(told) != told;
    return by_user ? told : endpoint{std::string{by}, told.port};
}

node_id router::member_at(const endpoint& at) const noexcept {
    const auto found = ids_.find(at);
    return found != ids_.end() && serves(found->second) ? found->second : no_node;
}

std::uint16_t router::shard_with_primary(node_id node) {
    if (nodes_[node].role == role::primary) return nodes_[node].shard;
    // There are many more shards than slots, so the nodes must be made up. The slot has no owner until the next
    // topology.
    if (shards_.size() >= no_shard) return no_shard;
    if (nodes_[node].role == role::replica) std::erase(shards_[nodes_[node].shard].replicas, node);
    const auto index = add_shard(node);
    enlist(index);
    return index;
}

std::uint16_t router::add_shard(node_id primary) {
    shards_.emplace_back();
    try {
        heads_.push_back(primary);
    } catch (const std::bad_alloc&) {
        shards_.pop_back();
        throw;
    }
    return static_cast<std::uint16_t>(shards_.size() - 1);
}

// Updates the role and shard that the nodes of a shard have.
void router::enlist(std::uint16_t shard) {
    const group& g = shards_[shard];
    const auto note = [&](node_id id, enum role as) {
        nodes_[id].role = as;
        nodes_[id].shard = shard;
        nodes_[id].imports = nodes_[id].is_new = false;
    };
    for (node_id replica : g.replicas) note(replica, role::replica);
    note(heads_[shard], role::primary);
    nodes_[heads_[shard]].has_merged = false;
}

void router::forget_topology() noexcept {
    for (member& n : nodes_) {
        n.role = role::none;
        n.shard = no_shard;
        n.successor = no_node;
    }
    heads_.clear();
    shards_.clear();
    shard_of_.fill(no_shard);
    moved_at_.fill(0);
    default_ = named_replica_ = with_listeners_ = no_node;
    is_ready_ = false;
}

bool router::adopt(const shard_map& map, std::uint32_t asked, node_id by) {
    // On a copy: if there is no memory for the whole change, nothing changes.
    const auto changed = std::make_unique<router>(*this);
    const bool confirmed = changed->take_over(map, asked, by);
    *this = std::move(*changed);
    return confirmed;
}

bool router::take_over(const shard_map& map, std::uint32_t asked, node_id by) {
    // The owners that later MOVEDs have named, before their shards are replaced.
    std::vector<std::pair<std::uint16_t, node_id>> newer;
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (moved_at_[slot] > asked) newer.emplace_back(slot, primary(slot));
    }
    // In the order of the MOVEDs: one of them may mean a failover of the whole shard.
    std::stable_sort(newer.begin(), newer.end(),
                     [this](const auto& a, const auto& b) { return moved_at_[a.first] < moved_at_[b.first]; });

    const bool default_led = default_ != no_node && is_primary(default_);
    const auto departures = std::exchange(departures_, {});
    const auto shards_before = shard_of_;
    const auto heads_before = std::exchange(heads_, {});
    const auto before = std::exchange(shards_, {});
    std::vector<std::uint16_t> followed(nodes_.size(), no_shard);  // the former shard of each replica
    std::vector<bool> has_led(nodes_.size());
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        member& n = nodes_[i];
        has_led[i] = n.role == role::primary;
        if (n.role == role::replica) followed[i] = n.shard;
        n.role = role::none;
        n.shard = no_shard;
    }
    // A node and its replacement may announce the same name. It then stands for the primary.
    std::unordered_map<node_id, const node_info*> described;
    const auto add = [&](const node_info& info, bool leads) {
        const node_id id = by == no_node ? named(info.address) : named(info.address, by);
        if (id != no_node && (leads || !described.contains(id))) described[id] = &info;
        return id;
    };
    shard_of_.fill(no_shard);
    without_slots_.clear();
    for (const shard_info& info : map.shards()) {
        const node_id primary = add(info.primary, !info.slots.empty());
        if (primary == no_node) continue;
        if (info.slots.empty()) {
            without_slots_.push_back(primary);
            continue;
        }
        const auto index = add_shard(primary);
        group& added = shards_[index];
        for (const node_info& replica : info.replicas) {
            const node_id id = add(replica, false);
            if (id != no_node && nodes_[id].role == role::none && id != primary) added.replicas.push_back(id);
        }
        // Clients start their round robin at different nodes.
        nodes_[primary].reads.next_reader = static_cast<std::uint32_t>(random_.below(added.replicas.size() + 1));
        enlist(index);
        for (const slot_range& range : info.slots) {
            std::fill(shard_of_.begin() + range.first, shard_of_.begin() + range.last + 1, index);
        }
    }
    for (node_id id = 0; id < nodes_.size(); ++id) {
        if (const auto found = described.find(id); found != described.end()) describe(id, *found->second);
    }
    const bool confirmed = std::all_of(newer.begin(), newer.end(),
                                       [this](const auto& moved) { return primary(moved.first) == moved.second; });
    for (const auto& [slot, node] : newer) {
        if (node != no_node) give(slot, node);
    }
    departures_ = departures;  // without those that were added while the topology was built
    for (std::size_t i = 0; i < departures_.size(); ++i) {
        nodes_[departures_[i]].departure = static_cast<std::uint32_t>(i);
    }
    std::vector<node_id> successors(before.size(), no_node);  // the replica or new node that has taken over its slots
    std::vector<bool> has_merged(before.size(), true);
    std::vector<std::size_t> left_slots(before.size());
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        const auto shard = shards_before[slot];
        const node_id head = primary(slot);
        if (shard != no_shard && head == heads_before[shard]) continue;
        if (head != no_node) begin_term(head);
        if (shard == no_shard) continue;
        note_departure(heads_before[shard]);
        if (head < followed.size() && followed[head] == shard) successors[shard] = head;
        if (head < has_led.size() && has_led[head]) continue;
        has_merged[shard] = false;
        // CLUSTER SLOTS omits a replica until it has an offset.
        const bool was_unlisted = head != no_node && (head >= followed.size() || followed[head] == no_shard);
        if (was_unlisted && successors[shard] == no_node) successors[shard] = head;
        if (head == successors[shard] && !is_primary(heads_before[shard])) ++left_slots[shard];
    }
    merge_all_but_largest(successors, left_slots, has_merged);
    for (std::size_t i = 0; i < before.size(); ++i) {
        note_successor(heads_before[i], before[i], successors[i]);
        nodes_[heads_before[i]].has_merged = has_merged[i] && !is_primary(heads_before[i]);
    }
    if (default_led && !is_primary(default_)) default_ = head_of(default_);
    identity_ = topology::cluster_identity{map};
    id_expiry_.note_size(map);
    is_ready_ = true;
    ++adoptions_;
    told_by_ = by;
    return confirmed;
}

// A node that has failed is not in the topology any more. Commands that are meant for its shard must still find the
// shard.
void router::note_successor(node_id old_head, const group& old, node_id successor) {
    const node_id head = is_primary(old_head) ? old_head : successor;
    const auto note = [&](node_id id) {
        if (!serves(id)) nodes_[id].successor = head;
    };
    note(old_head);
    std::for_each(old.replicas.begin(), old.replicas.end(), note);
}

void router::note_departure(node_id from) {
    auto& place = nodes_[from].departure;
    if (place >= departures_.size() || departures_[place] != from) {
        place = static_cast<std::uint32_t>(departures_.size());
        departures_.push_back(from);
    }
}

void router::give(std::uint16_t slot, node_id to) {
    const auto shard = shard_of_[slot];
    if (shard != no_shard) {
        if (heads_[shard] == to) return;
        if (nodes_[to].role == role::replica && nodes_[to].shard == shard) {
            promote(shard, to);
            return;
        }
        note_departure(heads_[shard]);
    }
    shard_of_[slot] = shard_with_primary(to);
    begin_term(to);
}

void router::promote(std::uint16_t shard, node_id replica) {
    departures_.reserve(departures_.size() + 1);
    group& g = shards_[shard];
    const auto place = std::find(g.replicas.begin(), g.replicas.end(), replica);
    if (default_ == heads_[shard]) default_ = replica;
    const node_id old_head = heads_[shard];
    std::swap(heads_[shard], *place);
    begin_term(replica);
    enlist(shard);
    // The promotion concerns every slot of the shard: an older topology must not undo it for any of them.
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (shard_of_[slot] != shard) continue;
        moved_at_[slot] = tick_;
        note_departure(old_head);
    }
}

void router::moved(std::uint16_t slot, node_id to) {
    ++tick_;
    moved_at_[slot] = tick_;
    give(slot, to);
}

void router::replace_primary(node_id by) {
    if (heads_.size() != 1 || heads_[0] == by) return;
    if (nodes_[by].role != role::replica) {
        shards_[0].replicas.push_back(by);
        enlist(0);
    }
    ++tick_;
    promote(0, by);
    const node_id namesake = std::exchange(ids_.at(nodes_[by].at), by);
    if (namesake != by) forget_replica(namesake);
    if (chosen_ == namesake) chosen_ = by;
    if (default_ == namesake) default_ = by;
    if (named_replica_ == namesake) named_replica_ = no_node;
}

void router::describe(node_id node, const node_info& info) {
    const std::string former = std::exchange(nodes_[node].cluster_id, info.id);
    if (!info.id.empty() && former != info.id) reassigned_.push_back(node);
    if (!info.availability_zone.empty()) nodes_[node].zone = info.availability_zone;
}

void router::forget_replica(node_id node) noexcept {
    member& leaving = nodes_[node];
    if (leaving.role != role::replica) return;
    std::erase(shards_[leaving.shard].replicas, node);
    leaving.successor = heads_[leaving.shard];
    leaving.role = role::none;
    leaving.shard = no_shard;
}

bool router::promoted(node_id replica) {
    if (nodes_[replica].role != role::replica) return false;
    ++tick_;
    promote(nodes_[replica].shard, replica);
    return true;
}

node_id router::head_of(node_id node) const noexcept {
    // A successor may have left as well, and a node may return. So this follows a few successors only, and never loops.
    for (int steps = 0; steps < 4 && node != no_node; ++steps) {
        if (nodes_[node].role != role::none) return heads_[nodes_[node].shard];
        node = nodes_[node].successor;
    }
    return no_node;
}

std::vector<node_id> router::shard_with(node_id node) const {
    std::vector<node_id> all{node};
    const node_id head = head_of(node);
    if (head == no_node) return all;
    if (head != node) all.push_back(head);
    for (const node_id replica : replicas_of(head)) {
        if (replica != node) all.push_back(replica);
    }
    return all;
}

std::span<const node_id> router::replicas_of(node_id primary) const noexcept {
    if (nodes_[primary].role != role::primary) return {};
    return shards_[nodes_[primary].shard].replicas;
}

std::vector<node_id> router::primaries() const {
    return heads_;
}

std::vector<node_id> router::replicas() const {
    std::vector<node_id> all;
    for (const group& g : shards_) all.insert(all.end(), g.replicas.begin(), g.replicas.end());
    return all;
}

std::vector<node_id> router::members() const {
    auto all = primaries();
    const auto more = replicas();
    all.insert(all.end(), more.begin(), more.end());
    return all;
}

node_id router::random_primary() noexcept {
    return heads_.empty() ? no_node : heads_[random_.below(heads_.size())];
}

node_id router::random_member() noexcept {
    if (shards_.empty()) return no_node;
    std::size_t total = 0;
    for (const group& g : shards_) total += 1 + g.replicas.size();
    auto at = random_.below(total);
    for (std::size_t i = 0; i < shards_.size(); ++i) {
        const auto& replicas = shards_[i].replicas;
        if (at == 0) return heads_[i];
        if (at <= replicas.size()) return replicas[at - 1];
        at -= 1 + replicas.size();
    }
    return no_node;
}

node_id router::default_node() noexcept {
    // Random, so that commands without keys do not all go to one node.
    if (default_ == no_node || !serves(default_)) default_ = random_primary();
    return default_;
}

node_id router::implied_node() noexcept {
    const bool only_one = shards_.size() == 1 && shards_.front().replicas.empty();
    const node_id node = default_node();
    return only_one || node == chosen_ ? node : no_node;
}

void router::replace_default_node(node_id failed) noexcept {
    if (failed != no_node) set_failed(failed, true);
    if (default_ != failed || heads_.size() < 2) return;
    // The next one instead of a random one: if only one primary works, each attempt brings the client closer to it.
    const auto place = std::find(heads_.begin(), heads_.end(), failed);
    if (place == heads_.end()) {  // the user had chosen a replica
        default_ = random_primary();
    } else {
        default_ = std::next(place) == heads_.end() ? heads_.front() : *std::next(place);
    }
}

void router::owes_messages(node_id node) noexcept {
    member& n = nodes_[node];
    n.was_default = n.was_default || default_ == node;
    n.was_in_use = n.was_in_use || !n.has_failed;
}

void router::answers_again(node_id node) noexcept {
    member& n = nodes_[node];
    if (n.was_in_use) n.has_failed = false;
    const bool may_be_default = node == chosen_ ? serves(node) : is_primary(node) && default_ != chosen_;
    if (n.was_default && may_be_default) default_ = node;
    owes_nothing(node);
}

node_id router::node_for_channel(std::uint16_t slot) const noexcept {
    const std::size_t first = shard_of_[slot] == no_shard ? 0 : shard_of_[slot];
    for (std::size_t i = 0; i < heads_.size(); ++i) {
        const node_id head = heads_[(first + i) % heads_.size()];
        if (!has_failed(head)) return head;
    }
    return no_node;
}

node_id router::publisher_for(std::uint16_t slot) noexcept {
    const node_id usual = default_node();
    const node_id own = usual == chosen_ ? no_node : node_for_channel(slot);
    return own != no_node ? own : usual;
}

void router::set_health(node_id node, health how) noexcept {
    member& n = nodes_[node];
    if (how == health::silent) n.imports = false;
    n.status.set_for_reads(how);
    if (how != health::well && how != health::unchecked) n.reads.share.restart();
    if (how == health::silent) n.reads.progress.forget();
}

shard_map router::snapshot() const {
    std::vector<shard_info> infos(shards_.size());
    const auto describe = [this](node_id id) {
        const member& n = nodes_[id];
        return node_info{.id = n.cluster_id, .address = n.at, .availability_zone = n.zone};
    };
    for (std::size_t i = 0; i < shards_.size(); ++i) {
        infos[i].primary = describe(heads_[i]);
        for (node_id replica : shards_[i].replicas) infos[i].replicas.push_back(describe(replica));
    }
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        if (shard_of_[slot] == no_shard) continue;
        auto& ranges = infos[shard_of_[slot]].slots;
        if (!ranges.empty() && ranges.back().last + 1 == slot) {
            ranges.back().last = slot;
        } else {
            ranges.push_back({slot, slot});
        }
    }
    std::erase_if(infos, [](const shard_info& s) { return s.slots.empty(); });
    return shard_map{std::move(infos)};
}

}  // namespace valkeyxx::routing
