// What was wrong with each node, and with the deployment as a whole, at each moment of a run.
#pragma once

#include <cstdint>
#include <memory>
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
    changing = 256,  ///< slots, roles or addresses
    // These matter only to some calls.
    behind = 512,             ///< a replica does not follow its primary promptly
    sentinels_unwell = 1024,  ///
};
/// A set of them.
using conditions = unsigned;

struct period {
    time_point from;
    time_point to;
    conditions what = 0;
};

/// A set of nodes: a bit for each index.
using node_set = std::uint32_t;
inline constexpr node_set all_nodes = ~node_set{0};

class timeline {
  public:
    explicit timeline(world& w);

    /// After each event.
    void look();
    /// The client has closed its connections on purpose.
    void note_disconnect() noexcept { disconnected_ = true; }

    /// The periods in which something was wrong with one of the nodes or with the whole, by their start.
    [[nodiscard]] std::vector<period> periods_of(node_set nodes) const;
    /// All that was wrong with them at some moment of that time.
    [[nodiscard]] conditions during(node_set nodes, time_point from, time_point to) const;

  private:
    [[nodiscard]] conditions state_of(const node& n) const;
    [[nodiscard]] conditions state_of_whole();
    static void note(std::vector<period>& of, conditions now);

    world& world_;
    std::vector<std::vector<period>> nodes_;
    std::vector<period> whole_;
    std::vector<std::shared_ptr<link>> links_;  // that the client has not closed
    bool disconnected_ = false;
};

}  // namespace valkeyxx::simulation::laws
