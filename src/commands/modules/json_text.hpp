// Finds the parts of JSON text, without checking that it is valid.
#pragma once

#include <string_view>
#include <vector>

namespace valkeyxx::detail {

std::string_view without_json_space(std::string_view text) noexcept;

/// The elements of an array, or the names and values of an object in turn. `json` begins with its bracket.
std::vector<std::string_view> json_parts(std::string_view json);

}  // namespace valkeyxx::detail
