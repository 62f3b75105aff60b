// Recognizes the errors that mean that a server has refused the client's credentials.
//
// With credentials from the configuration, such an error is `authentication_failed` at once. A credential_source may
// have better ones soon, so inside the client it is `cannot_connect`, after which commands are retried. Users get
// `authentication_failed` in both cases.
#pragma once

#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::base {

/// The error of a connection whose handshake the server has refused with `reply`.
/// @param has_source  the credentials are from a credential_source, and are asked for again
[[nodiscard]] error refused_login(const error& reply, bool has_source);
/// The same for a refusal that does not concern the credentials.
[[nodiscard]] error refused_handshake(const error& reply);

/// Whether it is a refused_login() with a source, or an error that has been made of one.
[[nodiscard]] bool awaits_other_credentials(const error& why) noexcept;
[[nodiscard]] inline bool is_refused_login(const error& why) noexcept {
    return why.which() == errc::authentication_failed || awaits_other_credentials(why);
}

/// The error for the user of a call that has not run, and ends with `why`.
/// @param obstacle  what keeps the call from its node at present; nullptr: nothing. It explains a timeout
[[nodiscard]] error naming_refused_login(const error& why, const error* obstacle = nullptr);

}  // namespace valkeyxx::base
