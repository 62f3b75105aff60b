// TLS options.
//
//   vk::config c{.seeds = {{"valkey.example.com", 6379}}};
//   c.tls.enabled = true;
//   c.tls.ca_file = "/etc/ssl/valkey/ca.pem";
#pragma once

#include <cstdint>
#include <string>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx {

/// What the client verifies before it sends commands to a server.
enum class tls_verify : std::uint8_t {
    full,   ///< a trusted authority has signed the certificate, and it is valid for the server's name
    chain,  ///< a trusted authority has signed the certificate; its names are not checked
    none,   ///< not at all: an attacker between client and server can read and change all data. For experiments only
};

enum class tls_version : std::uint8_t { v1_2, v1_3 };

/// Whether the client asks servers for an OCSP response with their certificate (stapling): a recent statement of the
/// authority that the certificate is not revoked.
enum class tls_ocsp : std::uint8_t {
    off,         ///< it does not ask
    if_present,  ///< a response that is sent has to be good; a server that sends none is accepted
    required,    ///< servers without a good response are refused
};

/// TLS options; an aggregate. Files are in PEM format, and have at most 16 MiB. They are read when a client is created,
/// and again for the next connection after they have changed, so certificates can be renewed without a restart. If a
/// changed file is invalid, the client continues to use the previous certificates and calls
/// observer::certificates_not_renewed().
struct tls_options {
    /// Encrypt all connections.
    /// URL: valkeys://, valkeys+sentinel://
    bool enabled = false;

    /// Certificates of the trusted authorities: roots or intermediate ones. If none of `ca_file`, `ca_directory` and
    /// `ca_certificates` is set, the client trusts those of the system.
    /// URL: tls_ca
    std::string ca_file = {};
    /// The same as a folder that was prepared with `openssl rehash`. Added and removed files take effect with the next
    /// connection.
    /// URL: tls_ca_directory
    std::string ca_directory = {};
    /// The same as PEM text.
    std::string ca_certificates = {};

    /// The client's certificate with its intermediate certificates, for servers that require one (`tls-auth-clients`).
    /// URL: tls_certificate
    std::string certificate_file = {};
    /// The same as PEM text.
    std::string certificate = {};
    /// The private key of the client's certificate.
    /// URL: tls_key
    std::string private_key_file = {};
    /// The same as PEM text. Does not appear in errors, logs or metrics.
    std::string private_key = {};

    /// The password of the private key. Empty: the key is not encrypted. Does not appear in errors, logs or metrics.
    /// URL: tls_key_password
    std::string private_key_password = {};

    /// The name that the certificates of all servers have to be valid for, and that the client sends to them (SNI).
    /// Empty: the host of each node, after `address_remap`. Set it if the cluster announces IP addresses and all nodes
    /// share a certificate for one name.
    /// URL: tls_server_name
    std::string server_name = {};
    /// How the client verifies servers.
    /// URL: tls_verify=full|chain|none
    tls_verify verify = tls_verify::full;
    /// Whether the client checks that the certificates of servers are not revoked. `verify` must not be `none`.
    /// URL: tls_ocsp=off|if_present|required
    tls_ocsp ocsp = tls_ocsp::off;
    /// The lowest TLS version that the client accepts.
    /// URL: tls_min_version=1.2|1.3
    tls_version min_version = tls_version::v1_2;
    /// The ciphers for TLS 1.2, in the format of `openssl ciphers`. Empty: the default of OpenSSL.
    /// URL: tls_ciphers
    std::string ciphers = {};
    /// The cipher suites for TLS 1.3, such as `TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256`. Empty: the default
    /// of OpenSSL.
    /// URL: tls_cipher_suites
    std::string cipher_suites = {};
};

}  // namespace valkeyxx
