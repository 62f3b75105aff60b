// Whether a failover can be coordinated. No I/O.
//
// A sentinel accepts COORDINATED without checking that it can finish. If it cannot, it tries until the service's
// failover-timeout, and writes may be paused for all that time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <valkeyxx/result.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::cli::sentinel {

/// Sends a command that only reads to one server.
using asker = std::function<result<value>(const std::vector<std::string>& words)>;

struct coordination {
    bool is_possible = false;
    std::string obstacle{};  ///< why not; empty if the sentinel does not offer it at all
};

/// What cannot be found out is an obstacle.
coordination find_coordination(const std::string& service, const asker& sentinel, const asker& primary);

}  // namespace valkeyxx::cli::sentinel
