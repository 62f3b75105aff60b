// Remembers which keys a benchmark may have created, so that removing them takes no longer than the benchmark did.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include "cli/bench/bench_workload.hpp"

namespace valkeyxx::cli {

/// Two bits for each number of a key: one for its value, one for its counter. Thread-safe.
class written_keys {
  public:
    /// Stays empty if the plan keeps its keys.
    explicit written_keys(const bench_plan& plan) : words_(plan.keeps_keys ? 0 : (plan.keys / 32) + 1) {}

    /// Returns its argument.
    bench_operation note(bench_operation one) noexcept {
        if (words_.empty() || one.what == bench_operation::kind::get) return one;
        const std::uint64_t at = (2 * one.number) + (one.what == bench_operation::kind::incr ? 1 : 0);
        // Threads that only read share the cache line.
        if (!has(at)) words_[at / 64] |= std::uint64_t{1} << (at % 64);
        return one;
    }

    /// Calls `use(bench_operation)` once for each key.
    template <class Use>
    void for_each(Use use) const {
        for (std::uint64_t at = 0; at < 64 * words_.size(); ++at) {
            if (words_[at / 64] == 0) at |= 63U;
            if (has(at)) use({at % 2 == 0 ? bench_operation::kind::set : bench_operation::kind::incr, at / 2});
        }
    }

  private:
    [[nodiscard]] bool has(std::uint64_t at) const noexcept { return ((words_[at / 64] >> (at % 64)) & 1U) != 0; }

    std::vector<std::atomic<std::uint64_t>> words_;
};

}  // namespace valkeyxx::cli
