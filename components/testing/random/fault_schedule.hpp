// Which fault comes next, and for how long. It depends on nothing but the seed, with any standard library.
#pragma once

#include <chrono>
#include <cstdint>
#include <random>
#include <vector>

#include "testing/random/rounds.hpp"

#include <valkeyxx/testing/random_faults.hpp>

namespace valkeyxx::testing {

struct planned_fault {
    fault_kind kind;
    std::uint64_t choice;              ///< a random number, which selects the key
    std::chrono::milliseconds before;  ///< without a fault
    std::chrono::milliseconds length;

    bool operator==(const planned_fault&) const = default;
};

/// The kinds for a run, as random_fault_options::faults says. Throws std::invalid_argument if one cannot be had.
std::vector<fault_kind> usable_faults(std::vector<fault_kind> wanted, bool has_replicas, int shards);

/// Each kind comes once before any comes again.
class fault_schedule {
  public:
    /// Requires at least one kind.
    fault_schedule(std::vector<fault_kind> kinds, std::uint64_t seed);

    planned_fault next();

  private:
    std::chrono::milliseconds between(std::uint64_t least, std::uint64_t most);

    rounds<fault_kind> kinds_;
    std::mt19937_64 random_;
};

}  // namespace valkeyxx::testing
