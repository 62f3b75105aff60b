// How the engine starts single commands that need nothing but their replies: see lone_command.hpp. Nearly all commands
// take this path, so it is inlined into the calls of the clients.
#pragma once

#include <chrono>
#include <cstddef>

#include "client/connection/connection_awaited.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

[[gnu::always_inline]] inline connection* engine::connection_for(const lone_command& c) const noexcept {
    const command_facts& facts = c.facts();
    if (facts.route != key_route::slot || facts.how != handling::ordinary || !takes_bare(1, c.bytes().size()))
        return nullptr;
    const std::size_t place = place_of(router_.primary(facts.slot), false);  // no_node is behind all connections
    return place < connections_.size() ? connections_[place].get() : nullptr;
}

[[gnu::always_inline]] inline bool engine::start_lone(lone_command& c) noexcept {
    connection* const on = connection_for(c);
    if (on == nullptr) return false;
    called(exact_times_ ? io::clock::now() : io::recent_time());
    if (!on->add_lone(c)) return false;
    const auto deadline = called_at_ + lone_timeout_;
    c.started(count_bare(1, c.bytes().size()), deadline);
    if (!lone_deadlines_.scheduled()) [[unlikely]]
        lone_deadlines_.begin(deadline);
    return true;
}

[[gnu::always_inline]] inline connection* engine::start_awaited(lone_command& c) noexcept {
    connection* const on = connection_for(c);
    if (on == nullptr || !quiet() || !at_rest() || !on->send_awaited(c)) return nullptr;
    c.started(count_bare(1, c.bytes().size()), called_at_ + config_.command_timeout);
    return on;
}

}  // namespace valkeyxx::clients
