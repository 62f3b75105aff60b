// The memory of the caller that a command refers to: see `borrowed`, command::into() and `script`. Internal.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <valkeyxx/detail/shared_script.hpp>

namespace valkeyxx::detail {

/// The encoded request has an empty argument in place of a borrowed value. So it is valid RESP for all code that looks
/// for its name, keys or options.
struct caller_memory {
    std::string_view value = {};                 ///< empty: nothing is borrowed
    std::size_t at = 0;                          ///< where the header of that empty argument begins
    std::size_t added = 0;                       ///< so much longer is the request with the value, or with the script
    std::optional<std::span<char>> buffer = {};  ///< for the reply
    shared_script script = {};                   ///< of a request with handling::script
};

/// The request with its borrowed value, or with the text of its script. If that differs from `request`, it is stored in
/// `room`.
/// @param memory  may be nullptr
std::string_view whole_request(std::string_view request, const caller_memory* memory, std::string& room);

}  // namespace valkeyxx::detail
