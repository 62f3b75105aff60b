#include "cli/output/amounts.hpp"

#include <array>
#include <charconv>
#include <initializer_list>

#include "base/hex.hpp"

namespace valkeyxx::cli {

namespace {

std::string in_best_unit(double amount, double factor, std::initializer_list<const char*> units) {
    constexpr double four_digits = 999.5;
    const auto* unit = units.begin();
    for (; amount >= four_digits && unit + 1 != units.end(); ++unit) amount /= factor;
    const int digits = amount < 1 ? 2 : amount < four_digits ? 3 : 6;
    std::array<char, 32> text{};
    char* end = std::to_chars(text.data(), text.data() + text.size(), amount, std::chars_format::general, digits).ptr;
    return std::string{text.data(), end} + *unit;
}

}  // namespace

std::string short_count(double count) {
    return in_best_unit(count, 1000, {"", "k", "M", "G", "T"});
}

std::string short_bytes(double bytes) {
    return in_best_unit(bytes, 1024, {"B", "K", "M", "G", "T", "P"});
}

std::string short_time(double seconds) {
    return in_best_unit(seconds * 1e6, 1000, {"us", "ms", "s"});
}

std::string ascii_text(std::string_view text) {
    std::string safe;
    for (const char c : text) {
        if (const auto byte = static_cast<unsigned char>(c); byte < ' ' || byte > '~') {
            safe += "\\x" + base::hex_of_number(c);
        } else {
            safe += c;
        }
    }
    return safe;
}

}  // namespace valkeyxx::cli
