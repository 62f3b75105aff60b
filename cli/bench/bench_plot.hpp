// Draws the throughput and latency of a benchmark over time.
#pragma once

#include <string>
#include <string_view>

#include "cli/bench/bench_report.hpp"

namespace valkeyxx::cli {

/// An SVG document that needs no other file, for light and dark pages.
std::string to_svg(std::string_view title, const bench_report& report);

}  // namespace valkeyxx::cli
