// Which nodes a command without keys is meant for. No I/O. All functions require at least one word.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::cli {

/// @param names  of commands, with or without a subcommand: "FLUSHALL", "CONFIG SET"
bool is_among(std::span<const std::string_view> names, std::span<const std::string_view> words) noexcept;
/// The command reports about one node or acts on it: INFO, CLIENT LIST, BGSAVE.
bool concerns_one_node(std::span<const std::string_view> words) noexcept;
/// All primaries or all nodes, if the library sends the command there without a target, like DBSIZE and CONFIG SET.
std::optional<target> implied_nodes(std::span<const std::string_view> words);
/// Without a target, the library may add replicas that the program's manual does not name: ACL SETUSER, SCRIPT KILL.
bool may_be_copied_to_replicas(std::string_view name) noexcept;
/// Keeps such a command away from these replicas. @param name  its first word
template <class R>
command<R> with_documented_reach(command<R> c, std::string_view name) {
    if (may_be_copied_to_replicas(name)) return std::move(c).read(read_from::primary);
    return c;
}
/// The command may need a primary although it names no key: FT.SEARCH.
bool may_need_primary(std::string_view name) noexcept;
/// The reply is misleading if a user takes it for that of another node. False for advice and settings (MEMORY DOCTOR,
/// CONFIG GET), for which the output is the same as that of valkey-cli, and for SHUTDOWN, which has no reply.
bool tells_of_a_node(std::string_view name) noexcept;
/// The command may end or stop the node: SHUTDOWN, DEBUG.
bool may_end_a_node(std::string_view name) noexcept;
/// WAIT and WAITAOF, which need a session.
bool waits_for_replicas(std::string_view name) noexcept;

/// For CLI::Validator: what is wrong with the address of a node; empty if it is one.
std::string check_endpoint(const std::string& text);

}  // namespace valkeyxx::cli
