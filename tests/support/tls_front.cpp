#include "support/tls_front.hpp"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "testing/system/network.hpp"

namespace valkeyxx::testing {
namespace {

int staple(SSL* connection, void* response) {
    const auto& bytes = *static_cast<const std::string*>(response);
    if (bytes.empty()) return SSL_TLSEXT_ERR_NOACK;
    void* const copy = OPENSSL_malloc(bytes.size());  // which OpenSSL frees
    std::memcpy(copy, bytes.data(), bytes.size());
    SSL_set_tlsext_status_ocsp_resp(connection, copy, static_cast<long>(bytes.size()));
    return SSL_TLSEXT_ERR_OK;
}

std::shared_ptr<SSL_CTX> make_context(const certificate_files& own, std::string& response, bool old_version) {
    std::shared_ptr<SSL_CTX> c{SSL_CTX_new(TLS_server_method()), &SSL_CTX_free};
    const bool good = c && SSL_CTX_use_certificate_chain_file(c.get(), own.certificate.c_str()) == 1 &&
                      SSL_CTX_use_PrivateKey_file(c.get(), own.key.c_str(), SSL_FILETYPE_PEM) == 1;
    if (!good) throw std::runtime_error{"cannot use the certificate " + own.certificate};
    if (old_version) SSL_CTX_set_max_proto_version(c.get(), TLS1_2_VERSION);
    SSL_CTX_set_tlsext_status_cb(c.get(), staple);
    SSL_CTX_set_tlsext_status_arg(c.get(), &response);
    return c;
}

bool send_all(int fd, const char* bytes, std::size_t size) {
    while (size != 0) {
        const auto n = ::send(fd, bytes, size, MSG_NOSIGNAL);
        if (n <= 0) return false;
        bytes += n;
        size -= static_cast<std::size_t>(n);
    }
    return true;
}

// With a limit, so that nobody waits for a peer that says nothing.
void make_blocking(const unique_fd& fd) {
    const timeval limit{.tv_sec = 5, .tv_usec = 0};
    ::setsockopt(fd.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    ::fcntl(fd.get(), F_SETFL, 0);
}

}  // namespace

tls_front::tls_front(std::uint16_t behind, const certificate_files& own, std::string response, bool old_version)
    : behind_{behind},
      staple_{std::move(response)},
      context_{make_context(own, staple_, old_version)},
      port_{next_port()},
      listener_{listen_on("127.0.0.1", port_)},
      stop_{::eventfd(0, EFD_CLOEXEC)},
      thread_{[this] { accept_all(); }} {}

tls_front::~tls_front() {
    const std::uint64_t one = 1;
    [[maybe_unused]] const auto written = ::write(stop_.get(), &one, sizeof one);
    thread_.join();
    for (std::thread& t : served_) t.join();
}

void tls_front::accept_all() {
    for (;;) {
        std::array<pollfd, 2> all{{{listener_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
        ::poll(all.data(), all.size(), -1);
        if (all[1].revents != 0) return;
        while (unique_fd client = accept_from(listener_)) {
            make_blocking(client);
            served_.emplace_back([this, fd = std::move(client)] { serve(fd.get()); });
        }
    }
}

// Until one side ends it, or we are destroyed.
void tls_front::serve(int client) const {
    // OpenSSL writes to the socket without MSG_NOSIGNAL, and the client may have closed it.
    sigset_t pipe{};
    sigemptyset(&pipe);
    sigaddset(&pipe, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &pipe, nullptr);
    const std::unique_ptr<SSL, decltype(&SSL_free)> tls{SSL_new(context_.get()), &SSL_free};
    SSL_set_fd(tls.get(), client);
    if (SSL_accept(tls.get()) != 1) return;
    const unique_fd server = start_connect("127.0.0.1", behind_);
    make_blocking(server);
    std::array<char, 16'384> part{};
    for (;;) {
        std::array<pollfd, 3> all{{{client, POLLIN, 0}, {server.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
        if (SSL_pending(tls.get()) == 0) ::poll(all.data(), all.size(), -1);
        if (all[2].revents != 0) return;
        if (SSL_pending(tls.get()) != 0 || all[0].revents != 0) {
            const int n = SSL_read(tls.get(), part.data(), static_cast<int>(part.size()));
            if (n <= 0 || !send_all(server.get(), part.data(), static_cast<std::size_t>(n))) return;
        }
        if (all[1].revents != 0) {
            const auto n = ::recv(server.get(), part.data(), part.size(), 0);
            if (n <= 0 || SSL_write(tls.get(), part.data(), static_cast<int>(n)) <= 0) return;
        }
    }
}

}  // namespace valkeyxx::testing
