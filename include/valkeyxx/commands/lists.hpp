// Commands of the group "list".
//
//   cluster.execute(rpush("jobs", "wash", "cook"));
//   while (auto job = cluster.execute(lpop("jobs"))) work_on(*job);
//
// Blocking commands (BLPOP, BRPOP, BLMOVE, BLMPOP, BRPOPLPUSH) run on exclusive connections, so other commands do not
// wait for them: see config::max_exclusive_connections. They have no defined order to other commands.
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

namespace valkeyxx::commands {

/// An end of a list. The first element is at the `left` end.
enum class list_end : std::uint8_t { left, right };

/// The position for LINSERT, relative to the pivot.
enum class insert_at : std::uint8_t { before, after };

/// The result of BLPOP and BRPOP.
struct popped_element {
    std::string key;
    std::string element;
    friend bool operator==(const popped_element&, const popped_element&) = default;
};

/// The result of LMPOP and BLMPOP.
struct popped_elements {
    std::string key;
    std::vector<std::string> elements;
    friend bool operator==(const popped_elements&, const popped_elements&) = default;
};

/// Inserts elements at the left end, one after the other, so the last one becomes the first of the list. Creates the
/// list if it does not exist. Returns its new length.
/// Source: https://valkey.io/commands/lpush
[[nodiscard]] command<std::int64_t> lpush(std::string_view key, const strings& elements);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> lpush(std::string_view key, const argument& element, const More&... more) {
    return lpush(key, std::array{element, argument{more}...});
}

/// Appends elements at the right end in order. Creates the list if it does not exist. Returns its new length.
/// Source: https://valkey.io/commands/rpush
[[nodiscard]] command<std::int64_t> rpush(std::string_view key, const strings& elements);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> rpush(std::string_view key, const argument& element, const More&... more) {
    return rpush(key, std::array{element, argument{more}...});
}

/// As lpush, but only if the list exists; otherwise returns 0.
/// Source: https://valkey.io/commands/lpushx
[[nodiscard]] command<std::int64_t> lpushx(std::string_view key, const strings& elements);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> lpushx(std::string_view key, const argument& element, const More&... more) {
    return lpushx(key, std::array{element, argument{more}...});
}

/// As rpush, but only if the list exists; otherwise returns 0.
/// Source: https://valkey.io/commands/rpushx
[[nodiscard]] command<std::int64_t> rpushx(std::string_view key, const strings& elements);
template <class... More>
    requires further_members<More...>
[[nodiscard]] command<std::int64_t> rpushx(std::string_view key, const argument& element, const More&... more) {
    return rpushx(key, std::array{element, argument{more}...});
}

/// Removes and returns the first element; nullopt if there is none. Deletes the key with its last element.
/// Source: https://valkey.io/commands/lpop
[[nodiscard]] inline command<std::optional<std::string>> lpop(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::lpop, key};
}
/// Removes and returns up to `count` elements from the left end (0 or more); nullopt if the list does not exist.
[[nodiscard]] command<std::optional<std::vector<std::string>>> lpop(std::string_view key, upper_limit<> count);

/// Removes and returns the last element; nullopt if there is none. Deletes the key with its last element.
/// Source: https://valkey.io/commands/rpop
[[nodiscard]] inline command<std::optional<std::string>> rpop(std::string_view key) {
    return command<std::optional<std::string>>{std::in_place, command_id::rpop, key};
}
/// Removes and returns up to `count` elements from the right end (0 or more), the last one first; nullopt if the list
/// does not exist.
[[nodiscard]] command<std::optional<std::vector<std::string>>> rpop(std::string_view key, upper_limit<> count);

/// Removes and returns up to `count` elements (1 or more) from one end of the first list that is not empty; nullopt if
/// all are empty. Errors: `cross_slot` if the keys are in different slots.
/// Source: https://valkey.io/commands/lmpop
[[nodiscard]] command<std::optional<popped_elements>> lmpop(const strings& keys, list_end from,
                                                            upper_limit<> count = 1);

/// Moves an element from one end of a list to an end of the same or another list, and returns it; nullopt if there is
/// none. Both keys must be in one slot.
/// Source: https://valkey.io/commands/lmove
[[nodiscard]] command<std::optional<std::string>> lmove(std::string_view source, std::string_view destination,
                                                        list_end from, list_end to);

/// Moves the last element of a list to the front of another list. Deprecated: use lmove with `list_end::right` and
/// `list_end::left`.
/// Source: https://valkey.io/commands/rpoplpush
[[nodiscard]] inline command<std::optional<std::string>> rpoplpush(std::string_view source,
                                                                   std::string_view destination) {
    return command<std::optional<std::string>>{std::in_place, command_id::rpoplpush, std::array{source, destination},
                                               encoded_command::keys::all};
}

/// Returns the element at an index; nullopt if there is none. 0 is the first element, -1 the last.
/// Source: https://valkey.io/commands/lindex
[[nodiscard]] command<std::optional<std::string>> lindex(std::string_view key, exact<std::int64_t> index);

/// Returns the length of a list; 0 if the key does not exist.
/// Source: https://valkey.io/commands/llen
[[nodiscard]] inline command<std::int64_t> llen(std::string_view key) {
    return command<std::int64_t>{std::in_place, command_id::llen, key};
}

/// Returns the elements from index `first` to `last`, inclusive. 0 is the first element, -1 the last. Empty if there
/// are none.
/// Source: https://valkey.io/commands/lrange
[[nodiscard]] command<std::vector<std::string>> lrange(std::string_view key, exact<std::int64_t> first,
                                                       upper_limit<> last);

/// Options of LPOS.
struct lpos_options {
    /// The match to start with: 1 is the first, 2 the second; -1 is the last, and searches from the right. Not 0.
    exact<std::int64_t> rank = 1;
    /// The maximum number of elements to compare; by default all.
    std::optional<upper_limit<>> max_length = {};
};

/// Returns the index of an element; nullopt if there is no match.
/// Source: https://valkey.io/commands/lpos
[[nodiscard]] command<std::optional<std::int64_t>> lpos(std::string_view key, const argument& element,
                                                        lpos_options options = {});
/// Returns the indexes of the first `count` matches, or of all with nullopt; empty if there are none.
[[nodiscard]] command<std::vector<std::int64_t>> lpos(std::string_view key, std::string_view element,
                                                      std::optional<upper_limit<>> count, lpos_options options = {});
template <encoded_type Encoded>
[[nodiscard]] command<std::vector<std::int64_t>> lpos(std::string_view key, const Encoded& element,
                                                      std::optional<upper_limit<>> count, lpos_options options = {}) {
    return lpos(key, argument{element}.text(), count, options);
}

/// Inserts an element before or after the first element that equals `pivot`. Returns the new length; -1 if the pivot
/// was not found, 0 if the key does not exist.
/// Source: https://valkey.io/commands/linsert
[[nodiscard]] command<std::int64_t> linsert(std::string_view key, insert_at place, const argument& pivot,
                                            const argument& element);

/// Removes elements that equal `element`, and returns how many.
/// @param count  the maximum number; if negative, -count of them, starting from the right end; 0: all
/// Source: https://valkey.io/commands/lrem
[[nodiscard]] command<std::int64_t> lrem(std::string_view key, upper_limit<> count, std::string_view element);
template <encoded_type Encoded>
[[nodiscard]] command<std::int64_t> lrem(std::string_view key, upper_limit<> count, const Encoded& element) {
    return lrem(key, count, argument{element}.text());
}

/// Replaces the element at an index. 0 is the first element, -1 the last. Errors: ERR if the key or the index does not
/// exist.
/// Source: https://valkey.io/commands/lset
[[nodiscard]] command<void> lset(std::string_view key, exact<std::int64_t> index, const argument& element);

/// Keeps only the elements from index `first` to `last`, inclusive. 0 is the first element, -1 the last.
/// Source: https://valkey.io/commands/ltrim
[[nodiscard]] command<void> ltrim(std::string_view key, exact<std::int64_t> first, upper_limit<> last);

/// Removes and returns the first element of the first list that is not empty. If all are empty, waits for an element;
/// nullopt if none arrives in time. Uses an exclusive connection (see above). Errors: `cross_slot` if the keys are in
/// different slots.
/// @param timeout  0: no limit; negative: it does not wait. It is added to `config::command_timeout`
/// Source: https://valkey.io/commands/blpop
[[nodiscard]] command<std::optional<popped_element>> blpop(const strings& keys, time_span timeout);

/// As blpop, but takes the last element.
/// Source: https://valkey.io/commands/brpop
[[nodiscard]] command<std::optional<popped_element>> brpop(const strings& keys, time_span timeout);

/// As lmpop, but waits for an element if all lists are empty, as blpop does.
/// Source: https://valkey.io/commands/blmpop
[[nodiscard]] command<std::optional<popped_elements>> blmpop(const strings& keys, list_end from, time_span timeout,
                                                             upper_limit<> count = 1);

/// As lmove, but waits for an element if the source is empty, as blpop does.
/// Source: https://valkey.io/commands/blmove
[[nodiscard]] command<std::optional<std::string>> blmove(std::string_view source, std::string_view destination,
                                                         list_end from, list_end to, time_span timeout);

/// As rpoplpush, but waits for an element if the source is empty, as blpop does. Deprecated: use blmove with
/// `list_end::right` and `list_end::left`.
/// Source: https://valkey.io/commands/brpoplpush
[[nodiscard]] command<std::optional<std::string>> brpoplpush(std::string_view source, std::string_view destination,
                                                             time_span timeout);

}  // namespace valkeyxx::commands

namespace valkeyxx {

/// From an array of key and element.
template <>
struct reply_to<commands::popped_element> {
    static result<commands::popped_element> from(reply_view v);
};
/// From an array of the key and an array of elements.
template <>
struct reply_to<commands::popped_elements> {
    static result<commands::popped_elements> from(reply_view v);
};

}  // namespace valkeyxx
