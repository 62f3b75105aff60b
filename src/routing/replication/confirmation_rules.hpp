// Which writes wait for replicas, and whether WAIT says anything about them. See decision 030.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string_view>

#include "routing/replication/replication.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::routing {

/// Whether the command removes an element and only returns it. If it failed after its run, the element would be gone.
[[nodiscard]] bool is_pop_without_destination(const command_facts& command) noexcept;
/// Whether the command is a write, or reports one as done, as find_outcome() does.
[[nodiscard]] inline bool can_be_confirmed(const command_facts& command) noexcept {
    return may_be_replicated(command) || command.how == handling::once_record;
}

/// Whether config::confirmed_by applies to the command, unless its options say something else.
[[nodiscard]] bool is_confirmed_by_default(const command_facts& command) noexcept;

/// How many replicas must have the command before it succeeds.
/// @param of_client  config::confirmed_by
[[nodiscard]] int replicas_for(const command_facts& command, detail::call_options own, int of_client) noexcept;

/// Whether a command without a record may be sent again if it has run, and its confirmation has failed. A second pop
/// would hide that the element of the first one is lost.
[[nodiscard]] bool is_repeated_if_unconfirmed(const command_facts& command, detail::call_options own,
                                              repeat_policy policy) noexcept;

/// Whether a run with this reply has certainly been passed on to the replicas. Since Redis 7.2, WAIT only waits for
/// such runs of its own connection, and never for a command that had to block.
[[nodiscard]] bool is_covered_by_wait(const command_facts& command, reply_view reply) noexcept;
/// The same, and a transaction is covered if one of its commands is.
[[nodiscard]] bool is_covered_by_wait(const command_facts& command, std::string_view request, reply_view reply);
/// False: is_covered_by_wait() holds for no reply, except for script_has_written from a user without INFO.
[[nodiscard]] bool may_be_covered_by_wait(const command_facts& command) noexcept;

/// The keys that the command may change, or depend on. One without keys, such as PUBLISH, may be about any write.
/// @param one_shard  the server has no cluster mode
[[nodiscard]] order_key keys_behind(const command_facts& command, bool one_shard) noexcept;

/// The error of a write that cannot be confirmed without INFO. @param refusal  of INFO
[[nodiscard]] error needs_info(const error& refusal) noexcept;
/// The error of a write that has run, and that too few replicas have confirmed in time.
[[nodiscard]] error too_few_replicas(int answered, int wanted);

using wait_room = std::array<char, 72>;
/// WAIT, encoded in `room`. Requires that no number is negative.
[[nodiscard]] std::string_view wait_command(wait_room& room, int replicas, std::chrono::milliseconds limit) noexcept;
/// The error of a write that has run, and whose confirmation has failed for this reason.
[[nodiscard]] error unconfirmed(const error& why) noexcept;

}  // namespace valkeyxx::routing
