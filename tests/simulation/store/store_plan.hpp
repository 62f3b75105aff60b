// Everything about a run of the store that is decided before it begins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "histories/workload.hpp"
#include "plan.hpp"

namespace valkeyxx::simulation::store {

/// A setting that the clients lack, so that the checker has to reject some runs.
enum class left_out : std::uint8_t { nothing, confirmed_by, exactly_once };

struct client_plan {
    bool synchronous = false;
    /// Its threads, or the calls that an asynchronous one has in progress at most.
    std::size_t calls_at_once = 1;
};

struct store_plan {
    plan servers;  ///< with the faults and the configuration of all clients
    std::vector<client_plan> clients;
    histories::workload_plan work;  ///< without its keys
    std::size_t keys = 0;
    duration think{};  ///< the longest pause of a caller
    left_out without = left_out::nothing;
};

/// Draws only faults that keep the conditions of the store in docs/durable-writes.md.
/// @param profile  the name of the only fault; empty: all
store_plan make_store_plan(std::uint64_t seed, const std::string& profile, left_out without);

}  // namespace valkeyxx::simulation::store
