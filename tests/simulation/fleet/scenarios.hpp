// What happens to the cluster of a fleet, and when.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <vector>

#include "world.hpp"

namespace valkeyxx::simulation::fleet {

struct fleet_size {
    std::string_view name;
    std::size_t clients;
    std::size_t shards;               ///< each with one replica
    std::size_t capacity_per_client;  ///< commands a second that the overloaded node can run

    [[nodiscard]] std::size_t capacity() const noexcept { return clients * capacity_per_client; }
};

/// One fault. Times count from the start of the run.
struct incident {
    std::chrono::seconds begin;
    std::chrono::seconds earliest_end;  ///< from then on a shard works again as soon as its primary serves
    std::vector<std::size_t> shards;    ///< whose primary it hits
};

/// The first shard is hit in every scenario.
inline constexpr std::size_t first_shard = 0;

struct course {
    std::vector<incident> incidents;  ///< one after the other
    std::chrono::seconds length;      ///< of the load
    /// The first shard gets half of its capacity, and twice its capacity from the incident's begin to its earliest end.
    bool overload = false;
};

struct scenario {
    std::string_view name;
    /// Schedules the faults.
    course (*arrange)(world&, const fleet_size&);
};

const std::array<scenario, 5>& scenarios();

/// A cluster with the servers' default options in one region, and the default options for its clients.
plan make_fleet_plan(const fleet_size& size, std::uint64_t seed);

}  // namespace valkeyxx::simulation::fleet
