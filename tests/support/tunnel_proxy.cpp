#include "support/tunnel_proxy.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "testing/system/network.hpp"

namespace valkeyxx::testing {
namespace {

// The client has closed the connection, or the proxy is being destroyed.
struct hung_up : std::runtime_error {
    hung_up() : std::runtime_error{"hung up"} {}
};

void send_whole(int fd, const std::string& bytes) {
    for (std::size_t sent = 0; sent != bytes.size();) {
        const auto n = ::send(fd, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
        if (n <= 0) throw hung_up{};
        sent += static_cast<std::size_t>(n);
    }
}

std::string receive(int fd, std::size_t size) {
    std::string bytes(size, '\0');
    if (size != 0 && ::recv(fd, bytes.data(), size, MSG_WAITALL) != static_cast<ssize_t>(size)) throw hung_up{};
    return bytes;
}

std::size_t receive_size(int fd) {
    return static_cast<unsigned char>(receive(fd, 1)[0]);
}

std::string receive_headers(int fd) {
    std::string all;
    while (!all.ends_with("\r\n\r\n")) all += receive(fd, 1);
    return all;
}

std::string numeric(int family, const std::string& bytes) {
    std::array<char, INET6_ADDRSTRLEN> text{};
    ::inet_ntop(family, bytes.data(), text.data(), text.size());
    return text.data();
}

std::string basic(const std::string& secret) {
    constexpr auto* digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string out;
    unsigned bits = 0;
    int count = 0;
    for (const char c : secret) {
        bits = bits << 8U | static_cast<unsigned char>(c);
        for (count += 8; count >= 6; count -= 6) out += digits[bits >> (count - 6) & 63U];
    }
    if (count != 0) out += digits[bits << (6 - count) & 63U];
    while (out.size() % 4 != 0) out += '=';
    return out;
}

}  // namespace

tunnel_proxy::tunnel_proxy(options how)
    : how_{std::move(how)},
      port_{next_port()},
      listener_{listen_on("127.0.0.1", port_)},
      stop_{::eventfd(0, EFD_CLOEXEC)},
      thread_{[this] { accept_all(); }} {}

tunnel_proxy::~tunnel_proxy() {
    const std::uint64_t one = 1;
    [[maybe_unused]] const auto written = ::write(stop_.get(), &one, sizeof one);
    thread_.join();
    for (std::thread& t : served_) t.join();
}

std::string tunnel_proxy::url() const {
    const std::string user = how_.username.empty() ? "" : how_.username + ":" + how_.password + "@";
    return (how_.speaks == kind::socks5 ? "socks5://" : "http://") + user + "127.0.0.1:" + std::to_string(port_);
}

std::map<std::string, int> tunnel_proxy::asked() {
    const std::lock_guard lock{mutex_};
    return asked_;
}

void tunnel_proxy::accept_all() {
    for (;;) {
        std::array<pollfd, 2> all{{{listener_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
        ::poll(all.data(), all.size(), -1);
        if (all[1].revents != 0) return;
        while (unique_fd client = accept_from(listener_)) {
            ::fcntl(client.get(), F_SETFL, 0);
            served_.emplace_back([this, fd = std::move(client)]() mutable {
                serve(fd.get());
                close_gently(fd);
            });
        }
    }
}

void tunnel_proxy::serve(int client) {
    // Clients that say too little must not keep the destructor waiting.
    const timeval limit{.tv_sec = 5, .tv_usec = 0};
    ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    try {
        if (how_.behaves == mood::silent) {
            std::array<pollfd, 2> all{{{client, POLLRDHUP, 0}, {stop_.get(), POLLIN, 0}}};
            ::poll(all.data(), all.size(), -1);
            return;
        }
        if (how_.behaves == mood::closing) {
            receive(client, 1);
            return;
        }
        const bool socks = how_.speaks == kind::socks5;
        const std::string target = socks ? target_by_socks(client) : target_by_http(client);
        if (target.empty()) return;
        if (target == how_.slow) std::this_thread::sleep_for(std::chrono::milliseconds{1500});  // what a test is about
        const unique_fd server = connect_to(target);
        if (!server) {
            send_whole(client, socks ? std::string{5, 5, 0, 1, 0, 0, 0, 0, 0, 0}
                                     : "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n");
            return;
        }
        send_whole(client, socks ? std::string{5, 0, 0, 1, 127, 0, 0, 1, 0, 0}
                                 : "HTTP/1.1 200 Connection established\r\nVia: a test\r\n\r\n");
        relay(client, server.get());
    } catch (const hung_up&) {  // the test is about that, or over
    }
}

// Returns "host:port"; empty if the client was refused.
std::string tunnel_proxy::target_by_socks(int client) const {
    if (receive(client, 1)[0] != 5) return {};
    const std::string methods = receive(client, receive_size(client));
    const char wanted = how_.username.empty() ? 0 : 2;
    if (methods.find(wanted) == std::string::npos) {
        send_whole(client, {5, '\xFF'});
        return {};
    }
    send_whole(client, {5, wanted});
    if (wanted != 0) {
        receive(client, 1);
        const std::string username = receive(client, receive_size(client));
        const std::string password = receive(client, receive_size(client));
        const bool right = username == how_.username && password == how_.password;
        send_whole(client, {1, static_cast<char>(right ? 0 : 1)});
        if (!right) return {};
    }
    const std::string request = receive(client, 4);
    const std::string host = request[3] == 1   ? numeric(AF_INET, receive(client, 4))
                             : request[3] == 4 ? numeric(AF_INET6, receive(client, 16))
                                               : receive(client, receive_size(client));
    const std::size_t high = receive_size(client);
    return host + ":" + std::to_string(high << 8U | receive_size(client));
}

std::string tunnel_proxy::target_by_http(int client) const {
    const std::string headers = receive_headers(client);
    if (!headers.starts_with("CONNECT ")) return {};
    const std::string right = "\r\nProxy-Authorization: Basic " + basic(how_.username + ":" + how_.password) + "\r\n";
    if (!how_.username.empty() && headers.find(right) == std::string::npos) {
        send_whole(client, "HTTP/1.1 407 Proxy Authentication Required\r\nProxy-Authenticate: Basic\r\n\r\n");
        return {};
    }
    return headers.substr(8, headers.find(' ', 8) - 8);
}

// Empty if there is no such server.
unique_fd tunnel_proxy::connect_to(const std::string& target) {
    {
        const std::lock_guard lock{mutex_};
        ++asked_[target];
    }
    const auto colon = target.rfind(':');
    const std::string host = target.substr(0, colon);
    if (host != "127.0.0.1" && !how_.hosts.contains(host)) return {};
    unique_fd server = start_connect("127.0.0.1", static_cast<std::uint16_t>(std::stoi(target.substr(colon + 1))));
    pollfd one{server.get(), POLLOUT, 0};
    ::poll(&one, 1, 5000);
    int failure = 0;
    socklen_t size = sizeof failure;
    ::getsockopt(server.get(), SOL_SOCKET, SO_ERROR, &failure, &size);
    if (failure != 0) return {};
    ::fcntl(server.get(), F_SETFL, 0);
    return server;
}

// Until one side ends it, or this is destroyed.
void tunnel_proxy::relay(int client, int server) const {
    std::string part(16'384, '\0');
    for (;;) {
        std::array<pollfd, 3> all{{{client, POLLIN, 0}, {server, POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
        ::poll(all.data(), all.size(), -1);
        if (all[2].revents != 0) return;
        for (const auto& [from, to] : {std::pair{0U, server}, std::pair{1U, client}}) {
            if (all.at(from).revents == 0) continue;
            const auto n = ::recv(all.at(from).fd, part.data(), part.size(), 0);
            if (n <= 0) return;
            send_whole(to, part.substr(0, static_cast<std::size_t>(n)));
        }
    }
}

}  // namespace valkeyxx::testing
