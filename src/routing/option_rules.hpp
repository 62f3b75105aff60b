// What each option of a call does in each way of calling, and which calls are refused for their options.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

enum class call_option : std::uint8_t {
    within,
    read,
    at_most_stale,
    repeatable,
    exactly_once,
    named_once,
    retry,
    confirmed_by,
    apart,
    cached,
};

enum class call_way : std::uint8_t {
    alone,
    pipeline,
    transaction,
    session,
    stream,
    nodes,  ///< the command or its target names the nodes
};

enum class option_effect : std::uint8_t {
    honoured,
    for_all,  ///< it is honoured, and applies to the other commands, too
    met,      ///< the call fulfils it in any case
    refused,
};

/// "within()"
[[nodiscard]] std::string_view name_of(call_option option) noexcept;
[[nodiscard]] option_effect effect_of(call_option option, call_way way) noexcept;

struct call_setting {
    call_way way = call_way::alone;
    const config* client = nullptr;  ///< nullptr: not known yet
    bool at_replica = false;         ///< its session or target leaves no other node
    bool after_multi = false;        ///< in a session
};

/// False: objection_to() can wait until the session or the nodes are known. That is so for a deadline alone.
[[nodiscard]] inline bool needs_early_check(const detail::call_options& own) noexcept {
    return own.has_no_time() || own.has_reads() || own.replicas() != 0 || own.apart() ||
           (own.once() && own.repeatable());
}

/// Why the call is refused before it is sent; nullopt: it is not. Asked again when more of its setting is known.
/// Whether a script can run the command is a matter of features::once_obstacle().
[[nodiscard]] std::optional<error> objection_to(const detail::call_options& own, const command_facts& command,
                                                const call_setting& in);

}  // namespace valkeyxx::routing
