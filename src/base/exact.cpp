// The errors for numbers and durations that do not fit their parameter.
#include <valkeyxx/exact.hpp>

#include <array>
#include <charconv>
#include <string>

#include <valkeyxx/error.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx::detail {
namespace {

[[noreturn]] void refuse_number(const std::string& why) {
    throw exception{error{errc::invalid_argument, why}};
}

std::string is_no_integer(const std::string& given, std::int64_t least, std::uint64_t most) {
    return "the number " + given + " was passed where a whole number from " + std::to_string(least) + " to " +
           std::to_string(most) + " is needed";
}

[[noreturn]] void refuse_rounding(const std::string& given) {
    refuse_number("the integer " + given +
                  " was passed where the server keeps a double, as for a score, and would lose digits: keep it below "
                  "2^53, or allow the rounding with static_cast<double>");
}

}  // namespace

void refuse_integer(std::int64_t given, std::int64_t least, std::uint64_t most) {
    refuse_number(is_no_integer(std::to_string(given), least, most));
}

void refuse_integer(std::uint64_t given, std::int64_t least, std::uint64_t most) {
    std::string why = is_no_integer(std::to_string(given), least, most);
    if (const auto negated = static_cast<std::int64_t>(given); negated < 0 && least < 0) {
        why += ": if you mean " + std::to_string(negated) + ", compute it in a signed type";
    }
    refuse_number(why);
}

void refuse_integer(long double given, std::int64_t least, std::uint64_t most) {
    std::array<char, 32> text{};
    char* const end = std::to_chars(text.data(), text.data() + text.size(), static_cast<double>(given)).ptr;
    refuse_number(is_no_integer({text.data(), end}, least, most) +
                  ": round it yourself, or use a command for fractions, such as incrbyfloat");
}

void refuse_real(std::int64_t given) {
    refuse_rounding(std::to_string(given));
}

void refuse_real(std::uint64_t given) {
    refuse_rounding(std::to_string(given));
}

void refuse_real(long double /*given*/) {
    refuse_number("a long double was passed where a double is needed, and is too large or too small for one");
}

void refuse_time_that_is_no_number() {
    refuse_number("a duration or a time is not a number (NaN): check how it was computed");
}

}  // namespace valkeyxx::detail
