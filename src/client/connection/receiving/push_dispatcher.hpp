// Gives the push_listener of a connection its messages, the replies to its commands, and signs of life.
#pragma once

#include "client/connection/push_listener.hpp"
#include "client/connection/request.hpp"
#include "protocol/multiplexer.hpp"

namespace valkeyxx::clients {

/// The listener stays when the connection ends.
class push_dispatcher {
  public:
    push_dispatcher(connection& owner, protocol::multiplexer<request>& mux) noexcept : owner_{owner}, mux_{mux} {}

    /// See connection::set_listener().
    void set_listener(push_listener* who) noexcept {
        listener_ = who;
        dedicated_ = true;
    }
    [[nodiscard]] bool has_listener() const noexcept { return listener_ != nullptr; }
    /// Requires has_listener().
    [[nodiscard]] push_listener& listener() const noexcept { return *listener_; }
    [[nodiscard]] bool is_dedicated() const noexcept { return dedicated_; }

    void tell_ready() noexcept {
        if (listener_ != nullptr) listener_->on_ready();
    }
    void tell_lost(const error& why) noexcept {
        if (listener_ != nullptr) listener_->on_lost(why);
    }
    /// Data has arrived. tell_life() follows if it is a sign of life.
    void note_data() noexcept {
        if (listener_ != nullptr) [[unlikely]]
            life_untold_ = true;
    }
    void tell_life() noexcept;
    /// False: the reply is not for the listener. The connection may fail. Requires has_listener().
    [[nodiscard]] bool take(reply_view reply);

  private:
    connection& owner_;
    protocol::multiplexer<request>& mux_;
    push_listener* listener_ = nullptr;
    bool dedicated_ = false;    // it has or had a listener
    bool life_untold_ = false;  // data has arrived, and the listener was not notified
};

}  // namespace valkeyxx::clients
