// A line of the screen, whose width is known and which no text from a server can control.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/top/board.hpp"

namespace valkeyxx::cli::top {

struct abilities {
    bool colours = false;
    bool utf8 = false;
};

class text_line {
  public:
    /// Any bytes.
    text_line& add(std::string_view text, tone as = tone::plain);
    /// Blanks up to this width.
    text_line& fill_to(int width);
    /// One character of a plot, for a height from 0 to 1.
    void add_bar(double height, tone as);
    void cut_to(int width);

    [[nodiscard]] int width() const { return static_cast<int>(cells_.size()); }
    [[nodiscard]] std::string text(abilities of_terminal = {}) const;

  private:
    struct cell {
        char letter;  // below a blank: the height of a bar
        tone as;
    };

    std::vector<cell> cells_;
};

}  // namespace valkeyxx::cli::top
