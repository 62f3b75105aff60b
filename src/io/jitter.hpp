// A random duration for code without an engine, so that competing clients do not retry at the same time.
#pragma once

#include <chrono>
#include <cstdint>
#include <random>

#include "base/random.hpp"

namespace valkeyxx::io {

/// The random numbers of the calling thread.
inline base::random& dice_of_thread() {
    thread_local base::random dice{std::random_device{}()};
    return dice;
}

/// Returns a duration from `low` to `high`, both included. Requires low <= high. Thread-safe.
template <class Duration>
Duration jitter(Duration low, Duration high) {
    return Duration{static_cast<typename Duration::rep>(
        dice_of_thread().between(static_cast<std::uint64_t>(low.count()), static_cast<std::uint64_t>(high.count())))};
}

}  // namespace valkeyxx::io
