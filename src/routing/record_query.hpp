// A request with handling::once_record reads one key of the library with a script. The request is made without a
// client, so its key has the default prefix.
#pragma once

#include <string>
#include <string_view>

namespace valkeyxx::routing {

/// The default of config::once_prefix.
inline constexpr std::string_view usual_once_prefix = "valkeyxx:once:";

/// The same request for a client with this config::once_prefix.
/// @param has_eval_ro   false: the server does not know EVAL_RO, and gets EVAL
/// @param may_be_proxy  the user's key becomes the first key of the script, by which a proxy chooses the server
std::string record_query_with(std::string_view prefix, std::string_view request, bool has_eval_ro, bool may_be_proxy);

}  // namespace valkeyxx::routing
