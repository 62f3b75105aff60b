// The outcomes of a benchmark's operations.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <valkeyxx/result.hpp>

#include "cli/bench/bench_gaps.hpp"
#include "cli/bench/bench_schedule.hpp"
#include "cli/bench/bench_timeline.hpp"
#include "cli/bench/bench_workload.hpp"
#include "cli/bench/latency_histogram.hpp"

namespace valkeyxx::cli {

/// There is one for each thread; they are added up at the end.
struct bench_tally {
    struct failures {
        std::uint64_t count = 0;
        std::string example{};  ///< the message of the first one
    };

    std::uint64_t ops = 0;  ///< successful operations
    std::uint64_t incr_acknowledged = 0;
    std::uint64_t errors = 0;
    std::uint64_t may_have_run = 0;
    std::map<std::string, failures> by_kind{};
    latency_histogram latency{};  ///< of successful operations
    bench_clock::time_point last_outcome{};

    void add(const bench_tally& other);
    void add_error(const std::string& kind, const std::string& example, bool may_have_run);
};

/// Evaluates the outcomes of one thread.
class bench_scorer {
  public:
    bench_scorer(const bench_schedule& schedule, bench_gaps& gaps, bench_timeline* timeline)
        : schedule_{schedule}, gaps_{gaps}, timeline_{timeline} {}

    /// @param due  when the operation was scheduled to start
    template <class R>
    void take(const bench_operation& operation, std::string_view key, const result<R>& outcome,
              bench_clock::time_point due, bench_clock::time_point now) {
        tally_.last_outcome = now;
        if (!outcome) return failed(outcome.error());
        if (!bench_workload::is_right(key, *outcome)) return wrong_value(key);
        succeeded(operation, key, due, now);
    }

    /// Call this after the last outcome.
    [[nodiscard]] const bench_tally& finish();

  private:
    void succeeded(const bench_operation& operation, std::string_view key, bench_clock::time_point due,
                   bench_clock::time_point now);
    void failed(const error& why);
    void wrong_value(std::string_view key);
    void add_to_timeline(bool succeeded, std::chrono::nanoseconds latency = {});

    const bench_schedule& schedule_;
    bench_gaps& gaps_;
    bench_timeline* timeline_;
    std::vector<bench_timeline::outcome> recent_;  // not yet in the timeline, which has a lock
    bench_tally tally_;
};

}  // namespace valkeyxx::cli
