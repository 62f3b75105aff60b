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
    void add(const outcome& o);
    void print() const;

  private:
    std::uint64_t runs_ = 0;
    std::uint64_t violated_ = 0;
    std::array<std::uint64_t, law_count> checked_{};
    std::array<std::uint64_t, excuse_count> excused_{};
    std::array<std::uint64_t, fault_kinds> faults_{};
};

}  // namespace valkeyxx::simulation::laws
