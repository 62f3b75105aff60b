// Whether a sentinel would promote a replica that has never synchronized with its primary. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/config.hpp>
#include <valkeyxx/value.hpp>

#include "cli/connection/data_history.hpp"

namespace valkeyxx::cli::sentinel {

/// What a sentinel compares. It takes the lowest priority, and then the highest offset.
struct standing {
    std::int64_t priority = 0;  ///< 0: it is never promoted
    std::int64_t offset = 0;
    bool is_unsynced = false;  ///< since its start or since it was a primary, or it has another primary's data
};

struct candidate {
    endpoint address{};
    standing listed{};              ///< by the sentinel, whose news can be ten seconds old
    std::optional<standing> own{};  ///< nullopt: it has not told
    data_history history{};
    endpoint linked_to{};  ///< without a host if its link is down
};

/// The replicas that the sentinel can reach, and whose data is not too old for it. None during a failover.
/// @param service, replicas  the replies to SENTINEL MASTER and SENTINEL REPLICAS
/// @param by                 the address of a sentinel
std::vector<candidate> read_candidates(reply_view service, reply_view replicas, const endpoint& by);
/// Adds the reply to INFO REPLICATION.
void read_own_standing(std::string_view info, candidate& replica);
/// Marks those as unsynced whose data is not from the primary. If the primary has not told its history, a replica with
/// a link to it stands in, and then `cached`. Without these, each replica is marked that no more than half of them
/// agree with.
/// @param info    the primary's reply to INFO REPLICATION; empty if there is none
/// @param cached  its last reply to a sentinel's INFO; empty if there is none
void mark_foreign(std::span<candidate> candidates, const endpoint& primary, std::string_view info,
                  std::string_view cached);
/// The INFO of the primary in a reply to SENTINEL INFO-CACHE for one service; empty if there is none.
std::string_view cached_info_of_primary(reply_view cache);

/// The sentinel may get newer news before it chooses. So this is a replica that has never synchronized, and that no
/// other one beats by both the old and the new news; nullptr if there is none.
const candidate* unsynced_successor(std::span<const candidate> candidates);

}  // namespace valkeyxx::cli::sentinel
