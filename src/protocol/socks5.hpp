// A connection through a SOCKS5 proxy: RFC 1928, and RFC 1929 for user and password.
#pragma once

#include <string>
#include <string_view>

#include "protocol/proxy_dialogue.hpp"

namespace valkeyxx::protocol {

class socks5 final : public proxy_dialogue {
  public:
    socks5(const proxy_server& by, const endpoint& to, std::string numeric);

  private:
    enum class stage : std::uint8_t { choosing, authenticating, connecting };

    void answered(std::string_view answer) override;
    void chosen(char method);
    void connect();
    void connected(std::string_view answer);

    stage stage_ = stage::choosing;
    std::string username_;
    std::string password_;
    endpoint to_;
    std::string numeric_;  // the bytes of to_.host if that is an IP address
};

}  // namespace valkeyxx::protocol
