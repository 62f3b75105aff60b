// Everything about a run that is decided before it begins.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "dice.hpp"
#include "network/network.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::simulation {

enum class fault : std::uint8_t {
    crash,              ///< a primary ends; it comes back as a replica
    power_loss,         ///< the same without a word to its clients
    crash_replica,      ///
    stop,               ///< SIGSTOP and, before or after a failover, SIGCONT
    freeze,             ///< a machine that does not answer for a while
    hold_up,            ///< a connection whose bytes arrive late, while others to the same node are well
    half_open,          ///< connections that are dead without anybody being told
    cut_client,         ///< a node that only the client does not reach
    split,              ///< a minority of the nodes is alone
    slow,               ///< a node takes long for each command
    stale,              ///< a node learns nothing new
    moved_nowhere,      ///< a node sends commands to an address where nobody is
    moved_loop,         ///< two nodes send commands to each other
    lost_reply,         ///< executed, but the connection breaks before the reply arrives
    cut_request,        ///< the connection breaks in the middle of a request
    reset,              ///< connections break
    migrate,            ///< slots move, key by key, perhaps there and back
    manual_failover,    ///
    restart_elsewhere,  ///< a node comes back at a new address
    restart_all,        ///< all do
    outage,             ///< no node answers for a while
    flicker,            ///< a node takes the cluster for down, and not, and down, every few milliseconds
    name_failure,       ///< names do not resolve
    // A server that runs and is reached refuses: refusals.hpp.
    disk_full,     ///< it cannot save: MISCONF
    memory_full,   ///< OOM
    script_runs,   ///< BUSY
    few_replicas,  ///< fewer than min-replicas-to-write: NOREPLICAS
    read_only,     ///< as a service says it while it replaces the node: READONLY
    few_rights,    ///< the user may not run some commands: NOPERM
    locked_out,    ///< user and password are refused: WRONGPASS, NOAUTH
    crowded,       ///< no more connections are taken
    // Only in plans for reads from replicas.
    stall,            ///< nothing of the stream reaches a replica, whose link stays up
    lag,              ///< it applies the stream later
    unlink,           ///< its link is down
    restart_primary,  ///< it is back before a failover, with another replication ID
    move_and_return,  ///< slots leave and return soon, and replicas stall in between
    // Only in plans for the laws.
    slow_command,    ///< a node runs one command for long, but not so long that it is replaced
    pause_writes,    ///< CLIENT PAUSE WRITE
    forget,          ///< a proxy forgets all open connections, and tells nobody; new ones work
    distant,         ///< round trips to a node take longer
    freeze_client,   ///< no thread of the client's process runs
    reuse_address,   ///< a node ends, and a node of another deployment gets its address
    change_cluster,  ///< a node is taken out of its cluster, and joins another one with its ID
    add_shard,       ///< a replica becomes a primary without slots, and imports its first ones
    merge_shard,     ///< a primary gives all its slots to another one, and becomes its replica
    lend_replica,    ///< a replica follows the primary of another service for a while
    remove_node,     ///< a node is replaced and taken out of its cluster, and goes on running
    isolate_node,    ///< a node loses the rest of its cluster for good, and the client still reaches it
    sentinel_crash,  ///< a sentinel ends, and returns
    sentinel_stop,   ///< a sentinel does not answer for a while
    sentinels_anew,  ///< all servers and sentinels start again at new addresses, with epoch 0
    slow_failover,   ///< CLUSTER FAILOVER to a replica that is behind: the primary pauses writes meanwhile
    // Only in plans for the store.
    failback,  ///< while the clients stall, a replica that is behind takes over, and then the former primary again
};

inline constexpr std::size_t fault_kinds = 53;
/// What `distant` adds to one way at most.
inline constexpr std::chrono::milliseconds longest_detour{100};
inline constexpr auto common_fault_kinds = static_cast<std::size_t>(fault::stall);
std::string_view to_string(fault f) noexcept;

struct planned_fault {
    fault kind;
    time_point begin;
    duration length;
};

/// What reads are promised, and the load that tests it.
struct read_promises {
    bool own_writes = false;
    std::chrono::milliseconds max_staleness{};  ///< 0: no bound for the client
    int bound_percent = 0;                      ///< of the reads have at_most_stale()
    int preference_percent = 0;                 ///< of the reads have read()
    int read_percent = 0;                       ///< of the commands that would be others are reads
    duration foreign_gap{};                     ///< between two writes of other clients at most; 0: there are none
    bool withheld = false;                      ///< the client is not told of the promises, so the check must fail
};

struct plan {
    std::uint64_t seed = 0;

    bool single = false;     ///< one server without cluster mode, and a client for such a one
    bool any_slots = false;  ///< a command for that server may have keys of several slots
    std::size_t shards = 3;
    std::size_t replicas = 1;   ///< of each
    std::size_t sentinels = 0;  ///< watch over the single server and its replicas
    std::size_t chunks = 8;
    std::size_t keys = 16;
    std::size_t queues = 0;  ///< pairs of lists, each pair in one slot
    duration node_timeout{};
    duration gossip{};        ///< how often news is passed on
    int gossip_percent = 50;  ///< of the news arrives each time
    duration near{}, far{};   ///< bounds of a packet's way
    duration replication_lag{};
    std::chrono::milliseconds client_clock{};  ///< so much it is ahead
    std::chrono::milliseconds clocks{};        ///< those of the nodes are ahead or behind by up to this
    bool full_coverage = true;
    bool stale_reads = true;  ///< replica-serve-stale-data
    bool host_names = false;  ///< nodes are known by names, not addresses
    bool knows_hello = true;
    bool replicas_persist = false;  ///< a replica restarts with its data, as with `appendonly yes`
    bool waits_for_all = false;     ///< WAIT counts all that the server had at the last command, as before Redis 7.2
    bool remapped = false;          ///< nodes speak of each other by addresses that the client cannot reach
    std::vector<std::string> forbidden;  ///< commands of the client's own that its user may never run
    /// As some proxies: all servers and sentinels close the connection at commands that begin with these words, or
    /// answer those with nonsense, or with an error.
    struct oddity {
        enum class answer : std::uint8_t { hang_up, nonsense, error };
        std::vector<std::string> words;
        answer how = answer::hang_up;

        [[nodiscard]] bool concerns(const std::vector<std::string_view>& command) const {
            return command.size() >= words.size() && std::equal(words.begin(), words.end(), command.begin());
        }
    };
    std::optional<oddity> odd;
    network::settings wire;

    config client;
    /// If set, replication has synchronizations, empty replicas and SETSLOT, and each read is checked for what it saw.
    std::optional<read_promises> replica_reads;

    std::size_t callers = 3;
    std::size_t commands = 200;
    duration think{};
    int pipeline_percent = 20;
    std::size_t longest_pipeline = 12;
    int burst_percent = 10;  ///< several commands for a slot, none of which waits for the one before
    duration burst_gap{};    ///< between two of them at most
    int transaction_percent = 10;
    int script_percent = 20;  ///< of what appends
    int once_percent = 0;     ///< of what must not run twice is marked with exactly_once()
    int stream_percent = 0;   ///< of the pipelines begin a stream: several that keep their order, for any slots
    int cancel_percent = 0;   ///< of the calls can be cancelled, and are unless they end before
    int within_percent = 0;   ///< of the commands and transactions have their own time limit
    bool close_early = false;

    duration follow_within{};  ///< so soon after a failover the new primary runs a command; 0: whenever it does

    time_point calm;  ///< when the last fault has ended
    std::vector<planned_fault> faults;

    /// How many commands can start together without one waiting for room.
    [[nodiscard]] std::size_t room() const noexcept;
    [[nodiscard]] bool replicas_may_answer() const noexcept {
        return client.reads != read_from::primary || replica_reads;
    }
};

struct wishes {
    std::size_t nodes = 0;           ///< 0: as the seed says
    bool single = false;             ///< only single servers
    std::string profile;             ///< the name of a fault: only that one; empty: all
    bool withhold_promises = false;  ///< see read_promises::withheld
};

plan make_plan(std::uint64_t seed, const wishes& w);
/// A primary crashes under a load of single commands, and nothing else happens.
plan make_failover_plan(std::uint64_t seed);
/// Reads with promises, from replicas that lag, restart and are promoted, while slots move.
plan make_replica_plan(std::uint64_t seed, const wishes& w);
/// A bound on staleness.
std::chrono::milliseconds draw_bound(dice& random);

}  // namespace valkeyxx::simulation
