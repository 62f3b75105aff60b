// Functions of cluster and async_cluster that look up or set nodes.
#pragma once

#include <optional>
#include <string_view>

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class engine;

/// The primary that serves a key as far as the engine knows. Requires the engine's lock.
std::optional<endpoint> primary_of(engine& e, std::string_view key);

/// The node for commands without keys; nullopt while there is no topology. Requires the engine's lock.
std::optional<endpoint> default_node_of(engine& e);
/// Any node; nullopt while there is no topology. Requires the engine's lock.
std::optional<node_info> random_node_of(engine& e);
inline std::optional<node_info> copy_of(const node_info* node) {
    return node != nullptr ? std::optional{*node} : std::nullopt;
}
/// False if the node is not part of the topology. Requires the engine's lock.
bool set_default_node_of(engine& e, const endpoint& node);

}  // namespace valkeyxx::clients
