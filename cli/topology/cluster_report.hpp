// What `topology` shows of a survey: every node, and whether it answers. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/connection/survey.hpp"

namespace valkeyxx::cli {

struct node_report {
    std::string id{};
    endpoint address{};
    bool is_primary = false;
    std::optional<std::size_t> shard{};  ///< in the order of slots; nullopt: the shard has no slots
    std::vector<slot_range> slots{};     ///< of primaries
    bool is_up = false;
    std::string reason{};  ///< why it is down
    // Only set for nodes that were reached.
    std::vector<open_slot> open_slots{};
    std::string availability_zone{};    ///< empty if the node has none
    std::optional<std::int64_t> lag{};  ///< of a replica, in bytes; not exact, since nodes answer at different times
    std::string link{};                 ///< of a replica to its primary: "up" or "down"
};

struct cluster_report {
    std::vector<node_report> nodes{};     ///< by shard, primaries first; those without a shard last
    std::size_t covered_slots = 0;        ///< by primaries that are up
    bool of_cluster = true;               ///< false: a single server, or a service that sentinels monitor
    std::vector<std::string> problems{};  ///< sentences about information that is missing
    std::vector<std::string> remarks{};   ///< the same, without effect on the exit code
};

cluster_report report_of(const survey_result& found);

/// One line.
std::string to_json(const cluster_report& report);
/// A table, followed by the reasons why nodes are down, and the open slots.
std::string to_text(const cluster_report& report);

}  // namespace valkeyxx::cli
