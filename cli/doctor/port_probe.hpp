// Looks at a port below the level of commands, which a client cannot do.
#pragma once

#include <chrono>
#include <optional>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/tls.hpp>

namespace valkeyxx::cli::doctor {

struct port_state {
    bool accepts = false;  ///< the kernel does so even for a stopped process
    /// When the process showed that it runs: it sent a certificate, or rejected a malformed command.
    std::optional<std::chrono::milliseconds> reaction{};
    /// Seconds until the certificate or one of its intermediate authorities expires.
    std::optional<double> certificate_left{};
};

/// Sends no credentials, and does not verify the certificate.
port_state probe_port(const endpoint& address, const tls_options& tls, std::chrono::milliseconds limit);

}  // namespace valkeyxx::cli::doctor
