// Writes a command that blocks to an exclusive connection: see features::blocking_call.
#pragma once

#include "client/connection/request.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "protocol/multiplexer.hpp"

namespace valkeyxx::clients {

class liveness_check;

class blocking_writer {
  public:
    /// @param life  learns when the reply is due
    blocking_writer(connection& owner, liveness_check& life, const protocol::multiplexer<request>& mux,
                    send_buffer& out) noexcept
        : owner_{owner}, life_{life}, mux_{mux}, out_{out} {}

    /// @param asking  ASKING has been written, and each further command needs another one
    void write(request& r, bool asking);
    void last_id_reply(reply_view reply);
    /// The command that blocks and is in flight; nullptr: there is none, or it was given up.
    [[nodiscard]] request* in_flight() const noexcept;
    /// When that command was written.
    [[nodiscard]] io::time_point written_at() const noexcept { return written_at_; }

  private:
    connection& owner_;
    liveness_check& life_;
    const protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    io::time_point written_at_{};
};

}  // namespace valkeyxx::clients
