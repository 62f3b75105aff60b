// The connection by which one node reports its commands (MONITOR). It reconnects by itself.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>

#include "client/connection/connection.hpp"
#include "client/connection/timer_queue.hpp"
#include "routing/retry/backoff.hpp"

namespace valkeyxx::clients {

class monitor_hub;

/// Requires the engine's lock.
class monitor_link final : private push_listener, private timed {
  public:
    monitor_link(monitor_hub& hub, routing::node_id node);
    ~monitor_link() override;

    void open();
    /// Closes the connection. The link does not reconnect.
    void stop() noexcept;
    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    /// The node reports its commands.
    [[nodiscard]] bool live() const noexcept { return state_ == state::live; }
    [[nodiscard]] bool well() const noexcept { return live() && !connection_->suspected(); }
    /// When the last command was sent that the node has answered. Everything that it reported before has been read.
    /// Data that is read now may be older, and come from a node that has gone since. Requires that it has been live.
    [[nodiscard]] io::time_point sure_since() const noexcept { return sure_; }
    [[nodiscard]] connection* on() const noexcept { return connection_.get(); }
    /// Behind a load balancer, only this connection reaches its server for sure.
    void ask_for_role();
    void pause() noexcept { connection_->pause(); }
    void resume() { connection_->resume(); }

  private:
    enum class state : std::uint8_t { waiting, opening, asking, refused, live };

    void detach() noexcept;
    void ask();
    void say(std::string_view bytes);
    void on_ready() noexcept override;
    void on_lost(const error& why) noexcept override;
    void on_life() noexcept override {}
    void on_ping_due() override;
    void on_silence() noexcept override {}  // no other node has its commands
    [[nodiscard]] bool has_users() const noexcept override { return live(); }
    [[nodiscard]] bool subscribes() const noexcept override { return false; }
    [[nodiscard]] bool is_push(reply_view reply) const noexcept override;
    bool on_push(reply_view reply) override;
    bool on_reply(reply_view reply) noexcept override;
    void on_due(io::time_point now) override;

    monitor_hub& hub_;
    routing::node_id node_;
    state state_ = state::waiting;
    bool asked_ = false;  // the next reply is that to MONITOR; the others are those to PING and ROLE
    bool may_ask_role_ = true;
    bool hides_role_ = false;             // the server will report the ROLE of this link
    std::deque<io::time_point> said_at_;  // of the commands without a reply
    std::size_t replies_until_role_ = 0;  // with the one to ROLE; 0: none is awaited
    io::time_point sure_{};

    routing::backoff delays_;
    std::shared_ptr<connection> connection_;
};

}  // namespace valkeyxx::clients
