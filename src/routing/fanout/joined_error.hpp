// The error of a command that was sent in several parts, some of which have failed.
#pragma once

#include <cstddef>
#include <span>

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

/// If all parts have failed for the same reason, the result has that reason; otherwise it is usually `partly_failed`.
/// @param errors  those of the parts that have failed; at least one
/// @param parts   the number of all parts
[[nodiscard]] error joined_error(std::span<const error> errors, std::size_t parts);

}  // namespace valkeyxx::routing
