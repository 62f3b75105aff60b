// Writes transactions: MULTI, the commands and EXEC in one write.
//
// If the server or a proxy refuses MULTI, it runs the commands behind it one by one, without regard to WATCH. So the
// first transaction of a connection sends MULTI alone, and other commands wait until EXEC is answered: if EXEC is
// refused, all later commands would become part of the transaction.
#pragma once

#include <cassert>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "client/connection/connection_context.hpp"
#include "client/connection/request.hpp"
#include "client/connection/sending/request_queue.hpp"
#include "client/connection/sending/send_buffer.hpp"

namespace valkeyxx::clients {

class transaction_writer {
  public:
    transaction_writer(connection& owner, connection_context& context, send_buffer& out, request_queue& queue) noexcept
        : owner_{owner}, context_{context}, out_{out}, queue_{queue} {}

    void write(request& r);

    /// Whether the first transaction is in progress. Nothing else may be written then.
    [[nodiscard]] bool is_in_first() const noexcept { return queue_.is_parked(parked_by::transaction); }
    /// Whether only its MULTI has been written.
    [[nodiscard]] bool has_only_begun() const noexcept { return state_ == state::begun; }
    /// Calls `write` when the first transaction has ended, unless the connection ends before.
    template <class Write>
    void after_first(Write&& write) {
        assert(is_in_first());
        deferred_.emplace_back(std::forward<Write>(write));
    }

    // `whose` is nullptr if the request was given up.
    /// For entry_kind::part, after its entry was matched.
    void part_reply(request* whose, reply_view reply);
    void multi_reply(request* whose, reply_view reply);
    /// For entry_kind::exec, which is also used for DISCARD.
    void exec_reply(reply_view reply);

    /// The connection has ended.
    void reset() noexcept {
        state_ = state::untried;
        deferred_.clear();
    }

  private:
    // Whether the server allows MULTI and EXEC.
    enum class state : std::uint8_t { untried, begun, running, allowed };

    void begin_first(request& r);
    void give_up_first(reply_view multi);
    void end_first(state found);

    connection& owner_;
    connection_context& context_;
    send_buffer& out_;
    request_queue& queue_;
    std::vector<std::function<void()>> deferred_;  // writes that must not become part of a transaction
    state state_ = state::untried;
};

}  // namespace valkeyxx::clients
