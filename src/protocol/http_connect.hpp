// A connection through an HTTP proxy: the method CONNECT (RFC 9110, section 9.3.6), with Basic authentication.
#pragma once

#include <string>
#include <string_view>

#include "protocol/proxy_dialogue.hpp"

namespace valkeyxx::protocol {

class http_connect final : public proxy_dialogue {
  public:
    http_connect(const proxy_server& by, const endpoint& to);

  private:
    void answered(std::string_view answer) override;
    void headers_read(std::string_view all);
    [[nodiscard]] std::string without_secrets(std::string_view line) const;

    std::string password_;
    std::string token_;     // user and password, encoded for Basic authentication; empty: none
    std::size_t from_ = 0;  // where the answer begins, after those that only announce another one (1xx)
};

}  // namespace valkeyxx::protocol
