// How the lanes of a cluster's client have one topology: see config::lanes.
//
// The first lane asks the nodes, like a client with one lane. The others tell it when they need a newer topology, and
// get each one that it adopts. When a node names another primary for a slot, each lane tells all others at once.
//
// Each lane has an engine, a lock and an event loop. No thread holds the locks of two lanes: they post to each other's
// loops.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "client/connection/authentication/loop_inbox.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx::clients {

class topology_exchange : public std::enable_shared_from_this<topology_exchange> {
  public:
    /// What another lane wants the first one to do. The values can be combined.
    enum task : std::uint8_t {
        refresh = 1,         ///< topology_updater::want()
        confirm = 2,         ///< topology_updater::patched()
        obey = 4,            ///< topology_updater::demand()
        watch_replicas = 8,  ///< known_topology::want_replicas()
        hurry = 16,          ///< topology_updater::need()
    };

    /// `server_kind::connect` for clusters. The first engine has a cluster_updater, the others have a
    /// following_updater.
    static void connect(std::span<const std::shared_ptr<engine>> lanes);

    explicit topology_exchange(std::span<const std::shared_ptr<engine>> lanes);

    // All functions below are called by the engine of a lane, with its lock.

    /// The engine is being closed. When this returns, nothing more is posted to its event loop.
    void leave(std::size_t lane) noexcept { lanes_[lane].inbox->leave(); }
    /// Its router has applied changes, up to this tick. Topologies are newer if they are requested after the first lane
    /// has read this, and so all that was sent to it before.
    void note_tick(std::size_t lane, std::uint32_t tick) noexcept;
    /// Passes tasks to the first lane. Throws std::bad_alloc.
    /// @param informed  a node that knows the change
    void ask(std::size_t from, std::uint8_t tasks, const std::optional<endpoint>& informed);
    /// Tells all other lanes which node is the primary of the slot, according to the router of this one.
    void tell_move(std::size_t from, engine& e, std::uint16_t slot) noexcept;

    // By the first lane.

    /// It begins to ask nodes for the topology.
    void refresh_begins() noexcept;
    /// It has adopted the topology that the node at `told_by` has reported since then. Throws std::bad_alloc.
    /// @param began  when that was
    void tell_map(const shard_map& map, const topology::left_out_nodes& left_out, const endpoint& told_by,
                  io::time_point began);
    /// The refresh has failed, and the old topology stays in use. Throws std::bad_alloc.
    void tell_failure(io::time_point began, const error& why, bool may_pass);
    /// No node has reported a topology: see known_topology::missing().
    /// @param problem  see topology_updater::problem(). Throws std::bad_alloc.
    void tell_no_map(const error& why, bool may_pass, const std::string& problem);

  private:
    struct member {
        std::weak_ptr<engine> there;
        std::shared_ptr<loop_inbox> inbox;
        std::atomic<std::uint8_t> tasks = 0;  // that the first lane has not read yet
        // Used by the first lane only:
        std::uint32_t tick = 0;  // see note_tick()
        std::uint32_t tick_at_refresh = 0;
    };

    // Runs `piece(engine)` in the event loop of the lane, with its lock. It must not throw. Throws std::bad_alloc.
    template <class Piece>
    void post(member& to, Piece piece) {
        to.inbox->post([there = to.there, piece = std::move(piece)] {
            const auto e = there.lock();
            if (!e) return;
            const engine::turn turn{*e};
            if (!e->closed()) piece(*e);
        });
    }
    void fulfil(engine& first, std::size_t from, std::uint8_t tasks, const std::optional<endpoint>& informed) noexcept;

    std::vector<member> lanes_;
};

}  // namespace valkeyxx::clients
