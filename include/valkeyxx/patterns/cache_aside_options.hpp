// The options and the counters of a `cache_aside`.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include <valkeyxx/error.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// Options of a `cache_aside`. Processes that share keys may differ in them.
struct cache_aside_options {
    /// How long a value is fresh.
    time_span ttl = std::chrono::minutes{5};
    /// The same for the answer that the source has no value, but at most `ttl`. 0: that is not cached.
    time_span absent_ttl = std::chrono::seconds{30};
    /// Both are shortened by a random part, up to so many percent, so that keys do not expire together.
    exact<int> jitter_percent = 10;
    /// For so long afterwards, callers get the old value while one of them loads, or if the loader fails.
    time_span stale_for = {};
    /// Keeps values in the client's own cache too, if it has one (`config::cache`). Other processes then see an
    /// invalidation a moment later.
    bool client_cache = false;
    /// At least so many replicas must confirm an invalidation, even if fewer are online. Only with all replicas of the
    /// shard can no failover undo it. 0: `config::confirmed_by`.
    exact<int> confirmed_by = 0;
    /// How long callers wait for a loader before one more of them loads. Longer than a usual load.
    time_span load_lease = std::chrono::seconds{3};
    /// How long get() waits for a command before it goes on without Valkey.
    time_span timeout = std::chrono::milliseconds{500};
    /// How long invalidate() keeps trying.
    time_span invalidation_timeout = std::chrono::seconds{10};
    /// Gets the errors that get() does not return: of Valkey, of stored values that cannot be decoded, and of loaders
    /// when there is a stale value. May be called from several threads at once.
    std::function<void(const error&)> on_error = {};
    /// An invalidation succeeds only when all online replicas have it. Turn it off for a server that refuses WAIT.
    /// `confirmed_by` applies in any case.
    bool wait_for_replicas = true;
};

/// Counts since the object was created.
struct cache_aside_stats {
    std::uint64_t calls = 0;   ///< of get()
    std::uint64_t loads = 0;   ///< calls of a loader
    std::uint64_t errors = 0;  ///< those for `on_error`, also if it is not set
};

}  // namespace valkeyxx
