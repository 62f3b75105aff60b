// Writes a command that blocks to an exclusive connection, and notices when its reply is overdue: see
// features::blocking_call.
#pragma once

#include <optional>

#include "client/connection/connection_context.hpp"
#include "client/connection/request.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/timer_queue.hpp"
#include "protocol/multiplexer.hpp"

namespace valkeyxx::clients {

class liveness_check;

/// Each write() sets all of its state, so nothing has to be reset when the connection ends.
class blocking_writer {
  public:
    /// @param timer  that of the connection
    blocking_writer(connection& owner, connection_context& context, timed& timer,
                    const protocol::multiplexer<request>& mux, send_buffer& out) noexcept
        : owner_{owner}, context_{context}, timer_{timer}, mux_{mux}, out_{out} {}

    /// @param asking  ASKING has been written, and each further command needs another one
    void write(request& r, bool asking);
    void last_id_reply(reply_view reply);
    /// The timer is due.
    void check(io::time_point now, liveness_check& life);

  private:
    // The command that blocks and is in flight; nullptr: there is none, or it was given up.
    [[nodiscard]] request* in_flight() const noexcept;

    connection& owner_;
    connection_context& context_;
    timed& timer_;
    const protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    io::time_point reply_due_{};  // max(): the command has no limit
    std::optional<io::time_point> overdue_since_;
};

}  // namespace valkeyxx::clients
