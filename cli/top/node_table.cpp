#include "cli/top/node_table.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include "cli/output/amounts.hpp"

namespace valkeyxx::cli::top {
namespace {

constexpr int plot_count = 4;
constexpr int last_main_rank = 5;     // later columns give way to plots
constexpr int usual_node_width = 21;  // an IPv4 address with its port

int width_of(std::string_view text) {
    return static_cast<int>(text.size());
}

// Hosts differ at their beginning, and ports at the end.
std::string shortened(std::string name, int width) {
    const auto room = static_cast<std::size_t>(width);
    if (name.size() <= room) return name;
    const std::size_t end = std::min<std::size_t>(6, room - 1);
    return name.replace(room - end - 1, name.size() - room + 1, "~");
}

std::span<const figures> last_of(const row& node, int count) {
    return std::span{node.history}.last(std::min(node.history.size(), static_cast<std::size_t>(count)));
}

std::string slots_of(const row& node) {
    return (node.open_slots > 0 ? "*" : "") + (node.slots > 0 ? std::to_string(node.slots) : "-");
}

}  // namespace

// Each plot has a least scale, so that the noise of idle servers stays flat.
node_table::node_table(const board& shown, int width, bool with_plots)
    : columns_{{"role", shown.is_cluster ? 7 : 8, 2},
               {"state", 8, 0},
               {"slots", 6, 6},
               {"ops/s", 5, 1, &figures::ops, short_count, tone::ops, 100},
               {"ping", 6, 3, &figures::ping, short_time, tone::ping, 0.002},
               {"mem", 5, 4, &figures::memory, short_bytes, tone::memory, 16 * 1024 * 1024},
               {"limit", 5, 10, &figures::memory_limit, short_bytes},
               {"lag", 5, 5, &figures::lag, short_bytes, tone::lag, 64 * 1024},
               {"err/s", 5, 7, &figures::errors, short_count},
               {"keys", 5, 8, &figures::keys, short_count},
               {"clients", 7, 9, &figures::clients, short_count}} {
    std::erase_if(columns_, [&](const column& one) { return one.name == "slots" && !shown.is_cluster; });
    for (const row& node : shown.rows) {
        shard_width_ = std::max(shard_width_, width_of(std::to_string(node.shard)));
        node_width_ = std::max(node_width_, width_of(ascii_text(node.address.text())));
    }
    fit(width, with_plots);
    for (column& one : columns_) {
        if (one.plot == tone::plain) continue;
        for (const row& node : shown.rows) {
            for (const figures& then : last_of(node, plot_width_))
                one.scale = std::max(one.scale, (then.*one.value).value_or(0));
        }
    }
}

int node_table::used_width() const {
    int sum = shard_width_ + gap_ + node_width_;
    for (const column& one : columns_) sum += gap_ + one.width;
    return sum;
}

void node_table::fit(int width, bool with_plots) {
    constexpr int good_plot = 9;
    constexpr int least_plot = 3;
    const auto room_for_plot = [&] { return (width - used_width()) / plot_count - 1; };
    const auto least_needed = [&] { return std::ranges::max_element(columns_, {}, &column::rank); };
    node_width_ = std::min(node_width_, std::max(usual_node_width, width / 3));
    while (room_for_plot() < good_plot && least_needed()->rank > last_main_rank) columns_.erase(least_needed());
    if (room_for_plot() < good_plot) gap_ = 1;
    if (with_plots && room_for_plot() >= least_plot) plot_width_ = std::min<int>(room_for_plot(), longest_history);
    while (used_width() > width && columns_.size() > 1) columns_.erase(least_needed());
    node_width_ = std::max(4, node_width_ - std::max(used_width() - width, 0));
}

text_line node_table::start(const std::string& shard, const std::string& node, tone as) const {
    text_line line;
    line.add(shard, tone::heading).fill_to(shard_width_ + gap_);
    return line.add(shortened(ascii_text(node), node_width_), as).fill_to(shard_width_ + gap_ + node_width_);
}

void node_table::add_cell(text_line& to, const column& in, std::string_view text, tone as) const {
    const int begin = to.width() + gap_;
    const bool is_word = in.name == "role" || in.name == "state";
    to.fill_to(is_word ? begin : std::max(begin, begin + in.width - width_of(text)));
    to.add(text, text == "-" ? tone::faint : as).fill_to(begin + in.width);
}

void node_table::add_plot(text_line& to, const column& of, const row& node) const {
    if (of.plot == tone::plain || plot_width_ == 0) return;
    const auto recent = last_of(node, plot_width_);
    to.fill_to(to.width() + 1 + plot_width_ - static_cast<int>(recent.size()));
    for (const figures& then : recent) {
        if (const figure amount = then.*of.value) {
            to.add_bar(*amount / (of.plot == tone::memory ? then.memory_limit.value_or(of.scale) : of.scale), of.plot);
        } else {
            to.add(" ");
        }
    }
}

text_line node_table::heading() const {
    text_line line = start("#", "node", tone::heading);
    for (const column& one : columns_) {
        add_cell(line, one, one.name, tone::heading);
        add_plot(line, one, row{});
    }
    return line;
}

text_line node_table::line_of(const row& node, bool with_shard) const {
    const std::string shard = node.is_in_shard ? std::to_string(node.shard) : "-";
    text_line line =
        start(with_shard ? shard : "", node.address.text(), node.has_problem() ? tone_of(node.state) : tone::plain);
    for (const column& one : columns_) {
        if (one.value != nullptr) {
            add_cell(line, one, text_of(node.now().*one.value, one.format), tone::plain);
            add_plot(line, one, node);
        } else if (one.name == "role") {
            add_cell(line, one, name_of(node.is), node.is == role::primary ? tone::plain : tone::faint);
        } else if (one.name == "state") {
            add_cell(line, one, name_of(node.state), tone_of(node.state));
        } else {
            add_cell(line, one, slots_of(node), node.open_slots > 0 ? tone::warning : tone::plain);
        }
    }
    return line;
}

}  // namespace valkeyxx::cli::top
