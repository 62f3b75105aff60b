// Gives the result of a command with into() to its receiver.
#pragma once

#include "client/engine/engine.hpp"
#include "resp/size_reply.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// In place of receiver::deliver(), if the request fills_buffer().
[[gnu::noinline]] inline void deliver_to_buffer(const engine& e, const request& r, reply_view reply,
                                                detail::receiver& to) noexcept {
    resp::size_reply room;
    if (const auto size = room.fill(r.buffer(), reply)) {
        to.deliver(*size);
    } else {
        to.fail(e.with_circumstances(r, size.error(), executed::yes));
    }
}

}  // namespace valkeyxx::clients
