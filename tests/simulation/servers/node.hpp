// One simulated server process: its connections, its data, what it believes, and what is wrong with it.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "history.hpp"
#include "network/listener.hpp"
#include "network/place.hpp"
#include "plan.hpp"
#include "servers/notifier.hpp"
#include "servers/replication.hpp"
#include "servers/view.hpp"

namespace valkeyxx::simulation {

struct world;

enum class process : std::uint8_t {
    up,
    stopped,  ///< as by SIGSTOP: the kernel still takes connections and bytes
    frozen,   ///< the whole machine: nothing answers, and all goes on when it thaws
    down,     ///< no process: connections are refused
    off,      ///< no machine: silence
};

/// What a node has of a key.
struct holding {
    std::string value;                  ///< empty: there is no such key
    std::chrono::milliseconds until{};  ///< when it expires, by the node's clock; 0: never
    past effects{};                     ///< of the commands that have changed it
    past writes{};                      ///< the same in the numbers of freshness.hpp
};

/// A write, for the replicas.
struct change {
    time_point when;
    std::size_t key;
    holding now;
    bool moved = false;                                           ///< with its slot, from or to another node
    std::optional<std::pair<chunk_index, departure>> slots = {};  ///< if set, it is CLUSTER SETSLOT and has no key
    bool written = false;                     ///< by a command, even if the value is the same as before
    std::optional<publication> message = {};  ///< if set, it is PUBLISH or SPUBLISH and has no key
};

class node final : public listener {
  public:
    node(world& w, int index, place at);

    [[nodiscard]] int index() const noexcept { return index_; }
    [[nodiscard]] const std::string& id() const noexcept { return id_; }
    /// Of its process: no other node has it, and it changes with each start.
    [[nodiscard]] std::string run_id() const;
    void take_id_of(const node& other) { id_ = other.id_; }
    [[nodiscard]] std::string name() const;
    [[nodiscard]] std::string zone() const { return index_ % 2 == 0 ? "zone-a" : "zone-b"; }
    [[nodiscard]] bool is_primary() const noexcept { return primary == nobody; }
    /// What clients see: CLUSTER RESET also makes a primary of a replica.
    [[nodiscard]] bool acts_as_primary() const noexcept { return is_primary() || reset; }
    [[nodiscard]] bool runs() const noexcept { return state_ == process::up; }
    [[nodiscard]] process state() const noexcept { return state_; }
    [[nodiscard]] bool loading() const noexcept { return scheduler::now() < loading_until; }
    /// It takes no commands for its slots: it is alone, or has just come back, or slots are uncovered.
    [[nodiscard]] bool cluster_down() const;
    [[nodiscard]] claim word() const;
    /// The time since 1970 by its clock.
    [[nodiscard]] std::chrono::milliseconds date() const noexcept { return scheduler::date() + clock_ahead; }

    // listener
    [[nodiscard]] door at_the_door() const noexcept override;
    [[nodiscard]] bool cut_off() const noexcept override { return cut; }
    duration latency() noexcept override;
    void accepted(const std::shared_ptr<link>& from) override;
    void heard(link& from) override;

    /// What happens to the process. A process that ends loses its connections.
    void become(process p);
    /// Sets `slowness` to 0. It catches up at once with what it has received.
    void end_slowness();
    /// It listens there from now on, or when it runs again.
    void move_to(place at);
    void start_at(place at);
    /// Closes every connection.
    void drop_clients();
    /// The client with this id; null if there is none.
    [[nodiscard]] link* client(std::int64_t id) const;

    /// Sends bytes that answer no request. They follow the reply to a command of this connection that is running.
    void push(link& to, std::string_view bytes);
    /// Goes on with the blocked commands that need not wait any more, and ends subscriptions to slots that have left.
    void review();
    /// Runs a command of another client than the one under test, if it can at once. False: it cannot, or has refused
    /// it.
    bool run_for_other_client(const std::vector<std::string_view>& words);

    // Data.
    void write(std::size_t key, std::string value);
    /// The same for a key that expires.
    void write_for(std::chrono::milliseconds time, std::size_t key, std::string value);
    /// A command has changed the key, or found nothing to change.
    void note_effect(std::size_t key, std::uint64_t execution);
    void note_writes(std::size_t key, past writes);
    [[nodiscard]] const std::string& read(std::size_t key) const;
    /// The key goes to another node, with its slot.
    void hand_over(std::size_t key, node& to);

    // Replication: node_replication.cpp.
    /// As a replica: whatever its link, a stall and a synchronization allow at this moment.
    void replicate(const node& from, bool reached);
    /// As a replica: takes in what its primary has sent by now, or, `all`, has ever written.
    void catch_up(const node& from, bool all = false);
    /// Whether it has ever applied this place of a stream.
    [[nodiscard]] bool has_reached(stream_place place) const;
    /// It is promoted.
    void take_over_stream();
    /// Its stream gets a new replication ID.
    void begin_history(std::int64_t offset);
    /// Its process begins again: a primary with another replication ID, a replica without data.
    void restart_stream();
    /// As a primary: puts CLUSTER SETSLOT into the stream.
    void announce(chunk_index c, departure news);
    /// As a primary without a cluster: puts a message into the stream.
    void pass_to_replicas(publication message);
    /// What the stream has said of a chunk; null: nothing, or the cluster has told of its return since.
    [[nodiscard]] const departure* departure_of(chunk_index c) const;

    // What the cluster keeps here; plain, for it is the one that changes them.
    place at;
    view sees;
    int primary = nobody;  ///< whose replica; nobody: it is a primary
    int shard = 0;
    std::uint32_t version = 1;
    std::uint32_t epoch = 0;
    int group = 0;  ///< nodes of different groups do not reach each other
    bool cut = false;
    bool refuses = false;       ///< it takes the cluster for down, for no reason that others know
    bool isolated = false;      ///< it has missed the majority for too long
    bool left_out = false;      ///< it never reaches the others again
    bool reset = false;         ///< and has forgotten them and their slots
    time_point paused_until{};  ///< CLIENT PAUSE WRITE
    time_point ready_again{};
    time_point loading_until{};
    bool view_frozen = false;
    std::map<chunk_index, int> lies;  ///< where it sends commands for a chunk, whatever is true; nobody: nowhere
    std::map<chunk_index, int> migrating;
    std::map<chunk_index, int> importing;
    bool lists_migrations = false;  ///< in CLUSTER NODES, as a real one; that is slow for chunks of many slots
    int handing_over = 0;           ///< chunks that are another one's already, of which this one has not been told

    std::vector<holding> data;  ///< by key; may end before the last one
    std::vector<change> log;
    std::uint32_t log_number = 0;  ///< of this log: a new one begins with a promotion
    int source = nobody;           ///< replica: whose data it holds
    std::uint32_t source_log = 0;
    bool has_data_of_other_shard = false;  ///< it has joined a shard, and has not loaded its data yet
    std::size_t position = 0;              ///< in its log
    duration lag{};
    bool linked = false;
    replication stream;
    notifier listeners{*this};

    /// Whether it refuses for this reason at the moment.
    [[nodiscard]] bool suffers(fault from) const;
    /// While it exists, a script runs: a server decides before a script, not for each command in it, what it refuses.
    class script_runs {
      public:
        explicit script_runs(node& on) : on_{on} { on_.in_script_.emplace(); }
        ~script_runs() { on_.in_script_.reset(); }
        script_runs(const script_runs&) = delete;
        script_runs& operator=(const script_runs&) = delete;

      private:
        node& on_;
    };
    std::array<int, fault_kinds> trouble{};  ///< in how many percent of all moments
    std::size_t most_clients = SIZE_MAX;     ///< `maxclients`
    [[nodiscard]] std::size_t open_clients() const noexcept { return links_.size(); }
    std::set<std::string> forbidden;  ///< commands that its user may not run

    std::map<std::string, std::string, std::less<>> scripts;  ///< those that it knows, by digest
    std::chrono::milliseconds clock_ahead{};

    duration slowness{};  ///< of each command
    /// If not 0, it takes this long for each command, and runs all that it has received in the order of their arrival,
    /// also if their client is gone. Must not change while it has connections.
    duration command_time{};
    duration distance{};  ///< of the way to it, in addition

    // Of CLUSTER SLOTS, whose text may be long: what it was made from, and the text.
    std::uint64_t slots_revision = 0;
    std::string slots_text;

  private:
    void serve(link& from);
    /// True: it has stopped early, since a waiter has an element now.
    bool run_requests(link& from);
    [[nodiscard]] bool has_element_for_waiter() const;
    void unblock();
    void line_up(link& from);
    void serve_next(link& from);
    void close_if_ended(link& from);
    enum class cause : std::uint8_t { note, command, migration };
    void put(std::size_t key, holding now, cause why = cause::note);
    void apply(const change& c);
    /// False while its full synchronization lasts.
    bool join_history(const node& from);
    void copy_from(const node& from, const std::vector<holding>& all, std::size_t place_in_log);

    world& world_;
    int index_;
    std::string id_;
    int restarts_ = 0;
    process state_ = process::up;
    std::vector<std::shared_ptr<link>> links_;
    std::vector<std::shared_ptr<link>> blocked_;  // in the order in which they began to wait
    const link* serving_ = nullptr;
    std::string pushes_;                             // for that one
    std::map<std::uint64_t, std::int64_t> reached_;  // offsets by the ID of their stream
    std::int64_t clients_ = 0;                       // that have come since the process began
    std::uint32_t histories_ = 0;                    // that it has begun
    std::vector<holding> inherited_;                 // its data when it was promoted
    time_point busy_until_{};
    std::string out_;
    mutable std::optional<std::array<std::optional<bool>, fault_kinds>> in_script_;  // see script_runs
};

}  // namespace valkeyxx::simulation
