// At which address the program reaches a node that it only knows from the report of another node.
#pragma once

#include <cstdint>
#include <string_view>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx::cli {

/// The address of a node in CLUSTER SHARDS. A port that the node does not have is 0.
struct reported_address {
    std::string_view host{};
    std::uint16_t port = 0;
    std::uint16_t tls_port = 0;
};

/// The library translates the addresses in topologies and redirects in the same way: see "Loopback addresses" in
/// docs/services.md.
/// @param by   the host at which the program has reached the node that reported the address
/// @param tls  the program uses TLS
endpoint reached_at(const reported_address& told, std::string_view by, bool tls);

}  // namespace valkeyxx::cli
