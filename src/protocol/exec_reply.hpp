// What the reply to EXEC says about the state of its connection.
#pragma once

#include <valkeyxx/value.hpp>

namespace valkeyxx::protocol {

/// Whether the transaction is still open: EXEC itself was refused, because the user has no permission or the command is
/// unknown. Any other error ends the transaction (EXECABORT, MOVED ...).
[[nodiscard]] inline bool leaves_transaction_open(reply_view exec) noexcept {
    return exec.is_error() && (exec.text().starts_with("NOPERM") || exec.text().starts_with("ERR "));
}

}  // namespace valkeyxx::protocol
