// What was wrong with each node, and with the deployment as a whole, at each moment of a run.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "world.hpp"

namespace valkeyxx::simulation::laws {

enum condition : std::uint16_t {
    // A plain connection waits through these.
    stalled = 1,        ///< the process runs nothing
    unreachable = 2,    ///< no packet arrives, and connections stay
    writes_paused = 4,  ///
    client_frozen = 8,  ///
    far_away = 16,      ///
    // A plain connection that is open does not notice this.
    no_new_connections = 32,  ///< the server is full or refuses the password, or names do not resolve
    // A plain connection fails in these.
    refusing = 64,   ///< it answers with errors, or is overloaded
    broken = 128,    ///< the process or one of the client's connections to it has ended, or is dead
    changing = 256,  ///< its slots, role or address, until all nodes that run know of it
    down = 2048,     ///< its process has ended
    // These matter only to some calls.
    refusing_reads = 4096,    ///< it is `refusing`, and not only writes
    behind = 512,             ///< a replica does not follow its primary promptly
    sentinels_unwell = 1024,  ///
};
/// A set of them.
using conditions = unsigned;
inline constexpr conditions delays = stalled | unreachable | client_frozen;

struct period {
    time_point from;
    time_point to;
    conditions what = 0;
};

/// A set of nodes: a bit for each index.
using node_set = std::uint32_t;
inline constexpr node_set all_nodes = ~node_set{0};
constexpr node_set set_of(int node) noexcept {
    return node == nobody ? 0 : 1U << static_cast<unsigned>(node);
}

class timeline {
  public:
    explicit timeline(world& w);

    /// After each event.
    void look();
    /// The client has closed its connections on purpose.
    void note_disconnect() {
        disconnected_ = true;
        disconnects_.insert(scheduler::now());
    }
    /// The client will have to close it, since a reply on it is above `max_reply_bytes`.
    void note_oversized_reply(const link& on);

    /// All that was wrong with one of the nodes or with the whole at some moment of that time.
    [[nodiscard]] conditions during(node_set nodes, time_point from, time_point to) const;
    /// Whether the user has called disconnect() at this moment.
    [[nodiscard]] bool was_disconnected_at(time_point when) const { return disconnects_.contains(when); }
    /// When the client could first read what had arrived at that time: it may have been frozen.
    [[nodiscard]] time_point readable_from(time_point arrived) const;
    /// The primaries that had the key or imported it during that time.
    [[nodiscard]] node_set owners_of(std::size_t key, time_point from, time_point to) const;

  private:
    struct open_link {
        std::shared_ptr<link> connection;
        node_set to = 0;  // empty for a sentinel
        bool has_oversized_reply = false;
        bool is_broken = false;
    };
    struct nodes_at {
        time_point when;
        node_set nodes;
    };

    /// Returns the nodes with a broken connection.
    node_set look_at_links();
    /// Returns the nodes that have just got or lost slots or an address.
    node_set look_at_owners();
    [[nodiscard]] conditions state_of(const node& n) const;
    [[nodiscard]] conditions state_of_whole();
    static void note(std::vector<period>& of, conditions now);

    world& world_;
    std::vector<std::vector<period>> nodes_;
    std::vector<period> whole_;
    std::vector<open_link> links_;
    std::set<time_point> disconnects_;
    std::vector<std::vector<nodes_at>> owners_;  // by chunk
    node_set moved_ = 0;                         // have left an address
    std::vector<place> places_;
    std::uint64_t revision_ = 0;  // changes when owners can have changed
    bool disconnected_ = false;
};

}  // namespace valkeyxx::simulation::laws
