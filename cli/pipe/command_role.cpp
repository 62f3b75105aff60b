#include "cli/pipe/command_role.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <system_error>

#include "cli/common/same_word.hpp"

namespace valkeyxx::cli {

command_role role_of(std::span<const std::string_view> words) noexcept {
    struct entry {
        std::string_view name;
        command_role role;
    };
    static constexpr std::array all{
        entry{"SELECT", command_role::select},
        entry{"MULTI", command_role::multi},
        entry{"EXEC", command_role::exec},
        entry{"DISCARD", command_role::discard},
    };
    const auto name = words[0];
    const auto* const found =
        std::find_if(all.begin(), all.end(), [name](const entry& e) { return same_word(e.name, name); });
    return found == all.end() ? command_role::plain : found->role;
}

std::optional<int> selected_database(std::span<const std::string_view> words) noexcept {
    if (words.size() != 2) return std::nullopt;
    int number = 0;
    const auto text = words[1];
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (failure != std::errc{} || end != text.data() + text.size() || number < 0) return std::nullopt;
    return number;
}

}  // namespace valkeyxx::cli
