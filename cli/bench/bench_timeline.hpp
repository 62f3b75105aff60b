// The outcomes of a benchmark over time, in a bounded amount of memory.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "cli/bench/bench_plan.hpp"
#include "cli/bench/latency_histogram.hpp"

namespace valkeyxx::cli {

/// The operations that ended between two times, which count from the start.
struct bench_period {
    std::chrono::nanoseconds from{};
    std::chrono::nanoseconds to{};
    std::uint64_t ops = 0;
    std::uint64_t errors = 0;
    std::chrono::nanoseconds p50{};
    std::chrono::nanoseconds p99{};
    std::chrono::nanoseconds max{};
};

/// Thread-safe. If the run needs more than `most_periods`, their length doubles.
class bench_timeline {
  public:
    static constexpr std::int64_t most_periods = 240;

    struct outcome {
        bench_clock::time_point at;
        std::chrono::nanoseconds latency;
        bool succeeded;
    };

    explicit bench_timeline(const bench_plan& plan);

    void start(bench_clock::time_point at);
    /// In any order.
    void add(std::span<const outcome> outcomes);
    /// Without gaps, from the start to `lasted`.
    [[nodiscard]] std::vector<bench_period> periods(std::chrono::nanoseconds lasted);

  private:
    struct counts {
        latency_histogram latency;
        std::uint64_t errors = 0;
    };

    counts& counts_at(std::chrono::nanoseconds time);
    void join_with_next(std::size_t index);

    std::mutex mutex_;
    bench_clock::time_point start_{};
    std::chrono::nanoseconds length_;
    std::vector<std::unique_ptr<counts>> periods_;
};

}  // namespace valkeyxx::cli
