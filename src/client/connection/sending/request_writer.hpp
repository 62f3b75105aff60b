// Writes the requests that need more than a copy of their bytes, and knows which scripts the server has. Removes
// requests that are given up before they are sent, unless others depend on them.
#pragma once

#include <string_view>

#include "client/connection/connection_context.hpp"
#include "client/connection/lifecycle/connection_record.hpp"
#include "client/connection/receiving/cache_tracking.hpp"
#include "client/connection/request.hpp"
#include "client/connection/sending/blocking_writer.hpp"
#include "client/connection/sending/request_queue.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "client/connection/sending/transaction_writer.hpp"
#include "protocol/known_scripts.hpp"
#include "protocol/multiplexer.hpp"

namespace valkeyxx::clients {

class request_writer {
  public:
    static constexpr std::string_view asking_bytes = "*1\r\n$6\r\nASKING\r\n";

    request_writer(connection& owner, connection_context& context, liveness_check& life,
                   protocol::multiplexer<request>& mux, send_buffer& out, request_queue& queue,
                   connection_record& record, cache_tracking& tracking) noexcept
        : owner_{owner},
          mux_{mux},
          out_{out},
          record_{record},
          tracking_{tracking},
          once_prefix_{context.settings().once_prefix},
          transactions_{owner, context, out, queue},
          blocking_{owner, life, mux, out} {}

    /// Whether the request needs write(). Otherwise the send_buffer takes it as it is.
    [[nodiscard, gnu::always_inline]] static bool is_needed_for(const request& r, bool asking) noexcept {
        return asking || r.facts().how >= handling::blocks || !r.is_from_user() || r.order.has_unnamed_keys ||
               r.route.attempt.omits_all_shards();
    }
    void write(request& r, bool asking);
    /// For a request in flight that was given up. Returns whether the node may still run it.
    bool abandon(request& r) noexcept;

    [[nodiscard]] bool has_sent_script(std::string_view digest) const noexcept { return scripts_.contains(digest); }
    /// The server does not know the script of this request: it has lost all that were sent before the request.
    /// True: that is news.
    [[nodiscard]] bool forget_scripts_before(const request& r) noexcept;
    /// See protocol::known_scripts::failed().
    [[nodiscard]] bool whole_script_failed(const request& r, std::string_view error);
    /// See protocol::known_scripts::explain().
    [[nodiscard]] std::string_view explain_script_error(const request& r, std::string_view error);

    // These also take the replies to what they have written.
    [[nodiscard]] transaction_writer& transactions() noexcept { return transactions_; }
    [[nodiscard]] const transaction_writer& transactions() const noexcept { return transactions_; }
    [[nodiscard]] blocking_writer& blocking() noexcept { return blocking_; }

    /// The connection has ended.
    void reset() noexcept {
        scripts_.clear();
        refuses_eval_ro_ = false;
        transactions_.reset();
    }

  private:
    void write_script(request& r);
    void write_wrapped(request& r);
    bool withdraw(request& r) noexcept;

    connection& owner_;
    protocol::multiplexer<request>& mux_;
    send_buffer& out_;
    connection_record& record_;
    cache_tracking& tracking_;
    std::string_view once_prefix_;
    transaction_writer transactions_;
    blocking_writer blocking_;
    protocol::known_scripts scripts_;
    bool refuses_eval_ro_ = false;  // in RESP2, where the version of the server is unknown
};

}  // namespace valkeyxx::clients
