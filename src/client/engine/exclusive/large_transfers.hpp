// Knows which shared connections of a synchronous client carry a large transfer, and lets other calls pass them on
// exclusive connections. Such a call takes whichever is there first: the new connection, or the end of the transfer.
// See decision 035. Requires the engine's lock.
#pragma once

#include <cstdint>
#include <vector>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "routing/node_id.hpp"
#include "routing/retry/attempt.hpp"

namespace valkeyxx::clients {

class large_transfers final : private timed {
  public:
    explicit large_transfers(engine& e) noexcept : engine_{e} {}

    [[nodiscard]] bool empty() const noexcept { return transfers_.empty(); }
    /// Forgets those that have ended.
    void review() noexcept;

    /// A large reply has begun to arrive.
    void note_reply(const connection& on) noexcept { watch(on, 0); }
    /// A large pipeline has been written.
    void note_pipeline() noexcept;
    /// The request is about to be sent on a shared connection.
    void note_request(const request& r, const routing::step& s);

    /// Whether the command would probably be sent behind one of them.
    [[nodiscard]] bool are_before(const command_facts& command) const noexcept;
    /// Whether the request passes one of them. Then the caller sends it on an exclusive connection.
    [[nodiscard]] bool is_passed_by(const request& r, const routing::step& s);

    void close() noexcept { timer_queue::remove(*this); }

  private:
    struct transfer {
        routing::node_id node;
        bool reading;
        std::uint64_t call;  // the number of the call whose requests these are; 0: unknown
    };

    void watch(const connection& on, std::uint64_t call) noexcept;
    [[nodiscard]] bool lasts(routing::node_id node, bool reading) const noexcept;
    void on_due(io::time_point now) override;

    engine& engine_;
    std::vector<transfer> transfers_;
    bool runs_loop_ = false;  // see request_dispatcher::expect_answer()
};

}  // namespace valkeyxx::clients
