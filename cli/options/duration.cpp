// A whole number and its unit.
#include "cli/options/duration.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdlib>

namespace valkeyxx::cli {

std::optional<std::chrono::milliseconds> parse_duration(std::string_view text) {
    using namespace std::chrono_literals;
    const auto digits = text.substr(0, std::min(text.find_first_not_of("0123456789"), text.size()));
    const auto unit = text.substr(digits.size());
    const auto factor = unit == "ms" ? 1ms : unit == "s" ? 1000ms : unit == "m" ? 60'000ms : 0ms;
    constexpr auto longest = std::chrono::milliseconds{1000h};

    std::int64_t n = 0;
    const auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), n);
    if (failure != std::errc{} || factor == 0ms || n < 1 || n > longest / factor) return std::nullopt;
    return n * factor;
}

std::optional<std::chrono::milliseconds> parse_seconds(const std::string& text) {
    if (text.empty() || text.find_first_not_of("0123456789.") != std::string::npos) return parse_duration(text);
    char* end = nullptr;
    const std::chrono::duration<double> time{std::strtod(text.c_str(), &end)};
    if (*end != '\0' || time > std::chrono::hours{1000}) return std::nullopt;
    return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::round<std::chrono::nanoseconds>(time));
}

std::string check_seconds(const std::string& text) {
    return parse_seconds(text) ? "" : "\"" + text + "\" is not a number of seconds, such as 0.5";
}

}  // namespace valkeyxx::cli
