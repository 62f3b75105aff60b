#include "io/tls/certificates.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <limits>
#include <memory>
#include <new>
#include <system_error>
#include <utility>

#include "io/tls/pem.hpp"

namespace valkeyxx::io {

std::string last_reason() {
    const auto code = ERR_peek_last_error();
    ERR_clear_error();
    if (code == 0) return "unknown reason";
    const char* const reason = ERR_reason_error_string(code);
    return reason != nullptr ? reason : "error " + std::to_string(code);
}

std::filesystem::path path_of(const std::string& utf8) {
    return std::u8string{utf8.begin(), utf8.end()};
}

error bad_tls(const std::string& what) {
    return {errc::invalid_argument, "config::tls: " + what};
}

namespace {

// The authorities of Debian have about 200 KiB. A command that decrypts a key may ask for a passphrase first.
constexpr secret_limits of_pem_file{.most_kib = std::size_t{16} * 1024, .for_writer = longest_wait_for_pipe};

template <auto Free>
struct freed_by {
    template <class T>
    void operator()(T* p) const noexcept {
        static_cast<void>(Free(p));  // the result does not matter: files are only read
    }
};
using bio = std::unique_ptr<BIO, freed_by<BIO_free>>;
using certificate = std::unique_ptr<X509, freed_by<X509_free>>;
using key = std::unique_ptr<EVP_PKEY, freed_by<EVP_PKEY_free>>;

bio text(const std::string& pem) {
    if (pem.size() > std::numeric_limits<int>::max()) throw std::bad_alloc{};
    bio b{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
    if (!b) throw std::bad_alloc{};
    return b;
}

// Passes the password of the options. Otherwise OpenSSL would ask for it on the terminal. `of`: the options.
int password(char* into, int size, int /*writing*/, void* of) {
    const auto& known = static_cast<const tls_options*>(of)->private_key_password;
    if (known.empty() || size < 0 || known.size() > static_cast<std::size_t>(size)) return -1;
    return static_cast<int>(known.copy(into, known.size()));
}

void* for_password(const tls_options& o) {
    return const_cast<tls_options*>(&o);  // OpenSSL takes no pointer to const; password() only reads
}

// Also one with BEGIN TRUSTED CERTIFICATE.
certificate next_certificate(BIO* from) {
    return certificate{PEM_read_bio_X509_AUX(from, nullptr, nullptr, nullptr)};
}

// Call this after the first certificate, when next_certificate() has returned null: there are no more, or the next one
// cannot be read. OpenSSL makes the same difference for files.
result<void> all_were_read(const std::string& option) {
    const auto code = ERR_peek_last_error();
    const bool no_more = ERR_GET_LIB(code) == ERR_LIB_PEM && ERR_GET_REASON(code) == PEM_R_NO_START_LINE;
    const auto reason = last_reason();
    if (no_more) return {};
    return bad_tls(option + ": a certificate after the first one cannot be read: " + reason);
}

// The PEM that the options give as a file or as text.
struct pem_source {
    std::string pem;
    std::string name;       // for errors
    std::string when_none;  // how the error begins if it has nothing of the wanted kind
};

// @param what  "certificate", for example
result<pem_source> from_file(const std::string& option, const std::string& path, const std::string& what,
                             reading when) {
    pem_source source{.pem = {}, .name = named_file(option, path), .when_none = {}};
    source.when_none = "no " + what + " can be read from " + source.name + ": ";
    auto bytes = read_secret_file(path, of_pem_file, when);
    if (!bytes) return bad_tls(source.when_none + bytes.error().text());
    source.pem = *std::move(bytes);
    return source;
}

// Why OpenSSL has just found no certificate in the text.
std::string why_none(const std::string& pem) {
    const auto of_openssl = last_reason();
    const auto why = why_not_pem(pem, "CERTIFICATE");
    return why.empty() ? of_openssl : why;
}

result<void> add_authorities(SSL_CTX* c, const pem_source& source) {
    const bio from = text(source.pem);
    int found = 0;
    while (const certificate each = next_certificate(from.get())) {
        if (X509_STORE_add_cert(SSL_CTX_get_cert_store(c), each.get()) != 1)
            return bad_tls(source.name + ": " + last_reason());
        ++found;
    }
    return found == 0 ? bad_tls(source.when_none + why_none(source.pem)) : all_were_read(source.name);
}

result<void> add_directory(SSL_CTX* c, const tls_options& o) {
    const std::string name = named_file("ca_directory", o.ca_directory);
    // OpenSSL would read the directory only after a server has sent its certificate, and would not say what is wrong.
    const bool alone = o.ca_file.empty() && o.ca_certificates.empty();
    std::error_code why;
    if (alone && !std::filesystem::is_directory(path_of(o.ca_directory), why))
        return bad_tls(name + " cannot be used: " + (why ? why.message() : "it is not a directory"));
    if (SSL_CTX_load_verify_dir(c, o.ca_directory.c_str()) != 1)
        return bad_tls(name + " cannot be used: " + last_reason());
    return {};
}

}  // namespace

result<void> trust(SSL_CTX* c, const tls_options& o, reading when) {
    // A chain may end at any trusted certificate, not only at a root. The flag is not set on the store: OpenSSL also
    // completes the client's own chain from there, and would stop at its first intermediate authority.
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(c), X509_V_FLAG_PARTIAL_CHAIN);
    if (!o.ca_file.empty()) {
        const auto source = from_file("ca_file", o.ca_file, "certificates", when);
        if (!source) return source.error();
        if (auto added = add_authorities(c, *source); !added) return added;
    }
    if (!o.ca_directory.empty()) {
        if (auto added = add_directory(c, o); !added) return added;
    }
    if (o.ca_certificates.empty()) return {};
    return add_authorities(c, {o.ca_certificates, "ca_certificates", "ca_certificates has no certificate in PEM: "});
}

namespace {

result<void> use_certificate(SSL_CTX* c, const tls_options& o, reading when) {
    const auto source = o.certificate_file.empty()
                            ? pem_source{o.certificate, "certificate", "certificate is not in PEM: "}
                            : from_file("certificate_file", o.certificate_file, "certificate", when);
    if (!source) return source.error();
    const bio from = text(source->pem);
    const certificate own = next_certificate(from.get());
    if (!own) return bad_tls(source->when_none + why_none(source->pem));
    if (SSL_CTX_use_certificate(c, own.get()) != 1) return bad_tls(source->name + ": " + last_reason());
    while (const certificate between = next_certificate(from.get())) {
        if (SSL_CTX_add1_chain_cert(c, between.get()) != 1) return bad_tls(source->name + ": " + last_reason());
    }
    return all_were_read(source->name);
}

// Why the key cannot be read.
std::string why_no_key(const std::string& pem, const tls_options& o) {
    auto of_openssl = last_reason();
    if (auto why = why_not_pem(pem, "PRIVATE KEY"); !why.empty()) return why;
    if (!is_encrypted(pem)) return of_openssl;
    return o.private_key_password.empty()
               ? "it is encrypted, and no password is given (private_key_password, in a URL tls_key_password)"
               : "it is encrypted, and the given password is wrong (private_key_password, in a URL "
                 "tls_key_password)";
}

// The error never shows the key.
result<void> use_key(SSL_CTX* c, const tls_options& o, reading when) {
    const auto source = o.private_key_file.empty()
                            ? pem_source{o.private_key, "private_key", "no key can be read from private_key: "}
                            : from_file("private_key_file", o.private_key_file, "key", when);
    if (!source) return source.error();
    const bio from = text(source->pem);
    const key own{PEM_read_bio_PrivateKey(from.get(), nullptr, password, for_password(o))};
    if (!own) return bad_tls(source->when_none + why_no_key(source->pem, o));
    if (SSL_CTX_use_PrivateKey(c, own.get()) != 1) {
        return bad_tls("the key in " + source->name + " does not match the certificate: " + last_reason());
    }
    return {};
}

}  // namespace

result<void> identify(SSL_CTX* c, const tls_options& o, reading when) {
    SSL_CTX_set_default_passwd_cb(c, password);
    SSL_CTX_set_default_passwd_cb_userdata(c, for_password(o));
    const bool has_certificate = !o.certificate_file.empty() || !o.certificate.empty();
    const bool has_key = !o.private_key_file.empty() || !o.private_key.empty();
    if (has_certificate != has_key)
        return bad_tls(has_key ? "a key without a certificate" : "a certificate without a key");
    if (!has_certificate) return {};
    if (auto used = use_certificate(c, o, when); !used) return used;
    if (auto used = use_key(c, o, when); !used) return used;
    if (SSL_CTX_check_private_key(c) != 1) return bad_tls("the key does not match the certificate: " + last_reason());
    return {};
}

}  // namespace valkeyxx::io
