// The functions for sockets, with Winsock. Asio has started it.
#include <array>
#include <cstring>

#include <boost/system/error_code.hpp>

#include "io/system/gathered_pieces.hpp"
#include "io/system/portable/polling.hpp"
#include "io/system/system.hpp"

namespace valkeyxx::io::system {
namespace {

// Of <ws2ipdef.h>, which has them only in newer versions. They need Windows 10, version 1709.
constexpr int tcp_keepidle = 3;
constexpr int tcp_maxrt = 5;
constexpr int tcp_keepcnt = 16;
constexpr int tcp_keepintvl = 17;

void set_option(int socket, int level, int option, int value) noexcept {
    // An older system keeps its defaults.
    static_cast<void>(
        ::setsockopt(handle_of(socket), level, option, reinterpret_cast<const char*>(&value), sizeof value));
}

int open_of_type(int family, int type) noexcept {
    const SOCKET made = ::WSASocketW(family, type, 0, nullptr, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
    if (made == INVALID_SOCKET) return -1;
    u_long on = 1;
    if (::ioctlsocket(made, static_cast<long>(FIONBIO), &on) == 0) return static_cast<int>(made);
    const int why = ::WSAGetLastError();
    ::closesocket(made);
    ::WSASetLastError(why);
    return -1;
}

// Binds to a free port of the loopback interface, and returns the address.
std::optional<sockaddr_in> bind_to_loopback(int socket) noexcept {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
    auto* const bytes = reinterpret_cast<sockaddr*>(&at);
    int size = sizeof at;
    if (socket == -1 || ::bind(handle_of(socket), bytes, size) != 0) return std::nullopt;
    if (::getsockname(handle_of(socket), bytes, &size) != 0) return std::nullopt;
    return at;
}

bool connect_to(int socket, const sockaddr_in& at) noexcept {
    return ::connect(handle_of(socket), reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0;
}

}  // namespace

int open_socket(int family) noexcept {
    if (family != AF_UNIX) return open_of_type(family, SOCK_STREAM);
    ::WSASetLastError(WSAEAFNOSUPPORT);
    return -1;
}

// Datagram sockets, which connect without waiting. Each takes data only from the other.
std::optional<std::array<int, 2>> open_socket_pair() noexcept {
    const std::array<int, 2> ends{open_of_type(AF_INET, SOCK_DGRAM), open_of_type(AF_INET, SOCK_DGRAM)};
    const auto first = bind_to_loopback(ends[0]);
    const auto second = bind_to_loopback(ends[1]);
    if (first && second && connect_to(ends[0], *second) && connect_to(ends[1], *first)) return ends;
    for (const int end : ends) {
        if (end != -1) close_socket(end);
    }
    return std::nullopt;
}

void close_socket(int socket) noexcept {
    ::closesocket(handle_of(socket));
}

// Boost knows which std::errc a code of Winsock means; the standard library of GCC does not.
std::error_code last_socket_error() noexcept {
    const int code = ::WSAGetLastError();
    if (code == WSAECONNABORTED || code == WSAESHUTDOWN) return std::make_error_code(std::errc::broken_pipe);
    return boost::system::error_code{code, boost::system::system_category()};
}

transfer transfer_of(std::int64_t returned) noexcept {
    if (returned > 0) return {.bytes = static_cast<std::size_t>(returned), .failure = {}};
    if (returned == 0) return {.bytes = 0, .failure = std::make_error_code(std::errc::connection_reset)};
    if (::WSAGetLastError() == WSAEWOULDBLOCK) return {};
    return {.bytes = 0, .failure = last_socket_error()};
}

// Only the family, which open_socket() refuses.
std::size_t local_address(std::string_view /*path*/, std::span<std::byte> into) noexcept {
    sockaddr head{};
    head.sa_family = AF_UNIX;
    std::memcpy(into.data(), &head, sizeof head);
    return sizeof head;
}

std::error_code connect_locally(int /*socket*/, const sockaddr* /*to*/, std::size_t /*size*/) noexcept {
    return std::make_error_code(std::errc::address_family_not_supported);
}

void tune(int socket, const tcp_options& how) noexcept {
    set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    if (how.keepalive.count() > 0) {
        set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
        set_option(socket, IPPROTO_TCP, tcp_keepidle, how.keepalive_seconds());
        set_option(socket, IPPROTO_TCP, tcp_keepintvl, how.probe_seconds());
        set_option(socket, IPPROTO_TCP, tcp_keepcnt, tcp_options::keepalive_probes);
    }
    if (how.user_timeout.count() > 0) set_option(socket, IPPROTO_TCP, tcp_maxrt, how.user_timeout_seconds());
}

transfer send_gathered(int socket, std::span<const std::string_view> pieces) noexcept {
    std::array<WSABUF, most_pieces> buffers;
    const auto count = static_cast<DWORD>(describe_pieces(pieces, INT_MAX, buffers, [](char* data, std::size_t size) {
        return WSABUF{.len = static_cast<ULONG>(size), .buf = data};
    }));
    DWORD sent = 0;
    if (::WSASend(handle_of(socket), buffers.data(), count, &sent, 0, nullptr, nullptr) != 0) return transfer_of(-1);
    return transfer_of(sent);
}

void allow_blocking(int /*socket*/, std::chrono::milliseconds /*slice*/) noexcept {}

bool poll(std::span<pollfd> sockets, std::chrono::milliseconds most) noexcept {
    return ::WSAPoll(sockets.data(), static_cast<ULONG>(sockets.size()), static_cast<int>(most.count())) > 0;
}

bool has_ended(int socket) noexcept {
    char next = 0;
    return !transfer_of(::recv(handle_of(socket), &next, 1, MSG_PEEK));
}

bool may_have_ended(int socket) noexcept {
    WSAPOLLFD one{.fd = handle_of(socket), .events = POLLIN, .revents = 0};
    return ::WSAPoll(&one, 1, 0) == 1;
}

void shut_down(int socket) noexcept {
    ::shutdown(handle_of(socket), SD_BOTH);
    ::CancelIoEx(reinterpret_cast<HANDLE>(handle_of(socket)), nullptr);  // fails if nothing waits
}

void shut_down_sending(int socket) noexcept {
    ::shutdown(handle_of(socket), SD_SEND);
}

void reset_connection(int socket) noexcept {
    const linger none{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(handle_of(socket), SOL_SOCKET, SO_LINGER, reinterpret_cast<const char*>(&none), sizeof none);
}

std::error_code lookup_failure(int /*code*/) noexcept {
    return {};
}

}  // namespace valkeyxx::io::system
