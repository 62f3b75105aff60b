// How the engine starts commands that need nothing but their replies: see bare_requests.hpp and lone_command.hpp.
#include <algorithm>
#include <new>
#include <string>

#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

connection* engine::begin_bare(routing::node_id node, std::size_t commands, std::size_t bytes) noexcept try {
    if (!connected(node, false)) return nullptr;
    connection& c = connection_to(node);
    return c.begin_bare(commands, bytes) ? &c : nullptr;
} catch (const std::bad_alloc&) {
    return nullptr;
}

void engine::complete_bare(request& r, std::uint64_t number, connection* on, std::uint64_t position,
                           io::time_point began) const noexcept {
    if (reporter_.wants_commands()) {
        r.trace.began = began;
        r.trace.started = nullptr;
        r.at_end.add(on_end::tell_observer);
    }
    r.set_number(number);
    r.room.counted = true;
    r.route.attempt.reset({.route = key_route::slot, .slot = r.facts().slot, .repeatable = r.facts().repeatable});
    r.route.attempt.was_sent_to(on != nullptr ? on->node() : routing::no_node);
    r.wire.on = on;
    r.wire.position = position;
    r.move_to(request::place::in_flight);
}

void engine::start_all_staged() noexcept {
    called(lone_time());
    staged_writer_.start_all(staged_.take());
}

void engine::lone_deadlines::begin(io::time_point first) noexcept {
    of_.timers_.add(*this, first);
}

void engine::lone_deadlines::on_due(io::time_point now) noexcept {
    auto next = io::time_point::max();
    for (const auto& c : of_.connections_) {
        if (c) next = std::min(next, c->complete_due(now));
    }
    if (next != io::time_point::max()) of_.timers_.add(*this, next);
}

error engine::with_circumstances(const lone_command& c, routing::node_id by, const error& why) const noexcept try {
    return why.with(request_name(*c.facts().info, c.bytes()), router_.at(by).text(), 1, executed::yes);
} catch (const std::bad_alloc&) {
    return error{{.code = why.which(), .executed = executed::yes}};
}

}  // namespace valkeyxx::clients
