// Compares the nodes of a shard with each other: which are too slow to answer reads, and which replicas are far behind.
#pragma once

#include "routing/router.hpp"

namespace valkeyxx::routing {

/// Whether the node answers, and has the data of its shard.
[[nodiscard]] inline bool can_answer_reads(const node_status& status) noexcept {
    return status.for_reads() == health::well && !status.is_down();
}

/// Whether it also answers in time, and about as quickly as the others.
[[nodiscard]] inline bool is_fit_for_reads(const router& routes, node_id node) noexcept {
    const node_status& status = routes.status(node);
    return can_answer_reads(status) && !status.limit().is_overloaded() && !routes.reads_of(node).is_slower;
}

/// Updates node_reads::is_slower and is_behind in the node's shard, and restarts the share of nodes that are not fit.
/// Called after each measurement, report or change of state.
void compare_readers(router& routes, node_id member) noexcept;

/// The checks of the primary's shard begin, or end. What was measured before says nothing any more.
void set_readers_watched(router& routes, node_id primary, bool watched) noexcept;

/// A round of checks begins in the primary's shard: shares grow, and old measurements are forgotten.
void begin_round_of_readers(router& routes, node_id primary) noexcept;

/// See node_stats::read_share.
[[nodiscard]] double read_share_of(const router& routes, node_id node) noexcept;

}  // namespace valkeyxx::routing
