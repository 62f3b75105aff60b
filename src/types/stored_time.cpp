#include <valkeyxx/detail/stored_time.hpp>

#include <algorithm>
#include <array>
#include <cstddef>

namespace valkeyxx::detail {
namespace {

constexpr std::size_t nanosecond_decimals = 6;
constexpr std::size_t longest_time_text = 64;

bool take_minus(std::string_view& number) noexcept {
    const bool negative = number.starts_with('-');
    if (negative) number.remove_prefix(1);
    return negative;
}

bool is_run_of_digits(std::string_view text) noexcept {
    return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

std::string ticks_to_milliseconds(std::string_view ticks, std::uint64_t tick) {
    const bool negative = take_minus(ticks);
    std::string text;  // from the last digit to the first
    std::uint64_t carry = 0;
    for (std::size_t place = 0; place < ticks.size() || carry != 0 || place <= nanosecond_decimals; ++place) {
        if (place < ticks.size()) carry += static_cast<std::uint64_t>(ticks[ticks.size() - 1 - place] - '0') * tick;
        const auto digit = static_cast<char>('0' + carry % 10);
        carry /= 10;
        if (place == nanosecond_decimals && !text.empty()) text += '.';
        if (place >= nanosecond_decimals || digit != '0' || !text.empty()) text += digit;
    }
    if (negative) text += '-';
    std::reverse(text.begin(), text.end());
    return text;
}

result<std::string> milliseconds_to_ticks(std::string_view milliseconds, std::uint64_t tick) {
    const bool negative = take_minus(milliseconds);
    const std::string_view whole = milliseconds.substr(0, milliseconds.find('.'));
    const std::string_view decimals = whole.size() == milliseconds.size() ? "0" : milliseconds.substr(whole.size() + 1);
    if (milliseconds.size() > longest_time_text || !is_run_of_digits(whole) || !is_run_of_digits(decimals)) {
        return error{errc::unexpected_reply, "expected a time as a number of milliseconds, such as 1500 or 0.25"};
    }
    std::array<char, 1 + longest_time_text + nanosecond_decimals> ticks{'-'};
    std::size_t end = 1;
    std::uint64_t rest = 0;
    const auto divide = [&](char digit) {
        rest = rest * 10 + static_cast<std::uint64_t>(digit - '0');
        if (end > 1 || rest >= tick) ticks[end++] = static_cast<char>('0' + rest / tick);
        rest %= tick;
    };
    for (const char digit : whole) divide(digit);
    for (std::size_t i = 0; i < nanosecond_decimals; ++i) divide(i < decimals.size() ? decimals[i] : '0');
    if (rest != 0 || decimals.find_first_not_of('0', nanosecond_decimals) != std::string_view::npos) {
        return error{errc::unexpected_reply, "the time is more precise than the type asked for: read a finer type"};
    }
    if (end == 1) return std::string{"0"};
    return std::string{ticks.data() + (negative ? 0 : 1), ticks.data() + end};
}

}  // namespace valkeyxx::detail
