// The commands by which a client asks for notifications, and those that publish messages.
#pragma once

#include <string>
#include <string_view>

#include "servers/notifier.hpp"

namespace valkeyxx::simulation {

struct server_session;

namespace notifications {

/// SUBSCRIBE, PSUBSCRIBE and SSUBSCRIBE.
void subscribe(call& c);
/// Their opposites.
void unsubscribe(call& c);
/// PUBLISH and SPUBLISH.
void publish(call& c);
void watch(call& c);
void unwatch(call& c);
void monitor(call& c);
/// CLIENT TRACKING.
void tracking(call& c);
/// CLIENT CACHING.
void caching(call& c);
/// After a command that has read its keys.
void track_keys(call& c);

/// Adds the subscription, and appends its confirmation.
void add_subscription(server_session& s, subscription_kind kind, std::string_view name, std::string& out);

}  // namespace notifications
}  // namespace valkeyxx::simulation
