// The replies to commands for any number of keys when there are none: servers refuse such commands, but the result is
// clear.
#pragma once

#include <optional>

#include <valkeyxx/command_id.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx {

/// nullopt: the result without keys is not defined, or depends on the server. The view is valid for ever.
std::optional<reply_view> reply_without_keys(command_id id) noexcept;

}  // namespace valkeyxx
