#include "cli/doctor/port_probe.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <future>
#include <memory>
#include <thread>

#include "cli/connection/time_limit.hpp"
#include "cli/doctor/certificate_probe.hpp"
#include "testing/system/native.hpp"

namespace valkeyxx::cli::doctor {

namespace {

using address_list = std::shared_ptr<addrinfo>;

address_list look_up(const endpoint& address, int flags) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = flags;
    addrinfo* found = nullptr;
    if (::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found) != 0) return nullptr;
    return {found, ::freeaddrinfo};
}

// A lookup cannot be cancelled, so a slow one is left behind.
address_list resolve(const endpoint& address, const time_limit& limit) {
    if (auto numeric = look_up(address, AI_NUMERICHOST)) return numeric;
    std::packaged_task<address_list()> task{[address] { return look_up(address, 0); }};
    auto found = task.get_future();
    std::thread{std::move(task)}.detach();
    return found.wait_until(limit.end()) == std::future_status::ready ? found.get() : nullptr;
}

bool becomes_ready(int fd, decltype(pollfd::events) event, const time_limit& limit) {
    pollfd watched{.fd = fd, .events = event, .revents = 0};
    const auto wait = std::min(limit.left(), std::chrono::milliseconds{INT_MAX});
    return ::poll(&watched, 1, static_cast<int>(wait.count())) == 1 && (watched.revents & POLLERR) == 0;
}

// macOS reports a refused connection without POLLERR.
bool has_socket_error(int fd) {
    int error = 0;
    socklen_t size = sizeof error;
    return ::getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0 || error != 0;
}

testing::unique_fd open_socket(const endpoint& address, const time_limit& limit) {
    const address_list all = resolve(address, limit);
    for (const addrinfo* at = all.get(); at != nullptr; at = at->ai_next) {
        testing::unique_fd fd = testing::native::open_socket(at->ai_family, SOCK_STREAM);
        if (!fd || (::connect(fd.get(), at->ai_addr, at->ai_addrlen) != 0 && errno != EINPROGRESS)) continue;
        if (becomes_ready(fd.get(), POLLOUT, limit) && !has_socket_error(fd.get())) return fd;
    }
    return {};
}

constexpr std::size_t piece_size = 4096;

// Sends a few bytes, which the socket takes at once, and returns the next that arrive: none after a failure.
std::string exchange_bytes(int fd, std::string_view bytes, const time_limit& limit) {
    if (testing::native::send_bytes(fd, bytes) < 0 || !becomes_ready(fd, POLLIN, limit)) return "";
    std::string answer(piece_size, '\0');
    answer.resize(static_cast<std::size_t>(std::max<ssize_t>(0, ::recv(fd, answer.data(), answer.size(), 0))));
    return answer;
}

std::optional<double> read_certificates(int fd, const std::string& name, const time_limit& limit) {
    const bool is_address = look_up({.host = name}, AI_NUMERICHOST) != nullptr;
    return read_certificate_life(is_address ? "" : name, [&](std::string_view out) {
        auto in = exchange_bytes(fd, out, limit);
        if (time_limit::clock::now() > limit.end()) in.clear();
        return in;
    });
}

}  // namespace

port_state probe_port(const endpoint& address, const tls_options& tls, std::chrono::milliseconds limit) {
    const time_limit all{limit};
    const auto fd = open_socket(address, all);
    if (!fd) return {};
    port_state state{.accepts = true};
    if (tls.enabled)
        state.certificate_left =
            read_certificates(fd.get(), tls.server_name.empty() ? address.host : tls.server_name, all);
    // A server checks the number of arguments before the login, and before a pause.
    if (tls.enabled ? state.certificate_left.has_value()
                    : exchange_bytes(fd.get(), "*1\r\n$4\r\nECHO\r\n", all).starts_with('-')) {
        state.reaction = limit - all.left();
    }
    return state;
}

}  // namespace valkeyxx::cli::doctor
