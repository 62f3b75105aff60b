// The table of nodes: which columns and plots fit a width, and the line of each node.
#pragma once

#include <string_view>
#include <vector>

#include "cli/top/text_line.hpp"

namespace valkeyxx::cli::top {

class node_table {
  public:
    node_table(const board& shown, int width, bool with_plots);

    [[nodiscard]] text_line heading() const;
    [[nodiscard]] text_line line_of(const row& node, bool with_shard) const;

  private:
    struct column {
        std::string_view name;
        int width;
        int rank;  // the highest is left out first
        figure figures::*value = nullptr;
        std::string (*format)(double) = nullptr;
        tone plot = tone::plain;  // plain: none
        double scale = 0;         // the value of the highest bar
    };

    [[nodiscard]] int used_width() const;
    void fit(int width, bool with_plots);
    [[nodiscard]] text_line start(const std::string& shard, const std::string& node, tone as) const;
    void add_cell(text_line& to, const column& in, std::string_view text, tone as) const;
    void add_plot(text_line& to, const column& of, const row& node) const;

    std::vector<column> columns_;
    int shard_width_ = 1;
    int node_width_ = 4;
    int gap_ = 2;
    int plot_width_ = 0;
};

}  // namespace valkeyxx::cli::top
