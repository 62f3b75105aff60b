// Decides whether the writes of a history are linearizable for each key.
//
// They are if the operations for the key have an order in which
//   - each that has succeeded runs once, and gets its reply from the model;
//   - each that may have run is present at most once, anywhere after its start, and no other that has failed is
//   present;
//   - an operation comes after all that had succeeded before its start;
//   - those of one client that have succeeded and keep their order come in the order of their starts.
//
// The commands of a transaction for one key run together. Reads of the final data are operations, too.
#pragma once

#include <optional>
#include <string>

#include "histories/history.hpp"

namespace valkeyxx::histories {

/// nullopt: each key has such an order. Otherwise a short part of the history, around the point that no order gets
/// past. A search that does not end within some seconds counts as failed, and says so.
[[nodiscard]] std::optional<std::string> find_violation(const history& all);

}  // namespace valkeyxx::histories
