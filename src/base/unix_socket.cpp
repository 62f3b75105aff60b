#include "base/unix_socket.hpp"

namespace valkeyxx::base {

std::string problem_of_socket_path(const std::string& path) {
    if (path.contains('\0')) return "the path of the Unix socket has a zero byte";
    if (path.size() <= longest_socket_path) return {};
    return "the path of the Unix socket has " + std::to_string(path.size()) + " bytes, but the limit is " +
           std::to_string(longest_socket_path) + ": " + path;
}

std::string why_not_connected(const std::string& path, std::error_code failure) {
    if (failure == std::errc::no_such_file_or_directory) {
        return "the Unix socket " + path +
               " does not exist: is the server running, and is its \"unixsocket\" this path?";
    }
    if (failure == std::errc::permission_denied) {
        return "no permission to use the Unix socket " + path +
               ": check the server's \"unixsocketperm\" and the permissions of the directories";
    }
    if (failure == std::errc::connection_refused) return "no server listens on " + path;
    if (failure == std::errc::not_a_directory) {
        return "a part of the path " + path + " is not a directory (in a URL, the database is an option: ?db=2)";
    }
    if (failure == std::errc::resource_unavailable_try_again) {
        return "too many connections wait on the Unix socket " + path + " for the server to accept them";
    }
    if (failure == std::errc::address_family_not_supported) {
        return "valkeyxx cannot use the Unix socket " + path + " on this system: name a host and a port";
    }
    if (failure == std::errc::invalid_argument && path.size() > longest_bsd_socket_path) {
        return "the path of the Unix socket has " + std::to_string(path.size()) +
               " bytes, but the limit of this system is " + std::to_string(longest_bsd_socket_path) + ": " + path;
    }
    return failure.message() + ": " + path;
}

}  // namespace valkeyxx::base
