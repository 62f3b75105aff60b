// What one node has answered for one update of top.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/shard_map.hpp>

#include "cli/top/board.hpp"

namespace valkeyxx::cli::top {

using moment = std::chrono::steady_clock::time_point;

/// A node as itself or another one describes it. The ID of a server outside of a cluster is its address.
struct member {
    std::string id{};
    endpoint address{};  ///< the host is empty if the cluster knows none
    role is = role::primary;
    std::string primary_id{};
    bool is_failed = false;
    bool is_suspected = false;
    std::int64_t epoch = 0;
    std::vector<slot_range> slots{};
};

struct slot_move {
    std::string from;  ///< IDs
    std::string to;
    auto operator<=>(const slot_move&) const = default;
};

struct reading {
    endpoint address{};
    moment at{};
    condition state = condition::unknown;
    std::string reason{};

    std::optional<member> self{};  ///< without it, the node has not answered, and the rest is empty
    std::vector<member> others{};
    bool is_alone = false;  ///< set by the membership, which does not keep `others`
    /// Set by the membership: failures in a row, during which the node of this address has answered at a seed.
    int misses = 0;
    bool in_cluster = false;
    bool is_cluster_down = false;
    std::map<std::uint16_t, slot_move> open_slots{};
    std::string run_id{};
    figures measured{};  ///< without the lag; `ops` is the server's own estimate
    figure commands{};   ///< since its start
    figure errors{};
    std::string replication_id{};
    figure offset{};
};

}  // namespace valkeyxx::cli::top
