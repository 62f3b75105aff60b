// Passes a command of the user to the engine as a request; the same for synchronous and asynchronous clients.
#pragma once

#include "client/engine/engine.hpp"
#include "client/fanout/fanout_choice.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

/// Requires the engine's lock, and that the request has its deadline.
/// @param to    nullptr: the command's keys decide
/// @param each  the owner wants the reply of each node
[[gnu::always_inline]] inline void submit_command(engine& e, request& r, const encoded_command& c, const target* to,
                                                  bool each) noexcept {
    r.set_command(c.bytes(), c.facts());
    if (c.options().any() && !e.preparer().adopt(r, c)) [[unlikely]]
        return;
    if (to == nullptr) [[likely]] {
        e.submit(r);
    } else {
        submit_to(e, r, *to, each);
    }
}

}  // namespace valkeyxx::clients
