// Binds a session to the connection on which all its commands run.
//
// The first command is routed as any other. Once it is answered, the session stays on that connection. If the
// connection is lost, the session ends, since the server has discarded its state. Everything here requires the engine's
// lock.
#pragma once

#include <optional>

#include "client/connection/connection.hpp"
#include "client/engine/exclusive/connection_lease.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::clients {

class session_binding {
  public:
    /// Starts a command. Returns an error if it cannot run now.
    std::optional<error> begin();
    /// The command has its reply, or has failed.
    void replied(const request& r, reply_view reply) noexcept;
    void failed(const request& r, const error& why) noexcept;
    /// No more commands may start.
    void end() noexcept { state_ = state::ended; }

    /// No command has been answered yet, so the next one may go to any node.
    [[nodiscard]] bool open() const noexcept { return state_ == state::open; }
    /// It has a connection, on which all its commands run.
    [[nodiscard]] bool is_bound() const noexcept { return state_ == state::bound; }
    [[nodiscard]] routing::node_id node() const noexcept { return lease_.on->node(); }
    /// While it is open: where the first command was last sent.
    [[nodiscard]] connection_lease& lease() noexcept { return lease_; }
    /// Whether everything that may have run in the session can safely run again.
    [[nodiscard]] bool harmless() const noexcept { return harmless_; }
    /// After the user's own MULTI, until EXEC or DISCARD.
    [[nodiscard]] bool in_multi() const noexcept { return in_multi_; }
    /// Whether a command after that MULTI would have been confirmed.
    [[nodiscard]] bool has_queued_write() const noexcept { return has_queued_write_; }
    void note_queued_write() noexcept { has_queued_write_ = true; }

  private:
    enum class state : std::uint8_t { open, bound, broken, ended };

    connection_lease lease_;
    state state_ = state::open;
    bool busy_ = false;  // a command is in progress
    bool in_multi_ = false;
    bool has_queued_write_ = false;
    bool harmless_ = true;
};

}  // namespace valkeyxx::clients
