// Whether keys can have escaped FLUSHALL in a cluster. A key survives if it moves from a primary that has not yet run
// the command to one that has. So after all have run it, that primary has keys, and imports a slot or has a new one.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

/// @param keyspace  the reply to INFO KEYSPACE
[[nodiscard]] bool lists_keys(std::string_view keyspace) noexcept;

/// A slot that a node imports, or that was not of its shard; nullopt: there is none, or the reply does not tell.
/// @param nodes   its reply to CLUSTER NODES
/// @param before  the topology from before the command
[[nodiscard]] std::optional<std::uint16_t> arrived_slot(reply_view nodes, const shard_map& before);

}  // namespace valkeyxx::features
