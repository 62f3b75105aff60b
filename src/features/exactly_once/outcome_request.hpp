// The request of find_outcome(). It is made without a client, and so names a record with the usual prefix.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::features {

/// The same request for a client with this config::once_prefix.
/// @param has_eval_ro  false: the server does not know EVAL_RO, and gets EVAL
std::string outcome_request_with(std::string_view prefix, std::string_view request, bool has_eval_ro);

/// Whether one of the commands between MULTI and EXEC is such a request.
bool asks_for_outcome(std::string_view transaction);

}  // namespace valkeyxx::features
