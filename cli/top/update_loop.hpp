// The main thread of top: it starts each round of questions, and shows what has been answered.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include <valkeyxx/config.hpp>

#include "cli/top/text_line.hpp"

namespace valkeyxx::cli::top {

enum class subject : std::uint8_t { nodes, totals, latency, latency_history };

struct top_plan {
    subject shows = subject::nodes;
    bool json = false;
    std::optional<abilities> terminal{};  ///< nullopt: print lines instead of filling the window
    std::chrono::milliseconds interval{1000};
    std::int64_t count = 0;  ///< of updates; 0: no limit
};

/// Returns after the last update, at `q`, SIGINT, SIGTERM or SIGHUP. Throws std::runtime_error if no node of the URL
/// can be read at the start.
void run_updates(const config& settings, const top_plan& plan);

}  // namespace valkeyxx::cli::top
