// The functions for sockets that Linux and the other POSIX systems share.
#include <netinet/tcp.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cstring>

#include "io/system/gathered_pieces.hpp"
#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

void set_option(int socket, int level, int option, int value) noexcept {
    static_cast<void>(::setsockopt(socket, level, option, &value, sizeof value));  // a Unix socket has none of them
}

void keep_alive(int socket, [[maybe_unused]] const tcp_options& how) noexcept {
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
#if defined(TCP_KEEPIDLE)
    set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, how.keepalive_seconds());
#elif defined(TCP_KEEPALIVE)  // macOS
    set_option(socket, IPPROTO_TCP, TCP_KEEPALIVE, how.keepalive_seconds());
#endif
#if defined(TCP_KEEPINTVL) && defined(TCP_KEEPCNT)
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, how.probe_seconds());
    set_option(socket, IPPROTO_TCP, TCP_KEEPCNT, tcp_options::keepalive_probes);
#endif
}

void limit_retransmission([[maybe_unused]] int socket, [[maybe_unused]] const tcp_options& how) noexcept {
#if defined(TCP_USER_TIMEOUT)
    set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(how.user_timeout.count()));
#elif defined(TCP_RXT_CONNDROPTIME)  // macOS
    set_option(socket, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, how.user_timeout_seconds());
#elif defined(TCP_MAXUNACKTIME)      // FreeBSD
    set_option(socket, IPPROTO_TCP, TCP_MAXUNACKTIME, how.user_timeout_seconds());
#endif
}

}  // namespace

void close_socket(int socket) noexcept {
    ::close(socket);
}

std::error_code last_socket_error() noexcept {
    return {errno, std::system_category()};
}

// The path may be up to four bytes longer than sun_path is on the BSDs. connect() then fails.
std::size_t local_address(std::string_view path, std::span<std::byte> into) noexcept {
    constexpr std::size_t before_path = offsetof(sockaddr_un, sun_path);
    assert(before_path + path.size() < into.size());
    sockaddr_un head{};
    head.sun_family = AF_UNIX;
    std::ranges::fill(into, std::byte{});
    std::memcpy(into.data(), &head, before_path);
    std::memcpy(into.data() + before_path, path.data(), path.size());
    return before_path + path.size();
}

std::error_code connect_locally(int socket, const sockaddr* to, std::size_t size) noexcept {
    return ::connect(socket, to, static_cast<socklen_t>(size)) == 0 ? std::error_code{} : last_socket_error();
}

void tune(int socket, const tcp_options& how) noexcept {
    set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    if (how.keepalive.count() > 0) keep_alive(socket, how);
    if (how.user_timeout.count() > 0) limit_retransmission(socket, how);
}

transfer send_gathered(int socket, std::span<const std::string_view> pieces) noexcept {
    std::array<iovec, most_pieces> vectors;
    const std::size_t count = describe_pieces(pieces, largest_transfer, vectors, [](char* data, std::size_t size) {
        return iovec{.iov_base = data, .iov_len = size};
    });
    msghdr message{};
    message.msg_iov = vectors.data();
    message.msg_iovlen = static_cast<decltype(message.msg_iovlen)>(count);
    return transfer_of(::sendmsg(socket, &message, send_flags));  // writev() would raise SIGPIPE
}

void shut_down(int socket) noexcept {
    ::shutdown(socket, SHUT_RDWR);
}

void shut_down_sending(int socket) noexcept {
    ::shutdown(socket, SHUT_WR);
}

void reset_connection(int socket) noexcept {
    const linger none{.l_onoff = 1, .l_linger = 0};
    static_cast<void>(::setsockopt(socket, SOL_SOCKET, SO_LINGER, &none, sizeof none));
#ifdef __linux__
    const sockaddr nowhere{.sa_family = AF_UNSPEC, .sa_data = {}};  // A forked child would keep the socket open.
    [[maybe_unused]] const int failed = ::connect(socket, &nowhere, sizeof nowhere);  // then close() resets it
#endif
}

std::error_code lookup_failure(int code) noexcept {
    return code == EAI_SYSTEM ? last_socket_error() : std::error_code{};
}

}  // namespace valkeyxx::io::system
