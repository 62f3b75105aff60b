// Many clients against one simulated cluster: what they ask of its nodes in an outage, and how soon they work again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace valkeyxx::simulation::fleet {

struct options {
    std::string size;         ///< the name of one in fleet.cpp
    std::string scenario;     ///< empty: all
    std::size_t clients = 0;  ///< 0: as many as the size has
    std::string csv;          ///< the file for the counts; empty: none
    std::size_t jobs = 1;     ///< scenarios that run at the same time
};

/// Runs the scenarios and prints a table. Returns the exit code: 0 if all bounds hold, 1 if not, 2 for wrong options.
int simulate(const options& wanted, std::uint64_t seed);

}  // namespace valkeyxx::simulation::fleet
