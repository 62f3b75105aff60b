// An abstract Unix socket, which leaves no file behind.
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <system_error>

#include "cli/system/native.hpp"
#include "testing/system/native.hpp"

namespace valkeyxx::cli::system {

namespace {

// `attach` is bind or connect. The result is empty if that fails.
unique_fd abstract_socket(const std::string& name, int (*attach)(int, const sockaddr*, socklen_t)) {
    const std::string whole = "valkeyxx-" + std::to_string(::geteuid()) + "-" + name;
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    const auto size =
        offsetof(sockaddr_un, sun_path) + 1 + whole.copy(&address.sun_path[1], sizeof address.sun_path - 1);
    unique_fd made = testing::native::open_socket(AF_UNIX, SOCK_STREAM);
    if (made && attach(made.get(), reinterpret_cast<sockaddr*>(&address), static_cast<socklen_t>(size)) != 0) return {};
    return made;
}

// An abstract socket has no permissions.
unique_fd if_of_same_user(unique_fd peer) {
    ucred who{};
    socklen_t size = sizeof who;
    if (!peer || ::getsockopt(peer.get(), SOL_SOCKET, SO_PEERCRED, &who, &size) != 0 || who.uid != ::geteuid())
        return {};
    return peer;
}

}  // namespace

private_listener::private_listener(const std::string& name) : socket_{abstract_socket(name, ::bind)} {
    if (!socket_ || ::listen(socket_.get(), SOMAXCONN) != 0) {
        throw std::system_error{errno, std::generic_category(), "cannot listen as " + name};
    }
}

unique_fd private_listener::accept() {
    return if_of_same_user(testing::native::accept_socket(socket_));
}

unique_fd connect_privately(const std::string& name) {
    return if_of_same_user(abstract_socket(name, ::connect));
}

}  // namespace valkeyxx::cli::system
