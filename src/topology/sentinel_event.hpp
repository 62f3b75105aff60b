// Parses announcements of sentinels, which are untrusted input. They cause the client to ask the sentinels, or to
// let writes wait while these confirm a failover.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::topology {

/// The channels to subscribe to. Source: https://valkey.io/topics/sentinel (Pub/Sub messages)
inline constexpr std::array<std::string_view, 14> sentinel_channels{
    "+switch-master",
    "+promoted-slave",
    "+config-update-from",
    "+slave",
    "+sdown",
    "-sdown",
    "+reboot",
    "+slave-reconf-done",
    "+convert-to-slave",
    "+elected-leader",
    "-failover-abort-no-good-slave",
    "-failover-abort-slave-timeout",
    "-failover-abort-master-timeout",
    "-failover-abort-not-elected",
};
/// Those without elections, for a user who may not subscribe to all.
inline constexpr auto basic_sentinel_channels = std::span{sentinel_channels}.first<9>();

struct sentinel_event {
    enum class kind : std::uint8_t {
        none,      ///< about another service, or not understood
        switched,  ///< the service has another primary, or will have one in a moment
        changed,   ///< something about its servers
        elected,   ///< the sentinel leads a failover, and is about to promote a replica
        aborted,   ///< it has given up its failover
    };
    enum kind kind = kind::none;
    std::optional<endpoint> primary = {};  ///< switched: the new one, if it is named
    endpoint told_by = {};                 ///< the sentinel, if the caller has set it
    std::optional<endpoint> leaving = {};  ///< elected: the primary that is to be replaced

    bool operator==(const sentinel_event&) const = default;
};

/// @param push  the push from the server: "message", channel, text
sentinel_event read_sentinel_event(reply_view push, std::string_view service);

}  // namespace valkeyxx::topology
