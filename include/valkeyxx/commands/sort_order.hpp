// The order in which SORT, ZRANGE and CLUSTER SLOT-STATS return their results.
#pragma once

#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::commands {

/// From the smallest to the largest, or the reverse. Members of a sorted set with the same score are compared byte by
/// byte.
enum class sort_order : std::uint8_t { ascending, descending };

}  // namespace valkeyxx::commands
