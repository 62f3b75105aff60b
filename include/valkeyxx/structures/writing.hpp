// Writes structures as names and values. Part of <valkeyxx/structures.hpp>.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/structures/members.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

struct hash_options {
    /// The key expires after this time. By default, its time to live stays as it is.
    std::optional<time_span> lifetime = {};
};

/// The reply of update_hash().
struct hash_update {
    std::int64_t version = 0;  ///< the one that the hash has now
};

template <>
struct reply_to<hash_update> {
    static result<hash_update> from(reply_view v);
};

namespace detail {

struct hash_changes {
    std::vector<std::pair<std::string_view, std::string>> set;
    std::vector<std::string_view> removed;
    /// Whether other values of these members could remove fields. The choice of the command depends on this, so that
    /// a program needs the same rights whatever it stores.
    bool may_remove = false;
};

template <class Members, class T>
hash_changes changes_for(const T& object) {
    static_assert(!boost::mp11::mp_empty<Members>::value, "a hash needs a field: describe at least one member");
    hash_changes changes;
    changes.set.reserve(boost::mp11::mp_size<Members>::value);
    boost::mp11::mp_for_each<Members>([&]<class Member>(Member /*description*/) {
        const auto& member = object.*Member::pointer;
        if constexpr (member_info<Member::pointer>::is_optional) {
            changes.may_remove = true;
            if (member) {
                changes.set.emplace_back(Member::name, valkeyxx::to_stored(*member));
            } else {
                changes.removed.emplace_back(Member::name);
            }
        } else {
            changes.set.emplace_back(Member::name, valkeyxx::to_stored(member));
        }
    });
    return changes;
}

command<void> hash_write(std::string_view key, const hash_changes& changes, const hash_options& options);
/// @param expected  nullopt: it is negative, or has no successor
command<hash_update> versioned_hash_write(std::string_view key, hash_changes changes, const hash_options& options,
                                          std::string_view version_field, std::optional<std::int64_t> expected);

}  // namespace detail

/// The names and values of all members, or of these, for commands that take pairs. Empty optionals are left out.
/// Example: `xadd("orders", fields_of(order))`
template <auto... Members, described T>
[[nodiscard]] std::vector<std::pair<std::string_view, std::string>> fields_of(const T& object) {
    return detail::changes_for<detail::chosen_members<T, Members...>>(object).set;
}

/// Writes all members, or these, to a hash in one atomic step. An empty optional removes its field. Other fields stay.
/// Example: `write_hash<&user::city>("user:1", ada)`
///
/// It is an HSET, or a script if there are optional members or a lifetime. Throws `exception` with `invalid_argument`
/// if the lifetime is not positive.
template <auto... Members, described T>
[[nodiscard]] command<void> write_hash(std::string_view key, const T& object, const hash_options& options = {}) {
    return detail::hash_write(key, detail::changes_for<detail::chosen_members<T, Members...>>(object), options);
}

/// As write_hash(), but only if the hash still has the version that the member `Version` has; the stored version then
/// grows by one. Otherwise nothing is written, and the error is `transaction_conflict`. A missing key or field has
/// version 0. Example: `update_hash<&user::version>("user:1", ada)`
///
/// A conflict also makes ok() of a pipeline or transaction false. The server's error statistics call it HASHVERSION.
/// Throws `exception` with `invalid_argument` if the version is negative or cannot grow.
template <auto Version, auto... Members, described T>
[[nodiscard]] command<hash_update> update_hash(std::string_view key, const T& object,
                                               const hash_options& options = {}) {
    using number = typename detail::member_info<Version>::stored;
    static_assert(std::integral<number> && detail::plain_number<number>, "the first member is the version: an integer");
    const number known = std::optional<number>{object.*Version}.value_or(0);
    const bool can_grow = std::cmp_greater_equal(known, 0) && known < (std::numeric_limits<number>::max)() &&
                          std::cmp_less(known, (std::numeric_limits<std::int64_t>::max)());
    return detail::versioned_hash_write(key, detail::changes_for<detail::chosen_members<T, Members...>>(object),
                                        options, detail::description<Version, T>::type::name,
                                        can_grow ? std::optional{static_cast<std::int64_t>(known)} : std::nullopt);
}

}  // namespace valkeyxx
