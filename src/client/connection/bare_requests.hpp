// Requests of one pipeline that need nothing but their replies.
//
// Nearly all commands of a pipeline are written to a ready connection, and answered without an error. To set the state
// of a `request` for each would cost more than the rest of the work. So it is set only if something else happens: an
// error reply, a lost connection, a timeout. Until then, the multiplexer has the request as entry_kind::bare.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "client/connection/request.hpp"
#include "resp/decoder.hpp"
#include "session/multiplexer.hpp"

#include <valkeyxx/detail/copy_bytes.hpp>

namespace valkeyxx::clients {

/// Writes such requests to the free memory of one connection: see connection::open_sink().
class bare_sink {
  public:
    /// Has no room.
    bare_sink() = default;

    /// False: there is no room for it. There is never room for a request that should not be copied.
    /// @param padded  detail::padded_size bytes can be read where `bytes` begins
    [[nodiscard, gnu::always_inline]] bool add(request* whose, std::string_view bytes, bool padded) noexcept {
        char* const to = out_;
        if (entries_.is_full() || end_ - to < static_cast<std::ptrdiff_t>(bytes.size())) return false;
        entries_.add(whose, bytes.size());
        out_ = to + bytes.size();
        detail::copy_padded(to, bytes, padded);
        return true;
    }

  private:
    friend class connection;
    bare_sink(sessions::multiplexer<request>::filler entries, std::span<char> out) noexcept
        : entries_{entries}, out_{out.data()}, end_{out_ + (out.size() - std::min(out.size(), detail::padded_size))} {}

    sessions::multiplexer<request>::filler entries_;
    char* out_ = nullptr;
    char* end_ = nullptr;
};

/// The pipeline. All functions require the engine's lock.
class bare_requests {
  public:
    struct stored {
        std::size_t replies = 0;
        std::size_t bytes = 0;          ///< of these replies
        std::size_t request_bytes = 0;  ///< of the requests that they belong to
    };

    /// Stores the replies at the front of `unread`, in one pass. Stops before a reply that is incomplete, is not a
    /// scalar, or needs more than to be stored.
    /// @param due  the first entries of it get these replies
    virtual stored take_replies(const connection& from, std::string_view unread, const resp::decoder& decoder,
                                const sessions::multiplexer<request>& due) noexcept = 0;
    /// The same for one reply of any type.
    virtual stored take_reply(const connection& from, const request& whose, reply_view reply) noexcept = 0;
    /// Called after each of these, when the connection does not need the requests any more. This object may be
    /// destroyed before it returns.
    virtual void ended(std::size_t requests) noexcept = 0;
    /// Sets the state of a request that was written to `on`. From now on, it is one like all others.
    virtual void complete(request& r, connection& on, std::uint64_t position) noexcept = 0;

  protected:
    ~bare_requests() = default;
};

}  // namespace valkeyxx::clients
