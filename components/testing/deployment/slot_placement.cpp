#include "testing/deployment/slot_placement.hpp"

#include <stdexcept>
#include <string>

#include "testing/servers/cluster.hpp"
#include "testing/servers/server_binary.hpp"
#include "testing/servers/server_release.hpp"

#include <valkeyxx/slot.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

// Valkey changes the state of a slot only when the replicas have confirmed it.
void require_replication(local_shard& shard) {
    const std::string primary = shard.running_primary("move a slot").address().text();
    if (shard.is_stalled()) {
        throw std::logic_error{"cannot move a slot: the replication of " + primary +
                               " is stalled. Call resume_replication() first"};
    }
    for (const proxied_node& one : shard.nodes()) {
        if (one.is_up() || !one.server->is_running()) continue;
        throw std::logic_error{"cannot move a slot: " + one.address().text() + " hangs. Call revive() first"};
    }
}

}  // namespace

local_shard& slot_placement::shard_of(std::string_view key) const {
    return shards_[owner(key_slot(key))];
}

// As valkey_cluster assigns them.
std::size_t slot_placement::first_owner(std::uint16_t slot) const {
    std::size_t shard = 0;
    while (slot >= slot_count * (shard + 1) / shards_.size()) ++shard;
    return shard;
}

std::size_t slot_placement::owner(std::uint16_t slot) const {
    const auto found = moved_.find(slot);
    return found != moved_.end() ? found->second : first_owner(slot);
}

// Also for a slot that is half moved.
valkey_server& slot_placement::begin_move(std::uint16_t slot, std::size_t to) {
    if (shards_.size() < 2) throw std::logic_error{"cannot move a slot: that takes a cluster with two shards or more"};
    for (local_shard& shard : shards_) shard.running_primary("move a slot");  // otherwise the cluster is down
    require_replication(shards_[owner(slot)]);
    require_replication(shards_[to]);
    const proxied_node target = shards_[to].primary();
    if (memory_.is_filled(target)) {
        throw std::logic_error{"cannot move a slot: the memory of " + target.address().text() +
                               " is full. Call free_memory() first"};
    }
    half_moved_[slot] = to;
    nodes_->begin_migration(slot, *target.server);
    return *target.server;
}

void slot_placement::half_move(std::string_view key) {
    const std::uint16_t slot = key_slot(key);
    valkey_server& target = begin_move(slot, next_owner(slot));
    nodes_->migrate(*shard_of(key).primary().server, target, {std::string{key}});
}

void slot_placement::move(std::string_view key) {
    move(key_slot(key), next_owner(key_slot(key)));
}

void slot_placement::move(std::uint16_t slot, std::size_t to) {
    valkey_server& target = begin_move(slot, to);
    while (nodes_->migrate_keys(slot, target) > 0) {
    }
    nodes_->finish_migration(slot, target);
    half_moved_.erase(slot);
    moved_[slot] = to;
    if (to == first_owner(slot)) moved_.erase(slot);
    shards_[to].await_replicas();
}

// With Redis, replicas do not know of a move, and a node ignores news of who serves a slot that it imports.
void slot_placement::renew_moves() {
    if (!release_of(server_binary()).is_redis) return;
    for (const auto& [slot, to] : half_moved_) {
        valkey_server& target = *shards_[to].primary().server;
        const std::string& source = nodes_->id_of(*shards_[owner(slot)].primary().server);
        target.insist({"CLUSTER", "SETSLOT", std::to_string(slot), "NODE", source});
        poll_until("a half-moved slot to be opened again", [&, number = slot] {
            nodes_->begin_migration(number, target);  // fails until each knows the other as a primary
            return true;
        });
    }
}

void slot_placement::complete_moves() {
    while (!half_moved_.empty()) move(half_moved_.begin()->first, half_moved_.begin()->second);
}

void slot_placement::move_back() {
    while (!moved_.empty()) move(moved_.begin()->first, first_owner(moved_.begin()->first));
}

}  // namespace valkeyxx::testing
