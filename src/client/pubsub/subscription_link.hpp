// A connection to one node that carries messages, and no commands of users.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "client/connection/connection.hpp"

#include <valkeyxx/message.hpp>

namespace valkeyxx::clients {

class subscription_hub;

class subscription_link final : private push_listener {
  public:
    subscription_link(subscription_hub& hub, routing::node_id node);
    subscription_link(const subscription_link&) = delete;
    subscription_link& operator=(const subscription_link&) = delete;
    ~subscription_link();

    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    void open();
    void close() noexcept;
    /// Whether the link can carry messages.
    [[nodiscard]] bool ready() const noexcept { return state_ == state::ready; }
    [[nodiscard]] bool opening() const noexcept { return state_ == state::opening; }
    [[nodiscard]] bool well() const noexcept { return ready() && !connection_->suspected(); }
    /// Messages that arrive now were sent after this time. A copy of subscriptions::sure_since(), which is slower.
    [[nodiscard]] io::time_point sure_since() const noexcept { return sure_; }
    void set_sure_since(io::time_point time) noexcept { sure_ = time; }
    [[nodiscard]] connection* on() const noexcept { return connection_.get(); }

    void say(bool subscribe, channel_kind kind, const std::vector<std::string_view>& names);
    /// Requires ready().
    void ping();
    /// The same with HELLO, which tells the role of the server. Requires RESP3.
    void ask_for_role();
    /// See push_listener::on_wrong_server().
    [[nodiscard]] bool is_at_wrong_server() const noexcept { return is_at_wrong_server_; }
    /// Requires ready().
    void pause() noexcept { connection_->pause(); }
    /// Ends the pause, if there is one. No reply may be on the call stack.
    void resume();

  private:
    enum class state : std::uint8_t { closed, opening, ready };

    void ask(std::string_view bytes);
    void detach() noexcept;

    void on_ready() noexcept override;
    void on_lost(const error& why) noexcept override;
    void on_life() noexcept override;
    [[nodiscard]] bool is_push(reply_view reply) const noexcept override;
    bool on_push(reply_view reply) override;
    bool on_reply(reply_view reply) noexcept override;
    void on_ping_due() override;
    void on_silence() noexcept override;
    void on_wrong_server() noexcept override { is_at_wrong_server_ = true; }
    [[nodiscard]] bool has_users() const noexcept override;

    subscription_hub& hub_;
    routing::node_id node_;
    bool silent_ = false;  // since the last call of on_silence()
    bool is_at_wrong_server_ = false;
    state state_ = state::closed;
    io::time_point sure_{};
    std::shared_ptr<connection> connection_;
    std::string bytes_;
};

}  // namespace valkeyxx::clients
