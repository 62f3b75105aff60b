// The replication history to which the confirmed writes of one connection belong. See decision 030.
//
// WAIT compares offsets, whatever their history. If the server has lost a write as a replica, and has become the
// primary again, WAIT counts for that write all the same. So INFO REPLICATION precedes a confirmed write, at most once
// a second, and the replica_wait compares the replication ID with that after its WAIT.
#pragma once

#include <string>

#include "client/connection/request.hpp"
#include "io/clock.hpp"
#include "protocol/multiplexer.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {

class connection;
class connection_context;
class request_queue;
class send_buffer;

class write_history {
  public:
    write_history(connection& owner, connection_context& context, const protocol::multiplexer<request>& mux,
                  send_buffer& out, request_queue& queue) noexcept
        : owner_{owner}, context_{context}, mux_{mux}, out_{out}, queue_{queue} {}

    /// Called before a request is written to an exclusive connection. May park the connection until INFO has its reply.
    void before(const request& r);
    /// For entry_kind::history.
    void answered(reply_view info);
    void reset() noexcept;

    /// Reads a reply to INFO REPLICATION that has followed the writes. The error is errc::connection_lost if the server
    /// has been a replica since.
    [[nodiscard]] result<topology::replica_offsets> compare(reply_view info);
    /// Whether the node does not tell its offsets.
    [[nodiscard]] bool lacks_offsets() const noexcept;
    /// See routing::offset_memory::can_confirm().
    [[nodiscard]] bool can_confirm_by_offsets() const noexcept;
    void note_no_offsets(const error& why) noexcept;

    /// Whether the oldest write in progress was sent so long ago that WAIT alone proves nothing.
    [[nodiscard]] bool needs_comparison(io::time_point now) const noexcept;
    /// Whether that will probably be so at the end of a WAIT that is sent now.
    [[nodiscard]] bool will_need_comparison(io::time_point now) const noexcept {
        return (was_slow_ && !lacks_offsets()) || needs_comparison(now);
    }
    void wait_has_ended(io::time_point now) noexcept { was_slow_ = needs_comparison(now); }

  private:
    [[nodiscard]] result<topology::replica_offsets> read(reply_view info);

    connection& owner_;
    connection_context& context_;
    const protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    request_queue& queue_;
    std::string id_;  // empty: unknown
    io::time_point ask_from_ = io::time_point::min();
    io::time_point first_write_{};
    bool has_written_ = false;
    bool was_slow_ = false;
};

}  // namespace valkeyxx::clients
