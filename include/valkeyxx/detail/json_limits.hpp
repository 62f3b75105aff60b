// What the JSON codecs have in common. Internal.
#pragma once

#include <cstddef>
#include <string_view>

#include <valkeyxx/error.hpp>

namespace valkeyxx::detail {

/// Conversions are recursive, so deeper documents could overflow the stack.
inline constexpr std::size_t deepest_json = 128;

[[nodiscard]] bool is_too_deep(std::string_view json) noexcept;

/// Throws `exception` with `invalid_argument`.
[[noreturn]] void refuse_as_json(std::string_view why);
/// These two do so for what could not be read back.
void require_json_number(double number);
void require_json_depth(std::size_t depth);

[[nodiscard]] error unreadable_json(std::string_view why);
[[nodiscard]] error too_deep_json();
/// For an exception of nlohmann/json about the text `json`. The error quotes no value of it.
[[nodiscard]] error nlohmann_failure(int id, std::string_view message, std::string_view json);

}  // namespace valkeyxx::detail
