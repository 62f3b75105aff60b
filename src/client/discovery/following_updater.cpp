#include "client/discovery/following_updater.hpp"

#include <new>
#include <optional>
#include <utility>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

following_updater::following_updater(engine& e) : node_watching_updater{e}, engine_{e} {
    // The first lane knows the seeds under the same names: see cluster_updater.
    for (const endpoint& seed : e.settings().seeds) {
        static_cast<void>(e.settings().remap_seeds ? e.router().named(seed) : e.router().intern(seed));
    }
}

void following_updater::follow(std::shared_ptr<topology_exchange> all, std::size_t lane) noexcept {
    all_ = std::move(all);
    lane_ = lane;
}

void following_updater::ask(std::uint8_t tasks, routing::node_id informed) noexcept {
    if (stopped_) return;
    if (engine_.topology().reads_replicas()) tasks |= topology_exchange::watch_replicas;
    try {
        all_->ask(lane_, tasks,
                  informed == routing::no_node ? std::nullopt : std::optional{engine_.router().at(informed)});
        const auto tick = engine_.router().tick();
        if (std::exchange(noted_, tick) != tick) all_->note_tick(lane_, tick);  // after the node that knows the change
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
    }
}

void following_updater::want(io::time_point /*now*/, routing::node_id informed) {
    // Without a topology of its own, this lane needs one even if the first lane has it and config::auto_refresh is off.
    ask(engine_.router().ready() ? topology_exchange::refresh : topology_exchange::obey, informed);
}

void following_updater::demand(io::time_point /*now*/) {
    ask(topology_exchange::obey, routing::no_node);
}

bool following_updater::refreshes(bool demanded) const noexcept {
    return demanded || engine_.settings().auto_refresh;
}

void following_updater::need(io::time_point /*since*/, io::time_point /*now*/) {
    ask(topology_exchange::hurry, routing::no_node);
}

void following_updater::patched(io::time_point /*now*/, routing::node_id informed) {
    ask(topology_exchange::confirm, informed);
}

void following_updater::slot_moved(std::uint16_t slot) noexcept {
    if (!stopped_) all_->tell_move(lane_, engine_, slot);
}

void following_updater::adopt(const shard_map& map, const topology::left_out_nodes& left_out, std::uint32_t asked,
                              const endpoint& told_by, io::time_point began) noexcept {
    try {
        auto& router = engine_.router();
        left_out_ = left_out;
        router.adopt(map, asked, router.intern(told_by));
        problem_.clear();
        engine_.topology().refreshed(began);
        engine_.topology().changed();
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
    }
}

void following_updater::give_up(const error& why, bool may_pass, const std::string& problem) noexcept {
    if (engine_.router().ready()) return;
    try {
        problem_ = problem;
        engine_.topology().missing(why, may_pass);
    } catch (const std::bad_alloc&) {
        engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
    }
}

// There was no memory for a question, or for the answer. So this asks again, whatever the configuration says.
void following_updater::on_due(io::time_point /*now*/) noexcept {
    ask(topology_exchange::obey, routing::no_node);
}

void following_updater::stop() noexcept {
    node_watching_updater::stop();
    stopped_ = true;
    timer_queue::remove(*this);
    all_->leave(lane_);
}

}  // namespace valkeyxx::clients
