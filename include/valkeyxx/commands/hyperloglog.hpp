// Commands of the group "hyperloglog": estimate the number of different elements, with an error of about 0.81 %, in at
// most 12 KiB per key.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <string_view>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// Adds elements to a HyperLogLog. Creates the key if it does not exist, even without elements. Returns true if the
/// estimate may have changed.
/// Source: https://valkey.io/commands/pfadd
[[nodiscard]] command<bool> pfadd(std::string_view key, const strings& elements);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<bool> pfadd(std::string_view key, const argument& element, const More&... more) {
    return pfadd(key, std::array{element, argument{more}...});
}

/// Returns the approximate number of different elements in one or more HyperLogLogs together. Keys that do not exist
/// count as empty. Errors: `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/pfcount
[[nodiscard]] inline command<std::int64_t> pfcount(const strings& keys) {
    return command<std::int64_t>{std::in_place, command_id::pfcount, keys.view(), encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> pfcount(const Key& key, const More&... more) {
    return pfcount(std::array{std::string_view{key}, std::string_view{more}...});
}

/// Merges HyperLogLogs into `destination`, which keeps its own elements. Creates it if it does not exist. Errors:
/// `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/pfmerge
[[nodiscard]] command<void> pfmerge(std::string_view destination, const strings& sources);
template <std::convertible_to<std::string_view> Source, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<void> pfmerge(std::string_view destination, const Source& source, const More&... more) {
    return pfmerge(destination, std::array{std::string_view{source}, std::string_view{more}...});
}

}  // namespace valkeyxx::commands
