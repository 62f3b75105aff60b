// Stands in for certificate_probe.cpp and rules/sha256.cpp in a build without TLS.
#include "cli/doctor/certificate_probe.hpp"
#include "cli/doctor/rules/sha256.hpp"

namespace valkeyxx::cli::doctor {

bool can_read_certificates() {
    return false;
}

std::optional<double> read_certificate_life(const std::string& /*server_name*/, const byte_exchange& /*exchange*/) {
    return std::nullopt;
}

std::optional<std::string> sha256_text(std::string_view /*data*/) {
    return std::nullopt;
}

}  // namespace valkeyxx::cli::doctor
