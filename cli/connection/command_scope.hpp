// What a command concerns, and whether it may leave the node that the user has named. No I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::cli {

// All functions require at least one word.

enum class command_scope : std::uint8_t {
    keys,        ///< keys or channels, or only its connection
    node,        ///< the life, role, view of slots, clients, addresses or files of the node that runs it
    deployment,  ///< all primaries or all nodes
};
command_scope scope_of(std::span<const std::string_view> words);

/// It removes data, code or users without naming a key.
bool is_destructive(std::span<const std::string_view> words);
/// A script without keys that may write, and so may do the same.
bool is_keyless_script(std::span<const std::string_view> words);
/// ACL SETUSER or DELUSER. Both must reach the same nodes, or a deleted user could still log in.
bool changes_users(std::span<const std::string_view> words);
/// It undoes one LOAD and nothing else. SCRIPT FLUSH also removes the scripts of other programs.
bool undoes_load(std::span<const std::string_view> words);
/// CONFIG SET of an address, a file or the part of a node in failovers.
/// @param with_certificates  their files count too. With a URL they do not, so that one command renews all
bool sets_own_setting(std::span<const std::string_view> words, bool with_certificates = false);
/// Why the command is refused if no node is named; empty if it is not.
std::string_view refusal_without_node(std::span<const std::string_view> words, bool in_cluster);

/// The one server that the user has named.
struct server_name {
    endpoint address{};
    bool is_exact = false;  ///< by -h, -p, -s or CONNECT. A URL also stands for the deployment
};

enum class standing : std::uint8_t {
    primary,
    replica,
    without_slots,
    unidentified,  ///< a primary of a cluster that may have no slots: it is not listed, and refuses CLUSTER MYID
    unknown,
};

inline bool may_lack_slots(standing is) {
    return is == standing::without_slots || is == standing::unidentified;
}

/// Whether a destructive command has to stay at such a node.
inline bool keeps_destructive(const server_name& name, standing is) {
    return may_lack_slots(is) || (is != standing::primary && name.is_exact);
}

}  // namespace valkeyxx::cli
