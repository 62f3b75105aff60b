// Prevents writes from taking effect late. When the client has closed a connection, its server may still receive what
// was written on it. A write that arrives late would undo later writes of its caller.
//
// So the client makes the server close that connection (CLIENT KILL, sent on another one). After that, a write can be
// retried. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "client/connection/connection_events.hpp"
#include "client/engine/order/slot_order.hpp"

namespace valkeyxx::clients {

class engine;

class late_writes {
  public:
    explicit late_writes(engine& e) noexcept;
    ~late_writes();

    /// A connection was lost with writes on it. Returns a number for before(), which is not 0.
    /// @param until  the writes are not repeated after this
    std::uint32_t add(const connection_end& of, io::time_point until);

    using state = late_write;
    /// A write was on both lost connections, one after the other: before() looks at both.
    void join(std::uint32_t number, std::uint32_t earlier);
    /// Called before such a write is sent to `next`. Makes the server close the lost connection if it led there.
    [[nodiscard]] state before(std::uint32_t number, routing::node_id next);

  private:
    class connection_killer;

    static state worse(state a, state b) noexcept;

    engine& engine_;
    std::vector<std::shared_ptr<connection_killer>> all_;
    std::uint32_t made_ = 0;
};

}  // namespace valkeyxx::clients
