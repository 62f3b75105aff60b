// The error that a command gets when its attempt has ended.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "routing/retry/attempt.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::routing {

struct failure {
    error why;
    executed ran;
};

/// @param bytes  the encoded command
/// @param size   of these, with a borrowed value or the text of a script
/// @param last   the last error of the attempt; there is one unless nothing was sent
[[nodiscard]] failure failure_of(verdict how, const attempt& tried, const command_facts& facts, std::string_view bytes,
                                 std::size_t size, const std::optional<error>& last);

}  // namespace valkeyxx::routing
