// Recognizes errors that mean that a server does not offer a command.
#pragma once

#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// Whether the server does not know a command, or its user may not run it.
/// @param command  its name, in upper or lower case; empty: the command that was sent
bool is_not_offered(const error& why, std::string_view command = {});
/// Whether this is the error of a server for an option, or a combination of options, that it does not know.
bool is_syntax_error(const error& why) noexcept;
/// Whether this error of a script call means that the server runs no scripts at all for this user.
bool runs_no_scripts(const error& why);
/// Whether this error of a CLUSTER command means that the server does not run in cluster mode.
bool is_no_cluster(const error& why);

}  // namespace valkeyxx::routing
