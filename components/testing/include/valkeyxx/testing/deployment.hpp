// Real servers for tests, and faults on cue.
//
//   local_cluster servers;
//   vk::cluster cluster{servers.url()};
//   servers.kill_primary("user:1");
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/testing/command_pattern.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::testing {

/// A server or sentinel of a deployment.
struct local_node {
    endpoint address;    ///< where clients reach it
    int process_id = 0;  ///< 0 while it is killed
    std::string folder;  ///< its working folder, with the file `log`
    bool is_sentinel = false;
};

/// Servers on free ports of 127.0.0.1: a local_server, a local_cluster or a local_sentinel. They are ready when the
/// constructor returns, and end with this object or its process.
///
/// Each function returns when it has taken effect. A `key` selects the shard that serves it, and need not exist. What
/// cannot be done, such as a failover without a replica, throws std::logic_error. If the servers do not start or do not
/// react, std::runtime_error is thrown. Thread-safe.
///
/// The option `arguments` must not change ports, folders, TLS or the password. The option `tls` throws
/// std::logic_error in a build without TLS. Valkey 8.1.1 does not start if the option `password` has a quotation mark
/// or ends with a backslash.
class deployment {
  public:
    deployment(const deployment&) = delete;
    deployment& operator=(const deployment&) = delete;
    virtual ~deployment();

    /// All that a client needs, with password and authority. `options` are added: "repeat=exactly_once&protocol=2".
    [[nodiscard]] std::string url(std::string_view options = {}) const;
    /// The certificate of the authority for TLS; empty without TLS. The servers' certificate is for 127.0.0.1 and
    /// localhost, and is valid for two days. Clients need no certificate.
    [[nodiscard]] std::string ca_file() const;
    [[nodiscard]] std::vector<local_node> nodes() const;
    [[nodiscard]] int shards() const;
    /// A primary that is down counts as the primary until a replica has replaced it.
    [[nodiscard]] endpoint primary_of(std::string_view key) const;
    /// The other servers of the shard, also those that are down.
    [[nodiscard]] std::vector<endpoint> replicas_of(std::string_view key) const;
    /// Up to `limit` keys of database 0 from each running primary, sorted. Includes records of exactly-once writes.
    [[nodiscard]] std::vector<std::string> keys(std::size_t limit = 1000) const;
    /// How many commands the servers have run for clients since the last reset(), without errors and the client's own.
    [[nodiscard]] std::uint64_t executed_commands() const;
    /// A key of each slot for which such a command has run since the last call. The first call, also after a reset(),
    /// only starts to record them.
    std::vector<std::string> take_used_keys();

    /// Ends the process with SIGKILL: its connections are reset, new ones are refused, and its memory is lost. The
    /// replicas of a primary first get all earlier writes, unless replication is stalled. Writes that arrive during the
    /// kill can be lost.
    void kill(const endpoint& node);
    /// The same for primary_of(key), which it returns.
    endpoint kill_primary(std::string_view key);
    /// Stops the process with SIGSTOP: connections stay open, and get no answers. Replicas get earlier writes as above.
    void hang(const endpoint& node);
    /// The same for primary_of(key), which it returns.
    endpoint hang_primary(std::string_view key);
    /// Brings back a node that was killed or hangs. A killed primary is first replaced if a replica runs. A primary
    /// that has been replaced returns as a replica. A hung primary is killed and restarted if its shard has failed over
    /// more than once meanwhile, because its outdated view could break the cluster.
    void revive(const endpoint& node);
    /// The same for all nodes of the shard.
    void revive(std::string_view key);

    /// Makes a replica the primary, and returns it. A running primary becomes a replica, and no write is lost unless
    /// replication is stalled. After the primary was killed or made to hang, it only completes that failover.
    endpoint fail_over(std::string_view key);

    /// Moves the slot of the key to the next shard, or completes half_move_slot(). Returns the new primary of the key.
    endpoint move_slot(std::string_view key);
    /// Begins to move the slot, and moves only this key. Clients get ASK for it, and TRYAGAIN if they use it together
    /// with a key that has stayed. Redis forgets the move in a failover; the next fail_over() or revive() restores it.
    void half_move_slot(std::string_view key);

    /// The replicas get all earlier writes and no later ones, while they still answer reads. A failover then loses the
    /// later writes. The stall also ends with a failover, or when a node of the shard is revived.
    void stall_replication(std::string_view key);
    /// Ends a stall, if there is one, and waits until the running replicas have all earlier writes.
    void resume_replication(std::string_view key);

    /// The primary refuses commands that need memory, with OOM. It evicts nothing.
    void fill_memory(std::string_view key);
    /// Ends fill_memory() at all nodes of the shard, also after a failover.
    void free_memory(std::string_view key);

    /// The next command that matches runs, and its connection is closed instead of the reply. It may be part of a
    /// pipeline or transaction, or have exactly_once(). Error replies such as MOVED pass, and do not use up the fault.
    /// The same holds for the null with which a blocking command ends. SUBSCRIBE and similar commands never match.
    ///
    /// In a transaction, the reply to EXEC is lost. Earlier replies on the connection still arrive. Later commands that
    /// were already sent may run, and their replies are lost too.
    void lose_next_reply(command_pattern of);
    /// The same, but the node that has run the command is killed, as by kill().
    void kill_before_reply(command_pattern of);
    /// How many replies these two have lost since the last reset().
    [[nodiscard]] int lost_replies() const;
    /// Ends the faults of these two that still wait for their command, and describes each. Those that heal(), reset()
    /// or the destructor end are printed to stderr.
    std::vector<std::string> take_missed_faults();

    /// Each round trip between a client and the node takes so much longer, by up to 24 hours. Zero ends it. A delayed
    /// command can still run after its caller has timed out. The handshake is delayed too, but replication is not.
    void delay(const endpoint& node, time_span time);
    /// Resets the connections of all clients, to all nodes or to one.
    void cut_connections();
    void cut_connections(const endpoint& node);

    /// Ends all faults, also those that wait for a command, completes the moves of slots, and waits until all nodes are
    /// ready. The data stays, and nodes keep the roles that a failover has given them.
    void heal();
    /// For the next test: heals, removes all keys, scripts and functions, and moves slots back. It restarts a server
    /// whose script does not end, and closes the connections to nodes that were delayed or hung, so that no late
    /// request reaches the next test. It does not restore settings that a test has changed.
    void reset();

  protected:
    struct state;
    explicit deployment(std::unique_ptr<state> started);

  private:
    std::unique_ptr<state> state_;
};

struct local_server_options {
    bool tls = false;                      ///< clients must use TLS
    std::string password{};                ///< of the default user
    std::vector<std::string> arguments{};  ///< for the server's command line: `{"--loadmodule", "/opt/json.so"}`
};

/// One server without replicas, for `client` and `async_client`.
class local_server final : public deployment {
  public:
    explicit local_server(const local_server_options& options = {});
};

struct local_cluster_options {
    int shards = 3;                        ///< 1 to 30
    int replicas = 1;                      ///< of each shard, 0 to 5
    bool tls = false;                      ///< clients must use TLS
    std::string password{};                ///< of the default user
    std::vector<std::string> arguments{};  ///< for the command line of each server
    /// The nodes replace a primary that was killed or hangs, after about two seconds. That takes three shards or more,
    /// with most primaries up. Otherwise the shard is down until fail_over() or revive().
    bool automatic_failover = true;
};

/// A cluster, for `cluster` and `async_cluster`. For `client` and `async_client`, use `url("cluster=yes")`.
class local_cluster final : public deployment {
  public:
    explicit local_cluster(const local_cluster_options& options = {});
};

struct local_sentinel_options {
    int replicas = 2;                      ///< 0 to 5
    bool tls = false;                      ///< clients must use TLS, also with the sentinels
    std::string password{};                ///< of the default user, also at the sentinels
    std::vector<std::string> arguments{};  ///< for the command line of each server, but not of the sentinels
    /// The sentinels replace a primary that was killed or hangs, after about two seconds. Otherwise the service is down
    /// until fail_over() or revive().
    bool automatic_failover = true;
};

/// The service `mymaster`: a primary, its replicas and three sentinels, for `client` and `async_client`.
class local_sentinel final : public deployment {
  public:
    explicit local_sentinel(const local_sentinel_options& options = {});
};

}  // namespace valkeyxx::testing
