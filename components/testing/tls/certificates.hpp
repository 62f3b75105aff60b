// Certificates for servers and clients that speak TLS.
#pragma once

#include <cstdint>
#include <string>

#include "testing/system/spawner.hpp"
#include "testing/system/temp_dir.hpp"

namespace valkeyxx::testing {

struct certificate_files {
    std::string certificate;
    std::string key;
};

/// Somebody who signs certificates, and whom one may trust or not.
class certificate_authority {
  public:
    explicit certificate_authority(const std::string& name = "test authority");
    /// An intermediate authority.
    /// @param days  as for issue()
    certificate_authority(const std::string& name, const certificate_authority& above, int days = 2);

    /// @param names  what it is for, as "DNS:localhost,IP:127.0.0.1"
    /// @param days   that it is good for, from now on; negative: it is no longer
    certificate_files issue(const std::string& names, int days = 2);
    /// For a responder that may sign OCSP responses in its place.
    certificate_files issue_responder();

    /// Its own certificate.
    std::string file() const { return folder_.file("ca.pem"); }
    /// The key that it signs with.
    std::string key_file() const { return folder_.file("ca.key"); }

    /// Arguments of a valkey-server that listens for TLS on this port, besides its other one.
    /// @param clients  tls-auth-clients: "no", "optional" or "yes"
    arguments server_arguments(std::uint16_t port, const certificate_files& own,
                               const std::string& clients = "no") const;

  private:
    temp_dir folder_;
};

}  // namespace valkeyxx::testing
