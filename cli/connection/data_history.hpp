// Whether the data of a replica comes from its primary, by their replication IDs. No I/O.
#pragma once

#include <cstdint>
#include <string>

namespace valkeyxx::cli {

/// From INFO REPLICATION. A replica keeps these until it has a link to its next primary.
struct data_history {
    std::string id{};          ///< master_replid; empty if the server has not told
    std::string former_id{};   ///< master_replid2, from before the last promotion
    std::int64_t offset = 0;   ///< master_repl_offset
    std::int64_t fork_at = 0;  ///< second_repl_offset: the first byte that does not belong to `former_id`
};

enum class kinship : std::uint8_t {
    unknown,
    copy,  ///< it has nothing but writes of the primary, though perhaps not all
    /// It has followed the primary's predecessor for longer than the primary has, as is usual after a failover under
    /// load. Its offset does not show which writes of the primary it lacks.
    overtaken,
    foreign,  ///< it has writes of a server that the primary has never followed, or no common past
};

kinship kinship_of(const data_history& replica, const data_history& primary);

}  // namespace valkeyxx::cli
