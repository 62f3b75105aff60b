// Joins what several clients know about one node: its condition, and its counts.
#pragma once

#include <algorithm>

#include <valkeyxx/stats.hpp>

namespace valkeyxx::base {

/// The worst state, latency, lag and share of reads count, so that a healthy client does not hide another one. Each
/// limit is for the commands of its own client, so limits add up.
inline void join_condition(node_stats& all, const node_stats& one) noexcept {
    all.suspected = all.suspected || one.suspected;
    all.state = std::max(all.state, one.state);  // the states are declared from the best to the worst
    all.latency = std::max(all.latency, one.latency);
    all.in_flight_limit += one.in_flight_limit;
    all.lag = std::max(all.lag, one.lag);  // nullopt is less than any lag that is known
    all.read_share = std::min(all.read_share, one.read_share);
}

/// Adds the connections and the commands.
inline void add_counts(node_stats& all, const node_stats& one) noexcept {
    all.connections += one.connections;
    all.connecting += one.connecting;
    all.in_flight += one.in_flight;
    all.queued += one.queued;
    all.queued_bytes += one.queued_bytes;
    all.commands += one.commands;
    all.errors += one.errors;
    all.reconnects += one.reconnects;
    all.reads += one.reads;
}

}  // namespace valkeyxx::base
