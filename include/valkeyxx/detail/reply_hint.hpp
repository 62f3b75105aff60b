// What a decoder must know about a command, because the reply does not show it. Internal.
#pragma once

#include <cstdint>

namespace valkeyxx::detail {

/// A part of the command's entry in the command table. It changes neither the request nor the undecoded reply.
enum class reply_hint : std::uint8_t {
    none,
    rounded_numbers,  ///< the server may have written integers through a double
    nearest_first,    ///< the hits of a search are to be sorted by distance
    unknown_command,  ///< for find_outcome(): a record does not name its command
};

}  // namespace valkeyxx::detail
