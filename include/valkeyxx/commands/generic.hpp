// Commands of the group "generic", for keys of any type.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/command_id.hpp>
#include <valkeyxx/commands/scan_step.hpp>
#include <valkeyxx/commands/sort_order.hpp>
#include <valkeyxx/commands/time_to_live.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/unix_time.hpp>

namespace valkeyxx::commands {

/// Deletes keys and returns how many existed. If the keys are in different slots, the command is split and not atomic.
/// Source: https://valkey.io/commands/del
[[nodiscard]] inline command<std::int64_t> del(const strings& keys) {
    return command<std::int64_t>{std::in_place, command_id::del, keys.view(), encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> del(const Key& key, const More&... more) {
    return del(std::array{std::string_view{key}, std::string_view{more}...});
}

/// As del, but the server frees the memory in the background. With a `using namespace`, a single string literal also
/// matches the system's unlink(), and the call does not compile: write `commands::unlink("k")`.
/// Source: https://valkey.io/commands/unlink
[[nodiscard]] inline command<std::int64_t> unlink(const strings& keys) {
    return command<std::int64_t>{std::in_place, command_id::unlink, keys.view(), encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> unlink(const Key& key, const More&... more) {
    return unlink(std::array{std::string_view{key}, std::string_view{more}...});
}
// Makes the call ambiguous with the system's function, which would delete a file. The compiler then shows this line.
[[nodiscard]] inline command<std::int64_t> unlink(const char* key) {  // write commands::unlink("k")
    return unlink(std::array{std::string_view{key}});
}

/// Returns how many of the keys exist. A key that is given twice counts twice. If the keys are in different slots, the
/// command is split and not atomic.
/// Source: https://valkey.io/commands/exists
[[nodiscard]] inline command<std::int64_t> exists(const strings& keys) {
    return command<std::int64_t>{std::in_place, command_id::exists, keys.view(), encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> exists(const Key& key, const More&... more) {
    return exists(std::array{std::string_view{key}, std::string_view{more}...});
}

/// Updates the time at which keys were last used, for object_idletime and for eviction, and returns how many exist. If
/// the keys are in different slots, the command is split and not atomic.
/// Source: https://valkey.io/commands/touch
[[nodiscard]] inline command<std::int64_t> touch(const strings& keys) {
    return command<std::int64_t>{std::in_place, command_id::touch, keys.view(), encoded_command::keys::all};
}
template <std::convertible_to<std::string_view> Key, std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> touch(const Key& key, const More&... more) {
    return touch(std::array{std::string_view{key}, std::string_view{more}...});
}

/// Returns the type of a key: "string", "list", "set", "zset", "hash", "stream" or a type of a module; "none" if the
/// key does not exist.
/// Source: https://valkey.io/commands/type
[[nodiscard]] inline command<std::string> type(std::string_view key) {
    return command<std::string>{std::in_place, command_id::type, key};
}

/// Sets the time to live of a key. If it is not positive, the key is deleted. Returns false if the key does not exist
/// or the condition is not met. Sends PEXPIRE.
/// Source: https://valkey.io/commands/pexpire
[[nodiscard]] command<bool> expire(std::string_view key, time_span lifetime, expire_if condition = expire_if::always);
template <detail::plain_number Number>
void expire(std::string_view, Number, expire_if = expire_if::always) = delete;  // write the time with its unit: 10s
/// The same as expire.
/// Source: https://valkey.io/commands/pexpire
[[nodiscard]] inline command<bool> pexpire(std::string_view key, time_span lifetime,
                                           expire_if condition = expire_if::always) {
    return expire(key, lifetime, condition);
}

/// Sets the time at which a key expires, by the server's clock. If that time has passed, the key is deleted. Rounded
/// down to milliseconds. Returns false if the key does not exist or the condition is not met. Sends PEXPIREAT.
/// Source: https://valkey.io/commands/pexpireat
[[nodiscard]] command<bool> expireat(std::string_view key, unix_time at, expire_if condition = expire_if::always);
/// The same as expireat.
/// Source: https://valkey.io/commands/pexpireat
[[nodiscard]] inline command<bool> pexpireat(std::string_view key, unix_time at,
                                             expire_if condition = expire_if::always) {
    return expireat(key, at, condition);
}

/// Removes the time to live of a key. Returns false if the key does not exist or has none.
/// Source: https://valkey.io/commands/persist
[[nodiscard]] inline command<bool> persist(std::string_view key) {
    return command<bool>{std::in_place, command_id::persist, key};
}

/// Returns the remaining time to live of a key, rounded to seconds.
/// Source: https://valkey.io/commands/ttl
[[nodiscard]] inline command<time_to_live<std::chrono::seconds>> ttl(std::string_view key) {
    return command<time_to_live<std::chrono::seconds>>{std::in_place, command_id::ttl, key};
}

/// Returns the remaining time to live of a key in milliseconds.
/// Source: https://valkey.io/commands/pttl
[[nodiscard]] inline command<time_to_live<std::chrono::milliseconds>> pttl(std::string_view key) {
    return command<time_to_live<std::chrono::milliseconds>>{std::in_place, command_id::pttl, key};
}

/// Returns the time at which a key expires, rounded to seconds.
/// Source: https://valkey.io/commands/expiretime
[[nodiscard]] inline command<end_of_life<std::chrono::sys_seconds>> expiretime(std::string_view key) {
    return command<end_of_life<std::chrono::sys_seconds>>{std::in_place, command_id::expiretime, key};
}

/// Returns the time at which a key expires, in milliseconds.
/// Source: https://valkey.io/commands/pexpiretime
[[nodiscard]] inline command<end_of_life<std::chrono::sys_time<std::chrono::milliseconds>>> pexpiretime(
    std::string_view key) {
    return command<end_of_life<std::chrono::sys_time<std::chrono::milliseconds>>>{std::in_place,
                                                                                  command_id::pexpiretime, key};
}

/// Renames a key. Replaces an existing key of the new name. Errors: ERR if the key does not exist; `cross_slot` if the
/// names are in different slots. With a `using namespace`, two string literals also match the rename() of C, and the
/// call does not compile: write `commands::rename("a", "b")`.
/// Source: https://valkey.io/commands/rename
[[nodiscard]] inline command<void> rename(std::string_view key, std::string_view new_name) {
    return command<void>{std::in_place, command_id::rename, std::array{key, new_name}, encoded_command::keys::all};
}
// Makes the call ambiguous with C's function, which would rename a file. The compiler then shows this line.
[[nodiscard]] inline command<void> rename(const char* key, const char* new_name) {  // write commands::rename("a", "b")
    return rename(std::string_view{key}, std::string_view{new_name});
}

/// As rename, but returns false and changes nothing if a key of the new name exists.
/// Source: https://valkey.io/commands/renamenx
[[nodiscard]] inline command<bool> renamenx(std::string_view key, std::string_view new_name) {
    return command<bool>{std::in_place, command_id::renamenx, std::array{key, new_name}, encoded_command::keys::all};
}

/// Options of COPY.
struct copy_options {
    bool replace = false;  ///< replace the destination if it exists
    std::optional<exact<std::int64_t>> database =
        {};  ///< the database of the destination; clusters of Valkey 8.0 only have 0
};

/// Copies a value and its time to live to another key. Returns false if the source does not exist or the destination
/// exists. Errors: `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/copy
[[nodiscard]] command<bool> copy(std::string_view source, std::string_view destination, copy_options options = {});

/// Moves a key to another database of the same server. Returns false if the key does not exist, or exists there
/// already. Errors: ERR in a cluster with only one database.
/// Source: https://valkey.io/commands/move
[[nodiscard]] command<bool> move(std::string_view key, exact<std::int64_t> database);

/// Returns all keys of all shards that match a glob pattern ("user:*"), in no particular order. Each server examines
/// all of its keys and serves no other clients in the meantime. Use it only for small or idle servers, otherwise scan.
/// Source: https://valkey.io/commands/keys
[[nodiscard]] inline command<std::vector<std::string>> keys(std::string_view pattern) {
    return command<std::vector<std::string>>{std::in_place, command_id::keys, std::array{pattern},
                                             encoded_command::keys::none};
}

/// Returns a random key; nullopt if there is none. In a cluster, it is of a random shard, whatever its size.
/// Source: https://valkey.io/commands/randomkey
[[nodiscard]] command<std::optional<std::string>> randomkey();

/// Options of SCAN.
struct scan_options {
    /// Return only keys that match this glob pattern; "*" matches all.
    std::string_view match = "*";
    /// About how many keys the server examines in one step.
    exact<std::int64_t> count = 10;
    /// Return only keys of this type, as type() names it. Empty: all types.
    std::string_view type = {};
};

/// One step of a scan of the keys of one node. The scan starts with cursor 0 and ends when the returned cursor is 0.
/// Name the node, since a cursor is only valid there: `cluster.execute(scan(0), on(node))`. To scan a whole cluster,
/// use scan() of scan.hpp.
/// Source: https://valkey.io/commands/scan
[[nodiscard]] command<scan_step<std::string>> scan(exact<std::uint64_t> cursor, scan_options options = {});

/// The result of one CLUSTERSCAN. A complete scan, from cursor "0" to cursor "0", returns each key that existed the
/// whole time at least once.
struct clusterscan_step {
    std::string cursor;              ///< for the next step; "0": the scan is complete
    std::vector<std::string> items;  ///< keys; can be empty before the end of the scan
};

/// Options of CLUSTERSCAN.
struct clusterscan_options {
    /// Return only keys that match this glob pattern; "*" matches all.
    std::string_view match = "*";
    /// About how many keys the server examines in one step.
    exact<std::int64_t> count = 10;
    /// Return only keys of this type, as type() names it. Empty: all types.
    std::string_view type = {};
    /// Return only keys of this slot; by default of all slots.
    std::optional<exact<std::uint16_t>> slot = {};
};

/// One step of a scan of all keys in a cluster. The scan starts with cursor "0" and ends when the returned cursor is
/// "0". The cursor determines the node, and remains valid when slots move. Since Valkey 9.1. Errors: ERR if the server
/// is not in cluster mode.
/// Source: https://valkey.io/commands/clusterscan
[[nodiscard]] command<clusterscan_step> clusterscan(std::string_view cursor, clusterscan_options options = {});

/// Returns the serialized value of a key, for restore; nullopt if the key does not exist. Servers of the same and newer
/// versions can read it. It does not contain the time to live.
/// Source: https://valkey.io/commands/dump
[[nodiscard]] inline command<std::optional<std::string>> dump(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::dump, key};
}

/// Options of RESTORE.
struct restore_options {
    /// The time to live, at least 1 ms. By default, the key does not expire.
    std::optional<time_span> expiry = {};
    /// The time at which the key expires, by the server's clock; not together with `expiry`. If that time has passed,
    /// the key is not created.
    std::optional<unix_time> expire_at = {};
    /// Replace the key if it exists.
    bool replace = false;
    /// The idle time of the key, for eviction policies with LRU.
    std::optional<time_span> idle_time = {};
    /// The access frequency of the key, from 0 to 255, for eviction policies with LFU.
    std::optional<exact<std::int64_t>> frequency = {};
};

/// Creates a key from the result of dump. Errors: BUSYKEY if the key exists and `replace` is not set; ERR if the data
/// is invalid. Throws `exception` with `invalid_argument` if both `expiry` and `expire_at` are set, or if `expiry` is
/// 0.
/// Source: https://valkey.io/commands/restore
[[nodiscard]] command<void> restore(std::string_view key, std::string_view dumped, restore_options options = {});
template <encoded_type Encoded>
[[nodiscard]] command<void> restore(std::string_view key, const Encoded& dumped, restore_options options = {}) {
    return restore(key, argument{dumped}.text(), options);
}

/// Options of MIGRATE.
struct migrate_options {
    exact<std::int64_t> database = 0;  ///< the database at the destination
    bool keep = false;                 ///< do not delete the keys at the source (COPY)
    bool replace = false;              ///< replace existing keys at the destination
    std::string_view username = {};
    std::string_view password = {};  ///< the password at the destination; empty: no authentication
};

/// The result of a successful MIGRATE.
enum class migrated : std::uint8_t {
    done,
    no_key,  ///< none of the keys exists
};

/// Moves keys of one slot to another server. Both servers are blocked in the meantime. `timeout` is the longest time
/// for which the connection between them may be idle, at least 1 ms. Errors: IOERR after the timeout, when the keys may
/// exist on both servers; BUSYKEY if the destination has one of the keys. Throws `exception` with `invalid_argument` if
/// there are no keys, or a username without a password. Moving a whole slot of a cluster requires further steps: see
/// https://valkey.io/topics/cluster-spec.
/// Source: https://valkey.io/commands/migrate
[[nodiscard]] command<migrated> migrate(std::string_view host, exact<std::uint16_t> port, const strings& keys,
                                        time_span timeout, migrate_options options = {});
template <std::convertible_to<std::string_view> Key>
[[nodiscard]] command<migrated> migrate(std::string_view host, exact<std::uint16_t> port, const Key& key,
                                        time_span timeout, migrate_options options = {}) {
    return migrate(host, port, std::array{std::string_view{key}}, timeout, options);
}

/// Returns the internal encoding of a value ("embstr", "listpack", "skiplist" ...); nullopt if the key does not exist.
/// Source: https://valkey.io/commands/object-encoding
[[nodiscard]] inline command<std::optional<std::string>> object_encoding(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::object_encoding, key};
}

/// Returns how often a key was used, on a logarithmic scale up to 255; nullopt if the key does not exist. Errors: ERR
/// unless maxmemory-policy is an LFU policy.
/// Source: https://valkey.io/commands/object-freq
[[nodiscard]] inline command<std::optional<std::int64_t>> object_freq(std::string_view key) {
    return command<std::optional<std::int64_t>>{std::in_place, command_id::object_freq, key};
}

/// Returns the time since a key was last used; nullopt if the key does not exist. Errors: ERR if maxmemory-policy is an
/// LFU policy.
/// Source: https://valkey.io/commands/object-idletime
[[nodiscard]] inline command<std::optional<std::chrono::seconds>> object_idletime(std::string_view key) {
    return command<std::optional<std::chrono::seconds>>{std::in_place, command_id::object_idletime, key};
}

/// Returns the reference count of a value; nullopt if the key does not exist.
/// Source: https://valkey.io/commands/object-refcount
[[nodiscard]] inline command<std::optional<std::int64_t>> object_refcount(std::string_view key) {
    return command<std::optional<std::int64_t>>{std::in_place, command_id::object_refcount, key};
}

/// Returns the help text for OBJECT.
/// Source: https://valkey.io/commands/object-help
[[nodiscard]] command<std::vector<std::string>> object_help();

/// Options of SORT.
struct sort_options {
    /// Sort by the values of other keys: a pattern in which `*` stands for the element, such as `weight_*` or
    /// `object_*->field`. A pattern without `*` disables sorting. Empty: sort by the elements. In a cluster, the
    /// pattern must have the hash tag of the key.
    std::string_view by = {};
    exact<std::int64_t> offset = 0;           ///< the number of elements to skip
    std::optional<upper_limit<>> count = {};  ///< the maximum number of elements; by default all
    sort_order order = sort_order::ascending;
    bool alphabetically = false;  ///< compare as text (ALPHA); by default, all elements have to be numbers
};

/// Returns the sorted elements of a list, set or sorted set; empty if the key does not exist. Example: `sort("k",
/// {.count = 10, .order = sort_order::descending})`
/// Source: https://valkey.io/commands/sort
[[nodiscard]] command<std::vector<std::string>> sort(std::string_view key, sort_options options = {});

/// SORT with GET: returns, for each sorted element and each pattern, the value of the key that the pattern names;
/// nullopt if it does not exist. Patterns are `name_*`, `object_*->field`, or `#` for the element itself. In a cluster,
/// the patterns must have the hash tag of the key, and Valkey 8.0.1 rejects `#`.
/// Source: https://valkey.io/commands/sort
[[nodiscard]] command<std::vector<std::optional<std::string>>> sort_get(std::string_view key, const strings& patterns,
                                                                        sort_options options = {});

/// SORT with STORE: stores the result as a list and returns its length. Replaces an existing destination. Errors:
/// `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/sort
[[nodiscard]] command<std::int64_t> sort_store(std::string_view key, std::string_view destination,
                                               sort_options options = {});
/// The same with GET. Missing values become empty strings.
[[nodiscard]] command<std::int64_t> sort_get_store(std::string_view key, const strings& patterns,
                                                   std::string_view destination, sort_options options = {});

/// As sort, but replicas can run it.
/// Source: https://valkey.io/commands/sort_ro
[[nodiscard]] command<std::vector<std::string>> sort_ro(std::string_view key, sort_options options = {});
/// As sort_get, but replicas can run it.
/// Source: https://valkey.io/commands/sort_ro
[[nodiscard]] command<std::vector<std::optional<std::string>>> sort_ro_get(std::string_view key,
                                                                           const strings& patterns,
                                                                           sort_options options = {});

/// Waits until this number of replicas have acknowledged all previous writes of its session, or until `timeout` has
/// passed. 0: limited only by config::command_timeout. Returns how many replicas have acknowledged them. Fails after
/// config::command_timeout in any case: to wait for longer, add within().
///
/// Runs only in a `session`, and not as a part of a transaction. Elsewhere it fails with `invalid_argument`: use
/// command::confirmed_by().
/// Source: https://valkey.io/commands/wait
[[nodiscard]] command<std::int64_t> wait(exact<std::int64_t> replicas, time_span timeout);

/// How many servers have written the data to their append-only files.
struct waitaof_counts {
    std::int64_t local = 0;  ///< the node itself: 1 or 0
    std::int64_t replicas = 0;
    friend bool operator==(const waitaof_counts&, const waitaof_counts&) = default;
};

/// As wait, but waits until the writes are in the append-only files of the node (if `local` is 1) and of this number of
/// replicas. Errors: ERR if `local` is 1 and the node has no append-only file.
/// Source: https://valkey.io/commands/waitaof
[[nodiscard]] command<waitaof_counts> waitaof(exact<std::int64_t> local, exact<std::int64_t> replicas,
                                              time_span timeout);

}  // namespace valkeyxx::commands

namespace valkeyxx {

/// From an array of the cursor and the keys.
template <>
struct reply_to<commands::clusterscan_step> {
    static result<commands::clusterscan_step> from(reply_view v);
};

template <>
struct reply_to<commands::migrated> {
    static result<commands::migrated> from(reply_view v);
};

template <>
struct reply_to<commands::waitaof_counts> {
    static result<commands::waitaof_counts> from(reply_view v);
};

}  // namespace valkeyxx
