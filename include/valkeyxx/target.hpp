// Targets: choose the nodes for a command, instead of leaving the choice to the client.
//
//   cluster.execute(config_get("maxmemory"), on(node));              // only this node
//   cluster.execute(get("user:1"), on_primary());                    // even if config::reads selects replicas
//   cluster.execute(get("user:1"), on_replica());                    // even if config::reads does not
//   for (auto& [node, keys] : cluster.execute_each(dbsize(), on_all_nodes())) ...
#pragma once

#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx {

namespace detail {
struct target_access;
}  // namespace detail

/// One or more nodes for a command, created by the functions below. Thread-safe to read.
class target {
  public:
    enum class where : std::uint8_t {
        by_command,    ///< by the slot of its keys; without keys by the kind of command
        primary,       ///< as by_command, but also for commands that only read
        replica,       ///< as by_command, but replicas answer commands that only read
        slot,          ///< the primary of `slot`
        random_node,   ///< any primary or replica
        default_node,  ///< see cluster::default_node()
        node,          ///< the single node in `nodes`
        some_nodes,    ///< the nodes in `nodes`
        all_nodes,
        all_primaries,
        all_replicas,
    };

    explicit target(where to, std::uint16_t slot = 0, std::vector<endpoint> nodes = {})
        : to_{to}, slot_{slot}, nodes_{std::move(nodes)} {}

    [[nodiscard]] where to() const noexcept { return to_; }
    [[nodiscard]] std::uint16_t slot() const noexcept { return slot_; }
    [[nodiscard]] const std::vector<endpoint>& nodes() const noexcept { return nodes_; }
    /// Whether the target can select several nodes.
    [[nodiscard]] bool many() const noexcept { return to_ >= where::some_nodes; }

  private:
    friend struct detail::target_access;

    where to_;
    bool wants_scalar_ = false;
    std::uint16_t slot_;
    std::vector<endpoint> nodes_;
};

namespace detail {
/// A number or a string cannot hold an array with the reply of each node. A call notes that in its copy of the target.
struct target_access {
    template <class R>
    [[nodiscard]] static target for_result(target to) noexcept {
        to.wants_scalar_ = std::is_arithmetic_v<R> || std::is_same_v<R, std::string>;
        return to;
    }
    [[nodiscard]] static bool wants_scalar(const target& to) noexcept { return to.wants_scalar_; }
};
}  // namespace detail

/// Only this node. The client does not follow redirects: MOVED is returned as an error. Error `unknown_node` if the
/// node is not in the topology.
[[nodiscard]] inline target on(endpoint node) {
    return target{target::where::node, 0, {std::move(node)}};
}
[[nodiscard]] inline target on(const node_info& node) {
    return on(node.address);
}
/// Each of these nodes.
[[nodiscard]] inline target on(std::vector<endpoint> nodes) {
    return target{target::where::some_nodes, 0, std::move(nodes)};
}
/// The primary that serves a slot. The call fails with `invalid_argument` unless slot < slot_count.
[[nodiscard]] inline target on_slot(exact<std::uint16_t> slot) {
    return target{target::where::slot, slot};
}
/// The primary, even for a command that config::reads would send to a replica: it sees the latest writes.
[[nodiscard]] inline target on_primary() {
    return target{target::where::primary};
}
/// A replica for a command that only reads, even if config::reads is `primary`. Then the replicas take turns; otherwise
/// config::reads chooses the node. The primary answers if no replica is available, and runs all other commands.
[[nodiscard]] inline target on_replica() {
    return target{target::where::replica};
}
/// The node that gets commands without keys: see cluster::default_node().
[[nodiscard]] inline target on_default_node() {
    return target{target::where::default_node};
}
/// Any primary or replica, chosen again for each call. For a command with `at_most_stale()` or
/// `read(read_from::primary)`, any primary.
[[nodiscard]] inline target on_random_node() {
    return target{target::where::random_node};
}
/// Each primary and replica. For nodes that are left out, see docs/commands.md#commands-for-a-whole-cluster.
[[nodiscard]] inline target on_all_nodes() {
    return target{target::where::all_nodes};
}
/// The primary of each shard.
[[nodiscard]] inline target on_all_primaries() {
    return target{target::where::all_primaries};
}
/// The replicas of all shards, and no primary.
[[nodiscard]] inline target on_all_replicas() {
    return target{target::where::all_replicas};
}

/// The result of one node for a command that ran on several: see `execute_each`.
template <class R>
struct node_result {
    endpoint node;
    result<R> reply;
};

}  // namespace valkeyxx
