// Reads a server's certificates from the first part of a TLS handshake.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace valkeyxx::cli::doctor {

/// False in a build without TLS.
bool can_read_certificates();

/// Sends bytes to the server, and returns the next that arrive: none after a failure.
using byte_exchange = std::function<std::string(std::string_view)>;

/// Seconds until the first of the certificates expires. Ends as soon as they have arrived, so the server need not
/// accept this client. `server_name` is sent unless it is empty.
std::optional<double> read_certificate_life(const std::string& server_name, const byte_exchange& exchange);

}  // namespace valkeyxx::cli::doctor
