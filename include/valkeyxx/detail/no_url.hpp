// Refuses braces that a client would take for the text of its URL. Internal.
#pragma once

#include <concepts>
#include <cstddef>
#include <string_view>
#include <type_traits>

#include <valkeyxx/detail/requirements.hpp>

namespace valkeyxx::detail {

/// `client c{{"127.0.0.1", 6379}}` would create a std::string_view of 6379 bytes, and `{{"one:7000", "two:7000"}}` one
/// that ends in the second text. A client has a deleted constructor for this type, so neither compiles.
struct no_url {
    /// Not for a pointer with a size or an end, which do make a text.
    template <std::convertible_to<std::string_view> First, class Second>
        requires(!std::same_as<Second, std::size_t> && !std::is_pointer_v<Second>)
    no_url(const First& first, const Second& second);
};

}  // namespace valkeyxx::detail
