// What code that waits for the replies of a connection needs to know of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "routing/node_id.hpp"

namespace valkeyxx::clients {

class reply_source {
  public:
    struct progress {
        routing::node_id node = routing::no_node;
        std::uint64_t generation = 0;  ///< changes when a connection attempt starts, and when a connection ends
        std::uint64_t oldest = 0;      ///< the position of the oldest command without a reply
        std::uint64_t next = 0;        ///< the position that the next command will get
        std::size_t in_flight = 0;     ///< commands whose replies are due
        bool has_queued = false;       ///< requests wait to be written, and have no position yet
        bool is_down = false;          ///< it is not ready, and has no requests of users
        /// The number of the first request that waits for room in its limits.
        std::optional<std::uint64_t> first_without_room = std::nullopt;
    };
    [[nodiscard]] virtual progress progress_now() const noexcept = 0;

  protected:
    ~reply_source() = default;
};

}  // namespace valkeyxx::clients
