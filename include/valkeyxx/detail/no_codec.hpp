// What the compiler says if a command gets a value of a type that has no codec. Part of <valkeyxx/commands.hpp>.
//
// For a command with overloads, it would list them all. `argument` cannot give the advice itself: a constructor for
// such types would make a program's own overloads ambiguous.
#pragma once

#include <string_view>
#include <type_traits>

#include <valkeyxx/argument.hpp>
#include <valkeyxx/commands/sorted_sets.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/detail/attributes.hpp>
#include <valkeyxx/strings.hpp>

namespace valkeyxx {
class borrowed;
}

namespace valkeyxx::detail {

/// `argument` has its own advice for characters.
template <class T>
concept lacks_codec = !std::is_convertible_v<T, argument> && !std::is_arithmetic_v<std::remove_cvref_t<T>> &&
                      !std::is_same_v<std::remove_cvref_t<T>, borrowed>;

/// One of the values lacks a codec, and they are not a single `List`.
template <class List, class... T>
concept some_lack_codec = (lacks_codec<T> || ...) && !(sizeof...(T) == 1 && (std::is_convertible_v<T, List> && ...));

/// As a parameter, it fits no better than any other conversion, so a program's own set() is preferred.
struct without_codec {
    template <lacks_codec T>
    without_codec(T&& value);  // NOLINT(bugprone-*): hides no copy
};

}  // namespace valkeyxx::detail

// NOLINTBEGIN(bugprone-macro-parentheses): names, not expressions
#define VALKEYXX_NO_CODEC                                                                         \
    VALKEYXX_REFUSED(                                                                             \
        "this type has no codec: pass text or a number, write in_milliseconds{t} for a time, or " \
        "specialize codec<T> (valkeyxx/codec.hpp)")
#define VALKEYXX_MEMBERS_NEED_CODEC(name)                         \
    template <class... T>                                         \
        requires valkeyxx::detail::some_lack_codec<strings, T...> \
    command<bool> name(std::string_view, T&&...) VALKEYXX_NO_CODEC
// NOLINTEND(bugprone-macro-parentheses)

// These return a command, or Clang would also report the call that gets it.
namespace valkeyxx::commands {

VALKEYXX_BEGIN_REFUSALS

template <class... Nothing>
command<bool> set(std::string_view, valkeyxx::detail::without_codec, const set_options& = {}) VALKEYXX_NO_CODEC;
template <class Time>
    requires(!std::is_same_v<Time, set_options>)
command<bool> set(std::string_view, valkeyxx::detail::without_codec, const Time&) VALKEYXX_NO_CODEC;

template <class... T>
    requires(sizeof...(T) > 1 && (valkeyxx::detail::lacks_codec<T> || ...))
command<bool> hset(std::string_view, T&&...) VALKEYXX_NO_CODEC;
template <class T>
    requires valkeyxx::detail::some_lack_codec<string_pairs, T>
command<bool> hset(std::string_view, T&&) VALKEYXX_REFUSED("pass fields and their values, or write fields_of(object)");

template <valkeyxx::detail::lacks_codec T, class Score>
    requires std::is_arithmetic_v<Score>
command<bool> zadd(std::string_view, Score, T&&, const zadd_options& = {}) VALKEYXX_NO_CODEC;
template <valkeyxx::detail::lacks_codec T, class Score>
    requires std::is_arithmetic_v<Score>
command<bool> zadd(std::string_view, T&&, Score, const zadd_options& = {}) VALKEYXX_NO_CODEC;

VALKEYXX_MEMBERS_NEED_CODEC(geohash);
VALKEYXX_MEMBERS_NEED_CODEC(geopos);
VALKEYXX_MEMBERS_NEED_CODEC(hdel);
VALKEYXX_MEMBERS_NEED_CODEC(hexpiretime);
VALKEYXX_MEMBERS_NEED_CODEC(hgetdel);
VALKEYXX_MEMBERS_NEED_CODEC(hmget);
VALKEYXX_MEMBERS_NEED_CODEC(hpersist);
VALKEYXX_MEMBERS_NEED_CODEC(hpexpiretime);
VALKEYXX_MEMBERS_NEED_CODEC(hpttl);
VALKEYXX_MEMBERS_NEED_CODEC(httl);
VALKEYXX_MEMBERS_NEED_CODEC(lpush);
VALKEYXX_MEMBERS_NEED_CODEC(lpushx);
VALKEYXX_MEMBERS_NEED_CODEC(pfadd);
VALKEYXX_MEMBERS_NEED_CODEC(rpush);
VALKEYXX_MEMBERS_NEED_CODEC(rpushx);
VALKEYXX_MEMBERS_NEED_CODEC(sadd);
VALKEYXX_MEMBERS_NEED_CODEC(smismember);
VALKEYXX_MEMBERS_NEED_CODEC(srem);
VALKEYXX_MEMBERS_NEED_CODEC(zmscore);
VALKEYXX_MEMBERS_NEED_CODEC(zrem);

VALKEYXX_END_REFUSALS

}  // namespace valkeyxx::commands

#undef VALKEYXX_MEMBERS_NEED_CODEC
#undef VALKEYXX_NO_CODEC
