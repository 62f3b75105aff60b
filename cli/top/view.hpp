// The layout of top's window, and what keys change in it. No I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/top/text_line.hpp"

namespace valkeyxx::cli::top {

struct window {
    int columns = 80;
    int lines = 24;
};

class view {
  public:
    /// Takes the bytes of the keyboard, in any pieces. Returns false if the user wants to quit.
    bool press(std::string_view bytes);
    /// Exactly as many lines as the window has, and none wider than it.
    std::vector<text_line> lay_out(const board& shown, window size);

  private:
    void act_on(std::string_view key);
    [[nodiscard]] std::vector<const row*> in_order(const board& shown, bool problems_first) const;
    std::string scroll_within(int count, int room);
    std::string add_nodes(std::vector<text_line>& to, const board& shown, window room);
    [[nodiscard]] text_line footer(const std::string& position) const;

    std::string key_;  // an incomplete escape sequence
    int first_ = 0;    // of the nodes, or of the events if only these are shown
    int page_ = 1;
    std::size_t order_ = 0;
    bool only_events_ = false;
};

/// For files and pipes: all nodes and columns without plots, and the new events.
std::string to_table(const board& shown);

}  // namespace valkeyxx::cli::top
