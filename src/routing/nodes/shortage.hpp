// When an idle connection gives up its place to one that cannot be made.
//
// For each attempt that fails for a shortage, the client closes one exclusive connection that no call uses, and tries
// again at once. That attempt does not count as a failure of the node. Without an idle connection, it fails as any
// other.
#pragma once

#include <chrono>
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

/// For one server. A proxy may refuse all new connections while the open ones work, so only a few of them are given up
/// until a new one has succeeded. After that, one more is tried now and then.
class yield_limit {
  public:
    using time_point = std::chrono::steady_clock::time_point;

    /// True: an idle connection may be closed now, and has been counted.
    [[nodiscard]] bool take(time_point now) noexcept {
        if (in_vain_ >= at_once && now < last_ + pause) return false;
        ++in_vain_;
        last_ = now;
        return true;
    }
    void connected() noexcept { in_vain_ = 0; }

  private:
    static constexpr std::size_t at_once = 3;
    static constexpr std::chrono::seconds pause{1};

    std::size_t in_vain_ = 0;
    time_point last_{};
};

/// False: it only helps to close a connection to the same node.
[[nodiscard]] constexpr bool is_relieved_at_any_node(shortage what) noexcept {
    return what == shortage::descriptors;
}

/// The error of an attempt that lacks a descriptor, if no connection is idle.
[[nodiscard]] error without_descriptor(std::error_code failure);

}  // namespace valkeyxx::routing
