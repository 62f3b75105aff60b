// Moments as seconds since 1970, with a fraction.
#pragma once

#include <chrono>
#include <string>

namespace valkeyxx::cli {

/// In microseconds: "1339518083.107412".
std::string date_of(std::chrono::system_clock::time_point when);
/// The same for a clock that has no date, in milliseconds.
std::string date_of(std::chrono::steady_clock::time_point then);

}  // namespace valkeyxx::cli
