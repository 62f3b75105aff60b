// The implementation (pimpl) of async_client.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "client/api/extension_slot.hpp"
#include "client/api/known_nodes.hpp"
#include "client/api/own_loop.hpp"
#include "client/discovery/server_kinds.hpp"
#include "client/engine/engine.hpp"
#include "routing/lanes/lane_rule.hpp"

#include <valkeyxx/async_client.hpp>

namespace valkeyxx {

struct async_client::state {
    state(io::context& users, config settings, detail::server_kind servers);
    state(config settings, detail::server_kind servers);
    state(const state&) = delete;
    state& operator=(const state&) = delete;
    ~state();

    void close();

    /// For objects that may outlive the client: the event loop of the first lane.
    [[nodiscard]] std::shared_ptr<io::context> loop() const {
        if (!own_loops.empty()) return {own_loops.front(), &own_loops.front()->context()};
        return {std::shared_ptr<void>{}, &engine->loop()};  // belongs to the user
    }
    /// nullptr: there are several lanes.
    [[nodiscard]] clients::engine* only_lane() const noexcept { return lanes.size() == 1 ? engine.get() : nullptr; }
    /// The first lane that knows whether the servers are a cluster. With config::may_be_cluster, each lane asks the
    /// seed when it gets its first call. If no lane knows it yet, this is the first lane.
    [[nodiscard]] clients::engine& informed_lane() const noexcept {
        for (const auto& lane : lanes) {
            if (lane->published_layout() != detail::layout::undecided) return *lane;
        }
        return *engine;
    }
    /// A slot always has the same lane. Commands for several slots are divided among the lanes only in a cluster.
    [[nodiscard]] routing::lane_rule rule() const noexcept {
        return {lanes.size(), informed_lane().published_layout() == detail::layout::cluster};
    }
    [[nodiscard]] clients::engine& lane_of(std::uint16_t slot) const noexcept { return *lanes[rule().of(slot)]; }
    /// For something that has a connection of its own, and can be in any lane: each one in turn.
    [[nodiscard]] const std::shared_ptr<clients::engine>& next_lane() noexcept { return lanes[turn++ % lanes.size()]; }

    std::vector<std::shared_ptr<clients::own_loop>> own_loops;  // one for each lane; none: it is the user's
    std::vector<std::shared_ptr<clients::engine>> lanes;
    std::shared_ptr<clients::engine> engine;  // the first lane, for everything that is not for a slot
    std::shared_ptr<shared_cache> cache;      // of several lanes, if they have one that is not the user's
    bool shares_topology = false;             // the first lane refreshes the topology for all lanes
    std::atomic<std::size_t> turn = 0;
    clients::extension_slot extension;

  private:
    [[nodiscard]] bool completing_here() const;
};

}  // namespace valkeyxx
