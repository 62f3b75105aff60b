// Commands of the group "hash".
//
//   cluster.execute(hset("user:1", {{"name", "ada"}, {"born", "1815"}}));
//   auto values = cluster.execute(hmget("user:1", "name", "city"));  // nullopt for fields that do not exist
//
// Since Valkey 9.0, each field can have a time to live.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/scan_step.hpp>
#include <valkeyxx/commands/set_if.hpp>
#include <valkeyxx/commands/time_to_live.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/unix_time.hpp>

namespace valkeyxx::commands {

/// Sets fields of a hash: `hset(key, field, value, field, value, ...)`. Creates the hash if it does not exist. Returns
/// how many fields were added.
/// Source: https://valkey.io/commands/hset
template <class... More>
    requires argument_types<More...> && (sizeof...(More) % 2 == 0)
[[nodiscard]] command<std::int64_t> hset(std::string_view key, const argument& field, const argument& value,
                                         const More&... more) {
    const std::array<argument, sizeof...(More)> rest{argument{more}...};
    std::array<std::string_view, 3 + sizeof...(More)> all{key, field.text(), value.text()};
    std::size_t next = 3;
    for (const argument& one : rest) all[next++] = one.text();
    return command<std::int64_t>{std::in_place, command_id::hset, all, encoded_command::keys::first};
}
/// The same for a list or map of fields and values. Example: `hset("user:1", {{"name", "ada"}})`
[[nodiscard]] command<std::int64_t> hset(std::string_view key, const string_pairs& fields);  // fields_of(object)

/// Sets a field if it does not exist; otherwise returns false.
/// Source: https://valkey.io/commands/hsetnx
[[nodiscard]] inline command<bool> hsetnx(std::string_view key, const argument& field, const argument& value) {
    return command<bool>{std::in_place, command_id::hsetnx, std::array{key, field.text(), value.text()},
                         encoded_command::keys::first};
}

/// Sets fields of a hash. Deprecated: use hset, which also returns how many fields were added.
/// Source: https://valkey.io/commands/hmset
[[nodiscard]] command<void> hmset(std::string_view key, const string_pairs& fields);

/// Returns the value of a field; nullopt if the field or the key does not exist.
/// Source: https://valkey.io/commands/hget
[[nodiscard]] inline command<std::optional<std::string>> hget(std::string_view key, const argument& field) {
    return command<std::optional<std::string>>{std::in_place, command_id::hget, std::array{key, field.text()},
                                               encoded_command::keys::first};
}

/// Returns the values of several fields in order; nullopt for each field that does not exist.
/// Source: https://valkey.io/commands/hmget
[[nodiscard]] command<std::vector<std::optional<std::string>>> hmget(std::string_view key, const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> hmget(std::string_view key, const argument& field,
                                                                     const More&... more) {
    return hmget(key, std::array{field, argument{more}...});
}

/// Returns all fields and values; empty if the key does not exist.
/// Source: https://valkey.io/commands/hgetall
[[nodiscard]] inline command<std::unordered_map<std::string, std::string>> hgetall(std::string_view key) {
    return command<std::unordered_map<std::string, std::string>>{std::in_place, command_id::hgetall, key};
}

/// Returns the names of all fields in no particular order; empty if the key does not exist.
/// Source: https://valkey.io/commands/hkeys
[[nodiscard]] inline command<std::vector<std::string>> hkeys(std::string_view key) {
    return command<std::vector<std::string>>{std::in_place, command_id::hkeys, key};
}

/// Returns the values of all fields in no particular order; empty if the key does not exist.
/// Source: https://valkey.io/commands/hvals
[[nodiscard]] inline command<std::vector<std::string>> hvals(std::string_view key) {
    return command<std::vector<std::string>>{std::in_place, command_id::hvals, key};
}

/// Returns the number of fields; 0 if the key does not exist.
/// Source: https://valkey.io/commands/hlen
[[nodiscard]] inline command<std::int64_t> hlen(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::hlen, key};
}

/// Returns the length of a field's value in bytes; 0 if the field or the key does not exist.
/// Source: https://valkey.io/commands/hstrlen
[[nodiscard]] inline command<std::int64_t> hstrlen(std::string_view key, const argument& field) {
    return command<std::int64_t>{std::in_place, command_id::hstrlen, std::array{key, field.text()},
                                 encoded_command::keys::first};
}

/// Returns whether a field exists.
/// Source: https://valkey.io/commands/hexists
[[nodiscard]] inline command<bool> hexists(std::string_view key, const argument& field) {
    return command<bool>{std::in_place, command_id::hexists, std::array{key, field.text()},
                         encoded_command::keys::first};
}

/// Deletes fields and returns how many existed. Deletes the key with its last field.
/// Source: https://valkey.io/commands/hdel
[[nodiscard]] command<std::int64_t> hdel(std::string_view key, const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> hdel(std::string_view key, const argument& field, const More&... more) {
    return hdel(key, std::array{field, argument{more}...});
}

/// Increments the integer value of a field and returns the result. A field that does not exist counts as 0. Errors: ERR
/// if the value is not an integer or would overflow.
/// Source: https://valkey.io/commands/hincrby
[[nodiscard]] command<std::int64_t> hincrby(std::string_view key, const argument& field, exact<std::int64_t> summand);

/// As hincrby, for floating-point numbers. Errors: ERR if the value is not a number, or if the result is infinite or
/// not a number; `unexpected_reply` if the result is stored, but out of the range of a double, or an integer that a
/// double would round. `as<std::string>()` returns it.
/// Source: https://valkey.io/commands/hincrbyfloat
[[nodiscard]] command<double> hincrbyfloat(std::string_view key, const argument& field, exact<double> summand);

/// Returns the name of a random field; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/hrandfield
[[nodiscard]] inline command<std::optional<std::string>> hrandfield(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::hrandfield, key};
}

/// Returns the names of random fields; empty if the key does not exist.
/// @param count  the maximum number of different fields; if negative, exactly -count fields, possibly repeated
/// Source: https://valkey.io/commands/hrandfield
[[nodiscard]] command<std::vector<std::string>> hrandfield(std::string_view key, upper_limit<> count);

/// As hrandfield with a count, with the values.
/// Source: https://valkey.io/commands/hrandfield
[[nodiscard]] command<std::vector<std::pair<std::string, std::string>>> hrandfield_with_values(std::string_view key,
                                                                                               upper_limit<> count);

/// One step of a scan of fields and values. The scan starts with cursor 0 and ends when the returned cursor is 0.
/// Source: https://valkey.io/commands/hscan
[[nodiscard]] command<scan_step<std::pair<std::string, std::string>>> hscan(std::string_view key,
                                                                            exact<std::uint64_t> cursor,
                                                                            element_scan_options options = {});

/// HSCAN with NOVALUES: as hscan, but returns only the names of the fields.
/// Source: https://valkey.io/commands/hscan
[[nodiscard]] command<scan_step<std::string>> hscan_fields(std::string_view key, exact<std::uint64_t> cursor,
                                                           element_scan_options options = {});

// --- fields with a time to live --------------------------------------------------------------------------------------

/// The result of HEXPIRE and similar commands for one field.
enum class hexpired : std::int8_t {
    no_field = -2,  ///< the field or the key does not exist
    not_met = 0,    ///< the condition is not met
    done = 1,       ///< the time to live was set
    removed = 2,    ///< the field was deleted because its time had passed
};

/// Sets the time to live of fields, and returns the result for each in order. 0 deletes the fields. Sends HPEXPIRE.
/// Since Valkey 9.0. Example: `hexpire("k", 10s, {"a", "b"}, expire_if::has_none)`
/// Source: https://valkey.io/commands/hpexpire
[[nodiscard]] command<std::vector<hexpired>> hexpire(std::string_view key, time_span lifetime, const strings& fields,
                                                     expire_if condition = expire_if::always);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<hexpired>> hexpire(std::string_view key, time_span lifetime, const argument& field,
                                                     const More&... more) {
    return hexpire(key, lifetime, std::array{field, argument{more}...});
}
/// The same as hexpire. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpexpire
[[nodiscard]] inline command<std::vector<hexpired>> hpexpire(std::string_view key, time_span lifetime,
                                                             const strings& fields,
                                                             expire_if condition = expire_if::always) {
    return hexpire(key, lifetime, fields.view(), condition);
}
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<hexpired>> hpexpire(std::string_view key, time_span lifetime, const argument& field,
                                                      const More&... more) {
    return hexpire(key, lifetime, std::array{field, argument{more}...});
}

/// Sets the time at which fields expire, by the server's clock. If that time has passed, the fields are deleted.
/// Rounded down to milliseconds. Sends HPEXPIREAT. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpexpireat
[[nodiscard]] command<std::vector<hexpired>> hexpireat(std::string_view key, unix_time at, const strings& fields,
                                                       expire_if condition = expire_if::always);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<hexpired>> hexpireat(std::string_view key, unix_time at, const argument& field,
                                                       const More&... more) {
    return hexpireat(key, at, std::array{field, argument{more}...});
}
/// The same as hexpireat. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpexpireat
[[nodiscard]] inline command<std::vector<hexpired>> hpexpireat(std::string_view key, unix_time at,
                                                               const strings& fields,
                                                               expire_if condition = expire_if::always) {
    return hexpireat(key, at, fields.view(), condition);
}
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<hexpired>> hpexpireat(std::string_view key, unix_time at, const argument& field,
                                                        const More&... more) {
    return hexpireat(key, at, std::array{field, argument{more}...});
}

/// The result of HPERSIST for one field.
enum class hpersisted : std::int8_t {
    no_field = -2,  ///< the field or the key does not exist
    not_met = -1,   ///< the field has no time to live
    done = 1,       ///< the time to live was removed
};

/// Removes the time to live of fields, and returns the result for each in order. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpersist
[[nodiscard]] command<std::vector<hpersisted>> hpersist(std::string_view key, const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<hpersisted>> hpersist(std::string_view key, const argument& field,
                                                        const More&... more) {
    return hpersist(key, std::array{field, argument{more}...});
}

/// Returns the remaining time to live of fields in order, rounded to seconds. Since Valkey 9.0.
/// Source: https://valkey.io/commands/httl
[[nodiscard]] command<std::vector<time_to_live<std::chrono::seconds>>> httl(std::string_view key,
                                                                            const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<time_to_live<std::chrono::seconds>>> httl(std::string_view key, const argument& field,
                                                                            const More&... more) {
    return httl(key, std::array{field, argument{more}...});
}

/// Returns the remaining time to live of fields in order, in milliseconds. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpttl
[[nodiscard]] command<std::vector<time_to_live<std::chrono::milliseconds>>> hpttl(std::string_view key,
                                                                                  const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<time_to_live<std::chrono::milliseconds>>> hpttl(std::string_view key,
                                                                                  const argument& field,
                                                                                  const More&... more) {
    return hpttl(key, std::array{field, argument{more}...});
}

/// Returns the times at which fields expire in order, rounded to seconds. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hexpiretime
[[nodiscard]] command<std::vector<end_of_life<std::chrono::sys_seconds>>> hexpiretime(std::string_view key,
                                                                                      const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<end_of_life<std::chrono::sys_seconds>>> hexpiretime(std::string_view key,
                                                                                      const argument& field,
                                                                                      const More&... more) {
    return hexpiretime(key, std::array{field, argument{more}...});
}

/// Returns the times at which fields expire in order, in milliseconds. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hpexpiretime
[[nodiscard]] command<std::vector<end_of_life<std::chrono::sys_time<std::chrono::milliseconds>>>> hpexpiretime(
    std::string_view key, const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<end_of_life<std::chrono::sys_time<std::chrono::milliseconds>>>> hpexpiretime(
    std::string_view key, const argument& field, const More&... more) {
    return hpexpiretime(key, std::array{field, argument{more}...});
}

/// Returns the values of fields and sets their time to live, at least 1 ms; nullopt for each field that does not exist.
/// Since Valkey 9.0.
/// Source: https://valkey.io/commands/hgetex
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex(std::string_view key, time_span expiry,
                                                                      const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex(std::string_view key, time_span expiry,
                                                                      const argument& field, const More&... more) {
    return hgetex(key, expiry, std::array{field, argument{more}...});
}
/// The same with the time at which the fields expire, by the server's clock. If that time has passed, the fields are
/// deleted. Rounded down to milliseconds.
/// Source: https://valkey.io/commands/hgetex
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex(std::string_view key, unix_time expire_at,
                                                                      const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex(std::string_view key, unix_time expire_at,
                                                                      const argument& field, const More&... more) {
    return hgetex(key, expire_at, std::array{field, argument{more}...});
}
/// HGETEX with PERSIST: returns the values of fields and removes their time to live; nullopt for each field that does
/// not exist. Since Valkey 9.0.
/// Source: https://valkey.io/commands/hgetex
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex_persist(std::string_view key,
                                                                              const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetex_persist(std::string_view key,
                                                                              const argument& field,
                                                                              const More&... more) {
    return hgetex_persist(key, std::array{field, argument{more}...});
}

/// Options of HSETEX. At most one of `expiry`, `keep_ttl` and `expire_at` can be set; otherwise the server returns an
/// error.
struct hsetex_options {
    /// Set the fields only if the key exists, or only if it does not. Since Valkey 9.1.
    set_if condition = set_if::always;
    /// Set the fields only if all of them exist, or only if none does.
    set_if field_condition = set_if::always;
    /// The time to live, at least 1 ms. By default, the fields do not expire.
    std::optional<time_span> expiry = {};
    /// Keep the times to live of existing fields.
    bool keep_ttl = false;
    /// The time at which the fields expire, by the server's clock. Rounded down to milliseconds.
    std::optional<unix_time> expire_at = {};
};

/// Sets fields of a hash and their time to live. Creates the hash if it does not exist. Returns false if a condition is
/// not met. Since Valkey 9.0. Example: `hsetex("user:1", {{"token", "x"}}, {.expiry = 10min})`
/// Source: https://valkey.io/commands/hsetex
[[nodiscard]] command<bool> hsetex(std::string_view key, const string_pairs& fields, hsetex_options options = {});

/// Returns the values of fields and deletes the fields; nullopt for each field that does not exist. Deletes the key
/// with its last field. Since Valkey 9.1.
/// Source: https://valkey.io/commands/hgetdel
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetdel(std::string_view key, const strings& fields);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::vector<std::optional<std::string>>> hgetdel(std::string_view key, const argument& field,
                                                                       const More&... more) {
    return hgetdel(key, std::array{field, argument{more}...});
}

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::hexpired> {
    static result<commands::hexpired> from(reply_view v);
};
template <>
struct reply_to<commands::hpersisted> {
    static result<commands::hpersisted> from(reply_view v);
};

}  // namespace valkeyxx
