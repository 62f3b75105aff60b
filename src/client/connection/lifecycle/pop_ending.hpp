// Closes a connection on which a pop blocks, but first reads the element that the server may already have taken.
// features::block_end decides when each step is due.
#pragma once

#include <optional>

#include "client/connection/receiving/reply_reader.hpp"
#include "client/connection/sending/blocking_writer.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/connection/transport/connection_socket.hpp"
#include "features/blocking/block_end.hpp"

namespace valkeyxx::clients {

class connection_context;

class pop_ending final : private timed {
  public:
    pop_ending(connection& owner, connection_context& context, const blocking_writer& pops, const reply_reader& in,
               send_buffer& out) noexcept
        : owner_{owner}, context_{context}, pops_{pops}, in_{in}, out_{out} {}

    /// In place of connection::fail(), which follows when the pop has its reply, when the server has closed the
    /// connection, or after config::suspect_after. False: no pop has been sent, and nothing was done.
    [[nodiscard]] bool begin(const error& why, ended_by whom = ended_by::client) noexcept;
    [[nodiscard]] bool has_begun() const noexcept { return state_.has_value(); }
    /// Whether the server has ended the block, so that the pop cannot run any more.
    [[nodiscard]] bool has_succeeded() const noexcept {
        return state_ && state_->has_ended_sending && state_->is_closed;
    }

    // These may close the connection. They do nothing unless has_begun().

    /// Reads what has arrived, and takes the step that is due. Needs no event loop.
    void look(io::time_point now) noexcept;
    /// The server has answered the pop without an element.
    void answered_in_vain(request& pop, reply_view reply) noexcept;
    /// Without a reset, which may come from a firewall.
    void closed_by_peer() noexcept;
    /// Closes the connection now.
    void finish() noexcept;

    void reset() noexcept;

  private:
    struct state {
        features::block_end steps;
        error why;
        ended_by whom;
        bool has_ended_sending = false;
        bool is_closed = false;  // from the other side
    };

    void end_sending() noexcept;
    void on_due(io::time_point now) noexcept override { look(now); }

    connection& owner_;
    connection_context& context_;
    const blocking_writer& pops_;
    const reply_reader& in_;
    send_buffer& out_;
    std::optional<state> state_;
};

}  // namespace valkeyxx::clients
