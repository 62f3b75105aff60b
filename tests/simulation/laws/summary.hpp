// What the laws have found in many runs.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "laws/run.hpp"

namespace valkeyxx::simulation::laws {

class summary {
  public:
    void add(const outcome& o);
    void print() const;
    /// Prints each exception that is above its limit. The limits apply to the usual mix of scenarios.
    [[nodiscard]] bool keeps_limits() const;

  private:
    struct tally {
        std::uint64_t cases = 0;
        std::vector<std::uint64_t> by_run;  // without the runs that had none

        void add(std::uint64_t in_one_run);
    };

    [[nodiscard]] double per_million(double cases, law of) const;
    void print_row(const allowance& what, const tally& found) const;
    [[nodiscard]] bool keeps_limit(const allowance& what, const tally& found) const;

    std::uint64_t runs_ = 0;
    std::uint64_t violated_ = 0;
    call_counts calls_;
    std::array<std::uint64_t, law_count> checked_{};
    std::array<tally, excuses.size()> excused_{};
    std::array<std::uint64_t, fault_kinds> faults_{};
};

}  // namespace valkeyxx::simulation::laws
