// Stands in for certificate_probe.cpp in a build without TLS.
#include "cli/doctor/certificate_probe.hpp"

namespace valkeyxx::cli::health {

bool can_read_certificates() {
    return false;
}

std::optional<double> read_certificate_life(const std::string& /*server_name*/, const byte_exchange& /*exchange*/) {
    return std::nullopt;
}

}  // namespace valkeyxx::cli::health
