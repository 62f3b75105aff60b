// What a decoder must know about a command, because the reply does not show it. Internal.
#pragma once

#include <cstddef>

namespace valkeyxx::detail {

/// A hint changes neither the request nor the undecoded reply.
struct reply_hint {
    bool rounded_numbers = false;  ///< the server may have written integers through a double
    bool wrapped_matches = false;  ///< the array of matches, which are strings, may be inside another array
    bool nearest_first = false;    ///< the hits of a search are to be sorted by distance
    /// The hash of the name of a search's vector field, or 0. Not a view: a pipeline_result outlives its commands.
    std::size_t vector_field = 0;
    /// The same for the field by which the first page of a search is sorted.
    std::size_t sort_field = 0;
};

}  // namespace valkeyxx::detail
