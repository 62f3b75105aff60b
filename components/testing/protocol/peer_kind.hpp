// Who has opened a connection to a server.
#pragma once

#include <cstdint>

namespace valkeyxx::testing {

enum class peer_kind : std::uint8_t {
    unknown,  ///< it has only sent what all of them begin with
    client,
    replica,
    sentinel,
};

constexpr bool is_server(peer_kind kind) {
    return kind == peer_kind::replica || kind == peer_kind::sentinel;
}

}  // namespace valkeyxx::testing
