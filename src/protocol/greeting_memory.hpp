// How much of the handshake to send to a server. Some proxies close the connection at an unknown command, so the next
// attempt sends less. A server that is shutting down, or a load balancer without servers, closes it as well. So after a
// success with a reduced handshake, the full one is tried once more.
//
//   greeting_memory m;
//   m.next()        // greeting::all
//   m.hung_up(), m.hung_up();
//   m.next()        // greeting::needed
#pragma once

#include <cstdint>

namespace valkeyxx::protocol {

enum class greeting : std::uint8_t {
    all,     ///< includes optional commands: names, tracking, redirects
    needed,  ///< only required commands
    older,   ///< only required commands, in RESP2 and without HELLO
};

class greeting_memory {
  public:
    /// What to send on the next connection.
    [[nodiscard]] greeting next() const noexcept { return checks_ ? greeting::all : words_; }
    /// The server closed the connection during the handshake, without an error reply.
    void hung_up() noexcept {
        if (++in_a_row_ < enough) return;
        in_a_row_ = 0;
        if (checks_) {
            checks_ = false;
            sure_ = true;
        } else if (sure_) {
            *this = {};  // the address now leads to another server
        } else {
            words_ = words_ == greeting::older ? greeting::all : static_cast<greeting>(static_cast<int>(words_) + 1);
        }
    }
    /// A handshake of this kind has succeeded.
    void worked(greeting with) noexcept {
        in_a_row_ = 0;
        if (with == greeting::all) {
            *this = {};
        } else {
            checks_ = !sure_;
        }
    }
    /// Whether the next connection will try the full handshake again.
    [[nodiscard]] bool checks() const noexcept { return checks_; }

  private:
    static constexpr int enough = 2;

    greeting words_ = greeting::all;  // the most that the server accepts, as far as is known
    int in_a_row_ = 0;
    bool checks_ = false;
    bool sure_ = false;  // the server closes connections with a fuller handshake
};

}  // namespace valkeyxx::protocol
