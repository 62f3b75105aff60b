// Whether what the client counts for its limits fits the calls that have no result yet.
#include <string>

#include "checks.hpp"

namespace valkeyxx::simulation {

std::size_t most_counted(const world& w, command_number n) {
    const record& r = w.commands.of(n);
    const bool everywhere = r.what == operation::ping || r.what == operation::dbsize;
    // The map may have a node at its old and at its new address, and the address where nobody is.
    const std::size_t parts = everywhere ? 2 * w.nodes.size() + 1 : r.several_slots ? 1 + r.more_keys.size() : 0;
    // The script that runs a command once is a request of its own.
    const bool scripted = w.settings.client.repeat == repeat_policy::exactly_once || w.settings.once_percent != 0;
    return (1 + parts) * (scripted ? 2 : 1);
}

void check_counts(world& w, const stats& now, const expected_counts& expected) {
    const std::uint64_t counted = now.under_way + now.waiting_for_room;
    if (counted < expected.least || counted > expected.most) {
        w.judgement.fail("the client counts " + std::to_string(now.under_way) + " commands in progress and " +
                         std::to_string(now.waiting_for_room) + " that wait for room, but its callers wait for " +
                         std::to_string(expected.least) + " to " + std::to_string(expected.most));
    }
    // The parts of a command that was admitted do not wait for room.
    if (now.under_way > w.settings.client.max_in_flight + (expected.most - expected.commands)) {
        w.judgement.fail(std::to_string(now.under_way) + " commands are in progress, more than max_in_flight");
    }
}

void check_nothing_left(world& w, const std::vector<node_stats>& nodes) {
    for (const node_stats& n : nodes) {
        if (n.in_flight + n.queued + n.queued_bytes == 0) continue;
        w.judgement.fail("the closed client counts " + std::to_string(n.in_flight) + " requests in flight, " +
                         std::to_string(n.queued) + " queued and " + std::to_string(n.queued_bytes) +
                         " unsent bytes for " + n.node.text());
    }
}

}  // namespace valkeyxx::simulation
