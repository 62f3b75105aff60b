// An encrypted connection reports as written what the peer can decrypt, also while its socket is full.
#include <gtest/gtest.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "io/tls.hpp"
#include "testing/system/socket.hpp"
#include "testing/tls/certificates.hpp"

#include <valkeyxx/tls.hpp>

namespace valkeyxx::io::tls_write_test {
namespace {

using valkeyxx::testing::certificate_authority;
using valkeyxx::testing::unique_fd;

/// A client and a server that have completed the TLS handshake. Neither ever waits.
class tls_write : public ::testing::Test {
  protected:
    void SetUp() override {
        std::array<int, 2> ends{-1, -1};
        ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()), 0);
        near_ = unique_fd{ends[0]};
        far_ = unique_fd{ends[1]};
        const int least = 1;  // the system takes its minimum, which is less than a record
        ASSERT_EQ(::setsockopt(near_.get(), SOL_SOCKET, SO_SNDBUF, &least, sizeof least), 0);

        const certificate_authority own;
        const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> serving{SSL_CTX_new(TLS_server_method()),
                                                                        &SSL_CTX_free};
        ASSERT_EQ(SSL_CTX_use_certificate_file(serving.get(), own.file().c_str(), SSL_FILETYPE_PEM), 1);
        ASSERT_EQ(SSL_CTX_use_PrivateKey_file(serving.get(), own.key_file().c_str(), SSL_FILETYPE_PEM), 1);
        server_.reset(SSL_new(serving.get()));
        ASSERT_EQ(SSL_set_fd(server_.get(), far_.get()), 1);

        ASSERT_TRUE(context_.load().has_value());
        auto begun = context_.begin(near_.get(), "localhost");
        ASSERT_TRUE(begun.has_value());
        client_ = *std::move(begun);
        bool ready = false;
        for (int turn = 0; turn < 10 && !ready; ++turn) {
            const bool client_ready = client_->shake_hands().step == tls_progress::next::done;
            ready = SSL_accept(server_.get()) == 1 && client_ready;
        }
        ASSERT_TRUE(ready);
    }

    /// Decrypts what has arrived.
    void receive() {
        std::array<char, tls_layer::longest_record> part{};
        std::size_t size = 0;
        while (SSL_read_ex(server_.get(), part.data(), part.size(), &size) == 1) received_.append(part.data(), size);
    }

    unique_fd near_;
    unique_fd far_;
    tls_context context_{tls_options{.enabled = true, .verify = tls_verify::none}};
    std::unique_ptr<SSL, decltype(&SSL_free)> server_{nullptr, &SSL_free};
    std::unique_ptr<tls_layer> client_;
    std::string received_;
};

TEST_F(tls_write, reports_what_the_peer_can_decrypt) {
    std::string text(200'000, '\0');
    for (std::size_t i = 0; i < text.size(); ++i) text[i] = static_cast<char>(i % 251);
    std::size_t written = 0;
    for (std::size_t turn = 1; written != text.size() && turn != 1000; ++turn) {
        // Each call has more to send than the last one, as if commands were added while the socket is full.
        const transfer done = client_->write(std::string_view{text}.substr(written, 8'000 * turn));
        ASSERT_FALSE(done.failure) << done.failure.message();
        written += done.bytes;
        receive();
        ASSERT_EQ(received_.size(), written) << "after call " << turn;
    }
    EXPECT_TRUE(received_ == text);
}

TEST_F(tls_write, fails_if_the_peer_has_closed_the_connection) {
    far_.reset();
    const transfer done = client_->write("*1\r\n$4\r\nPING\r\n");
    EXPECT_EQ(done.bytes, 0U);
    EXPECT_TRUE(done.failure == std::errc::broken_pipe) << done.failure.message();
}

}  // namespace
}  // namespace valkeyxx::io::tls_write_test
