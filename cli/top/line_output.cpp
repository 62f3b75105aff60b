#include "cli/top/line_output.hpp"

#include <algorithm>
#include <cmath>
#include <initializer_list>

#include <nlohmann/json.hpp>

#include "cli/output/amounts.hpp"
#include "cli/output/text.hpp"

namespace valkeyxx::cli::top {
namespace {

using json = nlohmann::ordered_json;

struct ping_summary {
    std::uint64_t samples = 0;
    std::uint64_t failed = 0;
    figure min{};  // seconds
    figure avg{};
    figure p99{};
    figure max{};
};

ping_summary pings_of(const row& node, const std::map<endpoint, ping_tally>& pings) {
    const auto found = pings.find(node.asked_at);
    if (found == pings.end()) return {};
    const auto& [times, least, sum, failed] = found->second;
    if (times.total() == 0) return {.failed = failed};
    using seconds = std::chrono::duration<double>;
    return {.samples = times.total(),
            .failed = failed,
            .min = seconds{least}.count(),
            .avg = seconds{sum}.count() / static_cast<double>(times.total()),
            .p99 = seconds{times.percentile(0.99)}.count(),
            .max = seconds{times.max()}.count()};
}

// One line: `first` on the left, and the others aligned to the right.
std::string aligned(std::string first, std::size_t first_width, std::size_t width,
                    std::initializer_list<std::string> cells) {
    first.resize(std::max(first.size(), first_width), ' ');
    for (const std::string& one : cells) first.append(width - std::min(one.size(), width - 1), ' ').append(one);
    return first + '\n';
}

std::string all_digits(double amount) {
    return std::to_string(std::llround(amount));
}

json whole(figure amount, double factor = 1) {
    return amount ? json(std::llround(*amount * factor)) : json(nullptr);
}

json summable(const figures& all) {
    return {{"ops_per_second", whole(all.ops)},  {"errors_per_second", whole(all.errors)},
            {"memory_bytes", whole(all.memory)}, {"keys", whole(all.keys)},
            {"clients", whole(all.clients)},     {"blocked_clients", whole(all.blocked)}};
}

json identity_of(const row& node) {
    return {{"address", node.address.text()}, {"role", name_of(node.is)}, {"state", name_of(node.state)}};
}

json details_of(const row& node) {
    json one = identity_of(node);
    one.update({{"reason", node.reason.empty() ? json(nullptr) : json(node.reason)},
                {"shard", node.is_in_shard ? json(node.shard) : json(nullptr)},
                {"slots", node.slots},
                {"ping_us", whole(node.now().ping, 1e6)},
                {"lag_bytes", whole(node.now().lag)},
                {"memory_limit_bytes", whole(node.now().memory_limit)}});
    one.update(summable(node.now()));
    return one;
}

std::string with_events(json all, const board& shown) {
    all["events"] = json::array();
    for (const event& one : shown.news()) all["events"].push_back({{"kind", one.kind}, {"text", one.text}});
    return json_line(all);
}

}  // namespace

void ping_tally::add(std::chrono::nanoseconds took) {
    times.add(took);
    least = std::min(least, took);
    sum += took;
}

std::string totals_line(const board& shown, bool with_heading) {
    const auto line = [&](const std::string& first, std::initializer_list<std::string> cells) {
        return aligned(first, shown.time.size(), 11, cells);
    };
    const figures sum = shown.totals();
    return (with_heading ? line("time", {"keys", "mem", "clients", "blocked", "ops/s", "up"}) : "") +
           line(shown.time,
                {text_of(sum.keys, all_digits), text_of(sum.memory, short_bytes), text_of(sum.clients, all_digits),
                 text_of(sum.blocked, all_digits), text_of(sum.ops, all_digits),
                 std::to_string(shown.nodes_up()) + "/" + std::to_string(shown.rows.size()) +
                     (shown.lacks_primary() && shown.nodes_up() == std::ssize(shown.rows) ? " no primary" : "")});
}

std::string latency_table(const board& shown, const std::map<endpoint, ping_tally>& pings) {
    constexpr std::size_t cell_width = 9;
    std::size_t width = shown.time.size();
    for (const row& node : shown.rows) width = std::max(width, ascii_text(node.address.text()).size());
    std::string all = aligned(shown.time, width, cell_width, {"role", "min", "avg", "p99", "max", "samples", "failed"});
    for (const row& node : shown.rows) {
        const ping_summary one = pings_of(node, pings);
        all += aligned(ascii_text(node.address.text()), width, cell_width,
                       {std::string{name_of(node.is)}, text_of(one.min, short_time), text_of(one.avg, short_time),
                        text_of(one.p99, short_time), text_of(one.max, short_time), std::to_string(one.samples),
                        std::to_string(one.failed)});
    }
    return all;
}

std::string board_json(const board& shown, double time, bool with_nodes) {
    json all{{"time", time}, {"nodes_up", shown.nodes_up()}, {"nodes_known", shown.rows.size()}};
    all["lacks_primary"] = shown.lacks_primary();
    if (shown.is_cluster) {
        all["served_slots"] = shown.served_slots;
        all["open_slots"] = shown.open_slots;
    }
    all.update(summable(shown.totals()));
    if (with_nodes) {
        for (const row& node : shown.rows) all["nodes"].push_back(details_of(node));
    }
    return with_events(std::move(all), shown);
}

std::string latency_json(const board& shown, double time, const std::map<endpoint, ping_tally>& pings) {
    json all{{"time", time}};
    for (const row& node : shown.rows) {
        const ping_summary one = pings_of(node, pings);
        all["nodes"]
            .emplace_back(identity_of(node))
            .update({{"samples", one.samples},
                     {"failed", one.failed},
                     {"min_us", whole(one.min, 1e6)},
                     {"avg_us", whole(one.avg, 1e6)},
                     {"p99_us", whole(one.p99, 1e6)},
                     {"max_us", whole(one.max, 1e6)}});
    }
    return with_events(std::move(all), shown);
}

}  // namespace valkeyxx::cli::top
