// Commands of the group "string".
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/set_if.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/unix_time.hpp>

namespace valkeyxx::commands {

/// Options of SET. At most one of `condition` and `if_equal`, and one of `expiry`, `keep_ttl` and `expire_at`, can be
/// set; otherwise the server returns an error.
struct set_options {
    /// Set the value only if the key exists, or only if it does not.
    set_if condition = set_if::always;
    /// Set the value only if the key has this value. Since Valkey 8.1.
    std::optional<std::string_view> if_equal = {};
    /// The time to live, at least 1 ms. By default, the key does not expire.
    std::optional<time_span> expiry = {};
    /// Keep the time to live of an existing key.
    bool keep_ttl = false;
    /// The time at which the key expires, by the server's clock. Rounded down to milliseconds.
    std::optional<unix_time> expire_at = {};
};

/// Returns the value of a key; nullopt if the key does not exist. Errors: WRONGTYPE if the value is not a string.
/// Source: https://valkey.io/commands/get
[[nodiscard]] inline command<std::optional<std::string>> get(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::get, key};
}

/// Sets the value of a key. Replaces an existing value of any type and, without `keep_ttl`, its time to live. Returns
/// false if the condition is not met. Example: `set("k", "v", {.condition = set_if::does_not_exist, .expiry = 10s})`
/// Source: https://valkey.io/commands/set
[[nodiscard]] command<bool> set(std::string_view key, const argument& value, set_options options);
[[nodiscard]] inline command<bool> set(std::string_view key, const argument& value) {  // or specialize codec<T>
    return command<bool>{std::in_place, command_id::set, std::array{key, value.text()}, encoded_command::keys::first};
}
/// The same with a time to live of at least 1 ms. Example: `set("k", "v", 10s)`
template <std::convertible_to<time_span> Duration>
[[nodiscard]] command<bool> set(std::string_view key, const argument& value,  // a time: in_milliseconds{t}
                                const Duration& expiry) {
    return set(key, value, set_options{.expiry = expiry});
}
template <detail::plain_number Number>
void set(std::string_view, const argument&, Number) = delete;  // write the time to live with its unit: 10s, 500ms

/// SET with GET: sets the value and returns the previous one; nullopt if the key did not exist. With a condition, this
/// also shows whether the value was set: with `does_not_exist`, nullopt means that it was; with `exists`, that it was
/// not. Errors: WRONGTYPE if the previous value is not a string; the key is not changed then.
/// Source: https://valkey.io/commands/set
[[nodiscard]] command<std::optional<std::string>> set_get(std::string_view key, const argument& value,
                                                          set_options options = {});

/// Deletes a key if it has this value; otherwise returns false. Since Valkey 9.0.
/// Source: https://valkey.io/commands/delifeq
[[nodiscard]] inline command<bool> delifeq(std::string_view key, const argument& value) {
    return command<bool>{std::in_place, command_id::delifeq, std::array{key, value.text()},
                         encoded_command::keys::first};
}

/// Returns the value of a key and deletes the key; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/getdel
[[nodiscard]] inline command<std::optional<std::string>> getdel(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::getdel, key};
}

/// Returns the value of a key and sets its time to live, at least 1 ms; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/getex
[[nodiscard]] command<std::optional<std::string>> getex(std::string_view key, time_span expiry);
/// The same with the time at which the key expires, by the server's clock. If that time has passed, the key is deleted.
/// Rounded down to milliseconds.
/// Source: https://valkey.io/commands/getex
[[nodiscard]] command<std::optional<std::string>> getex(std::string_view key, unix_time expire_at);
/// GETEX with PERSIST: returns the value of a key and removes its time to live; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/getex
[[nodiscard]] command<std::optional<std::string>> getex_persist(std::string_view key);

/// Returns the bytes of a value from `first` to `last`, inclusive. Negative offsets count from the end: -1 is the last
/// byte. Offsets beyond the value are limited to it. Empty if the key does not exist.
/// Source: https://valkey.io/commands/getrange
[[nodiscard]] command<std::string> getrange(std::string_view key, exact<std::int64_t> first, upper_limit<> last);

/// Overwrites a part of a value, starting at `offset`, and returns the new length in bytes. Fills a gap with zero
/// bytes. An empty `text` changes nothing. Errors: ERR if the offset is negative or the value would exceed
/// proto-max-bulk-len.
/// Source: https://valkey.io/commands/setrange
[[nodiscard]] command<std::int64_t> setrange(std::string_view key, exact<std::int64_t> offset, std::string_view text);
template <encoded_type Encoded>
[[nodiscard]] command<std::int64_t> setrange(std::string_view key, exact<std::int64_t> offset, const Encoded& text) {
    return setrange(key, offset, argument{text}.text());
}

/// Returns the length of a value in bytes; 0 if the key does not exist. With a `using namespace`, a string literal also
/// matches the strlen() of C, and the call does not compile: write `commands::strlen("k")`.
/// Source: https://valkey.io/commands/strlen
[[nodiscard]] inline command<std::int64_t> strlen(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::strlen, key};
}
// Makes the call ambiguous with C's function, which would return the length of the name. The compiler then shows this
// line.
[[nodiscard]] inline command<std::int64_t> strlen(const char* key) {  // write commands::strlen("k")
    return strlen(std::string_view{key});
}

/// Appends text to a value and returns the new length in bytes. Creates the key if it does not exist.
/// Source: https://valkey.io/commands/append
[[nodiscard]] inline command<std::int64_t> append(std::string_view key, const argument& text) {
    return command<std::int64_t>{std::in_place, command_id::append, std::array{key, text.text()},
                                 encoded_command::keys::first};
}

/// Increments the integer value of a key by one and returns the result. A key that does not exist counts as 0. Errors:
/// ERR if the value is not an integer or would overflow.
/// Source: https://valkey.io/commands/incr
[[nodiscard]] inline command<std::int64_t> incr(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::incr, key};
}

/// As incr, by any number.
/// Source: https://valkey.io/commands/incrby
[[nodiscard]] command<std::int64_t> incrby(std::string_view key, exact<std::int64_t> summand);

/// As incr, for floating-point numbers. Errors: ERR if the value is not a number, or if the result is infinite or not a
/// number; `unexpected_reply` if the result is stored, but out of the range of a double, or an integer that a
/// double would round. `as<std::string>()` returns it.
/// Source: https://valkey.io/commands/incrbyfloat
[[nodiscard]] command<double> incrbyfloat(std::string_view key, exact<double> summand);

/// Decrements the integer value of a key by one, as incr increments it.
/// Source: https://valkey.io/commands/decr
[[nodiscard]] inline command<std::int64_t> decr(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::decr, key};
}

/// As decr, by any number. Errors: ERR also for the smallest integer, which cannot be negated.
/// Source: https://valkey.io/commands/decrby
[[nodiscard]] command<std::int64_t> decrby(std::string_view key, exact<std::int64_t> less);

/// Returns the values of several keys in order; nullopt for each key that does not exist or is not a string. Errors:
/// `cross_slot` if the keys are in different slots, unless you use across_slots().
/// Source: https://valkey.io/commands/mget
[[nodiscard]] inline command<std::vector<std::optional<std::string>>> mget(const strings& keys) {
    return command<std::vector<std::optional<std::string>>>{std::in_place, command_id::mget, keys.view(),
                                                            encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::vector<std::optional<std::string>>> mget(const Key& key, const More&... more) {
    return mget(std::array{std::string_view{key}, std::string_view{more}...});
}

/// Sets the values of several keys atomically, and removes their times to live. Always returns true. Example:
/// `mset({{"{k}1", "a"}, {"{k}2", "b"}})` Errors: `cross_slot` if the keys are in different slots, unless you use
/// across_slots().
/// Source: https://valkey.io/commands/mset
[[nodiscard]] inline command<bool> mset(const string_pairs& values) {
    return command<bool>{std::in_place, command_id::mset, values.view(), encoded_command::keys::every_other};
}
/// The same for a flat list `{key, value, key, value, ...}`, such as a vector. Requires an even number of elements.
template <class Flat>
    requires std::convertible_to<const Flat&, std::span<const std::string_view>>
[[nodiscard]] command<bool> mset(const Flat& keys_and_values) {
    const std::span<const std::string_view> flat{keys_and_values};
    return command<bool>{std::in_place, command_id::mset, flat, encoded_command::keys::every_other};
}

/// Sets the values of several keys atomically if none of the keys exists; otherwise returns false. Errors: `cross_slot`
/// if the keys are in different slots.
/// Source: https://valkey.io/commands/msetnx
[[nodiscard]] inline command<bool> msetnx(const string_pairs& values) {
    return command<bool>{std::in_place, command_id::msetnx, values.view(), encoded_command::keys::every_other};
}

/// Options of MSETEX. At most one of `expiry`, `keep_ttl` and `expire_at` can be set; otherwise the server returns an
/// error.
struct msetex_options {
    /// Set the values only if all keys exist, or only if none does.
    set_if condition = set_if::always;
    /// The time to live, at least 1 ms. By default, the keys do not expire.
    std::optional<time_span> expiry = {};
    /// Keep the times to live of existing keys.
    bool keep_ttl = false;
    /// The time at which the keys expire, by the server's clock. Rounded down to milliseconds.
    std::optional<unix_time> expire_at = {};
};

/// Sets the values of several keys atomically. Returns false if the condition is not met. Since Valkey 9.1. Example:
/// `msetex({{"{k}1", "a"}, {"{k}2", "b"}}, {.expiry = 10s})` Errors: `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/msetex
[[nodiscard]] command<bool> msetex(const string_pairs& values, msetex_options options = {});

/// Returns the longest common subsequence of two values: the bytes that both have in this order, not necessarily
/// adjacent. A key that does not exist counts as empty. Time and memory grow with the product of the lengths. Errors:
/// `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/lcs
[[nodiscard]] inline command<std::string> lcs(std::string_view first, std::string_view second) {
    return command<std::string>{std::in_place, command_id::lcs, std::array{first, second}, encoded_command::keys::all};
}

/// LCS with LEN: returns only the length of the subsequence in bytes.
/// Source: https://valkey.io/commands/lcs
[[nodiscard]] command<std::int64_t> lcs_len(std::string_view first, std::string_view second);

/// A range of bytes in a value: the offsets of the first and the last byte, starting at 0.
struct byte_range {
    std::int64_t first = 0;
    std::int64_t last = 0;
    friend bool operator==(const byte_range&, const byte_range&) = default;
};

/// A sequence of adjacent bytes that both values have.
struct lcs_match {
    byte_range in_first;
    byte_range in_second;
    std::int64_t length = 0;  ///< in bytes
    friend bool operator==(const lcs_match&, const lcs_match&) = default;
};

/// The matches between two values.
struct lcs_matches {
    std::vector<lcs_match> matches;  ///< from the last to the first
    std::int64_t length = 0;         ///< the length of the whole subsequence in bytes
};

/// Options of LCS with IDX.
struct lcs_idx_options {
    exact<std::int64_t> min_match_length = 0;  ///< omit shorter matches; `length` still includes them
};

/// LCS with IDX and WITHMATCHLEN: returns the positions of the subsequence in both values.
/// Source: https://valkey.io/commands/lcs
[[nodiscard]] command<lcs_matches> lcs_idx(std::string_view first, std::string_view second,
                                           lcs_idx_options options = {});

/// Sets the value of a key if the key does not exist; otherwise returns false. Deprecated: use set with
/// `set_if::does_not_exist`.
/// Source: https://valkey.io/commands/setnx
[[nodiscard]] inline command<bool> setnx(std::string_view key, const argument& value) {
    return command<bool>{std::in_place, command_id::setnx, std::array{key, value.text()}, encoded_command::keys::first};
}

/// Sets the value of a key and its time to live, at least 1 s. Deprecated: use set with `expiry`.
/// Source: https://valkey.io/commands/setex
[[nodiscard]] command<void> setex(std::string_view key, time_span expiry, const argument& value);

/// Sets the value of a key and its time to live, at least 1 ms. Deprecated: use set with `expiry`.
/// Source: https://valkey.io/commands/psetex
[[nodiscard]] command<void> psetex(std::string_view key, time_span expiry, const argument& value);

/// Sets the value of a key and returns the previous one; nullopt if the key did not exist. Deprecated: use set_get.
/// Source: https://valkey.io/commands/getset
[[nodiscard]] inline command<std::optional<std::string>> getset(std::string_view key, const argument& value) {
    return command<std::optional<std::string>>{std::in_place, command_id::getset, std::array{key, value.text()},
                                               encoded_command::keys::first};
}

/// The same as getrange. Deprecated: use getrange.
/// Source: https://valkey.io/commands/substr
[[nodiscard]] command<std::string> substr(std::string_view key, exact<std::int64_t> first, upper_limit<> last);

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::lcs_matches> {
    static result<commands::lcs_matches> from(reply_view v);
};

}  // namespace valkeyxx
