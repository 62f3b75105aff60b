// How the engine starts single commands that need nothing but their replies: see lone_command.hpp. Nearly all commands
// take this path, so it is inlined into the calls of the clients.
#pragma once

#include <chrono>
#include <cstddef>

#include "client/connection/connection_awaited.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {

[[gnu::always_inline]] inline connection* engine::connection_for(const lone_command& c, std::size_t commands,
                                                                 std::size_t bytes) const noexcept {
    if (!takes_bare(commands, bytes)) return nullptr;
    const std::size_t place = place_of(router_.primary(c.facts().slot), false);  // no_node is behind all connections
    return place < connections_.size() ? connections_[place].get() : nullptr;
}

[[gnu::always_inline]] inline bool engine::try_write(lone_command& c, sessions::entry_kind kind) noexcept {
    const std::string_view bytes = c.bytes();
    connection* const on = connection_for(c, 1, bytes.size());
    if (on == nullptr || !on->add_lone(c, bytes, kind)) [[unlikely]]
        return false;
    c.started(count_bare(1, bytes.size()), bytes.size());
    watch_deadline(c);
    return true;
}

[[gnu::always_inline]] inline void engine::write_lone(async_command& c) noexcept {
    if (!try_write(c, sessions::entry_kind::lone)) [[unlikely]]
        c.submit_as_request();
}

[[gnu::always_inline]] inline bool engine::start_served(awaited_command& c) noexcept {
    return try_write(c, sessions::entry_kind::awaited);
}

[[gnu::always_inline]] inline void engine::start_lone(async_command& c) noexcept {
    called(c.deadline() - lone_timeout_);
    write_lone(c);
}

[[gnu::always_inline]] inline connection* engine::start_awaited(awaited_command& c) noexcept {
    if (!quiet() || !at_rest()) return nullptr;
    const std::string_view bytes = c.bytes();
    connection* const on = connection_for(c, 1, bytes.size());
    if (on == nullptr || !on->send_awaited(c, bytes)) return nullptr;
    c.started(count_bare(1, bytes.size()), bytes.size());
    return on;
}

}  // namespace valkeyxx::clients
