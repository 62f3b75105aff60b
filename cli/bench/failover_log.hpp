// When the client of a benchmark has learnt of failovers.
#pragma once

#include <mutex>
#include <utility>
#include <vector>

#include <valkeyxx/observer.hpp>
#include <valkeyxx/topology_change.hpp>

#include "cli/bench/bench_report.hpp"

namespace valkeyxx::cli {

class failover_log final : public observer {
  public:
    void topology_replaced(const shard_map& before, const shard_map& now) override {
        for (const auto& one : compare(before, now).promoted) add(one.now);
    }
    void primary_switched(std::string_view /*service*/, const endpoint& /*from*/, const endpoint& to) override {
        add(to);
    }

    /// Can be called from any thread.
    [[nodiscard]] std::vector<bench_failover> between(bench_clock::time_point start,
                                                      bench_clock::time_point end) const {
        const std::lock_guard lock{mutex_};
        std::vector<bench_failover> all;
        for (const auto& [at, primary] : seen_) {
            if (at >= start && at <= end) all.push_back({at - start, primary.text()});
        }
        return all;
    }

  private:
    // A client of a Sentinel service may report one failover in both ways.
    void add(const endpoint& primary) {
        const std::lock_guard lock{mutex_};
        if (seen_.empty() || seen_.back().second != primary) seen_.emplace_back(bench_clock::now(), primary);
    }

    mutable std::mutex mutex_;
    std::vector<std::pair<bench_clock::time_point, endpoint>> seen_;
};

}  // namespace valkeyxx::cli
