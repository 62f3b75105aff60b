// Speaks TLS for a server that does not, and staples what it is told to: valkey-server staples nothing.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "testing/system/socket.hpp"
#include "testing/tls/certificates.hpp"

struct ssl_ctx_st;

namespace valkeyxx::testing {

class tls_front {
  public:
    /// @param behind       the server's port on 127.0.0.1
    /// @param staple       an OCSP response in DER; empty: none
    /// @param old_version  speaks TLS 1.2, not 1.3
    tls_front(std::uint16_t behind, const certificate_files& own, std::string staple, bool old_version = false);
    tls_front(const tls_front&) = delete;
    tls_front& operator=(const tls_front&) = delete;
    ~tls_front();

    std::uint16_t port() const { return port_; }

  private:
    void accept_all();
    void serve(int client) const;

    std::uint16_t behind_;
    std::string staple_;
    std::shared_ptr<ssl_ctx_st> context_;
    std::uint16_t port_;
    unique_fd listener_;
    unique_fd stop_;
    std::list<std::thread> served_;
    std::thread thread_;  // last: it uses the others
};

}  // namespace valkeyxx::testing
