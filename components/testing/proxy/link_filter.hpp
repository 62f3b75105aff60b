// Code that reads and changes what passes on one connection of a fault_proxy.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "testing/protocol/peer_kind.hpp"

namespace valkeyxx::testing {

/// Runs on the proxy's thread. This class passes everything.
class link_filter {
  public:
    struct output {
        std::string to_server{};
        std::string to_client{};
        bool then_close = false;
    };

    virtual ~link_filter() = default;

    virtual output from_client(std::string_view bytes) { return {.to_server = std::string{bytes}}; }
    virtual output from_server(std::string_view bytes) { return {.to_client = std::string{bytes}}; }
    [[nodiscard]] virtual peer_kind peer() const { return peer_kind::client; }
};

/// Makes the filter for a new connection to the proxy with this port.
using link_filters = std::function<std::unique_ptr<link_filter>(std::uint16_t proxy_port)>;

}  // namespace valkeyxx::testing
