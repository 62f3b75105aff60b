// The figures of a trial, and the bounds that they must keep.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "fleet/trial.hpp"

namespace valkeyxx::simulation::fleet {

/// The highest average that any node has, per client and second. Averages are taken over two periods of each incident:
/// from 5 s after its begin until the servers work, and from then until the next incident.
struct peak {
    double rate = 0;
    std::size_t node = 0;
    std::size_t from = 0;  ///< the period, in seconds of the run
    std::size_t to = 0;
};

/// Each figure is the worst of all incidents.
struct summary {
    peak own;
    peak connects;
    peak refused;
    duration recovery{};      ///< of 99 % of the clients
    double later_failed = 0;  ///< the share of recovery_times::later
    /// Useful replies of an overloaded node in the first period, as a share of its capacity.
    std::optional<double> useful;
    bool servers_return = true;  ///< in time to measure what follows
    std::size_t unfinished = 0;
};

summary summarize(const measurements& m);

/// A sentence for each bound that does not hold.
std::vector<std::string> broken_bounds(const summary& s);

}  // namespace valkeyxx::simulation::fleet
