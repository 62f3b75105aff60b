#include "cli/top/view.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <valkeyxx/slot.hpp>

#include "cli/output/amounts.hpp"
#include "cli/top/node_table.hpp"

namespace valkeyxx::cli::top {
namespace {

constexpr int unlimited = 100'000;

struct sort_order {
    std::string_view name;
    figure figures::*by;
};

constexpr std::array<sort_order, 5> sort_orders{{{"shard", nullptr},
                                                 {"ops/s", &figures::ops},
                                                 {"ping", &figures::ping},
                                                 {"mem", &figures::memory},
                                                 {"lag", &figures::lag}}};

// The most important part is first, since those that do not fit are left out.
text_line summary_of(const board& shown, int width) {
    text_line line;
    const auto add = [&](const std::string& part, tone as) {
        if (line.width() == 0) {
            line.add(part, as);
        } else if (line.width() + 3 + std::ssize(part) <= width) {
            line.add("   ").add(part, as);
        }
    };
    const auto add_share = [&](int part, std::ptrdiff_t whole, const char* what) {
        add(std::to_string(part) + " of " + std::to_string(whole) + what, part == whole ? tone::good : tone::bad);
    };
    if (shown.lacks_primary()) add("no primary", tone::bad);
    add_share(shown.nodes_up(), std::ssize(shown.rows), " nodes ok");
    if (shown.is_cluster_down) add("cluster down", tone::bad);
    if (shown.is_cluster) add_share(shown.served_slots, slot_count, " slots served");
    if (shown.open_slots > 0) add(std::to_string(shown.open_slots) + " moving", tone::warning);
    const figures sum = shown.totals();
    add(text_of(sum.ops, short_count) + " ops/s", tone::plain);
    if (sum.errors > 0) add(short_count(*sum.errors) + " errors/s", tone::warning);
    add(text_of(sum.keys, short_count) + " keys", tone::plain);
    add(text_of(sum.memory, short_bytes) + " memory", tone::plain);
    add(text_of(sum.clients, short_count) + " clients", tone::plain);
    return line;
}

text_line title_line(const board& shown, int width) {
    const int clock_at = width - static_cast<int>(shown.time.size());
    text_line line;
    line.add("valkeyxx top", tone::heading).add("   " + shown.title).cut_to(clock_at - 1);
    return line.fill_to(clock_at).add(shown.time, tone::faint);
}

text_line event_line(const event& one) {
    return text_line{}.add(one.time + "  ", tone::faint).add(one.text, one.weight);
}

// The newest first, and long ones on several lines.
std::vector<text_line> wrapped_events(const board& shown, int width) {
    std::vector<text_line> lines;
    for (auto one = shown.events.rbegin(); one != shown.events.rend(); ++one) {
        const std::string text = ascii_text(one->text);
        const auto room = static_cast<std::size_t>(std::max(width - 2 - static_cast<int>(one->time.size()), 10));
        for (std::size_t at = 0; at < text.size(); at += room) {
            const std::string time = at == 0 ? one->time : std::string(one->time.size(), ' ');
            lines.push_back(event_line({one->kind, one->weight, text.substr(at, room), time}));
        }
    }
    return lines;
}

text_line events_heading(const board& shown) {
    return text_line{}.add("events", tone::heading).add(shown.events.empty() ? "    none so far" : "", tone::faint);
}

bool is_whole_key(std::string_view key) {
    return key[0] != '\x1b' || (key.size() > 2 && key.back() >= '@');
}

}  // namespace

bool view::press(std::string_view bytes) {
    for (const char byte : bytes) {
        if (key_.size() == 1 && byte != '[' && byte != 'O') key_.clear();  // it was the Escape key
        key_ += byte;
        if (!is_whole_key(key_)) continue;
        if (key_ == "q" || key_ == "Q") return false;
        if (key_.size() > 1) key_[1] = '[';  // terminals have two modes for the same keys
        act_on(std::exchange(key_, {}));
    }
    return true;
}

void view::act_on(std::string_view key) {
    if (key == "j" || key == "\x1b[B") ++first_;
    if (key == "k" || key == "\x1b[A") --first_;
    if (key == " " || key == "\x1b[6~") first_ += page_;
    if (key == "b" || key == "\x1b[5~") first_ -= page_;
    if (key == "G" || key == "\x1b[F" || key == "\x1b[4~") first_ = unlimited;
    if (key == "g" || key == "\x1b[H" || key == "\x1b[1~" || key == "s" || key == "e") first_ = 0;
    if (key == "s") order_ = (order_ + 1) % sort_orders.size();
    if (key == "e") only_events_ = !only_events_;
}

// A shard stays together, and ranks as its highest node.
std::vector<const row*> view::in_order(const board& shown, bool problems_first) const {
    const auto by = sort_orders.at(order_).by;
    std::map<int, std::pair<int, double>> ranks;
    std::vector<const row*> rows;
    for (const row& one : shown.rows) {
        auto& [urgency, highest] = ranks[one.shard];
        if (problems_first) urgency = std::max(urgency, one.has_problem() ? 2 : one.open_slots > 0 ? 1 : 0);
        if (by != nullptr) highest = std::max(highest, (one.now().*by).value_or(0));
        rows.push_back(&one);
    }
    std::sort(rows.begin(), rows.end(), [&](const row* a, const row* b) {
        return ranks[a->shard] != ranks[b->shard] ? ranks[a->shard] > ranks[b->shard] : a < b;
    });
    return rows;
}

// Returns the position for the footer; empty if everything fits.
std::string view::scroll_within(int count, int room) {
    page_ = std::clamp(room, 0, count);
    first_ = std::clamp(first_, 0, count - page_);
    if (page_ == count) return "";
    return std::to_string(first_ + 1) + "-" + std::to_string(first_ + page_) + " of " + std::to_string(count);
}

// Events get what the nodes leave, and at least a quarter of the room if that is two lines or more.
std::string view::add_nodes(std::vector<text_line>& to, const board& shown, window room) {
    const int for_events = room.lines >= 8 ? room.lines / 4 + 1 : 0;
    const std::string position = scroll_within(static_cast<int>(shown.rows.size()), room.lines - 1 - for_events);
    const node_table table{shown, room.columns, true};
    to.push_back(table.heading());
    const auto rows = in_order(shown, !position.empty());
    int shard = -1;
    for (auto one = rows.begin() + first_; one != rows.begin() + first_ + page_; ++one) {
        to.push_back(table.line_of(**one, (*one)->shard != shard));
        shard = (*one)->shard;
    }
    int left = room.lines - 1 - page_;
    if (left > 3) {
        to.insert(to.end(), {text_line{}, events_heading(shown)});
        left -= 2;
    }
    for (auto one = shown.events.rbegin(); one != shown.events.rend() && left > 0; ++one, --left)
        to.push_back(event_line(*one));
    return position.empty() ? "" : position + ", problems first";
}

text_line view::footer(const std::string& position) const {
    text_line line;
    const auto offer = [&line](std::string_view key, const std::string& effect) {
        line.add(key, tone::heading).add(" " + effect + "   ", tone::faint);
    };
    offer("q", "quit");
    if (!position.empty()) offer("up/down", position);
    offer("e", only_events_ ? "nodes" : "events");
    if (!only_events_) offer("s", "sort: " + std::string{sort_orders.at(order_).name});
    return line;
}

std::vector<text_line> view::lay_out(const board& shown, window size) {
    const bool has_footer = size.lines >= 6;
    std::vector<text_line> lines{summary_of(shown, size.columns)};
    if (size.lines >= 16) lines = {title_line(shown, size.columns), lines.front(), {}};
    const int room = size.lines - static_cast<int>(lines.size()) - (has_footer ? 1 : 0);
    std::string position;
    if (only_events_) {
        const auto events = wrapped_events(shown, size.columns);
        position = scroll_within(static_cast<int>(events.size()), room - 1);
        lines.push_back(events_heading(shown));
        lines.insert(lines.end(), events.begin() + first_, events.begin() + first_ + page_);
    } else {
        position = add_nodes(lines, shown, {size.columns, room});
    }
    lines.resize(static_cast<std::size_t>(size.lines));
    if (has_footer) lines.back() = footer(position);
    for (text_line& one : lines) one.cut_to(size.columns);
    return lines;
}

std::string to_table(const board& shown) {
    const node_table table{shown, unlimited, false};
    std::string all = shown.time + "   " + summary_of(shown, unlimited).text() + "\n" + table.heading().text() + "\n";
    for (const row& one : shown.rows) all += table.line_of(one, true).text() + "\n";
    for (const event& one : shown.news()) all += event_line(one).text() + "\n";
    return all;
}

}  // namespace valkeyxx::cli::top
