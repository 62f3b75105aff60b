#include "cli/options/duration.hpp"

#include <cstdlib>

#include "base/duration_text.hpp"

#include <valkeyxx/time_span.hpp>

namespace valkeyxx::cli {

std::optional<std::chrono::milliseconds> parse_duration(std::string_view text) {
    const auto time = base::read_duration(text);
    if (!time || time->count() == 0 || *time > std::chrono::hours{1000}) return std::nullopt;
    return time;
}

std::optional<std::chrono::milliseconds> parse_seconds(const std::string& text) {
    if (text.empty() || text.find_first_not_of("0123456789.") != std::string::npos) return parse_duration(text);
    char* end = nullptr;
    const std::chrono::duration<double> time{std::strtod(text.c_str(), &end)};
    if (*end != '\0' || time > std::chrono::hours{1000}) return std::nullopt;
    return time_span{time};
}

std::string check_seconds(const std::string& text) {
    return parse_seconds(text) ? "" : "\"" + text + "\" is not a number of seconds, such as 0.5";
}

}  // namespace valkeyxx::cli
