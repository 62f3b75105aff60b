// How one pattern is used under faults, and what must hold for it.
#pragma once

#include <chrono>
#include <functional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/cancel.hpp>
#include <valkeyxx/client.hpp>

#include "patterns_faults/journal.hpp"

namespace valkeyxx::patterns_faults {

/// What a worker process knows.
struct worker {
    int number;
    int replicas;  ///< of each shard
    journal log;
    cancel_source stop;  ///< after this, the process must end by itself
};

/// Workers with an even number are synchronous.
inline bool is_synchronous(int worker_number) {
    return worker_number % 2 == 0;
}

struct workload {
    std::string name;
    std::vector<std::string> keys;  ///< the faults hit their shards
    std::string url_options = {};
    /// The event that shows useful work. Both kinds of workers must record it during the faults, and after them.
    std::string progress;

    /// Each works until `worker::stop`. An exception fails the run.
    std::function<void(worker&, client&)> synchronous;
    std::function<boost::asio::awaitable<void>(worker&, async_client&)> coroutine;

    /// Optional. Runs when the faults have ended and the workers still work; waits for what must happen in the end.
    std::function<void(journal&, client&)> settle = {};
    /// Runs when all workers have ended. Throws if the invariant is broken, and otherwise says what it has checked.
    std::function<std::string(const history&)> check;
};

/// For the pace of a load. Blocks no thread.
boost::asio::awaitable<void> rest(std::chrono::milliseconds time);
/// From 0 to `limit` - 1. Thread-safe.
int random_below(int limit);

workload cache_workload();
workload consumer_workload();
workload limiter_workload();
workload lock_workload();

inline std::vector<workload> all_workloads() {
    return {
        lock_workload(),
        limiter_workload(),
        consumer_workload(),
        cache_workload(),
    };
}

}  // namespace valkeyxx::patterns_faults
