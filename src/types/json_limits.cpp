#include <valkeyxx/detail/json_limits.hpp>

#include <cmath>
#include <string>

namespace valkeyxx::detail {
namespace {

std::string too_many_levels() {
    return "it has more than " + std::to_string(deepest_json) + " levels";
}

// Whether the name in "key 'name' not found" is a string value of the document: from_json() may look one up.
bool names_a_value(std::string_view message, std::string_view json) {
    const std::size_t first = message.find('\'') + 1;
    const std::string quoted = '"' + std::string{message.substr(first, message.rfind('\'') - first)} + '"';
    for (auto at = json.find(quoted); at != std::string_view::npos; at = json.find(quoted, at + 1)) {
        const auto next = json.find_first_not_of(" \t\r\n", at + quoted.size());
        if (next == std::string_view::npos || json[next] != ':') return true;
    }
    return false;
}

}  // namespace

bool is_too_deep(std::string_view json) noexcept {
    std::size_t depth = 0;
    bool in_string = false;
    for (std::size_t i = 0; i < json.size() && depth <= deepest_json; ++i) {
        const char c = json[i];
        if (c == '"') {
            in_string = !in_string;
        } else if (in_string) {
            if (c == '\\') ++i;
        } else if (c == '[' || c == '{') {
            ++depth;
        } else if ((c == ']' || c == '}') && depth != 0) {
            --depth;
        }
    }
    return depth > deepest_json;
}

void refuse_as_json(std::string_view why) {
    throw exception{error{errc::invalid_argument, "the value cannot be stored as JSON: " + std::string{why}}};
}

void require_json_number(double number) {
    if (!std::isfinite(number)) refuse_as_json("a number is infinite or NaN");
}

void require_json_depth(std::size_t depth) {
    if (depth > deepest_json) refuse_as_json(too_many_levels());
}

error unreadable_json(std::string_view why) {
    return error{errc::unexpected_reply, "the value is no JSON of the type asked for: " + std::string{why}};
}

error nlohmann_failure(int id, std::string_view message, std::string_view json) {
    constexpr int missing_member = 403;
    constexpr int number_overflow = 406;
    constexpr std::size_t longest_message = 200;
    const bool names_only_types = id >= 302 && id <= 312;
    if (message.size() <= longest_message &&
        (names_only_types || (id == missing_member && !names_a_value(message, json)))) {
        return unreadable_json(message);
    }
    if (id == missing_member) return unreadable_json("a member is missing");
    if (id == number_overflow) return unreadable_json("a number is too large for a double");
    return unreadable_json("the conversion failed with exception " + std::to_string(id) + " of nlohmann/json");
}

error too_deep_json() {
    return unreadable_json(too_many_levels());
}

}  // namespace valkeyxx::detail
