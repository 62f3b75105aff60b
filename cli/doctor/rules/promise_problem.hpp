// The ways in which servers can break the promise of a URL.
#pragma once

#include <cstdint>

#include "cli/doctor/rules/finding_kind.hpp"

namespace valkeyxx::cli::doctor {

/// In the order of the report.
enum class promise_problem : std::uint8_t {
    cannot_confirm,
    rights_missing,
    not_confirmed,
    follower_barred,
    priorities_differ,
    replica_unsynced,
    slot_moving,
    not_persistent,
    writes_dropped_at_start,
    keys_evictable,
    no_failover,
    more_replicas_required,
    replica_migration,
};

/// The name is empty for a value beyond the last. A finding's own advice follows this one.
description describe(promise_problem what);

}  // namespace valkeyxx::cli::doctor
