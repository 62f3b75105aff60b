// The servers of a scenario: their faults, and what they have seen.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/support/run.hpp"

#include <valkeyxx/config.hpp>

namespace valkeyxx::scenarios {

/// To any server, unless server::set_round_trip() changes it. Commands and the client's own code take no time.
inline constexpr virtual_time round_trip{1};

/// The connections of all clients to one process. A fault meets those that are open; later ones work.
class connection_set {
  public:
    void add(const std::shared_ptr<simulation::link>& made) { all_.push_back(made); }
    [[nodiscard]] int accepted() const { return static_cast<int>(all_.size()); }
    /// How many the clients have not closed.
    [[nodiscard]] int open() const;
    [[nodiscard]] int reset_by_clients() const {
        return static_cast<int>(std::ranges::count_if(all_, &simulation::link::was_reset_by_client));
    }
    /// How many have a command that waits at the server.
    [[nodiscard]] int blocked() const;

    void close() { apply("closed", &simulation::link::close_by_server); }
    void close_oldest();
    /// The client is told nothing.
    void drop_packets() { apply("dead", &simulation::link::go_dead); }
    /// As by a load balancer that has dropped idle connections.
    void reset_at_next_use() { apply("reset at their next use", &simulation::link::vanish); }
    /// The command runs, and its connection ends.
    void lose_next_reply() { apply("cut at their next reply", &simulation::link::cut_next_reply); }
    /// Also those that are on their way.
    void hold_packets() { apply("held up", &simulation::link::hold_up); }
    /// The same, and the clients get a reset. The server is not told.
    void reset_by_firewall() { apply("reset by a firewall", &simulation::link::reset_by_firewall); }
    void release_packets() { apply("no longer held up", &simulation::link::let_go); }

  private:
    void apply(const std::string& what, void (simulation::link::*fault)());

    std::vector<std::shared_ptr<simulation::link>> all_;
};

class server {
  public:
    server(simulation::world& w, simulation::node& n) : world_{w}, node_{n} {}

    [[nodiscard]] endpoint address() const { return {.host = node_.at.host(), .port = node_.at.port}; }
    /// For what has no function here.
    [[nodiscard]] simulation::node& node() const { return node_; }

    /// As by SIGSTOP.
    void stop() { node_.become(simulation::process::stopped); }
    void resume() { node_.become(simulation::process::up); }
    void crash() { node_.become(simulation::process::down); }
    /// It loads for 150 ms. A primary keeps its data.
    void restart() { world_.nodes.restart(node_, false); }
    /// From the clients only.
    void cut_off() { world_.nodes.cut_client(node_, true); }
    void end_cut() { world_.nodes.cut_client(node_, false); }
    void set_round_trip(virtual_time time);
    /// Only before its first connection.
    void set_time_per_command(simulation::duration time) { node_.command_time = time; }
    void pause_writes(std::chrono::milliseconds time);

    // For a replica.
    void stall_replication();
    void resume_replication();
    /// It becomes the primary at once, as by CLUSTER FAILOVER TAKEOVER. The others hear of it within 100 ms.
    void take_over();
    /// CLUSTER FAILOVER. The primary pauses writes, and hears of the takeover `news_delay` after the other nodes.
    void begin_failover(simulation::duration catching_up, simulation::duration news_delay);

    /// As another client. Throws if the command is refused.
    void run(const std::vector<std::string_view>& words);
    /// Empty if there is no such key. Each element of a list ends with ";".
    [[nodiscard]] std::string value_of(std::string_view key) const;
    /// One entry for each write that it has run as a primary, in their order.
    [[nodiscard]] std::vector<std::string> written_keys() const;
    /// When it has answered or refused the commands that begin with these words, such as "CLUSTER SLOTS".
    [[nodiscard]] std::vector<virtual_time> times_of(const std::string& words) const;
    [[nodiscard]] int count_of(const std::string& words) const { return static_cast<int>(times_of(words).size()); }
    void forget_commands() { answered_.clear(); }

    connection_set connections;

  private:
    friend class deployment;

    simulation::world& world_;
    simulation::node& node_;
    std::vector<std::pair<virtual_time, std::string>> answered_;  // each word ends with a space
};

struct layout {
    std::size_t shards = 0;    ///< 0: no cluster
    std::size_t replicas = 0;  ///< of each primary
    std::size_t sentinels = 0;
    simulation::duration node_timeout = std::chrono::seconds{15};
};
inline constexpr layout one_server{};
inline constexpr layout one_server_with_replica{.replicas = 1};
/// The keys "b", "c" and "a" are in the shards 0, 1 and 2.
inline constexpr layout three_shards{.shards = 3, .replicas = 1};
inline constexpr layout three_sentinels{.replicas = 1, .sentinels = 3};
std::ostream& operator<<(std::ostream& out, const layout& servers);

/// It notices nothing by itself: it says what the scenario tells it to.
class scripted_sentinel {
  public:
    explicit scripted_sentinel(simulation::sentinel& s) : sentinel_{s} {}

    void stop() { sentinel_.become(simulation::process::stopped); }
    void resume() { sentinel_.become(simulation::process::up); }
    void crash() { sentinel_.become(simulation::process::down); }

    /// From now on, with the next epoch. It announces nothing.
    void name(const server& primary);
    void announce_election() { sentinel_.announce_election(); }
    void announce_abort() { sentinel_.announce_abort(); }
    void end_failover_unannounced() { sentinel_.end_failover_unannounced(); }
    void hide_state() { sentinel_.hide_state(); }
    void announce_promotion(const server& replica) { sentinel_.announce_promotion(replica.node()); }
    /// How often it has told a client where the primary is.
    [[nodiscard]] int questions() const { return sentinel_.questions(); }

    connection_set connections;

  private:
    friend class deployment;

    simulation::sentinel& sentinel_;
};

class deployment {
  public:
    explicit deployment(const layout& servers);
    deployment(const deployment&) = delete;
    deployment& operator=(const deployment&) = delete;
    ~deployment();

    /// The defaults, except for the options, which are written as in a URL: "cache=yes&protocol=2". An observer writes
    /// to the trace.
    [[nodiscard]] config settings(const std::string& options = {}) const;

    // By their roles at the start.
    server& primary(std::size_t shard = 0) { return servers_.at(shard); }
    server& replica(std::size_t shard = 0, std::size_t number = 0) {
        return servers_.at((number + 1) * world_.settings.shards + shard);
    }
    std::deque<server>& all() { return servers_; }
    scripted_sentinel& sentinel(std::size_t number) { return sentinels_.at(number); }
    std::deque<scripted_sentinel>& sentinels() { return sentinels_; }

    /// As by REPLICAOF NO ONE: the old primary is not told, and goes on accepting writes.
    void promote_unnoticed(server& next);
    /// Of all servers together.
    [[nodiscard]] int count_of(const std::string& words) const;
    /// For what has no function here.
    [[nodiscard]] simulation::world& world() const { return world_; }

  private:
    void note_answer(const simulation::call& c);
    void note_connection(const std::shared_ptr<simulation::link>& made);

    simulation::world& world_;
    std::deque<server> servers_;
    std::deque<scripted_sentinel> sentinels_;
};

}  // namespace valkeyxx::scenarios
