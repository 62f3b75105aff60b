// The options of a lock, with those decided that the program has not set.
#pragma once

#include <chrono>

#include <valkeyxx/lock.hpp>

namespace valkeyxx::patterns::locking {

struct lock_settings {
    /// A program that names no lease has not said how long its work takes, so its lock must not end by itself.
    explicit lock_settings(const lock_options& options) noexcept
        : lease{options.lease.value_or(std::chrono::seconds{30})},
          retry_every{options.retry_every},
          renew{options.renew.value_or(!options.lease)},
          confirmed_by{options.confirmed_by},
          fencing{options.fencing},
          wake_waiters{options.wake_waiters},
          wait_for_replicas{options.wait_for_replicas} {}

    std::chrono::milliseconds lease;
    std::chrono::milliseconds retry_every;
    bool renew;
    int confirmed_by;
    bool fencing;
    bool wake_waiters;
    bool wait_for_replicas;
};

}  // namespace valkeyxx::patterns::locking
