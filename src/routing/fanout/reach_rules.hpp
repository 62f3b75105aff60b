// Which commands fail rather than succeed at fewer nodes than they are meant for, and what their errors say.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "command_core/table.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// Whether it is about one node, and the choice of that node changes its effect. SCAN sees only the keys of one shard,
/// and BGSAVE saves only these. INFO says itself which node it describes.
[[nodiscard]] inline bool may_need_target(const listed_command& command) noexcept {
    return command.reach == command_reach::acts_on_node || command.id == command_id::scan ||
           command.id == command_id::cluster_forget;
}
/// What a client knows of its cluster.
struct cluster_traits {
    bool may_have_several_shards = false;
    bool keeps_forget_to_itself = false;  ///< a node does not tell the others of CLUSTER FORGET
};
/// Whether such a command fails in this cluster unless the user has chosen its node.
[[nodiscard]] bool needs_target(const listed_command& command, cluster_traits cluster) noexcept;
[[nodiscard]] error target_is_missing(const listed_command& command);
/// The first such command between MULTI and EXEC; nullptr: there is none.
[[nodiscard]] const listed_command* first_needing_target(std::string_view transaction);

/// Whether it changes users or settings. A node that misses it goes on with the old ones, and nothing shows that. In
/// contrast, a missing script causes NOSCRIPT, and a node that has failed has no subscribers.
[[nodiscard]] bool must_reach_all(const listed_command& command) noexcept;
/// Ends the error of such a command that has missed a node.
[[nodiscard]] std::string_view advice_on_missed_node(bool is_cluster) noexcept;

/// What a client has besides one primary.
enum class other_nodes : std::uint8_t { none, replicas, of_cluster };
/// Whether the result would be incomplete if the command ran on one connection, as in a session or a transaction.
[[nodiscard]] bool needs_other_nodes(const listed_command& command, other_nodes others) noexcept;

}  // namespace valkeyxx::routing
