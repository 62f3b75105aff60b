#include "cli/top/text_line.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::top {
namespace {

// Without the full block, which would touch the plot above.
constexpr std::array block_bars{"▁", "▂", "▃", "▄", "▅", "▆", "▇"};
constexpr std::array ascii_bars{"_", ".", ":", "-", "=", "*", "#"};

// The basic colours, which each terminal adapts to its background.
std::string switch_to(tone as) {
    constexpr std::array codes{"", ";2", ";1", ";32", ";1;33", ";1;31", ";1;35", ";36", ";34", ";32", ";33"};
    return std::string{"\x1b[0"} + codes.at(static_cast<std::size_t>(as)) + "m";
}

}  // namespace

text_line& text_line::add(std::string_view text, tone as) {
    for (const char letter : ascii_text(text)) cells_.push_back({letter, as});
    return *this;
}

text_line& text_line::fill_to(int width) {
    if (width > this->width()) cells_.resize(static_cast<std::size_t>(width), {' ', tone::plain});
    return *this;
}

void text_line::add_bar(double height, tone as) {
    constexpr double highest = block_bars.size() - 1;
    cells_.push_back({static_cast<char>(std::lround(std::clamp(height, 0.0, 1.0) * highest)), as});
}

void text_line::cut_to(int width) {
    while (!cells_.empty() && (this->width() > width || cells_.back().letter == ' ')) cells_.pop_back();
}

std::string text_line::text(abilities of_terminal) const {
    std::string all;
    tone current = tone::plain;
    for (const auto [letter, as] : cells_) {
        if (of_terminal.colours && letter != ' ' && as != current) {
            all += switch_to(as);
            current = as;
        }
        if (letter < ' ') {
            all += (of_terminal.utf8 ? block_bars : ascii_bars).at(static_cast<std::size_t>(letter));
        } else {
            all += letter;
        }
    }
    return current == tone::plain ? all : all + switch_to(tone::plain);
}

}  // namespace valkeyxx::cli::top
