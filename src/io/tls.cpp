#include "io/tls.hpp"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <cerrno>

#include "base/immortal.hpp"
#include "io/tls_certificates.hpp"
#include "io/tls_ocsp.hpp"

namespace valkeyxx::io {
namespace {

// --- the socket, as OpenSSL sees it ----------------------------------------------------------------------------------
// With OpenSSL's own BIO for sockets, a write to a closed connection would kill the process with SIGPIPE.

int fd_of(BIO* b) noexcept {
    return *static_cast<const int*>(BIO_get_data(b));
}

bool try_later() noexcept {
    return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR;
}

int socket_write(BIO* b, const char* bytes, std::size_t size, std::size_t* moved) {
    BIO_clear_retry_flags(b);
    const ssize_t n = ::send(fd_of(b), bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (n < 0) {
        if (try_later()) BIO_set_retry_write(b);
        return -1;  // versions 3.2 and later of OpenSSL can take 0 for success
    }
    *moved = static_cast<std::size_t>(n);
    return 1;
}

int socket_read(BIO* b, char* into, std::size_t size, std::size_t* moved) {
    BIO_clear_retry_flags(b);
    errno = 0;
    const ssize_t n = ::recv(fd_of(b), into, size, MSG_DONTWAIT);
    if (n <= 0) {
        if (n < 0 && try_later()) BIO_set_retry_read(b);
        if (n == 0) errno = ECONNRESET;
        return 0;
    }
    *moved = static_cast<std::size_t>(n);
    return 1;
}

long socket_control(BIO* /*b*/, int what, long /*number*/, void* /*pointer*/) {
    return what == BIO_CTRL_FLUSH ? 1 : 0;  // nothing is buffered
}

const BIO_METHOD* socket_method() {
    static const auto made = [] {
        BIO_METHOD* m = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
        if (m == nullptr) throw std::bad_alloc{};
        BIO_meth_set_write_ex(m, socket_write);
        BIO_meth_set_read_ex(m, socket_read);
        BIO_meth_set_ctrl(m, socket_control);
        return m;
    }();
    return made;
}

// --- errors ----------------------------------------------------------------------------------------------------------

class tls_category final : public std::error_category {
  public:
    [[nodiscard]] const char* name() const noexcept override { return "TLS"; }
    [[nodiscard]] std::string message(int code) const override {
        const char* const reason = ERR_reason_error_string(static_cast<unsigned>(code));
        return "TLS: " + std::string{reason != nullptr ? reason : "error " + std::to_string(code)};
    }
};

const tls_category& category() {
    static const base::immortal<tls_category> c;
    return *c;
}

bool is_address(const std::string& host) {
    unsigned char binary[sizeof(in6_addr)];
    return ::inet_pton(AF_INET, host.c_str(), binary) == 1 || ::inet_pton(AF_INET6, host.c_str(), binary) == 1;
}

// What to do if the certificate is for another name or address than `wanted`.
std::string advice_on_name(const std::string& wanted, bool is_server_name) {
    return ": it is not for \"" + wanted + "\"; " +
           (is_server_name ? "correct that name" : "if the server is the right one, set the certificate's name") +
           " (server_name, in a URL tls_server_name)";
}

}  // namespace

// --- one connection --------------------------------------------------------------------------------------------------

void tls_layer::deleter::operator()(ssl_st* s) const noexcept {
    SSL_free(s);
}

transfer tls_layer::outcome(int code, int kept_errno) noexcept {
    switch (code) {
        case SSL_ERROR_WANT_READ:
        case SSL_ERROR_WANT_WRITE:
            return {};
        case SSL_ERROR_ZERO_RETURN:
            broken_ = true;
            return {.bytes = 0, .failure = std::make_error_code(std::errc::connection_reset)};
        case SSL_ERROR_SYSCALL:
            broken_ = true;
            return {.bytes = 0,
                    .failure = kept_errno != 0 ? std::error_code{kept_errno, std::system_category()}
                                               : std::make_error_code(std::errc::connection_reset)};
        default:
            broken_ = true;
            return {.bytes = 0, .failure = std::error_code{static_cast<int>(ERR_peek_last_error()), category()}};
    }
}

// Reads until nothing is left: data that OpenSSL has already taken from the socket does not make the socket readable.
transfer tls_layer::read(std::span<char> into) noexcept {
    filled_ = false;
    std::size_t got = 0;
    while (got < into.size()) {
        ERR_clear_error();
        errno = 0;
        std::size_t more = 0;
        const int ok = SSL_read_ex(session_.get(), into.data() + got, into.size() - got, &more);
        if (ok == 1) {
            got += more;
            continue;
        }
        const int kept_errno = errno;
        const transfer end = outcome(SSL_get_error(session_.get(), ok), kept_errno);
        if (got == 0) return end;
        filled_ = !end;  // the next read() reports the error
        return {.bytes = got, .failure = {}};
    }
    filled_ = true;
    return {.bytes = got, .failure = {}};
}

// OpenSSL gets one record at a time, and the same one until it is sent. If it had more, it could complete a record,
// fail to send the next one, and report that nothing was written, although the peer can decrypt the first.
transfer tls_layer::write(std::string_view bytes) noexcept {
    bytes = bytes.substr(0, pending_ != 0 ? pending_ : longest_record);
    ERR_clear_error();
    errno = 0;
    std::size_t moved = 0;
    const int ok = SSL_write_ex(session_.get(), bytes.data(), bytes.size(), &moved);
    pending_ = ok == 1 ? 0 : bytes.size();
    if (ok == 1) return {.bytes = moved, .failure = {}};
    const int kept_errno = errno;
    return outcome(SSL_get_error(session_.get(), ok), kept_errno);
}

tls_progress tls_layer::shake_hands() {
    ERR_clear_error();
    errno = 0;
    const int ok = SSL_connect(session_.get());
    if (ok == 1) {
        ready_ = true;
        return {.step = tls_progress::next::done};
    }
    const int kept_errno = errno;
    switch (SSL_get_error(session_.get(), ok)) {
        case SSL_ERROR_WANT_READ:
            return {.step = tls_progress::next::readable};
        case SSL_ERROR_WANT_WRITE:
            return {.step = tls_progress::next::writable};
        case SSL_ERROR_SYSCALL:
            broken_ = true;
            return {.problem = kept_errno == 0 || kept_errno == ECONNRESET
                                   ? "closed by the server, which may not speak TLS"
                                   : std::system_category().message(kept_errno)};
        default:
            broken_ = true;
            break;
    }
    if (!staple_problem_.empty()) {
        ERR_clear_error();
        return {.problem = staple_problem_};
    }
    const bool asked = (static_cast<unsigned>(SSL_get_verify_mode(session_.get())) & SSL_VERIFY_PEER) != 0;
    if (const auto verdict = SSL_get_verify_result(session_.get()); asked && verdict != X509_V_OK) {
        ERR_clear_error();
        const bool misnamed = verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH;
        return {.problem = std::string{"the server's certificate is refused: "} +
                           X509_verify_cert_error_string(verdict) +
                           (misnamed ? advice_on_name(name_, has_server_name_) : "")};
    }
    return {.problem = last_reason()};
}

tls_layer::~tls_layer() {
    if (!ready_ || broken_) return;
    ERR_clear_error();
    static_cast<void>(SSL_shutdown(session_.get()));  // the connection ends in any case
    ERR_clear_error();
}

// --- all connections -------------------------------------------------------------------------------------------------

std::vector<tls_context::file_state> tls_context::look_at_files() const {
    std::vector<file_state> files;
    // A directory changes when a file is added or removed. Certificates in it are replaced under other names.
    for (const auto* path :
         {&options_.ca_file, &options_.ca_directory, &options_.certificate_file, &options_.private_key_file}) {
        if (path->empty()) continue;
        file_state f{*path};
        struct stat s {};
        if (::stat(path->c_str(), &s) == 0) {
            f.changed = s.st_ctim;
            f.number = s.st_ino;
            f.size = s.st_size;
        }
        files.push_back(std::move(f));
    }
    return files;
}

result<std::shared_ptr<ssl_ctx_st>> tls_context::make() const {
    ERR_clear_error();
    std::shared_ptr<SSL_CTX> c{SSL_CTX_new(TLS_client_method()), &SSL_CTX_free};
    if (!c) return bad_tls("TLS cannot be used: " + last_reason());
    const int least = options_.min_version == tls_version::v1_3 ? TLS1_3_VERSION : TLS1_2_VERSION;
    if (SSL_CTX_set_min_proto_version(c.get(), least) != 1) return bad_tls("min_version: " + last_reason());
    if (!options_.ciphers.empty() && SSL_CTX_set_cipher_list(c.get(), options_.ciphers.c_str()) != 1) {
        return bad_tls("ciphers \"" + options_.ciphers + "\": " + last_reason());
    }
    if (!options_.cipher_suites.empty() && SSL_CTX_set_ciphersuites(c.get(), options_.cipher_suites.c_str()) != 1) {
        return bad_tls("cipher_suites \"" + options_.cipher_suites + "\": " + last_reason());
    }
    // Replies show where they end, so a truncated one is noticed without close_notify, which not all peers send.
    SSL_CTX_set_options(c.get(), SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
    // A repeated write comes from a buffer that may have moved and grown.
    SSL_CTX_set_mode(c.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_read_ahead(c.get(), 1);
    SSL_CTX_set_verify(c.get(), options_.verify == tls_verify::none ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
    if (options_.verify == tls_verify::none && options_.ocsp != tls_ocsp::off) {
        return bad_tls("ocsp: a response cannot be checked without verifying the server's certificate (verify)");
    }
    ask_for_staple(c.get(), options_.ocsp);
    if (options_.verify != tls_verify::none) {
        if (const auto trusted = trust(c.get(), options_); !trusted) return trusted.error();
    }
    if (const auto known = identify(c.get(), options_); !known) return known.error();
    return c;
}

result<void> tls_context::load() {
    const std::lock_guard lock{mutex_};
    auto files = look_at_files();
    auto made = make();
    if (!made) return made.error();
    context_ = *std::move(made);
    files_ = std::move(files);
    return {};
}

std::optional<error> tls_context::take_problem() {
    const std::lock_guard lock{mutex_};
    return std::exchange(problem_, std::nullopt);
}

result<std::unique_ptr<tls_layer>> tls_context::begin(int fd, const std::string& host) {
    const std::lock_guard lock{mutex_};
    if (auto files = look_at_files(); files != files_) {
        // Certificate and key may be replaced one after the other. The old pair stays in use until both are new.
        if (auto renewed = make()) {
            context_ = *std::move(renewed);
            files_ = std::move(files);
            bad_.clear();
            bad_reason_.clear();
        } else if (files != bad_ || renewed.error().text() != bad_reason_) {
            bad_ = std::move(files);
            bad_reason_ = renewed.error().text();
            problem_ = renewed.error();
        }
    }
    ERR_clear_error();
    std::unique_ptr<SSL, tls_layer::deleter> session{SSL_new(context_.get())};
    BIO* const link = session ? BIO_new(socket_method()) : nullptr;
    if (link == nullptr) return error{errc::cannot_connect, "cannot start TLS: " + last_reason()};
    BIO_set_init(link, 1);
    SSL_set_bio(session.get(), link, link);

    std::string name = options_.server_name.empty() ? host : options_.server_name;
    // For a resolver, a final dot marks a complete name. Certificates and SNI have the name without it.
    if (name.size() > 1 && name.ends_with('.')) name.pop_back();
    const bool numeric = is_address(name);
    bool named = numeric || SSL_set_tlsext_host_name(session.get(), name.c_str()) == 1;
    if (options_.verify == tls_verify::full) {
        SSL_set_hostflags(session.get(), X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);  // RFC 9525, section 6.3
        named = named && (numeric ? X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session.get()), name.c_str()) == 1
                                  : SSL_set1_host(session.get(), name.c_str()) == 1);
    }
    if (!named) return error{errc::cannot_connect, "\"" + name + "\" is not a valid server name: " + last_reason()};
    std::unique_ptr<tls_layer> layer{new tls_layer{context_, session.release(), fd}};
    layer->name_ = std::move(name);
    layer->has_server_name_ = !options_.server_name.empty();
    BIO_set_data(link, &layer->fd_);
    set_staple_problem(layer->session_.get(), layer->staple_problem_);
    return layer;
}

}  // namespace valkeyxx::io
