// Finds out whether the server at an address is a node of a cluster, and how its cluster lists it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/connection/node_link.hpp"
#include "cli/connection/server_replies.hpp"
#include "cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// The only node of a cluster that the user has named.
struct named_node {
    endpoint address{};
    std::string id{};  ///< empty if it does not tell
    /// nullopt: clients of the cluster cannot reach it, since it is not listed or announces another node's address.
    std::optional<listed_node> listed{};
    bool has_peers = false;
    bool has_slots = false;
    bool is_busy = false;            ///< a script keeps it from telling the topology
    std::optional<error> refusal{};  ///< why no client of the cluster can work: see cluster_refusal()
};

/// nullopt: it is a single server. Throws `exception` if it cannot be used.
/// @param waits  try to connect until the limit
std::optional<named_node> first_contact(node_link& link, const time_limit& limit, bool waits);

/// The words in which Valkey and Redis refuse CLUSTER outside of cluster mode.
bool says_no_cluster(const error& why);
bool info_says_cluster(std::string_view info);
result<value> ask_hello(node_link& link, const time_limit& limit);
bool hello_says_cluster(const result<value>& hello);
/// What to tell the user if a node of a cluster has failed CLUSTER SLOTS; nullopt if the cause may pass.
std::optional<error> cluster_refusal(const endpoint& node, const error& why);

}  // namespace valkeyxx::cli
