// When an idle connection gives up its place to one that cannot be made.
//
// For each attempt that fails for a shortage, the client closes one exclusive connection that no call uses, and tries
// again at once. That attempt does not count as a failure of the node. Without an idle connection, it fails as any
// other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <system_error>

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

enum class shortage : std::uint8_t {
    none,
    descriptors,  ///< of this process or its system
    clients,      ///< the server has reached `maxclients`
};

/// @param failure  of a name lookup, or of opening or connecting a socket
[[nodiscard]] shortage shortage_in(std::error_code failure) noexcept;
/// @param text  quotes the error with which the server has refused the handshake
[[nodiscard]] shortage shortage_in_refusal(std::string_view text) noexcept;
/// A full server cannot give its reason before the TLS handshake, and only closes the connection.
/// @param failure  of the socket during that handshake; none if TLS itself has failed, as for a certificate
[[nodiscard]] shortage shortage_in_tls(std::error_code failure) noexcept;

/// A proxy may refuse all new connections while the open ones work. So only a few are given up for one at a server.
/// @param yields  idle connections that have already been closed in vain for this one
[[nodiscard]] constexpr bool may_yield(shortage what, std::size_t yields) noexcept {
    return what == shortage::descriptors || (what == shortage::clients && yields < 3);
}

/// False: it only helps to close a connection to the same node.
[[nodiscard]] constexpr bool is_relieved_at_any_node(shortage what) noexcept {
    return what == shortage::descriptors;
}

/// The error of an attempt that lacks a descriptor, if no connection is idle.
[[nodiscard]] error without_descriptor(std::error_code failure);

}  // namespace valkeyxx::routing
