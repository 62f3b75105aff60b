// Keeps a connection of a single-server client from returning the data of a replica in place of the primary's. The
// rules are in routing/reads/primary_rule.hpp.
//
// At a replica, a question for the role is sent in place of each such command. So the refusal arrives in the order of
// the other replies, as one by the server would, and a replica that was promoted is used at once.
#pragma once

#include <string_view>

#include "client/connection/request.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "io/clock.hpp"
#include "protocol/handshake.hpp"

namespace valkeyxx::clients {

class connection;
class connection_context;

class role_guard {
  public:
    role_guard(connection& owner, connection_context& context, send_buffer& out) noexcept
        : owner_{owner}, context_{context}, out_{out} {}

    /// The connection is ready. A server that has told no role counts as a primary.
    void begin(const protocol::handshake& done) noexcept;
    void reset() noexcept;

    /// According to the last answer of the server.
    [[nodiscard]] bool is_replica() const noexcept { return is_replica_; }
    /// Plain requests would pass unseen.
    [[nodiscard]] bool needs_tracking() const noexcept { return needs_tracking_; }
    /// Whether the server has agreed to name its primary in a REDIRECT.
    [[nodiscard]] bool takes_redirects() const noexcept { return takes_redirects_; }

    // --- checks, which precede the next command and do not delay it ---

    [[nodiscard]] bool is_due(io::time_point now) const noexcept { return now >= due_; }
    void ask_if_due();
    /// The same if the answer matters to this request, which is about to be written.
    void before(const request& r) {
        if (is_active_) look_at(r);
    }
    /// The server has refused a command as a replica would.
    void doubt() noexcept;
    /// For entry_kind::role and entry_kind::withheld.
    void answered(reply_view reply) noexcept;

    // --- requests; these require is_replica() ---

    /// Whether the server's reply to it must not be used.
    [[nodiscard]] bool needs_primary(const request& r) const noexcept;
    [[nodiscard]] bool withholds(const request& r) const noexcept { return !r.order.after_multi && needs_primary(r); }
    void write_in_place_of(request& r);

  private:
    [[nodiscard]] std::string_view question() const noexcept;
    void look_at(const request& r);
    void set_role(bool is_replica) noexcept;
    void plan_check() noexcept;

    connection& owner_;
    connection_context& context_;
    send_buffer& out_;
    io::time_point due_ = io::time_point::max();
    bool is_active_ = false;
    bool is_replica_ = false;
    bool needs_tracking_ = false;
    bool takes_redirects_ = false;
    bool redirects_reads_ = false;
};

}  // namespace valkeyxx::clients
