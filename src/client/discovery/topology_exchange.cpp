#include "client/discovery/topology_exchange.hpp"

#include <new>
#include <string>

#include "client/connection/authentication/loop_inbox.hpp"
#include "client/discovery/cluster_updater.hpp"
#include "client/discovery/following_updater.hpp"

namespace valkeyxx::clients {
namespace {

following_updater& follower(engine& e) noexcept {
    return static_cast<following_updater&>(e.updater());
}

}  // namespace

void topology_exchange::connect(std::span<const std::shared_ptr<engine>> lanes) {
    const auto all = std::make_shared<topology_exchange>(lanes);
    static_cast<cluster_updater&>(lanes.front()->updater()).share_with(all);
    for (std::size_t i = 1; i < lanes.size(); ++i) follower(*lanes[i]).follow(all, i);
}

topology_exchange::topology_exchange(std::span<const std::shared_ptr<engine>> lanes) : lanes_(lanes.size()) {
    for (std::size_t i = 0; i < lanes.size(); ++i) {
        lanes_[i].there = lanes[i]->weak_self();
        lanes_[i].inbox = std::make_shared<loop_inbox>(lanes[i]->loop());
    }
}

void topology_exchange::ask(std::size_t from, std::uint8_t tasks, const std::optional<endpoint>& informed) {
    auto& open = lanes_[from].tasks;
    // The first lane reads all tasks at once, but each node that knows a change counts.
    if (open.fetch_or(tasks) != 0 && !informed) return;
    try {
        post(lanes_[0],
             [self = shared_from_this(), from, tasks, informed](engine& e) { self->fulfil(e, from, tasks, informed); });
    } catch (const std::bad_alloc&) {
        open = 0;
        throw;
    }
}

void topology_exchange::fulfil(engine& first, std::size_t from, std::uint8_t tasks,
                               const std::optional<endpoint>& informed) noexcept {
    tasks |= lanes_[from].tasks.exchange(0);
    const auto now = io::clock::now();
    try {
        const auto node = informed ? first.router().intern(*informed) : routing::no_node;
        if ((tasks & watch_replicas) != 0) first.topology().want_replicas();
        if ((tasks & hurry) != 0) first.updater().need(now - topology::age::most_for_all_nodes, now);
        if ((tasks & obey) != 0) first.updater().demand(now);
        if ((tasks & refresh) != 0) first.updater().want(now, node);
        if ((tasks & confirm) != 0) first.updater().patched(now, node);
    } catch (const std::bad_alloc&) {
        // The commands that need a newer topology ask for it again.
    }
}

void topology_exchange::tell_move(std::size_t from, engine& e, std::uint16_t slot) noexcept {
    const auto node = e.router().primary(slot);
    if (node == routing::no_node) return;
    try {
        const endpoint to = e.router().at(node);
        for (std::size_t i = 0; i < lanes_.size(); ++i) {
            if (i == from) continue;
            post(lanes_[i], [self = shared_from_this(), i, slot, to](engine& other) {
                try {
                    other.topology().heard_of_move(slot, to);
                    self->note_tick(i, other.router().tick());
                } catch (const std::bad_alloc&) {
                    // It learns of the change from the next topology, which the lane that met it has requested.
                }
            });
        }
    } catch (const std::bad_alloc&) {
        // as above
    }
}

void topology_exchange::note_tick(std::size_t lane, std::uint32_t tick) noexcept {
    try {
        post(lanes_[0], [self = shared_from_this(), lane, tick](engine&) { self->lanes_[lane].tick = tick; });
    } catch (const std::bad_alloc&) {
        // The next topologies do not replace what this lane has changed since.
    }
}

void topology_exchange::refresh_begins() noexcept {
    for (member& l : lanes_) l.tick_at_refresh = l.tick;
}

void topology_exchange::tell_map(const shard_map& map, const topology::left_out_nodes& left_out,
                                 const endpoint& told_by, io::time_point began) {
    const auto shared = std::make_shared<const shard_map>(map);
    for (std::size_t i = 1; i < lanes_.size(); ++i) {
        post(lanes_[i], [shared, left_out, told_by, began, asked = lanes_[i].tick_at_refresh](engine& e) {
            follower(e).adopt(*shared, left_out, asked, told_by, began);
        });
    }
}

void topology_exchange::tell_failure(io::time_point began, const error& why, bool may_pass) {
    for (std::size_t i = 1; i < lanes_.size(); ++i) {
        post(lanes_[i], [began, why, may_pass](engine& e) { e.topology().refresh_failed(began, why, may_pass); });
    }
}

void topology_exchange::tell_no_map(const error& why, bool may_pass, const std::string& problem) {
    for (std::size_t i = 1; i < lanes_.size(); ++i) {
        post(lanes_[i], [why, may_pass, problem](engine& e) { follower(e).give_up(why, may_pass, problem); });
    }
}

}  // namespace valkeyxx::clients
