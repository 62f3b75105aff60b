// What the server of a single-server client may answer if it is a replica: see decision 051.
//
// Valkey 8 refuses most commands by itself, with REDIRECT. This rule covers what a replica would answer with its own
// data: scripts, also in a transaction, and all reads at a server without REDIRECT.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::routing {

/// Whether the server in the URL answers reads whatever its role. Requires the settings of a single server.
[[nodiscard]] inline bool reads_at_named_server(const config& settings) noexcept {
    return settings.reads == read_from::prefer_replica && settings.replicas.empty();
}

/// The policy by which reads are routed. A client that follows no redirect never learns of a second server, so its
/// reads keep their order with its writes.
[[nodiscard]] read_from usual_readers(const config& settings) noexcept;

/// What the caller has said about the server that may answer one command.
enum class read_wish : std::uint8_t { none, replica, primary };

/// The connection that would carry the command.
struct way_to_replica {
    bool redirects_reads = false;  ///< the server refuses reads with REDIRECT
    bool is_accepted = false;      ///< see reads_at_named_server()
};

/// Whether the client must keep the command from a replica, since that would answer it. Writes are left to the server.
/// So are commands that concern the server and not its data, such as INFO, CONFIG and REPLICAOF.
[[nodiscard]] bool is_withheld(const command_facts& command, std::string_view request, read_wish wish,
                               way_to_replica way) noexcept;

/// Whether a command that a replica has answered can count as not run.
[[nodiscard]] bool leaves_no_trace(const command_facts& command) noexcept;

/// Whether the command changes the server that runs it, and not its data. If the client has left the replica in its URL
/// for the primary, either of them may be meant.
[[nodiscard]] bool changes_its_server(const listed_command& command) noexcept;

/// How often a connection in use asks for the role of its server, which would not report its demotion to a script.
inline constexpr std::chrono::seconds between_role_checks{5};

/// The refusal of a command that is withheld.
inline constexpr std::string_view not_the_primary =
    "READONLY the server is a replica, and the command needs its primary";
inline constexpr std::string_view way_to_read_at_replica =
    "to read from the replica in the URL, set read_from=prefer_replica";

}  // namespace valkeyxx::routing
