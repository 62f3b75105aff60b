// Commands of the group "pubsub". To subscribe, use a subscriber (subscriber.hpp): subscriptions would change the state
// of the shared connection.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// Publishes a message to all subscribers of the channel and of matching patterns in the whole cluster. Returns how
/// many of them are connected to the node. For a type with a codec, pass `to_stored(object)`.
/// Source: https://valkey.io/commands/publish
[[nodiscard]] inline command<std::int64_t> publish(std::string_view channel, std::string_view message) {
    return command<std::int64_t>{std::in_place, command_id::publish, std::array{channel, message},
                                 encoded_command::keys::none};
}

/// Publishes a message to all subscribers of a shard channel, which belongs to a slot as a key does. Returns how many
/// of them are connected to the shard's primary.
/// Source: https://valkey.io/commands/spublish
[[nodiscard]] inline command<std::int64_t> spublish(std::string_view channel, std::string_view message) {
    return command<std::int64_t>{std::in_place, command_id::spublish, std::array{channel, message},
                                 encoded_command::keys::first};
}

/// Returns the channels that match a glob pattern and have subscribers, in a cluster at any node.
/// Source: https://valkey.io/commands/pubsub-channels
[[nodiscard]] inline command<std::vector<std::string>> pubsub_channels(std::string_view pattern = "*") {
    return command<std::vector<std::string>>{std::in_place, command_id::pubsub_channels, std::array{pattern},
                                             encoded_command::keys::none};
}

/// Returns the number of patterns that have subscribers. In a cluster, a pattern counts once for each node that has it.
/// Source: https://valkey.io/commands/pubsub-numpat
[[nodiscard]] inline command<std::int64_t> pubsub_numpat() {
    return command<std::int64_t>{std::in_place, command_id::pubsub_numpat, std::span<const std::string_view>{},
                                 encoded_command::keys::none};
}

/// Returns the number of subscribers of each channel, without subscribers of patterns; in a cluster at all nodes.
/// Source: https://valkey.io/commands/pubsub-numsub
[[nodiscard]] inline command<std::vector<std::pair<std::string, std::int64_t>>> pubsub_numsub(const strings& channels) {
    return command<std::vector<std::pair<std::string, std::int64_t>>>{std::in_place, command_id::pubsub_numsub,
                                                                      channels.view(), encoded_command::keys::none};
}
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::pair<std::string, std::int64_t>>> pubsub_numsub(std::string_view channel,
                                                                                       const More&... more) {
    return pubsub_numsub(strings{channel, std::string_view{more}...});
}

/// As pubsub_channels, for shard channels.
/// Source: https://valkey.io/commands/pubsub-shardchannels
[[nodiscard]] inline command<std::vector<std::string>> pubsub_shardchannels(std::string_view pattern = "*") {
    return command<std::vector<std::string>>{std::in_place, command_id::pubsub_shardchannels, std::array{pattern},
                                             encoded_command::keys::none};
}

/// As pubsub_numsub, for shard channels. Each is counted at the nodes of its shard.
/// Source: https://valkey.io/commands/pubsub-shardnumsub
[[nodiscard]] inline command<std::vector<std::pair<std::string, std::int64_t>>> pubsub_shardnumsub(
    const strings& channels) {
    return command<std::vector<std::pair<std::string, std::int64_t>>>{std::in_place, command_id::pubsub_shardnumsub,
                                                                      channels.view(), encoded_command::keys::none};
}
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::pair<std::string, std::int64_t>>> pubsub_shardnumsub(std::string_view channel,
                                                                                            const More&... more) {
    return pubsub_shardnumsub(strings{channel, std::string_view{more}...});
}

}  // namespace valkeyxx::commands
