// The request of find_outcome(). It is made without a client, and so names a record with the usual prefix.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::routing {

/// The same request for a client with this config::once_prefix.
std::string outcome_request_with(std::string_view prefix, std::string_view request);

/// Whether one of the commands between MULTI and EXEC is such a request.
bool asks_for_outcome(std::string_view transaction);

}  // namespace valkeyxx::routing
