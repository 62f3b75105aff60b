#include "command_core/blocking.hpp"

#include <charconv>
#include <cmath>
#include <limits>

#include "command_core/keys.hpp"

namespace valkeyxx {
namespace {

using milliseconds = std::chrono::milliseconds;

constexpr double longest_ms = 1e12;  // about 30 years; longer times count as unlimited

// Reads all that the servers' strtold() reads, which itself depends on the locale. Only the sign is missing.
std::optional<double> size_of(std::string_view text) noexcept {
    const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
    if (is_hex) text.remove_prefix(2);
    double size = 0;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), size,
                                                is_hex ? std::chars_format::hex : std::chars_format::general);
    if (failure == std::errc::invalid_argument || end != text.data() + text.size() || !(size >= 0)) return std::nullopt;
    if (failure == std::errc{}) return size;
    const bool has_exponent = text.find_first_of(is_hex ? "pP" : "eE") != std::string_view::npos;
    const bool is_tiny = has_exponent ? text.contains('-') : text.starts_with('0') || text.starts_with('.');
    return is_tiny ? std::numeric_limits<double>::min() : longest_ms + 1;
}

std::optional<milliseconds> from_number(std::string_view text, double in_ms) noexcept {
    const bool is_negative = text.starts_with('-');
    const auto size = size_of(text.substr(is_negative || text.starts_with('+') ? 1 : 0));
    if (!size) return std::nullopt;
    if (is_negative && *size != 0) return shortest_block;
    if (*size == 0 || *size * in_ms > longest_ms) return milliseconds::max();
    return milliseconds{static_cast<milliseconds::rep>(std::ceil(*size * in_ms))};
}

}  // namespace

std::size_t blocking_time_at(const listed_command& command, std::span<const std::string_view> words) noexcept {
    switch (command.id) {
        case command_id::blpop:
        case command_id::brpop:
        case command_id::bzpopmin:
        case command_id::bzpopmax:
            return words.size() - 1;
        case command_id::blmove:
        case command_id::brpoplpush:  // options of a newer server would follow
            return static_cast<std::size_t>(command.arity) - 1;
        case command_id::blmpop:
        case command_id::bzmpop:
            return 1;
        case command_id::xread:
        case command_id::xreadgroup: {
            const stream_words found = find_stream_words(words);
            return found.first_key != 0 ? found.time_to_block : 0;  // the server refuses the command without STREAMS
        }
        default:
            return 0;
    }
}

std::optional<milliseconds> blocking_time(const listed_command& command,
                                          std::span<const std::string_view> words) noexcept {
    if (command.how != handling::blocks || !command.takes(words.size())) return std::nullopt;
    const std::size_t at = blocking_time_at(command, words);
    const bool reads_streams = command.id == command_id::xread || command.id == command_id::xreadgroup;
    if (at != 0) return from_number(words[at], reads_streams ? 1 : 1000);
    return reads_streams ? std::nullopt : std::optional{milliseconds::max()};
}

handling handling_of(const listed_command& command, std::span<const std::string_view> words) noexcept {
    const bool waits_not = command.how == handling::blocks && !blocking_time(command, words);
    const bool only_tells = command.id == command_id::hello && words.size() == 1;
    return waits_not || only_tells ? handling::ordinary : command.how;
}

}  // namespace valkeyxx
