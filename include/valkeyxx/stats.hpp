// Statistics of a client and of the nodes that it uses.
//
//   for (const vk::node_stats& n : cluster.node_statistics()) std::cout << n.node.text() << ' ' << n.in_flight << '\n';
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx {

/// Counts the reads that replicas were allowed to answer, by who has answered them and why. Reads that fail are not
/// counted. A command that is split by slot counts once for each part.
struct read_stats {
    std::uint64_t replica = 0;  ///< a replica has answered. For all other members, the primary has, because:
    /// the read preference has chosen it, or the read needs a connection of its own and has a bound or must see own
    /// writes
    std::uint64_t preference = 0;
    std::uint64_t no_replica =
        0;  ///< the shard has no replica, or they are down, slow or still getting their share back
    std::uint64_t staleness = 0;  ///< no replica was known to be within the bound
    std::uint64_t own_write = 0;  ///< no replica was known to have a write of this client
    /// nothing was known about the replicas: at first, after a pause, a failover or a moved slot, or without the right
    /// to run INFO
    std::uint64_t unknown = 0;
    std::uint64_t retry = 0;  ///< an earlier attempt was redirected or refused, or has failed
};

/// Statistics of a client. All are counters since the client was created, except `under_way` and `waiting_for_room`.
struct stats {
    std::uint64_t commands = 0;  ///< commands that were started
    std::uint64_t moved = 0;     ///< MOVED redirects that were followed (from a single server: REDIRECT)
    std::uint64_t ask = 0;       ///< ASK redirects that were followed
    std::uint64_t retries = 0;   ///< retries of commands that were rejected, or lost without having run
    /// Commands that take effect exactly once, and had done so before their last attempt: its reply came from the
    /// server's record.
    std::uint64_t found_done = 0;
    std::uint64_t refreshes = 0;    ///< topology refreshes
    std::uint64_t connects = 0;     ///< connections that became ready
    std::uint64_t disconnects = 0;  ///< connections that broke or could not be established
    std::uint64_t exceptions = 0;   ///< exceptions of config::watcher and other user code (docs/threads.md)
    std::uint64_t under_way = 0;    ///< current number of commands that have not finished
    /// Current number of commands that wait until the limits of the client or the shard admit them (see
    /// `full_policy::wait`). They do not count as `under_way`.
    std::uint64_t waiting_for_room = 0;
    read_stats reads = {};
};

/// The role of a node, as a client sees it.
enum class node_role : std::uint8_t {
    none,      ///< not in the topology: it has left, or it is a seed whose address the cluster does not use
    primary,   ///< in the current topology
    replica,   ///< in the current topology
    sentinel,  ///< a sentinel that the client asks for the primary
};

/// "none", "primary", "replica", "sentinel".
std::string_view to_string(node_role role) noexcept;

/// How a node is doing, as a client sees it. See docs/errors.md#an-overloaded-server.
enum class node_state : std::uint8_t {
    healthy,      ///< nothing is known to be wrong, also if the client has not used it
    slow,         ///< it answers too late, or has been silent for config::suspect_after
    refusing,     ///< it refuses commands for the moment (LOADING, CLUSTERDOWN and the like), or the credentials
    unreachable,  ///< the last attempt to connect has failed, and no connection for commands is open
};

/// "healthy", "slow", "refusing", "unreachable".
std::string_view to_string(node_state state) noexcept;

/// Statistics of one node that a client uses. Counters count since the client was created; the other values are
/// current.
struct node_stats {
    endpoint node = {};  ///< the address at which the client reaches the node
    node_role role = node_role::none;
    /// Current number of ready connections, including those for reads from replicas, sessions and subscribers.
    std::size_t connections = 0;
    std::size_t connecting = 0;  ///< current number of connections that are being established
    /// Current number of requests that were written, or are about to be, and have no reply. Includes requests whose
    /// caller has given up, and those of the client itself.
    std::size_t in_flight = 0;
    /// Current number of requests that wait for a connection to the node, for their next attempt there, or for
    /// admission (see `full_policy::wait`).
    std::size_t queued = 0;
    /// Current number of bytes that the network has not accepted yet. If it stays above 0, the node does not read, or
    /// the bandwidth is too low.
    std::size_t queued_bytes = 0;
    std::uint64_t commands = 0;  ///< counter: requests written to the node, including retries and the client's own
    /// Counter: error replies, including redirects, and requests that failed because a connection broke or could not be
    /// established.
    std::uint64_t errors = 0;
    std::uint64_t reconnects = 0;  ///< counter: connections that replaced earlier ones
    bool suspected = false;        ///< the node has not answered its oldest command in time (see config::suspect_after)
    node_state state = node_state::healthy;
    /// The recent time from sending a command to its reply, averaged over a few samples. 0: not measured yet.
    std::chrono::microseconds latency{0};
    /// Current limit on the commands in flight, while the node is slow or has just come back. 0: there is none.
    std::size_t in_flight_limit = 0;
    std::uint64_t reads = 0;  ///< counter: the reads of `stats::reads` that this node has answered
    /// For a replica: when it was last asked, it had lacked a write of its primary for at least this long. nullopt: not
    /// known, for example since the client has not asked it for a few seconds.
    std::optional<std::chrono::milliseconds> lag = {};
    /// The part of its turns that the node gets of reads that have a choice of nodes, from 0 to 1. It is 0 while the
    /// node is left out, and grows after it has recovered.
    double read_share = 1;
};

}  // namespace valkeyxx
