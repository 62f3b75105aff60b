// Keeps reading by position and reading by name apart. Internal.
#pragma once

#include <optional>

#include <valkeyxx/command.hpp>

namespace valkeyxx::detail {

/// structures.hpp makes this true for described structures.
template <class T>
inline constexpr bool is_read_by_name = false;

template <class T>
struct optional_traits {
    static constexpr bool is_optional = false;
    using inner = T;
};
template <class T>
struct optional_traits<std::optional<T>> {
    static constexpr bool is_optional = true;
    using inner = T;
};
template <class T>
using without_optional = typename optional_traits<T>::inner;

// Both throw `exception` with `invalid_argument`.

/// For a type that reads by position, if the reply has names and values there.
/// @param whole      it reads the reply itself by position
/// @param innermost  it reads an array that contains no arrays by position
void refuse_names_and_values(const encoded_command& sent, bool whole, bool innermost);
/// For a type that reads by name, if the reply has only values.
void refuse_values_without_names(const encoded_command& sent);

}  // namespace valkeyxx::detail
