#include "commands/modules/json_path.hpp"

#include <algorithm>

#include "commands/modules/syntax.hpp"
#include "resp/number.hpp"

namespace valkeyxx::detail {
namespace {

bool may_follow_dot(char c) noexcept {
    return is_name_character(c) || c == '-' || static_cast<unsigned char>(c) >= 0x80;
}

}  // namespace

std::optional<fixed_json_path> as_fixed(std::string_view path) {
    fixed_json_path fixed;
    const std::size_t size = path.size();
    for (path.remove_prefix(1); !path.empty();) {
        std::size_t end = 0;
        if (path.starts_with('.')) {
            end = std::min(path.find_first_of(".[", 1), path.size());
            if (end == 1 || !std::ranges::all_of(path.substr(1, end - 1), may_follow_dot)) return std::nullopt;
            fixed.steps.emplace_back(path.substr(0, end));
        } else if (path.starts_with("[\"") || path.starts_with("['")) {
            const std::string_view name = path.substr(2, path.find(path[1], 2) - 2);
            end = name.size() + 4;
            if (end > path.size() || path[end - 1] != ']' || name.contains('\\')) return std::nullopt;
            fixed.steps.push_back('.' + std::string{name});
        } else {
            end = path.find(']') + 1;
            const auto index = path.starts_with('[') && end != 0 ? resp::parse_integer(path.substr(1, end - 2)) : -1;
            if (index.value_or(-1) < 0) return std::nullopt;
            fixed.steps.push_back('[' + std::to_string(index.value_or(0)));
            fixed.end_of_last_index = size - path.size() + end;
        }
        path.remove_prefix(end);
    }
    return fixed;
}

std::string_view last_name_in(std::string_view path) noexcept {
    if (!path.ends_with(']')) return path.substr(std::min(path.rfind('.'), path.size() - 1) + 1);
    if (!path.ends_with("\"]") && !path.ends_with("']")) return {};
    const char quote = path[path.size() - 2];
    path.remove_suffix(2);
    return path.substr(path.rfind(quote) + 1);
}

}  // namespace valkeyxx::detail
