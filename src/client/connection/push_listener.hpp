// The interface for code that receives push messages of a connection.
#pragma once

#include <valkeyxx/error.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::clients {

/// Receives everything on a connection that is no reply to a request. Called under the engine's lock.
class push_listener {
  public:
    /// The connection is ready.
    virtual void on_ready() noexcept = 0;
    /// The connection was lost, or could not be made.
    virtual void on_lost(const error& why) noexcept = 0;
    /// There was a sign of life: see protocol::liveness. If it was a message, on_push() follows.
    virtual void on_life() noexcept = 0;
    /// It is time to send a PING: twice in config::subscription_timeout.
    virtual void on_ping_due() = 0;
    /// The connection has been silent for config::subscription_timeout. Called repeatedly; the connection stays open.
    virtual void on_silence() noexcept = 0;
    /// Messages may have passed the server by, for an unknown time. on_lost() follows.
    virtual void on_wrong_server() noexcept {}
    /// Whether a user wants messages that only this connection brings.
    [[nodiscard]] virtual bool has_users() const noexcept = 0;
    /// False for a monitor.
    [[nodiscard]] virtual bool subscribes() const noexcept { return true; }
    /// Whether a reply is a push message in the form of RESP2, which has no type of its own for them.
    [[nodiscard]] virtual bool is_push(reply_view reply) const noexcept = 0;
    /// False: the listener does not know this kind of push. If this throws std::bad_alloc, the connection is closed.
    virtual bool on_push(reply_view reply) = 0;
    /// A reply to a command of say(). True if it was the last one for that command.
    virtual bool on_reply(reply_view reply) noexcept = 0;

  protected:
    ~push_listener() = default;
};

}  // namespace valkeyxx::clients
