// The longest duration that the library sends to a server, as when a caller wants a key to live for ever.
#pragma once

#include <chrono>

namespace valkeyxx {

/// A thousand years. Servers refuse times that end beyond the range of their clock.
inline constexpr std::chrono::milliseconds longest_expiry = std::chrono::hours{24 * 365 * 1000};

}  // namespace valkeyxx
