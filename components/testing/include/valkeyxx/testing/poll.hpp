// Waiting without a fixed sleep: asks again and again until something holds or the time is up.
//
//   poll_until("the worker to take the job", [&] { return cluster.execute(llen("jobs")) == 0; });
#pragma once

#include <chrono>
#include <functional>
#include <stdexcept>
#include <string_view>

#include <valkeyxx/detail/requirements.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::testing {

/// A predicate of poll_until() throws this if waiting longer is pointless. It reaches the caller at once.
struct give_up : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// The factor for all time limits of this library: the environment variable VALKEYXX_TEST_TIME_FACTOR, or 1.
double time_factor();

/// `limit` multiplied by time_factor().
std::chrono::milliseconds stretched(time_span limit);

/// Returns as soon as `done` returns true. An exception counts as false. After `stretched(limit)`, throws
/// std::runtime_error, which names `what` and the last exception.
void poll_until(std::string_view what, const std::function<bool()>& done, time_span limit = std::chrono::seconds{15});

}  // namespace valkeyxx::testing
