// Error messages for Unix sockets that cannot be used, with hints at the cause.
#pragma once

#include <cstddef>
#include <string>
#include <system_error>

namespace valkeyxx::base {

/// The longest path that fits into sockaddr_un::sun_path, without the terminating zero.
inline constexpr std::size_t longest_socket_path = 107;
/// The same on macOS and the BSDs, where connect() refuses a longer one.
inline constexpr std::size_t longest_bsd_socket_path = 103;

/// Why the path cannot name a Unix socket; empty if it can.
std::string problem_of_socket_path(const std::string& path);

/// Why connecting to the socket has failed. @param failure  the system's error
std::string why_not_connected(const std::string& path, std::error_code failure);

}  // namespace valkeyxx::base
