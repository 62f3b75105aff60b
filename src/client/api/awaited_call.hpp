// A command of a synchronous client that has not needed a request so far. The object is on the stack of the thread that
// waits for the reply.
#pragma once

#include <optional>

#include "client/api/waiting_request.hpp"
#include "client/connection/lone_command.hpp"
#include "client/engine/engine.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// Everything here requires the engine's lock.
class awaited_call final : public awaited_command {
  public:
    awaited_call(engine& e, leader_follower& waiters, const encoded_command& c, detail::receiver& r) noexcept
        : awaited_command{c}, engine_{e}, waiters_{waiters}, receiver_{r} {}
    awaited_call(const awaited_call&) = delete;
    awaited_call& operator=(const awaited_call&) = delete;
    ~awaited_call() = default;

    /// Whether the reply was passed on. Not set if the command has become a request.
    [[nodiscard]] bool done() const noexcept { return done_; }
    /// nullopt: it has not become one.
    [[nodiscard]] std::optional<waiting_request>& as_request() noexcept { return request_; }

    void take(reply_view reply, routing::node_id by) noexcept override {
        done_ = true;
        deliver_lone(engine_, *this, receiver_, reply, by);
    }
    request& become_request(connection& on, std::uint64_t position) noexcept override {
        request_.emplace(engine_, waiters_, receiver_);
        request_->set_command(bytes(), facts());
        request_->set_deadline(deadline());
        engine_.complete_bare(*request_, number(), &on, position, deadline() - engine_.settings().command_timeout);
        return *request_;
    }

  private:
    engine& engine_;
    leader_follower& waiters_;
    detail::receiver& receiver_;
    std::optional<waiting_request> request_;
    bool done_ = false;
};

}  // namespace valkeyxx::clients
