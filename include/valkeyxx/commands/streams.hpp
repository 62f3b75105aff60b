// Commands of the group "stream".
//
//   std::string id = cluster.execute(xadd("log", {{"what", "login"}, {"who", "ada"}}));
//   for (const stream_entry& e : cluster.execute(xrange("log"))) use(e.id, e.fields);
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
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/unix_time.hpp>

namespace valkeyxx::commands {

/// An entry of a stream.
struct stream_entry {
    std::string id;
    /// In the order in which they were added; names can be repeated. Empty only if XREADGROUP returns a pending entry
    /// that was deleted.
    std::vector<std::pair<std::string, std::string>> fields;
};

/// The entries that were read from one stream.
struct stream_batch {
    std::string key;
    std::vector<stream_entry> entries;
};

/// Removes the oldest entries of a stream. Set either `max_length` or `min_id`.
struct stream_trim {
    std::optional<upper_limit<>> max_length = {};  ///< the number of entries to keep
    std::string_view min_id = {};                  ///< remove entries with lower IDs
    /// Allow the server to keep some more entries, which is faster.
    bool approximately = false;
    /// The maximum number of entries to remove in one call; 0: no limit. Requires `approximately`. The default is the
    /// server's own limit.
    std::optional<upper_limit<>> limit = {};
};

/// Options of XADD.
struct xadd_options {
    /// "*": the server creates the ID from its clock; "1700000000000-*": from this time; or a complete ID that is
    /// higher than all others in the stream.
    std::string_view id = "*";
    /// Trims the stream in the same step; by default not.
    stream_trim trim = {};
};

/// Adds an entry to a stream and returns its ID. Creates the stream if it does not exist. Errors: ERR if the ID is not
/// higher than the last one. Throws `exception` with `invalid_argument` if `trim` has both `max_length` and `min_id`.
/// Example: `xadd("log", {{"what", "login"}}, {.trim = {.max_length = 1000, .approximately = true}})` Source:
/// https://valkey.io/commands/xadd
[[nodiscard]] command<std::string> xadd(std::string_view key, const string_pairs& fields, xadd_options options = {});
/// The same with the ID where the server has it. Example: `xadd("log", "*", {{"what", "login"}})`
template <std::convertible_to<std::string_view> Id>
[[nodiscard]] command<std::string> xadd(std::string_view key, const Id& id, const string_pairs& fields) {
    return xadd(key, fields, {.id = id});
}

/// XADD with NOMKSTREAM: as xadd, also in what it throws, but returns nullopt and adds nothing if the stream does not
/// exist. Source: https://valkey.io/commands/xadd
[[nodiscard]] command<std::optional<std::string>> xadd_if_exists(std::string_view key, const string_pairs& fields,
                                                                 xadd_options options = {});

/// Removes the oldest entries and returns how many. Example: `xtrim("log", {.max_length = 1000})` Throws `exception`
/// with `invalid_argument` unless exactly one of `max_length` and `min_id` is set. Source:
/// https://valkey.io/commands/xtrim
[[nodiscard]] command<std::int64_t> xtrim(std::string_view key, stream_trim trim);
template <detail::plain_number Number>
void xtrim(std::string_view, Number) = delete;  // write xtrim(key, {.max_length = 1000})

/// Deletes entries and returns how many existed.
/// Source: https://valkey.io/commands/xdel
[[nodiscard]] command<std::int64_t> xdel(std::string_view key, const strings& ids);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> xdel(std::string_view key, std::string_view id, const More&... more) {
    return xdel(key, strings{id, std::string_view{more}...});
}

/// Returns the number of entries; 0 if the key does not exist.
/// Source: https://valkey.io/commands/xlen
[[nodiscard]] inline command<std::int64_t> xlen(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::xlen, key};
}

/// Options of XSETID.
struct xsetid_options {
    std::optional<exact<std::int64_t>> entries_added = {};  ///< the number of entries ever added; by default unchanged
    std::string_view max_deleted_id = {};                   ///< the highest deleted ID; by default unchanged
};

/// Sets the last ID of a stream. Errors: ERR if the stream does not exist or has an entry with a higher ID.
/// Source: https://valkey.io/commands/xsetid
[[nodiscard]] command<void> xsetid(std::string_view key, std::string_view last_id, xsetid_options options = {});

/// Options of XRANGE and XREVRANGE.
struct xrange_options {
    std::optional<upper_limit<>> count = {};  ///< the maximum number of entries; by default all
};

/// Returns the entries from one ID to another, inclusive, in ascending order; empty if the stream does not exist. "-"
/// and "+" are the lowest and the highest possible ID. "(1-1" excludes the limit. "1" stands for all IDs of that
/// millisecond.
/// Source: https://valkey.io/commands/xrange
[[nodiscard]] command<std::vector<stream_entry>> xrange(std::string_view key, std::string_view from = "-",
                                                        std::string_view to = "+", xrange_options options = {});

/// As xrange, but in descending order, and the range starts with its higher end.
/// Source: https://valkey.io/commands/xrevrange
[[nodiscard]] command<std::vector<stream_entry>> xrevrange(std::string_view key, std::string_view to = "+",
                                                           std::string_view from = "-", xrange_options options = {});

/// Options of XREAD.
struct xread_options {
    std::optional<upper_limit<>> count = {};  ///< the maximum number of entries from each stream; by default all
    /// The time to wait if there are no entries; 0: no limit; negative or not set: it does not wait. It then uses an
    /// exclusive connection, and the time is added to config::command_timeout.
    std::optional<time_span> block = {};
};

/// Returns the entries after an ID from one or more streams: `xread({{"log", "0"}, {"{log}2", "$"}})`. "$" is the
/// current last ID, which is only useful with `block`; "+" requests the last entry. Streams without new entries are
/// omitted. With "$" and `block`, the client first asks for the last ID (XREVRANGE), so that it misses no entry if it
/// has to send the command again. Errors: `cross_slot` if the keys are in different slots. Source:
/// https://valkey.io/commands/xread
[[nodiscard]] command<std::vector<stream_batch>> xread(const string_pairs& keys_and_ids, xread_options options = {});
/// The same for one stream. Example: `xread("log", "$", {.block = 5s})`
template <std::convertible_to<std::string_view> Key>
[[nodiscard]] command<std::vector<stream_batch>> xread(const Key& key, std::string_view id,
                                                       xread_options options = {}) {
    return xread({{key, id}}, options);
}

/// Options of XREADGROUP.
struct xreadgroup_options {
    std::optional<upper_limit<>> count = {};  ///< as for xread
    std::optional<time_span> block = {};      ///< as for xread
    bool no_ack = false;                      ///< acknowledge entries when they are delivered
};

/// Reads from streams as a consumer of a group. The ID ">" returns entries that were not delivered to the group yet;
/// they become pending. Another ID returns the consumer's own pending entries after that ID. Example:
/// `xreadgroup("group", "me", {{"log", ">"}}, {.count = 10})` Errors: NOGROUP if the stream or the group does not
/// exist; `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/xreadgroup
[[nodiscard]] command<std::vector<stream_batch>> xreadgroup(std::string_view group, std::string_view consumer,
                                                            const string_pairs& keys_and_ids,
                                                            xreadgroup_options options = {});
/// The same for one stream. Example: `xreadgroup("group", "me", "log", ">")`
template <std::convertible_to<std::string_view> Key>
[[nodiscard]] command<std::vector<stream_batch>> xreadgroup(std::string_view group, std::string_view consumer,
                                                            const Key& key, std::string_view id,
                                                            xreadgroup_options options = {}) {
    return xreadgroup(group, consumer, {{key, id}}, options);
}

/// Acknowledges entries and returns how many were pending.
/// Source: https://valkey.io/commands/xack
[[nodiscard]] command<std::int64_t> xack(std::string_view key, std::string_view group, const strings& ids);
template <std::convertible_to<std::string_view>... More>
[[nodiscard]] command<std::int64_t> xack(std::string_view key, std::string_view group, std::string_view id,
                                         const More&... more) {
    return xack(key, group, strings{id, std::string_view{more}...});
}

/// Options of XCLAIM.
struct xclaim_options {
    /// The time since the last delivery to store, at most 50 years; the default is 0. Not together with `delivered_at`.
    std::optional<time_span> idle = {};
    /// The time of the last delivery to store.
    std::optional<unix_time> delivered_at = {};
    /// The number of deliveries to store; by default the previous number plus one.
    std::optional<exact<std::int64_t>> deliveries = {};
    /// Also claim entries that are not pending.
    bool force = false;
    /// Set the group's last delivered ID to this one if it is higher.
    std::string_view last_id = {};
};

/// Assigns pending entries to another consumer if their last delivery was at least `min_idle` ago, and returns them.
/// Entries that no longer exist in the stream are removed from the pending ones. Errors: NOGROUP. Throws `exception`
/// with `invalid_argument` if both `idle` and `delivered_at` are set.
/// Source: https://valkey.io/commands/xclaim
[[nodiscard]] command<std::vector<stream_entry>> xclaim(std::string_view key, std::string_view group,
                                                        std::string_view consumer, time_span min_idle,
                                                        const strings& ids, xclaim_options options = {});

/// XCLAIM with JUSTID: returns only the IDs, and does not increment the number of deliveries.
/// Source: https://valkey.io/commands/xclaim
[[nodiscard]] command<std::vector<std::string>> xclaim_justid(std::string_view key, std::string_view group,
                                                              std::string_view consumer, time_span min_idle,
                                                              const strings& ids, xclaim_options options = {});

/// The result of XAUTOCLAIM.
struct claimed_entries {
    std::string next;                   ///< the ID for the next call; "0-0": all pending entries were examined
    std::vector<stream_entry> entries;  ///< the entries that the consumer now owns
    std::vector<std::string> deleted;   ///< IDs of deleted entries, which are not pending any more
};

/// The result of XAUTOCLAIM with JUSTID.
struct claimed_ids {
    std::string next;
    std::vector<std::string> ids;
    std::vector<std::string> deleted;
};

/// Options of XAUTOCLAIM.
struct xautoclaim_options {
    exact<std::int64_t> count = 100;  ///< the approximate maximum number of entries to claim
};

/// Assigns pending entries to a consumer, starting at an ID, if their last delivery was at least `min_idle` ago.
/// Errors: NOGROUP.
/// Source: https://valkey.io/commands/xautoclaim
[[nodiscard]] command<claimed_entries> xautoclaim(std::string_view key, std::string_view group,
                                                  std::string_view consumer, time_span min_idle,
                                                  std::string_view start = "0-0", xautoclaim_options options = {});

/// XAUTOCLAIM with JUSTID: returns only the IDs, and does not increment the number of deliveries.
/// Source: https://valkey.io/commands/xautoclaim
[[nodiscard]] command<claimed_ids> xautoclaim_justid(std::string_view key, std::string_view group,
                                                     std::string_view consumer, time_span min_idle,
                                                     std::string_view start = "0-0", xautoclaim_options options = {});

/// The pending entries of a group: delivered, but not acknowledged.
struct pending_summary {
    std::int64_t count = 0;
    std::optional<std::string> first_id = {};  ///< the lowest pending ID; nullopt if there are no pending entries
    std::optional<std::string> last_id = {};
    /// the number of pending entries of each consumer that has any
    std::vector<std::pair<std::string, std::int64_t>> consumers = {};
};

/// A pending entry.
struct pending_entry {
    std::string id;
    std::string consumer;
    std::chrono::milliseconds idle{0};  ///< since the last delivery
    std::int64_t deliveries = 0;
};

/// Options of the extended form of XPENDING.
struct xpending_options {
    time_span min_idle = {};         ///< only entries whose last delivery was at least this long ago
    std::string_view consumer = {};  ///< only entries of this consumer; empty: of all consumers
};

/// Returns a summary of a group's pending entries. Errors: NOGROUP.
/// Source: https://valkey.io/commands/xpending
[[nodiscard]] command<pending_summary> xpending(std::string_view key, std::string_view group);

/// Returns up to `count` pending entries in a range of IDs, which is given as for xrange. Errors: NOGROUP. Example:
/// `xpending("log", "group", "-", "+", 10, {.min_idle = 1min})`
/// Source: https://valkey.io/commands/xpending
[[nodiscard]] command<std::vector<pending_entry>> xpending(std::string_view key, std::string_view group,
                                                           std::string_view from, std::string_view to,
                                                           upper_limit<> count, xpending_options options = {});

/// Options of XGROUP CREATE.
struct xgroup_create_options {
    bool create_stream = false;                            ///< create an empty stream if it does not exist
    std::optional<exact<std::int64_t>> entries_read = {};  ///< the number of entries that the group has read, from
                                                           ///< which the server computes its lag
};

/// Creates a group that receives the entries after an ID: "0" for all, "$" for new ones. Errors: BUSYGROUP if the group
/// exists; ERR if the stream does not exist.
/// Source: https://valkey.io/commands/xgroup-create
[[nodiscard]] command<void> xgroup_create(std::string_view key, std::string_view group, std::string_view after,
                                          xgroup_create_options options = {});

/// Creates a consumer in a group; false if it exists. Not required: reading also creates the consumer. Errors: NOGROUP.
/// Source: https://valkey.io/commands/xgroup-createconsumer
[[nodiscard]] command<bool> xgroup_createconsumer(std::string_view key, std::string_view group,
                                                  std::string_view consumer);

/// Deletes a consumer and returns how many pending entries it had. These are no longer pending, so no other consumer
/// can claim them. Errors: NOGROUP.
/// Source: https://valkey.io/commands/xgroup-delconsumer
[[nodiscard]] command<std::int64_t> xgroup_delconsumer(std::string_view key, std::string_view group,
                                                       std::string_view consumer);

/// Deletes a group with its consumers and pending entries; false if it does not exist.
/// Source: https://valkey.io/commands/xgroup-destroy
[[nodiscard]] command<bool> xgroup_destroy(std::string_view key, std::string_view group);

/// Options of XGROUP SETID.
struct xgroup_setid_options {
    std::optional<exact<std::int64_t>> entries_read = {};  ///< as for xgroup_create
};

/// Sets the last delivered ID of a group, so that it receives the entries after that ID. Errors: NOGROUP.
/// Source: https://valkey.io/commands/xgroup-setid
[[nodiscard]] command<void> xgroup_setid(std::string_view key, std::string_view group, std::string_view after,
                                         xgroup_setid_options options = {});

/// The result of XINFO STREAM.
struct stream_info {
    std::int64_t length = 0;
    std::int64_t radix_tree_keys = 0;
    std::int64_t radix_tree_nodes = 0;
    std::int64_t groups = 0;
    std::string last_generated_id = {};
    std::string max_deleted_entry_id = {};
    std::int64_t entries_added = 0;  ///< the number of entries ever added
    std::string recorded_first_entry_id = {};
    std::optional<stream_entry> first_entry = {};  ///< nullopt if the stream is empty
    std::optional<stream_entry> last_entry = {};
};

/// The result of XINFO GROUPS for one group.
struct stream_group {
    std::string name = {};
    std::int64_t consumers = 0;
    std::int64_t pending = 0;
    std::string last_delivered_id = {};
    std::optional<std::int64_t> entries_read = {};  ///< nullopt if the server does not know it
    std::optional<std::int64_t> lag = {};           ///< the number of entries that are still to be delivered; nullopt
                                                    ///< if the server does not know it
};

/// The result of XINFO CONSUMERS for one consumer.
struct stream_consumer {
    std::string name = {};
    std::int64_t pending = 0;
    std::chrono::milliseconds idle{0};                       ///< since the last attempt to read or claim entries
    std::optional<std::chrono::milliseconds> inactive = {};  ///< since the last successful one; nullopt: there was none
};

/// A pending entry in the result of XINFO STREAM FULL.
struct stream_delivery {
    using time_point = std::chrono::sys_time<std::chrono::milliseconds>;
    std::string id;
    std::string consumer;  ///< empty in the list of a consumer
    time_point delivered_at{};
    std::int64_t deliveries = 0;
};

/// A consumer in the result of XINFO STREAM FULL.
struct stream_consumer_details {
    using time_point = std::chrono::sys_time<std::chrono::milliseconds>;
    std::string name = {};
    time_point seen_at{};                      ///< the last attempt to read or claim entries
    std::optional<time_point> active_at = {};  ///< the last successful read or claim; nullopt: there was none
    std::int64_t pending_count = 0;
    std::vector<stream_delivery> pending = {};
};

/// A group in the result of XINFO STREAM FULL.
struct stream_group_details {
    std::string name = {};
    std::string last_delivered_id = {};
    std::optional<std::int64_t> entries_read = {};
    std::optional<std::int64_t> lag = {};
    std::int64_t pending_count = 0;
    std::vector<stream_delivery> pending = {};
    std::vector<stream_consumer_details> consumers = {};
};

/// The result of XINFO STREAM FULL.
struct stream_details {
    std::int64_t length = 0;
    std::int64_t radix_tree_keys = 0;
    std::int64_t radix_tree_nodes = 0;
    std::string last_generated_id = {};
    std::string max_deleted_entry_id = {};
    std::int64_t entries_added = 0;
    std::string recorded_first_entry_id = {};
    std::vector<stream_entry> entries = {};
    std::vector<stream_group_details> groups = {};
};

/// Options of XINFO STREAM FULL.
struct xinfo_stream_full_options {
    /// The maximum number of entries, and of pending entries in each list; nullopt: all.
    std::optional<upper_limit<>> count = 10;
};

/// Returns information about a stream. Errors: ERR if the key does not exist.
/// Source: https://valkey.io/commands/xinfo-stream
[[nodiscard]] command<stream_info> xinfo_stream(std::string_view key);

/// As xinfo_stream, with entries, groups, consumers and pending entries.
/// Source: https://valkey.io/commands/xinfo-stream
[[nodiscard]] command<stream_details> xinfo_stream_full(std::string_view key, xinfo_stream_full_options options = {});

/// Returns the groups of a stream. Errors: ERR if the key does not exist.
/// Source: https://valkey.io/commands/xinfo-groups
[[nodiscard]] command<std::vector<stream_group>> xinfo_groups(std::string_view key);

/// Returns the consumers of a group. Errors: ERR if the key does not exist; NOGROUP.
/// Source: https://valkey.io/commands/xinfo-consumers
[[nodiscard]] command<std::vector<stream_consumer>> xinfo_consumers(std::string_view key, std::string_view group);

}  // namespace valkeyxx::commands

namespace valkeyxx {

template <>
struct reply_to<commands::stream_entry> {
    static result<commands::stream_entry> from(reply_view v);
};
/// Null, the reply to XRANGE with COUNT 0, becomes an empty vector.
template <>
struct reply_to<std::vector<commands::stream_entry>> {
    static result<std::vector<commands::stream_entry>> from(reply_view v);
};
/// Null, the reply if there was nothing to read, becomes an empty vector.
template <>
struct reply_to<std::vector<commands::stream_batch>> {
    static result<std::vector<commands::stream_batch>> from(reply_view v);
};
template <>
struct reply_to<commands::claimed_entries> {
    static result<commands::claimed_entries> from(reply_view v);
};
template <>
struct reply_to<commands::claimed_ids> {
    static result<commands::claimed_ids> from(reply_view v);
};
template <>
struct reply_to<commands::pending_summary> {
    static result<commands::pending_summary> from(reply_view v);
};
template <>
struct reply_to<commands::pending_entry> {
    static result<commands::pending_entry> from(reply_view v);
};
template <>
struct reply_to<commands::stream_info> {
    static result<commands::stream_info> from(reply_view v);
};
template <>
struct reply_to<commands::stream_group> {
    static result<commands::stream_group> from(reply_view v);
};
template <>
struct reply_to<commands::stream_consumer> {
    static result<commands::stream_consumer> from(reply_view v);
};
template <>
struct reply_to<commands::stream_delivery> {
    static result<commands::stream_delivery> from(reply_view v);
};
template <>
struct reply_to<commands::stream_consumer_details> {
    static result<commands::stream_consumer_details> from(reply_view v);
};
template <>
struct reply_to<commands::stream_group_details> {
    static result<commands::stream_group_details> from(reply_view v);
};
template <>
struct reply_to<commands::stream_details> {
    static result<commands::stream_details> from(reply_view v);
};

}  // namespace valkeyxx
