// Checks whether the node of a ready connection still answers, and closes an idle connection that is not needed.
// protocol::liveness decides; this class performs the decisions.
#pragma once

#include <cstddef>

#include "client/connection/connection_context.hpp"
#include "client/connection/lifecycle/handshaker.hpp"
#include "client/connection/sending/request_queue.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/timer_queue.hpp"
#include "protocol/liveness.hpp"
#include "protocol/multiplexer.hpp"
#include "protocol/queue_forecast.hpp"

namespace valkeyxx::clients {

class liveness_check {
  public:
    /// @param timer  that of the connection
    liveness_check(connection& owner, connection_context& context, timed& timer,
                   const protocol::multiplexer<request>& mux, send_buffer& out, request_queue& queue,
                   const handshaker& handshake) noexcept
        : owner_{owner}, context_{context}, timer_{timer}, mux_{mux}, out_{out}, queue_{queue}, handshake_{handshake} {}

    /// Commands are in flight from now on.
    void watch() noexcept {
        if (!life_.watched()) [[unlikely]]
            begin_watch();
    }
    /// The timer is due. Not for exclusive connections.
    void on_due(io::time_point now);
    /// For exclusive connections: whether there was no sign of life since the last call.
    [[nodiscard]] bool finds_silence() noexcept;

    // See protocol::liveness.
    void heard() noexcept { life_.heard(); }
    bool heard_part(std::size_t bytes) noexcept { return life_.heard_part(bytes); }
    void doubt(protocol::liveness::doubt_by whom, io::time_point from) noexcept { life_.doubt(whom, from); }
    void reassure() noexcept { life_.reassure(); }
    [[nodiscard]] bool suspected() const noexcept { return life_.suspected(); }

    /// See connection::ask_first(). If the connection is not ready, on_ready() does it.
    void ask_first();
    void ask_first_next_time(bool wanted) noexcept { asks_first_ = wanted; }
    void on_ready() {
        if (asks_first_) ask_first();
    }

    /// The connection has ended.
    void reset() noexcept { life_.reset(); }

  private:
    void begin_watch() noexcept;
    void look_for_life(io::time_point now);
    void look_at_queue(io::time_point now);
    void rest(io::time_point now);
    void ask_for_life(io::time_point now);
    [[nodiscard]] bool others_can_answer() const noexcept;
    void silent(io::time_point now, bool replaceable);

    connection& owner_;
    connection_context& context_;
    timed& timer_;
    const protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    request_queue& queue_;
    const handshaker& handshake_;
    protocol::liveness life_;
    protocol::queue_forecast forecast_;
    bool asks_first_ = false;  // PING before the first command of the next stream
};

}  // namespace valkeyxx::clients
