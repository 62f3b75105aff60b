#include "routing/key_pattern.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::routing {
namespace {

constexpr std::string_view keyspace_prefix = "__keyspace@";
constexpr std::string_view keyevent_prefix = "__keyevent@";

// The part before the first special character.
std::string_view literal_part(std::string_view glob) noexcept {
    return glob.substr(0, glob.find_first_of("*?[\\"));
}

}  // namespace

std::optional<std::uint16_t> slot_of_pattern(std::string_view glob) noexcept {
    const std::string_view literal = literal_part(glob);
    if (literal.size() == glob.size()) return key_slot(glob);
    // If the hash tag ends before the first special character, every matching key has it.
    const auto open = literal.find('{');
    if (open == std::string_view::npos) return std::nullopt;
    const auto close = literal.find('}', open + 1);
    if (close == std::string_view::npos || close == open + 1) return std::nullopt;
    return key_slot(literal);
}

bool is_notification_channel(std::string_view channel) noexcept {
    return channel.starts_with(keyspace_prefix) || channel.starts_with(keyevent_prefix);
}

bool may_match_notifications(std::string_view glob) noexcept {
    const std::string_view literal = literal_part(glob);
    const auto may_begin = [&](std::string_view prefix) {
        return literal.starts_with(prefix) || (literal.size() < glob.size() && prefix.starts_with(literal));
    };
    return may_begin(keyspace_prefix) || may_begin(keyevent_prefix);
}

bool asks_for_notifications(std::string_view glob) noexcept {
    const auto has = [glob](std::string_view part) { return glob.contains(part); };
    return may_match_notifications(glob) && (has("__") || has("keyspace") || has("keyevent"));
}

}  // namespace valkeyxx::routing
