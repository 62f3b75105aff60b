// A second way to a node, beside its shared connection. Requests that take it keep their order among each other. A
// feature registers one for a node in node_connections, and the engine's order, limits and health then count it in.
//
// Its connections are exclusive ones, from exclusive_pool::lend_to_side_channel(). A request that waits for them has
// send_progress::on_its_way. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <functional>

namespace valkeyxx::clients {

class connection;
class request;

class side_channel {
  public:
    struct amount {
        std::size_t commands = 0;  ///< that have no result, or were given up and have no reply
        std::size_t bytes = 0;     ///< of these commands
        std::size_t queued = 0;    ///< those of them that no connection has yet
    };

    /// Whether it has neither requests nor connections.
    [[nodiscard]] virtual bool is_idle() const noexcept = 0;
    [[nodiscard]] virtual amount load() const noexcept = 0;
    /// Whether its requests do not end, although the node answers. The limits then keep room for reads.
    [[nodiscard]] virtual bool is_stalled() const noexcept = 0;
    /// Whether one of its connections is suspected.
    [[nodiscard]] virtual bool is_silent() const noexcept = 0;
    /// The same, but only if the node has not answered on `shared` since that silence began.
    [[nodiscard]] virtual bool is_silent_like(const connection& shared) const noexcept = 0;

    /// Whether one of its requests has no reply.
    [[nodiscard]] virtual bool has_unanswered() const noexcept = 0;
    /// Calls `use` with each of its requests that no connection has yet.
    virtual void for_each_queued(const std::function<void(request&)>& use) const = 0;

  protected:
    ~side_channel() = default;
};

}  // namespace valkeyxx::clients
