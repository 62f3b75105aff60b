// The results of a benchmark, as text and as JSON.
#pragma once

#include <string>
#include <vector>

#include <valkeyxx/stats.hpp>

#include "cli/bench/bench_tally.hpp"

namespace valkeyxx::cli {

struct bench_failover {
    std::chrono::nanoseconds at;  ///< from the start
    std::string primary;
};

struct bench_report {
    bench_tally tally{};
    std::chrono::nanoseconds lasted{};  ///< from the start to the last outcome
    std::chrono::nanoseconds cpu{};     ///< of the whole program
    std::chrono::nanoseconds longest_gap{};
    std::vector<bench_gaps::shard_gap> gaps_by_shard{};
    stats work{};  ///< statistics of the client during the measurement
    std::uint64_t reconnects = 0;
    std::uint64_t missed = 0;             ///< operations that were scheduled and not started
    bool prepared = true;                 ///< false: not all values for GET could be set
    bool left_keys = false;               ///< although the plan does not keep them
    std::vector<bench_period> periods{};  ///< these two only with bench_plan::over_time
    std::vector<bench_failover> failovers{};
};

/// Describes the load.
std::string title_of(const bench_plan& plan);
/// One line.
std::string to_json(const bench_plan& plan, const bench_report& report);
/// A table.
std::string to_text(const bench_plan& plan, const bench_report& report);

}  // namespace valkeyxx::cli
