// Which separate calls share one request and one record. Each call of a script costs the server ten times as much as a
// small write, so writes that start together are sent together. See decision 048.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "features/exactly_once/once_groups.hpp"
#include "routing/slot_set.hpp"

namespace valkeyxx::features {

/// So many writes keep a server busy for less than a millisecond.
inline constexpr std::size_t most_sharing_calls = 128;
inline constexpr std::size_t most_sharing_bytes = 131'072;

/// A write that may_share_call().
struct sharing_call {
    once_member command;
    detail::call_options options;
    bool waits_for_memory = false;  ///< it is retried after OOM
    bool is_last_of_slot = false;   ///< so take_group() need not search in a cluster
};

/// Appends the call to `all`, which must have room for it. `slots` has at least the slots of these.
void gather_call(sharing_call call, std::vector<sharing_call>& all, routing::slot_set& slots);

/// What is known about the servers.
struct sharing_scope {
    bool is_cluster = false;
    bool spans_slots = false;  ///< the endpoint is one server, which takes any keys in one script
    key_places places = key_places::by_slot;
};

/// Requires that the command has no once_obstacle() and no name.
[[nodiscard]] bool may_share_call(const once_member& command, detail::call_options options) noexcept;

/// Finds the calls that share a request with `all[first]`, and marks them in `is_taken`. None of them passes a call
/// that it has to follow: in a cluster one of its slot, and otherwise any.
/// @param group  gets their indexes, ascending, with `first`
void take_group(std::span<const sharing_call> all, std::size_t first, const sharing_scope& scope,
                std::span<bool> is_taken, std::vector<std::size_t>& group);

/// Whether some calls of a request that gets this error may fare better by themselves.
/// @param slot_moves  another group has got TRYAGAIN since these calls have begun
[[nodiscard]] bool ends_sharing(std::string_view error, bool slot_moves) noexcept;
/// Whether a request that gets this error fails if a later write for one of its keys has run. Calls that can be
/// overtaken then end their sharing, so that only those for that key fail.
[[nodiscard]] bool fails_if_overtaken(std::string_view error) noexcept;
/// Whether the server lacks the script.
[[nodiscard]] bool is_lost_script(std::string_view error) noexcept;

}  // namespace valkeyxx::features
