// The interface of every container that keeps requests outside a connection. A request in request::place::held names
// its holder, so the engine needs no list of the places where a request can wait. Requires the engine's lock.
#pragma once

#include <cstdint>

namespace valkeyxx::clients {

class engine;
class request;

/// Why the owner of a request gives it up.
enum class giving_up : std::uint8_t {
    expired,    ///< The deadline has passed, so something may be wrong with the node or the connection.
    cancelled,  ///< The caller does not need the result any more, which says nothing about the node.
};

/// How far the current attempt of a held request has come.
enum class send_progress : std::uint8_t {
    unsent,
    on_its_way,  ///< The side_channel of request::order_state::waits_for will send it.
    answered,    ///< The request has its reply from request::wire_state::on, and waits for something else.
};

class request_holder {
  public:
    /// Removes the request, which is in request::place::nowhere afterwards.
    virtual void remove(request& r) noexcept = 0;
    /// Removes the request, and ends it with an error that says what it has waited for. If this throws std::bad_alloc,
    /// the request has not ended.
    virtual void give_up(engine& e, request& r, giving_up why) = 0;
    [[nodiscard]] virtual send_progress how_far() const noexcept { return send_progress::unsent; }

  protected:
    ~request_holder() = default;
};

}  // namespace valkeyxx::clients
