// What the laws have found in many runs.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "laws/run.hpp"

namespace valkeyxx::simulation::laws {

class summary {
  public:
    summary();

    void add(std::uint64_t seed, const outcome& o);
    void print() const;
    /// False, after printing why, if a known failure has not occurred: it is mended, or the laws no longer find it.
    [[nodiscard]] bool has_all_known_failures() const;

  private:
    struct occurrences {
        std::uint64_t runs = 0;
        std::uint64_t first_seed = 0;
    };

    std::uint64_t runs_ = 0;
    std::uint64_t violated_ = 0;
    std::array<std::uint64_t, law_count> checked_{};
    std::array<std::uint64_t, excuse_count> excused_{};
    std::array<std::uint64_t, fault_kinds> faults_{};
    std::vector<occurrences> known_;
};

}  // namespace valkeyxx::simulation::laws
