// Converts an error reply to an `error`. Arguments of the command that the server repeats are removed.
//
//   read_server_error("NOPERM No permissions to access a key")          // access_denied
//   read_server_error("ERR Error in ACL SETUSER modifier '<pw': ...")    // server_error, without the password
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::resp {

/// The code for the text of an error reply (without the leading '-'): `access_denied`, `authentication_failed`, or
/// otherwise `server_error`.
errc code_of(std::string_view error_text) noexcept;

/// Whether the server closes the connection after this error, and runs nothing else that was sent on it.
bool is_last_reply(std::string_view error_text) noexcept;

/// Replaces arguments that the server repeats with "...". Covers errors of Valkey up to 9.1 and of Redis up to 7.2,
/// anywhere in the text: scripts and MIGRATE include errors of others in their own.
std::string without_arguments(std::string_view error_text);

/// The error of a script as servers since version 7 word it, if the text has the form of Redis 6.2; else nullopt.
///
///   ERR Error running script (call to f_1bae): @user_script:1: WRONGTYPE Operation ...
///   WRONGTYPE Operation ... script: 1bae, on @user_script:1.
std::optional<std::string> in_current_words(std::string_view error_text);

/// The error for a command that got this error reply.
error read_server_error(std::string_view error_text);

}  // namespace valkeyxx::resp
