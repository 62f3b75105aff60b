// The laws for subscribers: a message is lost only in a gap that is reported, and a gap has a reason.
#include <algorithm>
#include <chrono>
#include <optional>

#include "laws/checks.hpp"

namespace valkeyxx::simulation::laws {
namespace {

// The subscriber of a single server may reach the new primary by the address that it had before.
bool is_first_after_takeover(const stage& s, const reception& got, const reception::gap& gap) {
    if (s.plan.is_cluster() || s.plan.has_sentinels()) return false;
    const auto& takeovers = s.servers.nodes.takeovers();
    return std::any_of(takeovers.begin(), takeovers.end(), [&](const auto& change) {
        const auto is_earlier = [&](const reception::gap& other) {
            return change.when < other.to && other.to < gap.to;
        };
        return change.when < gap.to && std::none_of(got.gaps.begin(), got.gaps.end(), is_earlier);
    });
}

// The gap leads away from a node that the subscriber has chosen during a fault, or soon after one.
bool leaves_substitute(const stage& s, const reception& got, const reception::gap& gap) {
    time_point chosen = *got.confirmed;
    for (const reception::gap& earlier : got.gaps) {
        if (earlier.ends_elsewhere && earlier.to < gap.to) chosen = std::max(chosen, earlier.to);
    }
    return gap.ends_elsewhere && s.history.during(all_nodes, chosen - std::chrono::seconds{6}, chosen) != 0;
}

// The node that took the message cannot pass it on, since it or the node of the subscriber is being replaced or is cut
// off from the others. The URL of a single server may lead to a replica, which gets nothing without its link.
bool is_subscribed_at_replaced_node(const stage& s, const sighting& message) {
    const node_set publisher = set_of(message.by->index());
    const conditions cut_off = s.plan.is_single_server() ? conditions{changing | behind} : conditions{changing};
    return (message.subscribed_at & ~publisher) != 0 &&
           (s.history.during(message.subscribed_at | publisher, message.when, message.when + s.plan.round_trip()) &
            cut_off) != 0;
}

}  // namespace

void check_messages(stage& s, const audience& subscriber) {
    using namespace std::chrono_literals;
    for (const call_record& r : s.calls.all()) {
        const sighting* const run = r.last_run();
        if (!r.publishes() || run == nullptr || !run->in_service) continue;
        const reception& got = subscriber.of(kind_of(r));
        if (!got.confirmed || run->when < *got.confirmed || run->when > subscriber.left() - 1s) continue;
        s.found.check(law::calm);
        if (got.messages.contains(r.number)) continue;

        const auto gap = std::find_if(got.gaps.begin(), got.gaps.end(), [run](const reception::gap& g) {
            return g.from <= run->when && run->when <= g.to;
        });
        const bool is_reported = gap != got.gaps.end();
        const time_point from = is_reported ? gap->from : run->when - 1s;
        // In a cluster, any node has the messages of channels and patterns.
        const bool has_choice = s.plan.is_cluster() && kind_of(r) != channel_kind::shard;
        const node_set nodes =
            has_choice ? all_nodes : r.shard | s.history.owners_of(r.key, scheduler::start, run->when);
        const conditions around = s.history.during(nodes, from, is_reported ? gap->to : run->when + 1s);
        // A subscriber may learn late that its node was replaced.
        const bool follows_change = is_reported && (gap->ends_elsewhere || is_first_after_takeover(s, got, *gap)) &&
                                    (s.history.during(nodes, scheduler::start, from) & changing) != 0;
        const bool returns =
            is_reported && has_choice && s.settings().channels_by_slot && leaves_substitute(s, got, *gap);
        if (got.dropped_until && run->when <= *got.dropped_until) {
            s.found.except(excuse::configured_limit);
        } else if (!is_reported && is_subscribed_at_replaced_node(s, *run)) {
            s.found.except(excuse::replaced_node);
        } else if (!is_reported && run->is_subscribed_at_neighbour && !s.plan.is_cluster()) {
            s.found.except(excuse::no_node_ids);
        } else if (!is_reported && run->is_subscribed_at_neighbour && has_url_led_to_neighbour(s)) {
            s.found.except(excuse::url_leads_there);
        } else if (!is_reported) {
            s.violates(symptom::unreported_gap, r, "the subscriber has neither the message nor a gap");
        } else if (follows_change || returns || (around & (broken | changing | refusing | no_new_connections)) != 0 ||
                   (has_choice && (around & (stalled | unreachable)) != 0)) {
            s.found.except(excuse::reported_gap);
        } else if (s.settings().protocol == 2 && (around & unreachable) != 0) {
            // The server answers on another connection, while lost packets of this one are not yet sent again.
            s.found.except(excuse::server_does_not_tell);
        } else {
            s.violates(symptom::message_lost, r, "a plain connection would have got the message");
        }
    }
}

}  // namespace valkeyxx::simulation::laws
