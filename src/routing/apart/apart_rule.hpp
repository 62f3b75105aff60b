// Decides whether a call runs on the shared connection, or apart from it on an exclusive one. See decision 035.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "command_core/table.hpp"
#include "routing/apart/lease_reason.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing {

/// A request or reply of at least so many bytes is a large transfer.
inline constexpr std::size_t least_large_transfer = std::size_t{512} * 1024;

/// Whether the command is known to mean the same on any connection. CLIENT ID does not.
[[nodiscard]] bool is_same_on_any_connection(const command_facts& command) noexcept;
/// Whether it is such a command, and may have an effect. This includes PUBLISH, and commands that the client does not
/// know.
[[nodiscard]] bool may_have_effect(const command_facts& command) noexcept;
/// Whether it is meant for a server that is busy with a script, and refuses nearly all other commands.
[[nodiscard]] inline bool stops_script(const command_facts& command) noexcept {
    return command.info->reach == command_reach::running_script;
}
/// The commands that it must not overtake. Also in a cluster, one without keys may reach every slot of its node.
[[nodiscard]] inline order_key keys_reached_by(const command_facts& command) noexcept {
    return order_key_of(command, true);
}
/// The same, but a command that names keys in several slots reaches only these.
[[nodiscard]] std::vector<order_key> slots_reached_by(const command_facts& command, std::string_view request);

/// What is known about a call: a command, a transaction or a pipeline.
struct call_traits {
    bool asked = false;            ///< it has apart()
    bool any_connection = true;    ///< is_same_on_any_connection() holds for all its commands, and none blocks
    bool has_effect = false;       ///< may_have_effect() holds for one of them
    bool behind_given_up = false;  ///< a write for its keys was given up on a shared connection, and has no reply yet

    void add(const command_facts& command) noexcept {
        any_connection = any_connection && is_same_on_any_connection(command) && command.how != handling::blocks;
        has_effect = has_effect || may_have_effect(command);
    }
};

/// The result is `none`, `apart` or `past_transfer`. The last applies only at nodes where passes_transfer() holds.
/// @param confirms  the client confirms its writes, which keep their order only with the shared connection
[[nodiscard]] constexpr lease_reason way_of(const call_traits& call, bool confirms) noexcept {
    if (call.asked) return lease_reason::apart;
    const bool may_pass = call.any_connection && !call.behind_given_up && !(call.has_effect && confirms);
    return may_pass ? lease_reason::past_transfer : lease_reason::none;
}

/// What a call finds at one node.
struct node_traffic {
    bool has_transfer = false;    ///< the shared connection carries a large transfer of another call
    bool has_connection = false;  ///< an exclusive connection is free, or may be opened now
    bool has_failed = false;      ///< an earlier attempt of the request has: the node may accept no more connections
};

[[nodiscard]] constexpr bool passes_transfer(const node_traffic& at) noexcept {
    return at.has_transfer && at.has_connection && !at.has_failed;
}

/// The writes on one connection that were given up: they timed out or were cancelled, but the server may still run
/// them. Each counts until it has its reply. `oldest` is the position of the oldest request without a reply.
class given_up_writes {
  public:
    /// @param last_call  the number of the last call that has started by now
    void add(std::span<const order_key> slots, std::uint64_t position, std::uint64_t oldest, std::uint64_t last_call);
    /// Whether a command for these slots must not run before them.
    /// @param call  only writes count that were given up before the call with this number started
    [[nodiscard]] bool precede(std::span<const order_key> slots, std::uint64_t oldest,
                               std::uint64_t call = UINT64_MAX) const noexcept;
    [[nodiscard]] bool are_answered(std::uint64_t oldest) const noexcept { return oldest >= end_; }

  private:
    std::map<std::pair<order_key, std::uint64_t>, std::uint64_t> last_calls_;  // by slot and position
    std::uint64_t end_ = 0;
};

}  // namespace valkeyxx::routing
