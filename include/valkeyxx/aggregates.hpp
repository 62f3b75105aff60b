// Converts replies to structures, field by field in the order of the reply.
//
//   struct person { std::string name; int born; std::optional<std::string> city; };
//
//   person ada = cluster.execute(hmget("user:1", "name", "born", "city").as<person>());
//   auto where = cluster.execute(raw<std::vector<point>>("GEOPOS", "k", "a", "b"));   // point { double x, y; }
//
// Replies of names and values, such as that of HGETALL, are refused: <valkeyxx/structures.hpp> reads these.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include <boost/pfr/core.hpp>

#include <valkeyxx/convert.hpp>
#include <valkeyxx/detail/reply_layout.hpp>

namespace valkeyxx {

namespace detail {

/// An aggregate that can be created without arguments, and is not read in another way.
template <class T>
concept record = std::is_class_v<T> && std::is_aggregate_v<T> && std::is_default_constructible_v<T> && !has_codec<T> &&
                 !is_read_by_name<T>;

/// A type with a reply_to of the program is none, since that may read an array.
template <class T>
concept one_value =
    std::is_arithmetic_v<T> || std::is_same_v<T, std::string> || std::is_same_v<T, std::string_view> || has_codec<T>;

/// Whether a `T` is or contains a structure that reads an array of single values by position. What a reply_to of the
/// program passes to its parts is not known, so these do not count.
/// @tparam Around  the types that contain this one; a structure may contain a list of itself
template <class T, class... Around>
consteval bool has_flat_record();

template <class T, class... Around, class... Part>
consteval bool has_flat_record(std::type_identity<std::tuple<Part...>> /*parts*/) {
    return (uses_positions<T> && ... && one_value<without_optional<std::remove_cvref_t<Part>>>) ||
           (has_flat_record<std::remove_cvref_t<Part>, T, Around...>() || ...);
}

template <class T, class... Around>
consteval bool has_flat_record() {
    if constexpr (!has_codec<T> && (!std::is_same_v<T, Around> && ...) && read_by_library<T>) {
        return has_flat_record<T, Around...>(std::type_identity<typename reply_to<T>::parts>{});
    } else {
        return false;
    }
}

/// Whether a structure reads the whole reply by position.
template <class T>
concept is_whole_record = uses_positions<without_optional<T>> && read_by_library<T>;

template <class T, class Usual>
    requires(is_whole_record<T> || has_flat_record<T>())
struct reply_check<T, Usual> {
    static constexpr bool whole = is_whole_record<T>;
    static_assert(
        !whole || !requires { typename Usual::mapped_type; },
        "this reply has names and values, which cannot be read by position: use BOOST_DESCRIBE_STRUCT, and "
        "include <valkeyxx/structures.hpp>");
    static void run(const encoded_command& sent) {
        refuse_names_and_values(sent, whole, has_flat_record<T>());
        check_pairs<T>(sent);
    }
};

}  // namespace detail

/// From an array with one element for each field, in order. Use std::optional for fields that may be missing. Types
/// with their own `reply_to` are not affected. Error `unexpected_reply` if the number of elements differs, or if an
/// element does not fit its field; the error says which.
template <detail::record T>
struct reply_to<T> {
    using built_in = T;
    using by_position = void;
    using parts = decltype(boost::pfr::structure_tie(std::declval<T&>()));  // references to the fields

    static result<T> from(reply_view v) {
        constexpr std::size_t fields = boost::pfr::tuple_size_v<T>;
        if (!v.is_aggregate() || v.kind() == value_kind::map || v.size() != fields) {
            return detail::shape_error("an array of " + std::to_string(fields), v);
        }
        T made{};
        auto it = v.begin();
        std::size_t number = 0;
        result<void> outcome;
        boost::pfr::for_each_field(made, [&](auto& field) {
            if (!outcome) return;
            ++number;
            auto decoded = decode<std::remove_cvref_t<decltype(field)>>(*it++);
            if (decoded) {
                field = *std::move(decoded);
            } else {
                const error& why = decoded.error();
                outcome = error{{.code = why.which(),
                                 .text = "element " + std::to_string(number) + ": " + why.text(),
                                 .executed = why.executed()}};
            }
        });
        if (!outcome) return outcome.error();
        return made;
    }
};

}  // namespace valkeyxx
