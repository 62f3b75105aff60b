// How a connection authenticates again while commands are in flight.
//
// Servers from 7.2 to 8.1 do not answer a refused AUTH if an earlier reply still waits to be sent
// (https://github.com/valkey-io/valkey/issues/2106). Each later reply would then be assigned to the wrong command. So a
// HELLO without arguments follows. It changes nothing, needs no permission, and has another type of reply, so the first
// reply shows whether AUTH was answered.
#pragma once

#include <string>

#include <valkeyxx/credentials.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::protocol {

/// AUTH and HELLO, encoded.
[[nodiscard]] std::string second_auth(const credentials& with);

/// Whether the first reply after that belongs to AUTH. If not, it belongs to HELLO, and AUTH was refused. (A server too
/// old for HELLO answers every AUTH.)
[[nodiscard]] inline bool answers_auth(reply_view first) noexcept {
    return !first.is_aggregate();
}

}  // namespace valkeyxx::protocol
