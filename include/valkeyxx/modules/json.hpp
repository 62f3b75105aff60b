// Commands of the module valkey-json: documents that the server can read and change in parts.
//
//   cluster.execute(json_set("user:1", R"({"name":"Ada","visits":0})"));
//   std::int64_t visits = cluster.execute(json_numincrby<std::int64_t>("user:1", "$.visits", 1)).at(0).value();
//
// Values are JSON text in both directions: a string has its quotation marks. A result type `T` is read from that text
// as from a stored string. A path is a JSONPath that begins with `$`; others throw `exception` with `invalid_argument`.
// Source: https://valkey.io/topics/valkey-json
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/command.hpp>
#include <valkeyxx/commands/set_if.hpp>
#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/hinted_reply.hpp>
#include <valkeyxx/exact.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx::commands {

/// JSON text, a number, a bool, or a type whose codec writes JSON. Refers to text, as `argument` does.
class json_argument {
  public:
    template <class T>
        requires(!std::same_as<T, json_argument> && std::convertible_to<const T&, argument>)
    json_argument(const T& json) : json_{json} {
        if constexpr (std::same_as<T, bool>) json_ = json ? "true" : "false";
    }

    [[nodiscard]] std::string_view text() const noexcept { return json_.text(); }

  private:
    argument json_;
};

/// One result for each value that a path selects. Empty if it selects none. Most reads treat a missing key so, too.
template <class T>
struct json_matches : std::vector<T> {
    using std::vector<T>::vector;
};

/// Lengths or positions; nullopt for a value that has the wrong type for the command.
using json_counts = json_matches<std::optional<std::int64_t>>;

/// A part of json_mset().
struct json_update {
    std::string key;
    std::string path;
    std::string json;
};

}  // namespace valkeyxx::commands

namespace valkeyxx::detail {

encoded_command json_get(std::string_view key, std::optional<std::string_view> path);
encoded_command json_mget(const strings& keys, std::string_view path);
encoded_command json_numincrby(std::string_view key, std::string_view path, const argument& by);
encoded_command json_nummultby(std::string_view key, std::string_view path, const argument& by);
encoded_command json_arrpop(std::string_view key, std::string_view path, exact<std::int64_t> index);

/// The matches in a reply: the elements of an array, or those of the JSON array in a string, whose nodes go to `room`.
result<reply_view> json_elements(reply_view reply, std::vector<resp::node>& room);

/// valkey-json writes the results of arithmetic through a double. Fails for a match that may have been rounded so.
result<void> require_exact_integers(reply_view reply);

/// Whether a match of this type claims more exact digits than a double has.
template <class T>
inline constexpr bool is_wide_integer = std::integral<T> && sizeof(T) >= sizeof(double);
template <class T>
inline constexpr bool is_wide_integer<std::optional<T>> = is_wide_integer<T>;

/// Like decode(), but with JSON's word for null.
template <class T>
result<T> decode_json(reply_view v) {
    if constexpr (requires { requires std::same_as<T, std::optional<typename T::value_type>>; }) {
        if (v.is_null() || v.text() == "null") return T{};
        auto inner = decode_json<typename T::value_type>(v);
        if (!inner) return std::move(inner).error();
        return T{*std::move(inner)};
    } else {
        return decode<T>(v);
    }
}

}  // namespace valkeyxx::detail

template <class T>
struct valkeyxx::reply_to<valkeyxx::commands::json_matches<T>> {
    using built_in = valkeyxx::commands::json_matches<T>;
    using parts = std::tuple<T>;
    static result<commands::json_matches<T>> from(reply_view v) {
        std::vector<resp::node> room;
        const auto elements = detail::json_elements(v, room);
        if (!elements) return elements.error();
        commands::json_matches<T> matches;
        for (const reply_view element : *elements) {
            auto match = detail::decode_json<T>(element);
            if (!match) return std::move(match).error();
            matches.push_back(*std::move(match));
        }
        return matches;
    }
};

template <class T>
struct valkeyxx::detail::hinted_reply<valkeyxx::commands::json_matches<T>> {
    static result<commands::json_matches<T>> from(reply_view v, reply_hint hint) {
        if (hint.wrapped_matches && v.is_aggregate() && v.size() == 1 && !v[0].is_string()) v = v[0];
        if (is_wide_integer<T> && hint.rounded_numbers) {
            if (const auto exact = require_exact_integers(v); !exact) return exact.error();
        }
        return decode<commands::json_matches<T>>(v);
    }
};

namespace valkeyxx::commands {

/// The JSON string for a text, with quotation marks and escapes. Throws `exception` with `invalid_argument` if the text
/// is not UTF-8.
[[nodiscard]] std::string json_quote(std::string_view text);

/// The text of a JSON string. Error: `invalid_argument` for any other JSON.
[[nodiscard]] result<std::string> json_unquote(std::string_view json);

/// The path of a member whose name comes from a user: `json_member("$.likes", "a.b")` is `$.likes["a.b"]`. Throws
/// `exception` with `invalid_argument` for characters that servers misread even there: control characters, backslashes,
/// double quotation marks, `/` and `~`.
[[nodiscard]] std::string json_member(std::string_view path, std::string_view name);

/// Stores a whole document.
[[nodiscard]] command<void> json_set(std::string_view key, const json_argument& json);

/// Replaces the values at the path, or adds a member to an object. Returns whether it has written: false if `when` is
/// not met, or if the path selects no place.
///
/// If the path has more than names, such as an index or a filter, this is the call of a `script`, and needs the rights
/// `+eval +evalsha +json.type +json.set`. Throws `exception` with `invalid_argument` if the last name of the path has
/// `/` or `~`, since valkey-json cannot add such a member.
[[nodiscard]] command<bool> json_set(std::string_view key, std::string_view path, const json_argument& json,
                                     set_if when = set_if::always);

/// Like json_set(), but writes only if the path selects an existing value. With a filter, that is a compare-and-set:
/// `json_set_if_match("order:1", "$.items[?(@.state==1)].state", 2)`. It is always the call of a `script`.
[[nodiscard]] command<bool> json_set_if_match(std::string_view key, std::string_view path, const json_argument& json);

/// Sets values in several documents at once, or fails without writing any. As with json_set(), it is the call of a
/// `script` if a path has more than names; it then takes at most 2,500 updates. A path with more than names and indexes
/// from 0 must select an existing value. Errors: `cross_slot` if the keys are in different slots.
///
/// If a key occurs more than once, its paths must have only names and indexes from 0, as in `$.items[0].id`. None may
/// be `$`, or lead into the value of an earlier update. Other lists could crash valkey-json 1.0.2, and throw
/// `exception` with `invalid_argument`: use json_set() in a transaction.
[[nodiscard]] command<void> json_mset(const std::vector<json_update>& updates);

/// Returns the whole document; nullopt if the key does not exist.
template <class T = std::string>
[[nodiscard]] command<std::optional<T>> json_get(std::string_view key) {
    static_assert(!std::same_as<T, bool>, "for a document that is true or false, write json_get<bool>(key, \"$\")");
    return command<std::optional<T>>{detail::json_get(key, std::nullopt)};
}

/// Returns the values at the path.
template <class T = std::string>
[[nodiscard]] command<json_matches<T>> json_get(std::string_view key, std::string_view path) {
    return command<json_matches<T>>{detail::json_get(key, path)};
}

/// Returns the values at the path for each key. Errors: `cross_slot` if the keys are in different slots.
template <class T = std::string>
[[nodiscard]] command<std::vector<json_matches<T>>> json_mget(const strings& keys, std::string_view path = "$") {
    return command<std::vector<json_matches<T>>>{detail::json_mget(keys, path)};
}

/// Removes the values, and returns their number. `$` removes the key.
[[nodiscard]] command<std::int64_t> json_del(std::string_view key, std::string_view path);

/// Empties arrays and objects, and sets numbers to 0. valkey-json also empties strings, and sets booleans to false.
/// Returns how many values have changed.
[[nodiscard]] command<std::int64_t> json_clear(std::string_view key, std::string_view path);

/// Returns "object", "array", "string", "integer", "number", "boolean" or "null" for each value.
[[nodiscard]] command<json_matches<std::string>> json_type(std::string_view key, std::string_view path);

/// Adds to numbers. Returns the new ones; nullopt for other values. If either is written like `2.0`, both are doubles.
///
/// valkey-json adds 64-bit integers exactly, but rounds its reply to a double. With an integer as `T`, a reply that
/// several integers are rounded to fails with `unexpected_reply`, after the write: in size, multiples of 4 from 2^53
/// on, and all from 2^54 on. For such numbers, leave out `T`, and add a json_get() in the same transaction.
/// decode(), find_outcome() and the call of a script do not know which command has replied, and cannot check:
/// read such a sum as a double there.
template <class T = double>
[[nodiscard]] command<json_matches<std::optional<T>>> json_numincrby(std::string_view key, std::string_view path,
                                                                     const argument& by) {
    return command<json_matches<std::optional<T>>>{detail::json_numincrby(key, path, by)};
}

/// Multiplies numbers, with results as for json_numincrby(). valkey-json also rounds what it stores to a double.
template <class T = double>
[[nodiscard]] command<json_matches<std::optional<T>>> json_nummultby(std::string_view key, std::string_view path,
                                                                     const argument& by) {
    return command<json_matches<std::optional<T>>>{detail::json_nummultby(key, path, by)};
}

/// Negates booleans. Returns the new ones; nullopt for other values.
[[nodiscard]] command<json_matches<std::optional<bool>>> json_toggle(std::string_view key, std::string_view path);

/// Appends a JSON string (see json_quote()) to strings. Returns their new lengths.
[[nodiscard]] command<json_counts> json_strappend(std::string_view key, std::string_view path,
                                                  const json_argument& json);

/// Returns the lengths of strings.
[[nodiscard]] command<json_counts> json_strlen(std::string_view key, std::string_view path);

/// Appends values to arrays. Returns their new lengths.
[[nodiscard]] command<json_counts> json_arrappend(std::string_view key, std::string_view path,
                                                  const std::vector<json_argument>& jsons);

/// Inserts values before an index of arrays. Returns their new lengths.
[[nodiscard]] command<json_counts> json_arrinsert(std::string_view key, std::string_view path,
                                                  exact<std::int64_t> index, const std::vector<json_argument>& jsons);

/// Returns the first index of a value in arrays; -1 where it is missing.
[[nodiscard]] command<json_counts> json_arrindex(std::string_view key, std::string_view path,
                                                 const json_argument& json);

/// Returns the lengths of arrays.
[[nodiscard]] command<json_counts> json_arrlen(std::string_view key, std::string_view path);

/// Removes an element from arrays, by default the last. Returns it; nullopt if there is none, or if it is null.
template <class T = std::string>
[[nodiscard]] command<json_matches<std::optional<T>>> json_arrpop(std::string_view key, std::string_view path,
                                                                  exact<std::int64_t> index = -1) {
    return command<json_matches<std::optional<T>>>{detail::json_arrpop(key, path, index)};
}

/// Keeps only the elements from `first` to `last` of arrays. Returns their new lengths.
[[nodiscard]] command<json_counts> json_arrtrim(std::string_view key, std::string_view path, exact<std::int64_t> first,
                                                upper_limit<> last);

/// Returns the names of the members of objects. For other values, servers return nullopt or no names.
[[nodiscard]] command<json_matches<std::optional<std::vector<std::string>>>> json_objkeys(std::string_view key,
                                                                                          std::string_view path);

/// Returns the numbers of members of objects.
[[nodiscard]] command<json_counts> json_objlen(std::string_view key, std::string_view path);

}  // namespace valkeyxx::commands
