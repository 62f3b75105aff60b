// A Unix socket in a temp_dir: only its user can enter that, and it is removed even if the program is killed.
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <memory>
#include <system_error>

#include "cli/system/native.hpp"
#include "testing/system/native.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::cli::system {

namespace {

// `attach` is bind or connect. The result is empty if that fails.
unique_fd socket_at(const std::string& path, int (*attach)(int, const sockaddr*, socklen_t)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) {  // 104 bytes on macOS and the BSDs
        errno = ENAMETOOLONG;
        return {};
    }
    path.copy(address.sun_path, path.size());
    unique_fd made = testing::native::open_socket(AF_UNIX, SOCK_STREAM);
    if (made && attach(made.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) return {};
    return made;
}

}  // namespace

private_listener::private_listener(const std::string& name) {
    const auto folder = std::make_shared<testing::temp_dir>();
    const std::string path = folder->file(name);
    place_ = folder;
    socket_ = socket_at(path, ::bind);
    if (!socket_ || ::listen(socket_.get(), SOMAXCONN) != 0) {
        const int why = errno;
        throw std::system_error{why, std::generic_category(), "cannot listen at " + path + " (below TMPDIR)"};
    }
}

unique_fd private_listener::accept() {
    return testing::native::accept_socket(socket_);
}

unique_fd connect_privately(const std::string& name) {
    for (const std::string& folder : testing::temp_dirs_of_user()) {
        if (unique_fd peer = socket_at(std::string{folder}.append("/").append(name), ::connect)) return peer;
    }
    return {};
}

}  // namespace valkeyxx::cli::system
