// A command that a thread leaves to the background thread of a synchronous client, and that may need nothing but its
// reply. The object is on the stack of the thread that waits.
#pragma once

#include <cstdint>

#include "client/api/submit_command.hpp"
#include "client/api/waiting_request.hpp"
#include "client/connection/lone_command.hpp"
#include "client/engine/engine_lone.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/receiver.hpp>

namespace valkeyxx::clients {

/// The thread always waits for waited_for(). The engine gets that request only if the command has to become one.
class served_call final : public awaited_command {
  public:
    served_call(engine& e, leader_follower& waiters, const encoded_command& c, detail::receiver& r) noexcept
        : awaited_command{c}, engine_{e}, request_{e, waiters, r, true} {}
    served_call(const served_call&) = delete;
    served_call& operator=(const served_call&) = delete;
    ~served_call() = default;

    [[nodiscard]] waiting_request& waited_for() noexcept { return request_; }

    // The others require the engine's lock.

    /// Requires that waited_for() has its deadline.
    void start() noexcept {
        set_deadline(request_.deadline());
        if (!engine_.start_served(*this)) [[unlikely]]
            submit_command(engine_, request_, encoded(), nullptr, false);
    }
    void take(reply_view reply, routing::node_id by) noexcept override { request_.on_reply_to(*this, reply, by); }
    request& become_request(connection& on, std::uint64_t position) noexcept override {
        request_.set_command(bytes(), facts());
        engine_.complete_lone(request_, number(), on, position);
        return request_;
    }

  private:
    engine& engine_;
    waiting_request request_;
};

}  // namespace valkeyxx::clients
