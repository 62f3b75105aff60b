// Avoids the faults of JSON.MSET, as far as a list of updates shows them.
#pragma once

#include <vector>

#include <valkeyxx/modules/json.hpp>

namespace valkeyxx::detail {

/// valkey-json checks all paths of JSON.MSET before its first write. If one is gone when its turn comes, versions up to
/// 1.0.2 crash, and later ones skip it. The former also use freed memory after they have replaced a document whose key
/// is there twice.
///
/// Returns a list with the same effect. Throws `exception` with `invalid_argument` for a path that is surely gone.
std::vector<commands::json_update> checked_updates(const std::vector<commands::json_update>& updates);

}  // namespace valkeyxx::detail
