// Notifies a call that waits for a subscriber. Internal.
#pragma once

#include <chrono>
#include <cstdint>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// What a call of a subscriber waits for.
struct subscriber_interest {
    enum class kind : std::uint8_t { message, readiness, pong };
    kind what = kind::message;
    std::chrono::steady_clock::time_point since = {};  ///< pong: when the PING was sent
};

class subscriber_wait {
  public:
    /// Called under the client's lock: the call waits from now on.
    virtual void queued() noexcept {}
    /// Called once, by the event loop, without the client's lock: there may be a result now.
    virtual void wake() noexcept = 0;

  protected:
    ~subscriber_wait() = default;
};

}  // namespace valkeyxx::detail
