#include <valkeyxx/detail/json_limits.hpp>

#include <cmath>
#include <string>

namespace valkeyxx::detail {
namespace {

std::string too_many_levels() {
    return "it has more than " + std::to_string(deepest_json) + " levels";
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

error too_deep_json() {
    return unreadable_json(too_many_levels());
}

}  // namespace valkeyxx::detail
