// The commands by which a client asks for notifications, and those that publish messages.
#pragma once

#include <string>
#include <string_view>

#include "servers/notifier.hpp"

namespace valkeyxx::simulation {

struct known_command;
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
/// Tracks the keys that the command has read, and shows it to monitors.
void after_run(call& c, const known_command& k);

/// Adds the subscription, and appends its confirmation.
void add_subscription(server_session& s, subscription_kind kind, std::string_view name, std::string& out);
/// In RESP2.
void answer_subscribed_ping(std::string_view word, std::string& out);

}  // namespace notifications
}  // namespace valkeyxx::simulation
