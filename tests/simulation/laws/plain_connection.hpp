// When a call that has failed would have had its reply on a plain connection.
#pragma once

#include <chrono>
#include <optional>

#include "laws/failed_call.hpp"

namespace valkeyxx::simulation::laws {

/// The longest that the client waits for its next attempt in a short outage.
inline constexpr std::chrono::milliseconds pause_before_retry{550};

struct plain_outcome {
    /// It waits through stalls, pauses, lost packets and a frozen client.
    time_point done;
    /// It also connects again, and waits until a node runs and has its slot.
    time_point done_with_retries;
    /// All that was wrong with its nodes until then, and until the call ended.
    conditions met = 0;
};

plain_outcome follow_plain_connection(const failed_call& f, time_point sent);

/// Until when an announced failover may have kept this command in the client; nullopt: none has.
std::optional<time_point> held_until(const stage& s, const call_record& r);

}  // namespace valkeyxx::simulation::laws
