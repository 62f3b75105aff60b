// Commands of the group "set".
//
//   cluster.execute(sadd("{team}1", "ada", "grace"));
//   auto both = cluster.execute(sinter("{team}1", "{team}2"));  // an unordered_set
//
// All keys of a command must be in one slot; otherwise the command fails with `cross_slot`.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/scan_step.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// Adds members to a set and returns how many were new. Creates the set if it does not exist.
/// Source: https://valkey.io/commands/sadd
[[nodiscard]] command<std::int64_t> sadd(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> sadd(std::string_view key, const argument& member, const More&... more) {
    return sadd(key, std::array{member, argument{more}...});
}

/// Removes members and returns how many existed. Deletes the key with its last member.
/// Source: https://valkey.io/commands/srem
[[nodiscard]] command<std::int64_t> srem(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> srem(std::string_view key, const argument& member, const More&... more) {
    return srem(key, std::array{member, argument{more}...});
}

/// Moves a member from one set to another. Returns false if it is not in the source.
/// Source: https://valkey.io/commands/smove
[[nodiscard]] command<bool> smove(std::string_view source, std::string_view destination, const argument& member);

/// Returns the number of members; 0 if the key does not exist.
/// Source: https://valkey.io/commands/scard
[[nodiscard]] inline command<std::int64_t> scard(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::scard, key};
}

/// Returns whether a member is in the set.
/// Source: https://valkey.io/commands/sismember
[[nodiscard]] inline command<bool> sismember(std::string_view key, const argument& member) {
    return command<bool>{std::in_place, command_id::sismember, std::array{key, member.text()},
                         encoded_command::keys::first};
}

/// Returns for each of several members, in order, whether it is in the set.
/// Source: https://valkey.io/commands/smismember
[[nodiscard]] command<std::vector<bool>> smismember(std::string_view key, const strings& members);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<bool>> smismember(std::string_view key, const argument& member, const More&... more) {
    return smismember(key, std::array{member, argument{more}...});
}

/// Returns all members; empty if the key does not exist.
/// Source: https://valkey.io/commands/smembers
[[nodiscard]] inline command<std::unordered_set<std::string>> smembers(std::string_view key) {
    return command<std::unordered_set<std::string>>{std::in_place, command_id::smembers, key};
}

/// Removes and returns a random member; nullopt if there is none.
/// Source: https://valkey.io/commands/spop
[[nodiscard]] inline command<std::optional<std::string>> spop(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::spop, key};
}
/// Removes and returns up to `count` random members (0 or more); empty if there are none.
[[nodiscard]] command<std::vector<std::string>> spop(std::string_view key, upper_limit<> count);

/// Returns a random member without removing it; nullopt if there is none.
/// Source: https://valkey.io/commands/srandmember
[[nodiscard]] inline command<std::optional<std::string>> srandmember(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::srandmember, key};
}
/// Returns random members without removing them; empty if there are none.
/// @param count  the maximum number of different members; if negative, exactly -count members, possibly repeated
[[nodiscard]] command<std::vector<std::string>> srandmember(std::string_view key, upper_limit<> count);

/// Returns the members of the first set that are in none of the others.
/// Source: https://valkey.io/commands/sdiff
[[nodiscard]] command<std::unordered_set<std::string>> sdiff(const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::unordered_set<std::string>> sdiff(std::string_view key, const More&... more) {
    return sdiff(strings{key, std::string_view{more}...});
}

/// Returns the members that are in all sets.
/// Source: https://valkey.io/commands/sinter
[[nodiscard]] command<std::unordered_set<std::string>> sinter(const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::unordered_set<std::string>> sinter(std::string_view key, const More&... more) {
    return sinter(strings{key, std::string_view{more}...});
}

/// Returns the members that are in at least one of the sets.
/// Source: https://valkey.io/commands/sunion
[[nodiscard]] command<std::unordered_set<std::string>> sunion(const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::unordered_set<std::string>> sunion(std::string_view key, const More&... more) {
    return sunion(strings{key, std::string_view{more}...});
}

/// Stores the result of sdiff as a set and returns the number of its members. Replaces an existing destination, or
/// deletes it if the result is empty.
/// Source: https://valkey.io/commands/sdiffstore
[[nodiscard]] command<std::int64_t> sdiffstore(std::string_view destination, const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> sdiffstore(std::string_view destination, std::string_view key,
                                               const More&... more) {
    return sdiffstore(destination, strings{key, std::string_view{more}...});
}

/// As sdiffstore, for the result of sinter.
/// Source: https://valkey.io/commands/sinterstore
[[nodiscard]] command<std::int64_t> sinterstore(std::string_view destination, const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> sinterstore(std::string_view destination, std::string_view key,
                                                const More&... more) {
    return sinterstore(destination, strings{key, std::string_view{more}...});
}

/// As sdiffstore, for the result of sunion.
/// Source: https://valkey.io/commands/sunionstore
[[nodiscard]] command<std::int64_t> sunionstore(std::string_view destination, const strings& keys);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> sunionstore(std::string_view destination, std::string_view key,
                                                const More&... more) {
    return sunionstore(destination, strings{key, std::string_view{more}...});
}

/// Returns the number of members that are in all sets.
/// @param limit  stop counting at this number; by default there is no limit
/// Source: https://valkey.io/commands/sintercard
[[nodiscard]] command<std::int64_t> sintercard(const strings& keys, std::optional<upper_limit<>> limit = {});

/// One step of a scan of the members. The scan starts with cursor 0 and ends when the returned cursor is 0.
/// Source: https://valkey.io/commands/sscan
[[nodiscard]] command<scan_step<std::string>> sscan(std::string_view key, exact<std::uint64_t> cursor,
                                                    element_scan_options options = {});

}  // namespace valkeyxx::commands
