// The request of find_outcome(). It is made without a client, and so names a record with the usual prefix.
#pragma once

#include <string_view>

namespace valkeyxx::features {

/// Whether one of the commands between MULTI and EXEC is such a request.
bool asks_for_outcome(std::string_view transaction);

}  // namespace valkeyxx::features
