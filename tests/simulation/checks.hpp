// What must hold in every run, whatever happens.
#pragma once

#include "world.hpp"

#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::simulation {

/// A command has its reply, which must be its own.
void check_reply(world& w, command_number n, reply_view reply);
/// A command has failed, as it may.
void check_error(world& w, command_number n, const error& why, bool closed);
/// At the end, when nothing is under way any more: numbers of redirects and of sends, completions.
void check_history(world& w, const stats& s);
/// For each key, the calls have taken effect in the order of their start.
/// @param prompt  nothing has held up bytes for longer than the network's ordinary delay
void check_order(world& w, bool prompt);
/// Which commands have left an effect in the data that the cluster has in the end.
void note_effects(world& w);
/// Each command that must not run twice has left at most one; with a reply exactly one, and it is the reply of that
/// run.
void check_effects(world& w);
/// The client has found each new primary as soon as the plan demands.
void check_takeovers(world& w);
/// No read has broken its bound on staleness or missed an own write, apart from the cases that the result counts.
read_counts check_freshness(world& w);
/// What callers were told of transactions that were none.
void check_transactions(world& w);
/// What the client may count for the calls that have no result yet. It is exact for single commands of one slot. When a
/// command of a pipeline ends cannot be seen from outside.
struct expected_counts {
    std::size_t least = 0;
    std::size_t most = 0;
    std::size_t commands = 0;  ///< `most` without the requests that the client sends in the place of others
};
/// How many requests the client may count for this command (docs/threads.md).
std::size_t most_counted(const world& w, command_number n);
/// After each event.
void check_counts(world& w, const stats& now, const expected_counts& expected);
/// After the client was closed.
void check_nothing_left(world& w, const std::vector<node_stats>& nodes);
/// What the cluster still knows in the end.
void check_data(world& w);
/// Refreshes asked for until now are not too many.
void check_refreshes(world& w, const stats& s);
/// What is wrong in the client's map; empty: it names the right primary for each slot.
std::string wrong_in_map(world& w, const shard_map& map);

}  // namespace valkeyxx::simulation
