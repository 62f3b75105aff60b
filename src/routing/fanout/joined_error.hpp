// The error of a command that was sent in several parts, some of which have failed.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// If all parts have failed for the same reason, the result has that reason; otherwise it is usually `partly_failed`.
/// @param errors  those of the parts that have failed; at least one
/// @param parts   the number of all parts
/// @param advice  ends the text of `partly_failed`
[[nodiscard]] error joined_error(std::span<const error> errors, std::size_t parts, std::string_view advice = {});

/// For a command that has succeeded at the primary, outside a cluster. @param errors  of the replicas; at least one
[[nodiscard]] error missed_replicas(std::span<const error> errors);

/// Keeps only the code of a server's refusal, whose text may quote a password of ACL SETUSER.
[[nodiscard]] error without_server_text(const error& why);

}  // namespace valkeyxx::routing
