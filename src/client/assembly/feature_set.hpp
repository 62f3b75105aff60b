// The objects that the features have for each engine. Pipelines have objects only for each call.
#pragma once

#include <memory>

#include "client/cache/cache_front.hpp"
#include "client/exactly_once/gathered_writes.hpp"
#include "client/exactly_once/once_calls.hpp"
#include "client/fanout/replica_checks.hpp"
#include "client/replication/confirmed_writes.hpp"

namespace valkeyxx::clients {

class feature_set {
  public:
    explicit feature_set(engine& e) noexcept : cache{e}, commits{e}, gathered{e}, checks{e} {}

    cache_front cache;
    confirmed_writes commits;
    gathered_writes gathered;
    replica_checks checks;
    std::unique_ptr<once_calls> once;  ///< created by the first call of once_of()
};

}  // namespace valkeyxx::clients
