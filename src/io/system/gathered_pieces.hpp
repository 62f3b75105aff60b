// The part of a gathered write that one system call takes, in the type that the system wants for it.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string_view>

#include "io/system/system.hpp"

namespace valkeyxx::io::system {

/// Describes the first pieces in `into`, with at most `most_bytes` in all, and returns their number.
/// @param describe  makes a Buffer of a `char*` and a size
template <class Buffer, class Describe>
std::size_t describe_pieces(std::span<const std::string_view> pieces, std::size_t most_bytes,
                            std::array<Buffer, most_pieces>& into, Describe describe) noexcept {
    const std::size_t count = std::min(pieces.size(), into.size());
    for (std::size_t i = 0; i < count; ++i) {
        const std::size_t size = std::min(pieces[i].size(), most_bytes);
        into[i] = describe(const_cast<char*>(pieces[i].data()), size);  // the system only reads it
        most_bytes -= size;
    }
    return count;
}

}  // namespace valkeyxx::io::system
