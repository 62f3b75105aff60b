// Reads structures from names and values. Part of <valkeyxx/structures.hpp>.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/structures/members.hpp>

namespace valkeyxx {

namespace detail {

error entry_with_id();
error missing_field(std::string_view name);
error in_field(std::string_view name, const error& why);

/// Returns false, and sets `outcome`, if the text does not fit.
template <class Member>
bool read_member(Member& into, std::string_view name, std::string_view text, result<void>& outcome) {
    auto read = valkeyxx::from_stored<without_optional<Member>>(text);
    if (!read) {
        outcome = in_field(name, read.error());
        return false;
    }
    if constexpr (optional_traits<Member>::is_optional) {
        into.emplace(*std::move(read));
    } else {
        into = *std::move(read);
    }
    return true;
}

/// Collects the texts of the fields that a `T` has, and then makes one. The texts must exist until then.
template <class T, class Members = boost::mp11::mp_rename<members_of<T>, boost::mp11::mp_list>>
class structure_reader;

template <class T, class... Member>
class structure_reader<T, boost::mp11::mp_list<Member...>> {
  public:
    /// The place for the text of a field; nullptr if the structure has no such member.
    [[nodiscard]] std::optional<std::string_view>* find(std::string_view name) noexcept {
        std::size_t index = 0;
        const bool found = ((++index, name == std::string_view{Member::name}) || ...);
        return found ? &texts_[index - 1] : nullptr;
    }

    [[nodiscard]] result<void> fill(T& made) const {
        result<void> outcome;
        std::size_t index = 0;
        static_cast<void>((fill_one<Member>(made, texts_[index++], outcome) && ...));
        return outcome;
    }

  private:
    template <class One>
    static bool fill_one(T& made, const std::optional<std::string_view>& text, result<void>& outcome) {
        constexpr bool is_optional = member_info<One::pointer>::is_optional;
        if (text) return detail::read_member(made.*One::pointer, One::name, *text, outcome);
        if constexpr (is_optional) {
            (made.*One::pointer).reset();  // it may have a default
        } else {
            outcome = missing_field(One::name);
        }
        return is_optional;
    }

    std::array<std::optional<std::string_view>, sizeof...(Member)> texts_ = {};
};

template <class T>
result<void> read_structure(reply_view reply, T& made) {
    if (!reply.is_aggregate() || reply.size() % 2 != 0) return shape_error("names and values", reply);
    if (reply.kind() == value_kind::array && reply.size() == 2 && reply[1].is_aggregate()) return entry_with_id();
    structure_reader<T> reader;
    for (auto it = reply.begin(); it != reply.end(); ++it) {
        const reply_view name = *it;
        const reply_view field = *++it;
        if (!name.is_string()) return shape_error("the name of a field", name);
        auto* const place = reader.find(name.text());
        if (place == nullptr || field.is_null()) continue;
        if (!has_text(field)) return in_field(name.text(), shape_error("a string", field));
        const bool is_boolean = field.kind() == value_kind::boolean;
        *place = !is_boolean ? field.text() : field.text() == "t" ? "1" : "0";
    }
    return reader.fill(made);
}

template <class Members>
inline constexpr bool are_storable = false;
template <template <class...> class List, class... Member>
inline constexpr bool are_storable<List<Member...>> =
    (storable<without_optional<type_of_member<Member::pointer>>> && ...);

/// A structure with a codec may be described for that alone, and have members that cannot be fields.
template <class T>
concept has_fields = described<T> && (!has_codec<T> || are_storable<members_of<T>>);

template <has_fields T>
inline constexpr bool is_read_by_name<T> = true;

/// False if the user has given the type a reply_to.
template <class T>
concept uses_names = requires { typename reply_to<T>::by_name; };

template <class T, class Usual>
    requires has_fields<without_optional<T>> && uses_names<T>
struct reply_check<T, Usual> {
    static_assert(!std::is_same_v<Usual, std::vector<std::optional<std::string>>> &&
                      !std::is_same_v<Usual, std::vector<std::string>>,
                  "a described structure is read by name, and this reply has only values: use read_hash<T>(key), "
                  "read_fields<&T::a, &T::b>(key) or a std::tuple");
    static void run(const encoded_command& sent) { refuse_values_without_names(sent); }
};

}  // namespace detail

/// From a map, or an array in which names and values alternate. Fields without a member are ignored. The error names a
/// field that does not fit its member, or that is missing although its member is no std::optional.
template <detail::has_fields T>
struct reply_to<T> {
    using by_name = void;

    static result<T> from(reply_view v) {
        T made{};
        if (const auto read = detail::read_structure(v, made); !read) return read.error();
        return made;
    }
};

/// A hash without fields does not exist, and becomes nullopt.
template <class T>
    requires detail::has_fields<T> && detail::uses_names<T>
struct reply_to<std::optional<T>> {
    using by_name = void;

    static result<std::optional<T>> from(reply_view v) {
        if (v.is_null() || (v.is_aggregate() && v.empty())) return std::optional<T>{};
        auto made = valkeyxx::decode<T>(v);
        if (!made) return std::move(made).error();
        return result<std::optional<T>>{std::in_place, std::in_place, *std::move(made)};
    }
};

/// Reads a hash into a structure, with HGETALL. The reply is nullopt if the key does not exist.
template <described T>
[[nodiscard]] command<std::optional<T>> read_hash(std::string_view key) {
    static_assert(detail::has_fields<T>, "a member cannot be a field: specialize codec<T> for its type");
    return command<std::optional<T>>{std::in_place, command_id::hgetall, key};
}

/// Makes a structure from pairs of names and values, such as the `fields` of a stream's entry. Errors as for a reply.
template <described T, class Pairs>
[[nodiscard]] result<T> from_fields(const Pairs& fields) {
    static_assert(std::is_lvalue_reference_v<detail::element_of<const Pairs>>, "pass a container of pairs");
    detail::structure_reader<T> reader;
    for (const auto& [name, text] : fields) {
        if (auto* const place = reader.find(name)) place->emplace(text);
    }
    VALKEYXX_TRY {
        T made{};
        if (const auto read = reader.fill(made); !read) return read.error();
        return made;
    }
    VALKEYXX_CATCH(...) {
        return detail::decoding_error();
    }
}

/// The reply of read_fields(): a tuple with a std::optional for each member.
template <auto... Members>
struct field_values : std::tuple<std::optional<typename detail::member_info<Members>::stored>...> {
    using values = std::tuple<std::optional<typename detail::member_info<Members>::stored>...>;
};

template <auto... Members>
struct reply_to<field_values<Members...>> {
    static result<field_values<Members...>> from(reply_view v) {
        if (v.size() != sizeof...(Members)) return detail::shape_error("one value for each field", v);
        field_values<Members...> made;
        result<void> outcome;
        auto it = v.begin();
        const std::array<std::string_view, sizeof...(Members)> names{detail::description<Members>::type::name...};
        std::size_t next = 0;
        const auto read = [&](auto& into) {
            const std::string_view name = names[next++];
            const reply_view field = *it++;
            if (detail::has_text(field)) return detail::read_member(into, name, field.text(), outcome);
            if (!field.is_null()) outcome = detail::in_field(name, detail::shape_error("a string", field));
            return field.is_null();
        };
        typename field_values<Members...>::values& all = made;
        if (!std::apply([&](auto&... into) { return (read(into) && ...); }, all)) return outcome.error();
        return made;
    }
};

/// Reads some fields, with HMGET. Each is nullopt if it or the key does not exist. Example:
/// `auto [name, born] = cluster.execute(read_fields<&user::name, &user::born>("user:1"))`
template <auto First, auto... More>
[[nodiscard]] command<field_values<First, More...>> read_fields(std::string_view key) {
    const std::array<std::string_view, 2 + sizeof...(More)> words{key, detail::description<First>::type::name,
                                                                  detail::description<More>::type::name...};
    return command<field_values<First, More...>>{std::in_place, command_id::hmget, words, encoded_command::keys::first};
}

}  // namespace valkeyxx

// NOLINTBEGIN(bugprone-std-namespace-modification): structured bindings need these specializations
template <auto... Members>
struct std::tuple_size<valkeyxx::field_values<Members...>> : std::integral_constant<std::size_t, sizeof...(Members)> {};

template <std::size_t Index, auto... Members>
struct std::tuple_element<Index, valkeyxx::field_values<Members...>>
    : std::tuple_element<Index, typename valkeyxx::field_values<Members...>::values> {};
// NOLINTEND(bugprone-std-namespace-modification)
