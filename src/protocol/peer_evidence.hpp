// Whether the other end of a connection is one server, or a proxy that divides the keys among servers by a rule of its
// own. A script that reaches the wrong server writes there without an error, so only positive evidence counts.
//
// A proxy may answer HELLO itself, and may pass HELLO, ROLE or INFO on to one of its servers. It hardly passes CLIENT
// on, since its clients share its connections. So one server must show two things: a reply to HELLO or ROLE in the form
// that Valkey and Redis use, and that it has the whole command CLIENT.
#pragma once

#include <cstdint>

#include <valkeyxx/value.hpp>

namespace valkeyxx::protocol {

enum class peer_kind : std::uint8_t {
    one_server,
    unproven,        ///< nothing shows that it is one server, or that it is a proxy
    declared_proxy,  ///< it says so, as Envoy does
    proxy,           ///< it knows none of the commands that tell what it is, like twemproxy
};

/// Collects the replies of one handshake.
class peer_evidence {
  public:
    void hello(reply_view reply);
    /// @param is_refused  the server knows the command, and refuses it because of its state or the user's rights
    void role(reply_view reply, bool is_refused);
    /// For each optional subcommand of CLIENT.
    void client(reply_view reply, bool is_refused);

    [[nodiscard]] peer_kind kind() const noexcept;

  private:
    enum class answer : std::uint8_t { not_asked, unknown, unusual, as_server, as_proxy };

    answer hello_ = answer::not_asked;
    answer role_ = answer::not_asked;
    bool knows_client_ = false;  // one of its subcommands
    bool has_client_ = false;    // a reply is that of a server
    bool lacks_client_ = false;  // a reply is not
};

}  // namespace valkeyxx::protocol
