// What the text of a JSON path tells about the place that it selects.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace valkeyxx::detail {

/// A path with only single names and indexes from 0, such as `$.items[0]["id"]`.
struct fixed_json_path {
    std::vector<std::string> steps;     ///< in one spelling: `.items`, `[0`, `.id`
    std::size_t end_of_last_index = 0;  ///< the size of `$.items[0]`; 0 if it has only names
};

/// Nullopt for any other path, and in doubt. `path` begins with `$`.
std::optional<fixed_json_path> as_fixed(std::string_view path);

/// The name of the member with which the path ends, as it is written; empty if it ends with another step.
std::string_view last_name_in(std::string_view path) noexcept;

}  // namespace valkeyxx::detail
