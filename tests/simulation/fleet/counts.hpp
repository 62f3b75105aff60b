// What each node gets from the fleet, second by second.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "world.hpp"

namespace valkeyxx::simulation::fleet {

/// Of one node in one second.
struct count {
    std::uint32_t own = 0;       ///< commands that no caller has asked for, without those of handshakes
    std::uint32_t connects = 0;  ///< attempts, also those that are refused or never answered
    std::uint32_t useful = 0;    ///< replies that have reached their caller in time
    std::uint32_t refused = 0;   ///< commands of callers that were answered with an error or a redirect
};

/// By second, then by node.
using count_table = std::vector<std::vector<count>>;

class counter {
  public:
    /// Counts for this many seconds from the start of the run.
    counter(world& w, std::size_t seconds);
    counter(const counter&) = delete;
    counter& operator=(const counter&) = delete;
    ~counter();

    /// The caller of this command has its reply now.
    void succeeded(command_number n);
    [[nodiscard]] const count_table& table() const noexcept { return table_; }

  private:
    void answered(int by, const std::vector<std::string_view>& words, std::string_view reply);
    void add(int node, std::uint32_t count::*what);

    world& world_;
    count_table table_;
    std::vector<int> run_by_;  // by the number of a command: the node that has run it last
};

}  // namespace valkeyxx::simulation::fleet
