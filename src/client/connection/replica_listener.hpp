// Whoever asks on a connection how many replicas have its writes: see connection::ask_replicas().
#pragma once

#include <functional>

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

class request;

class replica_listener {
  public:
    /// The reply to one of its commands, which may be an error. If this throws std::bad_alloc, the connection ends.
    virtual void answered(reply_view reply) = 0;
    /// The connection has ended. Called before its requests return to the engine.
    virtual void lost(const error& why) noexcept = 0;
    /// Whether calls wait for its answers.
    [[nodiscard]] virtual bool has_writes() const noexcept = 0;
    virtual void for_each_write(const std::function<void(request&)>& use) const = 0;

  protected:
    ~replica_listener() = default;
};

}  // namespace valkeyxx::clients
