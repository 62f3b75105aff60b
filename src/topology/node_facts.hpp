// Parses what a node reports about itself: its view of the cluster, its role, its availability zone, and its clients.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::topology {

/// From CLUSTER INFO.
struct cluster_facts {
    bool ok = false;  ///< cluster_state: the node sees a majority of the primaries (and every slot, if configured)
    std::uint64_t epoch = 0;  ///< cluster_current_epoch: the greatest config epoch that the node knows
    /// It has left the cluster, or does not reach most primaries. Others agree on a failure, and this node only
    /// suspects.
    bool is_cut_off = false;
    bool has_left = false;        ///< it knows no slots, as after CLUSTER RESET
    std::size_t known_nodes = 0;  ///< also those that have failed or have no slots
};

/// nullopt: the reply does not contain them (an error, such as NOPERM). Source: https://valkey.io/commands/cluster-info
std::optional<cluster_facts> read_cluster_info(reply_view reply);

/// From ROLE, or from INFO REPLICATION.
struct role_facts {
    bool primary = false;
    bool linked = false;  ///< a replica: its link to the primary is up, and it receives writes
    /// How much of the replication stream it has produced or applied. nullopt: a replica whose data may be of no such
    /// position, for example during a full synchronization.
    std::optional<std::int64_t> offset = {};
    std::string history = {};  ///< the replication ID of that stream; empty: not reported, as by ROLE
    endpoint follows = {};     ///< the primary of a replica
};

/// nullopt: the reply has an unexpected type. Source: https://valkey.io/commands/role
std::optional<role_facts> read_role(reply_view reply);
/// Whether the reply to HELLO or ROLE is that of a replica.
bool says_replica(reply_view reply) noexcept;
/// nullopt: the reply does not say the role. Source: https://valkey.io/commands/info
std::optional<role_facts> read_replication_info(reply_view reply);

/// What a primary knows about its replicas, from INFO REPLICATION.
struct replica_offsets {
    /// The replication ID. Empty while there is no backlog: then the ID changes when the first replica connects.
    std::string history = {};
    std::int64_t produced = 0;                    ///< the primary's own offset
    std::vector<std::int64_t> acknowledged = {};  ///< by each replica that is online
    int online = 0;                               ///< also those that have acknowledged nothing yet

    /// How many replicas have everything up to this offset.
    [[nodiscard]] int count_from(std::int64_t offset) const noexcept;
};

/// nullopt: the node is no primary, or the reply lacks its offset.
std::optional<replica_offsets> read_replica_offsets(reply_view reply);

/// The reply to CLIENT LIST, divided into the lines of its clients. It refers to the text of the reply.
class client_list {
  public:
    explicit client_list(reply_view reply);
    /// Empty: the client is not listed. nullopt: the reply is no list of clients.
    [[nodiscard]] std::optional<std::string_view> line_of(std::int64_t id) const noexcept;

  private:
    std::map<std::int64_t, std::string_view> lines_;
    bool is_whole_ = false;  // each line is that of a client
};

/// What the server still has to do for a client, from CLIENT LIST ID.
struct client_work {
    bool waits = false;       ///< blocked by a command (BLPOP) or by CLIENT PAUSE
    std::uint64_t bytes = 0;  ///< of incomplete commands, and of replies that the network has not taken

    bool operator==(const client_work&) const = default;
};

/// Returns an empty client_work if the server does not know the client (any more), also if one that is connected for
/// less time has its ID now. nullopt: the reply does not say. Source: https://valkey.io/commands/client-list
std::optional<client_work> read_client_work(const client_list& list, std::int64_t id,
                                            std::chrono::seconds connected_for);

/// What a client can expect of a connection on which commands have no reply.
enum class outlook : std::uint8_t {
    nothing,  ///< the server owes no replies: data is lost on the way
    replies,  ///< the server is working on them
    unclear,  ///< part of a command or reply was in transit at the previous check, and still is
};
/// @param before  the result of the previous check, if it was for the same connection
outlook outlook_of(const client_work& now, const std::optional<client_work>& before) noexcept;

/// What tells a connection from those of other programs. Its ID alone does not: each process of a server uses the same.
struct client_identity {
    std::int64_t id = 0;
    std::string run_id{};   ///< of its server; empty: unknown, or that of any server behind a proxy
    std::string address{};  ///< of the client's end; empty: unknown. NAT or a proxy shows the server another one
};
enum class listing : std::uint8_t {
    absent,    ///< this server does not have the connection
    present,   ///< it has
    doubtful,  ///< the one with its ID may be another program's, or the reply is no list of clients
};
/// From CLIENT LIST ID. The `age` in it proves nothing, since it follows the steps of the server's clock.
/// @param run_id  of the server that has replied, as in client_identity
listing find_client(const client_list& list, std::string_view run_id, const client_identity& client) noexcept;

/// From INFO SERVER.
struct server_facts {
    std::string_view process{};  ///< run_id: differs after each start of the server; empty if it is not reported
    bool valkey = false;         ///< not Redis, nor a Valkey before 8.0
    int major = 0;               ///< of the version
    int minor = 0;
};

/// Missing fields keep their defaults. The views point into `info`. Source: https://valkey.io/commands/info
server_facts read_server_info(std::string_view info) noexcept;

/// The `availability_zone` of INFO SERVER; empty if there is none. Source: https://valkey.io/commands/info
std::string_view read_zone(std::string_view info) noexcept;

/// The `maxmemory_policy` of INFO MEMORY if the server evicts keys when its memory is full; otherwise empty. Source:
/// https://valkey.io/topics/lru-cache
std::string_view read_eviction_policy(std::string_view info) noexcept;

}  // namespace valkeyxx::topology
