// A codec that stores an enum as the name of its enumerator, with Boost.Describe. Reading another name is an error.
//
//   enum class plan { basic, premium };
//   BOOST_DESCRIBE_ENUM(plan, basic, premium)
//   template <> struct vk::codec<plan> : vk::enum_as_name<plan> {};
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/describe/enum.hpp>
#include <boost/describe/enum_to_string.hpp>
#include <boost/describe/enumerators.hpp>
#include <boost/mp11/algorithm.hpp>

#include <valkeyxx/codec.hpp>

namespace valkeyxx {

/// A base class for your `codec<Enum>`. To store the number instead, use `enum_as_number`.
template <class Enum>
struct enum_as_name {
    static_assert(boost::describe::has_describe_enumerators<Enum>::value,
                  "write BOOST_DESCRIBE_ENUM(name, a, b) first");

    /// Throws `exception` with `invalid_argument` for a value without a name.
    static std::string_view encode(Enum e) {
        const char* const name = boost::describe::enum_to_string(e, nullptr);
        if (name == nullptr) detail::throw_error(error{errc::invalid_argument, "the enum is not one of " + names()});
        return name;
    }
    /// The case of the letters counts. Error: `unexpected_reply`, which lists the valid names.
    static result<Enum> decode(std::string_view text) {
        std::optional<Enum> found;
        boost::mp11::mp_for_each<enumerators>([&]<class One>(One /*description*/) {
            if (text == One::name) found = One::value;
        });
        if (!found) return error{errc::unexpected_reply, "expected one of " + names()};
        return *found;
    }

  private:
    using enumerators = boost::describe::describe_enumerators<Enum>;

    static std::string names() {
        std::string all;
        boost::mp11::mp_for_each<enumerators>(
            [&]<class One>(One /*description*/) { all.append(all.empty() ? "" : ", ").append(One::name); });
        return all;
    }
};

}  // namespace valkeyxx
