#include "io/stream.hpp"

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include <boost/asio/ip/tcp.hpp>

#include "base/unix_socket.hpp"

namespace valkeyxx::io {
namespace {

// If it fails, `fd` is closed.
template <class Socket>
std::error_code hand_to_asio(Socket& socket, const boost::asio::generic::stream_protocol& of, int fd) {
    boost::system::error_code failure;
    try {
        socket.assign(of, static_cast<typename Socket::native_handle_type>(fd), failure);
    } catch (const std::bad_alloc&) {
        system::close_socket(fd);
        throw;
    }
    if (failure) system::close_socket(fd);
    return failure;
}

// Once Asio has waited for a socket to be writable, as for connecting, each wait for data wakes the loop in vain. A new
// registration ends that. It only fails if the kernel has no room for it.
template <class Socket>
void register_again(Socket& socket) {
    if constexpr (system::registers_sockets_again) {
        boost::system::error_code ignored;  // none of these calls fails on an open socket
        const auto of = socket.local_endpoint(ignored).protocol();
        if (hand_to_asio(socket, of, socket.release(ignored))) throw std::bad_alloc{};
    }
}

boost::asio::ip::tcp::endpoint as_tcp(const address& of) noexcept {
    boost::asio::ip::tcp::endpoint same;
    std::memcpy(same.data(), of.data(), std::min(of.size(), same.capacity()));
    return same;
}

}  // namespace

std::string stream::numeric_host(const address& of) {
    return as_tcp(of).address().to_string();
}

std::optional<stream::address> stream::address_of(const endpoint& at) {
    if (at.is_unix_socket()) {
        if (!base::problem_of_socket_path(at.host).empty()) return std::nullopt;
        sockaddr_storage local{};
        const std::size_t size = system::local_address(at.host, std::as_writable_bytes(std::span{&local, 1}));
        return address{reinterpret_cast<const sockaddr*>(&local), size};
    }
    boost::system::error_code none;
    const auto numeric = boost::asio::ip::make_address(at.host, none);
    if (none) return std::nullopt;
    return to_address(boost::asio::ip::tcp::endpoint{numeric, at.port});
}

std::string stream::numeric_bytes(const std::string& host) {
    boost::system::error_code not_numeric;
    const auto numeric = boost::asio::ip::make_address(host, not_numeric);
    const auto text = [](const auto& bytes) { return std::string{bytes.begin(), bytes.end()}; };
    if (not_numeric) return {};
    return numeric.is_v4() ? text(numeric.to_v4().to_bytes()) : text(numeric.to_v6().to_bytes());
}

void stream::resolve(const endpoint& at, std::function<void(std::error_code, std::vector<address>)> done) {
    lookup_ = lookup::start(socket_.get_executor().context(), at, std::move(done));
}

// Asio would open a socket that other programs inherit.
std::error_code stream::open(const protocol& of) {
    const int made = system::open_socket(of.family());
    return made == -1 ? system::last_socket_error() : hand_to_asio(socket_, of, made);
}

void stream::fail_later(std::function<void(std::error_code)> done, std::error_code why) {
    boost::asio::post(socket_.get_executor(), [done = std::move(done), why] { done(why); });
}

// asio::async_connect() is not used because it goes through a list of addresses by itself: between two of them it would
// use the socket while another thread may close it after a timeout.
void stream::connect(const address& to, std::function<void(std::error_code)> done) {
    tls_.reset();
    fd_ = -1;
    boost::system::error_code ignored;  // of an attempt that has failed
    socket_.close(ignored);
    const protocol::endpoint peer{to.data(), to.size()};
    if (const auto failure = open(peer.protocol())) {
        fail_later(std::move(done), failure);
        return;
    }
    if (peer.protocol().family() == AF_UNIX) {
        connect_locally(to, std::move(done));
        return;
    }
    socket_.async_connect(peer, [done = std::move(done)](boost::system::error_code ec) { done(ec); });
}

// A Unix socket connects at once or fails. Asio would take EAGAIN (the server's queue is full) for a connection in
// progress.
void stream::connect_locally(const address& to, std::function<void(std::error_code)> done) {
    if (const auto failure = system::connect_locally(static_cast<int>(socket_.native_handle()), to.data(), to.size())) {
        fail_later(std::move(done), failure);
        return;
    }
    socket_.async_wait(boost::asio::socket_base::wait_write,
                       [done = std::move(done)](boost::system::error_code ec) { done(ec); });
}

void stream::connected(const tcp_options& how) {
    register_again(socket_);
    boost::system::error_code ignored;           // it does not fail on an open socket
    socket_.native_non_blocking(true, ignored);  // or Asio's first wait would undo allow_blocking()
    fd_ = static_cast<int>(socket_.native_handle());
    system::tune(fd_, how);
}

result<void> stream::encrypt(tls_context& with, const endpoint& node) {
    auto begun = with.begin(fd_, node, std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()));
    if (!begun) return begun.error();
    tls_ = *std::move(begun);
    return {};
}

bool stream::allow_blocking(std::chrono::milliseconds slice) {
    slice_ = slice;
    system::allow_blocking(fd_, slice);
    return true;
}

transfer stream::read(std::span<char> into) noexcept {
    if (tls_) return tls_->read(into);
    return system::receive(fd_, into);
}

transfer stream::write_gathered(std::span<const std::string_view> pieces) const noexcept {
    return system::send_gathered(fd_, pieces);
}

std::string stream::own_address() const {
    boost::system::error_code failure;
    const auto own = socket_.local_endpoint(failure);
    if (failure || own.protocol().family() == AF_UNIX) return {};
    const std::string host = numeric_host(to_address(own));
    const std::string port = std::to_string(as_tcp(to_address(own)).port());
    return own.protocol().family() == AF_INET6 ? '[' + host + "]:" + port : host + ':' + port;
}

void stream::end_sending() noexcept {
    if (tls_) tls_->end_sending();
    system::shut_down_sending(fd_);
}

void stream::interrupt() noexcept {
    if (fd_ != -1) system::shut_down(fd_);
}

void stream::close() noexcept {
    if (const auto asked = std::exchange(lookup_, nullptr)) asked->cancel();
    tls_.reset();
    // close() alone does not end the connection while a forked child holds a copy of the socket. Data that was written
    // is still sent, and unread data is not needed any more.
    if (fd_ != -1) system::shut_down(fd_);
    boost::system::error_code ignored;  // the descriptor is closed in any case
    socket_.close(ignored);
    fd_ = -1;
}

}  // namespace valkeyxx::io
