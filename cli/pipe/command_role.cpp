#include "cli/pipe/command_role.hpp"

#include <array>
#include <charconv>
#include <system_error>

#include "base/same_word.hpp"

namespace valkeyxx::cli {

namespace command_role_detail {
namespace {

struct entry {
    std::string_view name;
    command_role role;
};

constexpr std::array all{
    entry{"SELECT", command_role::select}, entry{"MULTI", command_role::multi},
    entry{"EXEC", command_role::exec},     entry{"DISCARD", command_role::discard},
    entry{"WATCH", command_role::watch},   entry{"UNWATCH", command_role::unwatch},
};

}  // namespace
}  // namespace command_role_detail

command_role role_of(std::span<const std::string_view> words) noexcept {
    for (const auto& [name, role] : command_role_detail::all) {
        if (same_word(name, words[0])) return role;
    }
    return command_role::plain;
}

std::string_view name_of(command_role role) noexcept {
    for (const command_role_detail::entry& each : command_role_detail::all) {
        if (each.role == role) return each.name;
    }
    return {};
}

bool has_known_arguments(std::span<const std::string_view> words) noexcept {
    const command_role role = role_of(words);
    if (role == command_role::select) return selected_database(words).has_value();
    return role == command_role::plain || role == command_role::watch || words.size() == 1;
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
