// Changing a running cluster: failover, healing, moving slots.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "testing/servers/cluster.hpp"
#include "testing/servers/cluster_followers.hpp"

#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing {
namespace {

// On a busy machine a primary counts as failed now and then, and the cluster refuses changes until it is back.
admin_reply when_accepted(admin& node, const admin::request& command) {
    constexpr std::array passing{"CLUSTERDOWN", "NOREPLICAS", "LOADING"};
    admin_reply reply;
    poll_until(
        command[0] + " to be accepted",
        [&] {
            reply = node.call(command);
            return !reply.is_error() || std::none_of(passing.begin(), passing.end(), [&](std::string_view code) {
                return reply.text.contains(code);  // MIGRATE quotes the other node's error
            });
        },
        std::chrono::seconds{30});
    if (reply.is_error()) throw admin_error{command[0] + " was refused: " + reply.text};
    return reply;
}

}  // namespace

void valkey_cluster::heal() {
    for (auto& one : nodes_) {
        if (one.proxy) one.proxy->clear();
        one.server.resume();
    }
    for (auto& one : nodes_) {
        if (!one.server.is_running()) replace(one);
    }
    for (auto& one : nodes_) {
        if (!one.server.is_running()) one.server.start();
    }
    wait();
    if (options_.replicas < 2) return;  // no replica can follow another one
    for (int shard = 0; shard < shards(); ++shard) make_all_follow(*this, shard);
    wait();
}

// As a primary it would refuse commands for 2 s, and the others would still count it as failed for a while.
void valkey_cluster::replace(const cluster_node& dead) {
    for (auto& successor : nodes_) {
        if (successor.shard != dead.shard || !successor.server.is_running()) continue;
        auto admin = successor.server.admin();
        if (parse_nodes(admin({"CLUSTER", "NODES"})).myself().primary_id != dead.id) continue;
        admin.call({"CLUSTER", "FAILOVER", "TAKEOVER"});  // an error, if it has been elected meanwhile
        poll_until("all nodes to know the new primary", [&] {
            const auto beliefs = ask_running();
            return std::all_of(beliefs.begin(), beliefs.end(), [&](const belief& one) {
                const auto& lines = one.view.lines;
                return std::any_of(lines.begin(), lines.end(), [&](const nodes_line& line) {
                    return line.id == successor.id && !line.slots.empty();
                });
            });
        });
        return;
    }
}

void valkey_cluster::flush_all() {
    for (int shard = 0; shard < shards(); ++shard) {
        // On a busy machine another node may become the primary meanwhile. A former primary of Redis 6.2 applies
        // nothing for ten seconds after a failover.
        poll_until(
            "replicas to flush",
            [&] {
                auto admin = primary(shard).admin();
                admin({"FLUSHALL", "SYNC"});
                return admin({"WAIT", std::to_string(options_.replicas), "500"}) == std::to_string(options_.replicas);
            },
            std::chrono::seconds{30});
    }
}

void valkey_cluster::wait_replicated() {
    for (int shard = 0; shard < shards(); ++shard) {
        auto& head = primary(shard);
        const auto written = std::stoll(head.admin().call({"ROLE"}).items.at(1).text);
        for (auto& one : nodes_) {
            if (one.shard != shard || &one.server == &head) continue;
            poll_until(
                "a replica to catch up",
                [&] {
                    const auto role = one.server.admin().call({"ROLE"}).items;
                    return role.at(3).text == "connected" && std::stoll(role.at(4).text) >= written;
                },
                std::chrono::seconds{30});
        }
    }
}

void valkey_cluster::failover(int shard, failover_mode mode) {
    auto& next = replica(shard);
    admin::request command{"CLUSTER", "FAILOVER"};
    if (mode == failover_mode::force) command.emplace_back("FORCE");
    if (mode == failover_mode::takeover) command.emplace_back("TAKEOVER");
    // On a busy machine, a primary counts as failed now and then, and its replica refuses a graceful failover
    // meanwhile. One that gets no majority ends after 5 s without effect, and has to be requested again.
    using clock = std::chrono::steady_clock;
    clock::time_point ask_at{};
    poll_until(
        "replica to be promoted",
        [&] {
            if (&primary(shard) == &next) return true;
            if (clock::now() >= ask_at && next.admin().call(command).text == "OK") {
                ask_at = clock::now() + std::chrono::seconds{6};
            }
            return false;
        },
        std::chrono::seconds{60});
    wait_ok();
    if (options_.replicas > 1) make_all_follow(*this, shard);
}

void valkey_cluster::move_slot(std::uint16_t slot, valkey_server& to) {
    begin_migration(slot, to);
    migrate_keys(slot, to);
    finish_migration(slot, to);
}

// The target learns of it first: it must be ready when the source starts to send clients there.
void valkey_cluster::begin_migration(std::uint16_t slot, valkey_server& to) {
    auto& from = node_serving(slot);
    const auto number = std::to_string(slot);
    auto target = to.admin();
    auto source = from.admin();
    when_accepted(target, {"CLUSTER", "SETSLOT", number, "IMPORTING", id_of(from)});
    when_accepted(source, {"CLUSTER", "SETSLOT", number, "MIGRATING", id_of(to)});
}

int valkey_cluster::migrate_keys(std::uint16_t slot, valkey_server& to, int limit) {
    const auto& from = node_serving(slot);
    auto source = from.admin();
    int moved = 0;
    while (moved < limit) {
        const auto batch = std::to_string(std::min(100, limit - moved));
        const auto listed = source.call({"CLUSTER", "GETKEYSINSLOT", std::to_string(slot), batch});
        std::vector<std::string> keys;
        for (const auto& key : listed.items) keys.push_back(key.text);
        if (keys.empty()) break;
        migrate(from, to, keys);
        moved += static_cast<int>(keys.size());
    }
    return moved;
}

// REPLACE: after a failover in the middle of a move, a key can be on both nodes.
void valkey_cluster::migrate(const valkey_server& from, const valkey_server& to,
                             const std::vector<std::string>& keys) const {
    admin::request command{"MIGRATE", to.host(), std::to_string(to.secure_port()), "", "0", "5000", "REPLACE"};
    if (!options_.password.empty()) command.insert(command.end(), {"AUTH", options_.password});
    command.emplace_back("KEYS");
    command.insert(command.end(), keys.begin(), keys.end());
    auto source = from.admin();
    when_accepted(source, command);
}

// The target first: it takes the slot with a new epoch, and the source then never points to a node that refuses.
void valkey_cluster::finish_migration(std::uint16_t slot, valkey_server& to) {
    auto target = to.admin();
    auto source = node_serving(slot).admin();
    const auto& owner = id_of(to);
    const admin::request command{"CLUSTER", "SETSLOT", std::to_string(slot), "NODE", owner};
    when_accepted(target, command);
    // With its new epoch, too: a node that takes the slot back before it has heard of that would choose the same one.
    poll_until("all nodes to know the slot's new owner", [&] {
        std::set<std::uint64_t> epochs;
        for (const auto& one : ask_running()) {
            const auto* line = one.view.owner(slot);
            if (line == nullptr || line->id != owner) return false;
            epochs.insert(line->epoch);
        }
        return epochs.size() == 1;
    });
    // Only now: a replica that gets this command before the new epoch gives the slot back to its primary at the next
    // message that still claims it, and reports its keys as missing.
    when_accepted(source, command);
}

void valkey_cluster::cancel_migration(std::uint16_t slot, valkey_server& to) {
    const admin::request command{"CLUSTER", "SETSLOT", std::to_string(slot), "STABLE"};
    node_serving(slot).admin()(command);
    to.admin()(command);
}

}  // namespace valkeyxx::testing
