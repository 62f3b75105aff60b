// The members of a structure, as Boost.Describe lists them. Part of <valkeyxx/structures.hpp>.
#pragma once

#include <type_traits>

#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>

#include <valkeyxx/codec.hpp>
#include <valkeyxx/detail/reply_layout.hpp>

namespace valkeyxx {

/// A structure whose members are the fields of a hash. Each must be `storable`, or a std::optional of such a type.
template <class T>
concept described = boost::describe::has_describe_members<T>::value;  // write BOOST_DESCRIBE_STRUCT(T, (), (a, b))

namespace detail {

template <class Type, class Owner>
std::type_identity<Type> pointee(Type Owner::*member);
template <auto Member>
using type_of_member = typename decltype(detail::pointee(Member))::type;

template <class Pointer>
struct member_traits;
template <class Type, class Owner>
struct member_traits<Type Owner::*> {
    using owner = Owner;
    using stored = without_optional<Type>;
    static constexpr bool is_optional = optional_traits<Type>::is_optional;
    static_assert(storable<stored>,
                  "this member cannot be a field: specialize codec<T> for its type (<valkeyxx/codec.hpp>), or leave it "
                  "out of BOOST_DESCRIBE_STRUCT");
};
template <auto Member>
using member_info = member_traits<std::remove_cv_t<decltype(Member)>>;

/// A list of types, each with the `pointer` and the `name` of a member.
template <class T>
using members_of =
    boost::describe::describe_members<T, boost::describe::mod_any_access | boost::describe::mod_inherited>;

template <auto A, auto B>
consteval bool is_same_member() {
    if constexpr (std::is_same_v<std::remove_cv_t<decltype(A)>, std::remove_cv_t<decltype(B)>>) {
        return A == B;
    } else {
        return false;
    }
}

template <auto Member>
struct describes {
    template <class Description>
    using fn = std::bool_constant<is_same_member<Description::pointer, Member>()>;
};

/// The element of members_of for a pointer to a member.
template <auto Member, described T = typename member_info<Member>::owner>
struct description {
    using found = boost::mp11::mp_filter_q<describes<Member>, members_of<T>>;
    static_assert(!boost::mp11::mp_empty<found>::value,
                  "name this member in the BOOST_DESCRIBE_STRUCT of the structure");
    using type = boost::mp11::mp_front<found>;
};

/// These members, or all if none is named.
template <class T, auto... Members>
using chosen_members = std::conditional_t<sizeof...(Members) == 0, members_of<T>,
                                          boost::mp11::mp_list<typename description<Members, T>::type...>>;

}  // namespace detail
}  // namespace valkeyxx
