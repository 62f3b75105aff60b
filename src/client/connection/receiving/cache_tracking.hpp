// The part of a connection that serves the client-side cache: it asks the server to track keys, and passes the replies
// on to the cache.
//
//   CLIENT CACHING YES   GET user:1   PTTL user:1       in one write
//
// The server tracks the key of the GET. If the key changes before the PTTL runs, the invalidation arrives before the
// reply to PTTL. So the time to live belongs to the cached value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string_view>

#include "client/connection/connection_context.hpp"
#include "client/connection/request.hpp"
#include "client/connection/sending/send_buffer.hpp"
#include "protocol/client_cache.hpp"
#include "protocol/handshake.hpp"

namespace valkeyxx::clients {

class cache_tracking {
  public:
    cache_tracking(connection& owner, connection_context& context, send_buffer& out) noexcept
        : owner_{owner}, context_{context}, out_{out} {}

    /// After a handshake that has asked for tracking.
    void begin(const protocol::handshake& done);
    /// Whether the server tracks keys for this connection and sends invalidations.
    [[nodiscard]] bool active() const noexcept { return reads_ != nullptr; }

    /// Writes a read whose reply may be cached.
    void write(request& r, bool asking);
    /// See connection::probe(). Requires active().
    void probe(std::string_view key);
    /// For a write with unnamed keys. The reply follows its invalidations, so that the next read can be a hit.
    void probe_behind_write() noexcept;

    // The replies that belong to one read arrive together, and in the order of the reads.
    void caching_reply(reply_view reply);
    void cached_reply(reply_view reply) noexcept;
    void expiry_reply(reply_view reply);

    /// The connection has ended.
    void reset() noexcept;

  private:
    // A read whose reply is being cached, or a probe. It has not got all replies yet.
    struct kept_read {
        protocol::client_cache::ticket ticket;  // 0: a probe, or the reply is not to be cached any more
        io::time_point asked;
        std::uint16_t slot;
        std::size_t replies_due;  // of the kind `expiry`
    };

    void end(const error& why);

    connection& owner_;
    connection_context& context_;
    send_buffer& out_;
    std::unique_ptr<std::deque<kept_read>> reads_;  // nullptr: the server does not track keys
};

}  // namespace valkeyxx::clients
