// Encodes a request in the memory that already contains its arguments, so that a value of several hundred megabytes is
// not copied.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include <valkeyxx/command.hpp>

namespace valkeyxx {

/// Returns the size of the request, which then starts at the beginning of `memory`. `words` refer to their new places
/// in it. The words must lie in `memory` in their order and must not overlap. If this throws std::bad_alloc, the words
/// are intact but may have moved.
std::size_t encode_in_place(request_memory& memory, std::span<std::string_view> words);

}  // namespace valkeyxx
