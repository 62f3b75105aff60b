#include "cli/top/board.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace valkeyxx::cli::top {

std::string_view name_of(role one) {
    return std::array{"primary", "replica", "sentinel"}.at(static_cast<std::size_t>(one));
}

std::string_view name_of(condition one) {
    return std::array{"up",   "unknown", "silent",  "loading",  "syncing",  "no link", "paused",
                      "full", "failed",  "refuses", "bad addr", "wrong id", "down"}
        .at(static_cast<std::size_t>(one));
}

tone tone_of(condition one) {
    if (one == condition::up) return tone::good;
    if (one == condition::unknown) return tone::faint;
    return one < condition::full ? tone::warning : tone::bad;
}

int board::nodes_up() const {
    return static_cast<int>(std::ranges::count(rows, condition::up, &row::state));
}

bool board::lacks_primary() const {
    std::map<int, bool> has_one;  // by shard
    for (const row& one : rows) {
        if (!one.is_in_shard) continue;
        const bool may_run =
            one.state != condition::down && one.state != condition::silent && one.state != condition::wrong_id;
        bool& has = has_one[one.shard];
        has = has || one.state == condition::unknown || (one.is == role::primary && may_run);
    }
    if (has_one.empty()) return !rows.empty() && !std::ranges::contains(rows, condition::unknown, &row::state);
    return std::ranges::any_of(has_one, [](const auto& shard) { return !shard.second; });
}

figures board::totals() const {
    figures sum;
    for (const row& one : rows) {
        const auto add = [&](figure figures::*which) {
            if (const figure more = one.now().*which) sum.*which = (sum.*which).value_or(0) + *more;
        };
        if (one.is == role::sentinel) continue;
        for (const auto which : {&figures::clients, &figures::blocked, &figures::errors}) add(which);
        if (one.is == role::replica) continue;
        for (const auto which : {&figures::ops, &figures::memory, &figures::keys}) add(which);
    }
    return sum;
}

std::string text_of(figure amount, std::string (*format)(double)) {
    return amount ? format(*amount) : "-";
}

}  // namespace valkeyxx::cli::top
