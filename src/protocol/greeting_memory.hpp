// How much of the handshake to send to a server. Some proxies close the connection at an unknown command, so the next
// attempt sends less.
//
// A server that is shutting down, or a load balancer without servers, closes connections as well. That must not reduce
// the handshake. So the end of a connection only counts if the server has replied on that connection before. After an
// end without any reply, the next handshake begins with PING, and waits for its reply.
//
// INFO is left out first, after one end. The rest stays until a handshake without INFO has ended, too.
//
//   greeting_memory m;
//   m.hung_up(m.next(), false);   // m.next(): PING, then everything
//   m.hung_up(m.next(), true), m.hung_up(m.next(), true);
//   m.next().words                // greeting::needed
#pragma once

#include <cstdint>

namespace valkeyxx::protocol {

enum class greeting : std::uint8_t {
    all,     ///< includes optional commands: names, tracking, redirects
    needed,  ///< leaves out most optional commands
    older,   ///< the same in RESP2, without HELLO
    bare,    ///< also leaves out CLIENT SETNAME and ROLE
};

class greeting_memory {
  public:
    struct plan {
        greeting words = greeting::all;
        bool pings_first = false;
        bool with_info = false;  ///< of next(): INFO may be sent. Otherwise: it was sent
    };

    /// What to send on the next connection.
    [[nodiscard]] plan next() const noexcept {
        const greeting words = checks_ ? greeting::all : words_;
        return {.words = words, .pings_first = pings_first_, .with_info = words == greeting::all && in_a_row_ == 0};
    }

    /// The server has closed the connection during the handshake, without an error reply. True: another attempt should
    /// follow at once, since the cause may be the handshake.
    /// @param has_replied  to anything on this connection
    bool hung_up(plan with, bool has_replied) noexcept {
        if (!has_replied) {
            if (with.pings_first) in_a_row_ = 0;
            pings_first_ = true;
            return !with.pings_first;
        }
        if (with.words != next().words) return with.words < next().words;  // Another connection has found that out.
        if (with.with_info) in_a_row_ = 0;  // It is never the last of those that are enough.
        if (++in_a_row_ < enough) return true;
        in_a_row_ = 0;
        if (checks_) {
            checks_ = false;
            sure_ = true;
        } else if (sure_ || words_ == greeting::bare) {
            *this = {};  // The address leads to another server now, or the handshake is not the cause.
            return false;
        } else {
            words_ = static_cast<greeting>(static_cast<int>(words_) + 1);
        }
        return true;
    }
    /// A handshake of this kind has succeeded.
    void worked(greeting with) noexcept {
        in_a_row_ = 0;
        pings_first_ = false;
        if (with == greeting::all) {
            *this = {};
        } else {
            checks_ = !sure_;
        }
    }
    /// Whether the next connection will try the full handshake once more. A server may have ended twice in the middle
    /// of a handshake for other reasons.
    [[nodiscard]] bool checks() const noexcept { return checks_; }
    /// Whether the server closes connections at HELLO, which all servers know and some proxies do not.
    [[nodiscard]] bool is_strict() const noexcept { return words_ >= greeting::older; }

  private:
    static constexpr int enough = 2;

    greeting words_ = greeting::all;  // the most that the server accepts, as far as is known
    int in_a_row_ = 0;
    bool pings_first_ = false;
    bool checks_ = false;
    bool sure_ = false;  // the server closes connections with a fuller handshake
};

}  // namespace valkeyxx::protocol
