// One command that a thread waits for. The object is on the stack of that thread.
#pragma once

#include <string>
#include <utility>

#include "client/connection/lone_command.hpp"
#include "client/connection/request.hpp"
#include "client/engine/leader_follower.hpp"
#include "client/engine/session_binding.hpp"

#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// Passes the reply of the node `by` to the receiver of a command that has no request. If it cannot be decoded, the
/// error says which command and node that was. Requires the engine's lock.
[[gnu::always_inline]] inline void deliver_lone(const engine& e, const lone_command& c, detail::receiver& to,
                                                reply_view reply, routing::node_id by) noexcept {
    to.deliver(reply);
    if (const error* const why = to.misread()) [[unlikely]]
        to.fail(e.with_circumstances(c, by, *why));
}

class waiting_request final : public request, public waiter {
  public:
    /// @param served  for leader_follower::leave_to_thread()
    waiting_request(engine& e, leader_follower& b, detail::receiver& r, bool served = false)
        : request{e, !served}, leader_follower_{b}, receiver_{r} {}

    void on_reply(reply_view reply) noexcept override {
        if (session() != nullptr) session()->replied(*this, reply);
        receiver_.deliver(reply);
        delivered();
    }
    /// In place of on_reply(), if the command was sent without this request.
    void on_reply_to(const lone_command& c, reply_view reply, routing::node_id by) noexcept {
        deliver_lone(owner(), c, receiver_, reply, by);
        leader_follower_.finish(*this);
    }
    void on_text(std::string text) noexcept override {
        if (session() != nullptr) session()->replied(*this, detail::text_reply{text});
        receiver_.deliver_text(std::move(text));
        delivered();
    }
    void on_error(error why) noexcept override {
        if (session() != nullptr) session()->failed(*this, why);
        receiver_.fail(std::move(why));
        leader_follower_.finish(*this);
    }
    void on_part(const endpoint& by, reply_view reply) noexcept override { receiver_.deliver_part(by, reply); }
    void on_part_error(const endpoint& by, error why) noexcept override { receiver_.fail_part(by, std::move(why)); }
    connection* awaited() noexcept override { return in_flight_on(); }

  private:
    void delivered() noexcept {
        if (const error* const why = receiver_.misread()) [[unlikely]]
            receiver_.fail(owner().with_circumstances(*this, *why, executed::yes));
        leader_follower_.finish(*this);
    }

    leader_follower& leader_follower_;
    detail::receiver& receiver_;
};

}  // namespace valkeyxx::clients
