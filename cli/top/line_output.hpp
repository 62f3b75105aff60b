// The output of top for --json, --stat and --latency. No I/O.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "cli/bench/latency_histogram.hpp"
#include "cli/top/board.hpp"

namespace valkeyxx::cli::top {

struct ping_tally {
    latency_histogram times{};
    std::chrono::nanoseconds least = std::chrono::nanoseconds::max();
    std::chrono::nanoseconds sum{};
    std::uint64_t failed = 0;

    void add(std::chrono::nanoseconds took);
};

std::string totals_line(const board& shown, bool with_heading);
std::string latency_table(const board& shown, const std::map<endpoint, ping_tally>& pings);

/// `time` is in seconds since 1970.
std::string board_json(const board& shown, double time, bool with_nodes);
std::string latency_json(const board& shown, double time, const std::map<endpoint, ping_tally>& pings);

}  // namespace valkeyxx::cli::top
