// Properties of everything that a glob pattern can match.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace valkeyxx::routing {

/// The slot of all keys that match, if the pattern has a hash tag before its first special character ("{user}:*"), or
/// no special character. nullopt: matching keys may be in any slot.
std::optional<std::uint16_t> slot_of_pattern(std::string_view glob) noexcept;

/// Whether keyspace notifications have channels like this one.
bool is_notification_channel(std::string_view channel) noexcept;

/// Whether the pattern can match the channel of a keyspace notification. These begin with "__keyspace@" or
/// "__keyevent@".
bool may_match_notifications(std::string_view glob) noexcept;

/// Whether the pattern is meant for keyspace notifications: it can match them, and spells out a part of their prefix
/// ("__", "keyspace" or "keyevent"). "*" and "*.news" are not: to subscribe to them at each primary would make each
/// published message arrive from all of them.
bool asks_for_notifications(std::string_view glob) noexcept;

}  // namespace valkeyxx::routing
