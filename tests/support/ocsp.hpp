// What an authority says of a certificate by OCSP, for servers that staple it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "testing/tls/certificates.hpp"

namespace valkeyxx::testing {

enum class certificate_state : std::uint8_t { good, revoked, unknown };

/// In DER, as it is stapled.
/// @param by     who signs it
/// @param until  that it holds, from now on; negative: it holds no longer
std::string ocsp_response(const certificate_authority& by, const certificate_authority& issuer,
                          const certificate_files& about, certificate_state state = certificate_state::good,
                          std::chrono::seconds until = std::chrono::hours{1});

/// Both times count from now.
struct ocsp_times {
    std::chrono::seconds this_update = -std::chrono::hours{24};
    std::optional<std::chrono::seconds> next_update = std::chrono::hours{1};
};

/// The same with any signer and any times.
std::string ocsp_response(const certificate_files& by, const certificate_authority& issuer,
                          const certificate_files& about, certificate_state state, const ocsp_times& times);

}  // namespace valkeyxx::testing
