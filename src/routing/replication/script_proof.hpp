// How a script of the library shows that it has written, so that WAIT confirms it without offsets. See decision 053.
#pragma once

#include <string_view>

namespace valkeyxx::routing {

/// The beginning of a reply that is a simple string.
inline constexpr std::string_view script_has_written = "VALKEYXX_WROTE ";

}  // namespace valkeyxx::routing
