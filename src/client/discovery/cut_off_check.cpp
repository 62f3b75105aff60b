#include "client/discovery/cut_off_check.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "topology/node_facts.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::size_t most_witnesses = 3;

}  // namespace

// A node that the others have forgotten does not know it. So another node is asked for the topology.
void cut_off_check::relies_on(routing::node_id node, topology::reliance how) {
    if (engine_.closed() || !engine_.settings().auto_refresh) return;
    const auto now = io::clock::now();
    if (!paces_.try_emplace(node, now).first->second.takes(how, now)) return;
    if (node == routing::no_node) return engine_.topology().want(routing::no_node);
    if (std::ranges::all_of(questions_, [](const auto& q) { return q->idle(); })) {
        questions_.clear();
        ask(node);
    }
    engine_.topology().want(engine_.settings().dynamic_seeds ? witness_for(node) : routing::no_node);
}

// Another member, if there is one. It was not asked last, since it may be wrong itself.
routing::node_id cut_off_check::witness_for(routing::node_id node) {
    routing::router& router = engine_.router();
    auto others = router.members();
    std::erase_if(others, [&](routing::node_id other) {
        return other == node || std::ranges::any_of(questions_, [=](const auto& q) { return q->node() == other; });
    });
    if (others.empty()) return routing::no_node;
    std::ranges::rotate(others, others.begin() + static_cast<std::ptrdiff_t>(router.random().below(others.size())));
    const auto rank = [&](routing::node_id other) {
        const node_connections& nodes = engine_.nodes();
        return nodes.unreachable(other) ? 0 : other == router.told_by() ? 1 : nodes.answers(other) ? 3 : 2;
    };
    return *std::ranges::max_element(others, {}, rank);
}

void cut_off_check::ask(routing::node_id whom) {
    questions_.push_back(
        std::make_unique<internal_query>(engine_, whom, routing::query_of(routing::question::cluster_info),
                                         [this, whom](const result<reply_view>& answer) { answered(whom, answer); }));
    questions_.back()->ask(io::clock::now() + engine_.settings().connect_timeout);
}

// A move loses messages of subscribers. So they stay if no other node is doing better. Publishers lose nothing, and a
// synchronous one may not run for long enough to hear the others.
void cut_off_check::answered(routing::node_id by, const result<reply_view>& answer) {
    if (engine_.closed()) return;
    const auto facts = answer ? topology::read_cluster_info(*answer) : std::nullopt;
    const routing::node_id node = questions_.front()->node();
    if (by == node) {
        if (!facts || !facts->is_cut_off) return;
        engine_.router().replace_default_node(node);
        if (facts->has_left) refuse(*questions_.front());
    } else if (facts && !facts->is_cut_off) {
        return move_away(by);
    }
    if (questions_.size() > most_witnesses) return;
    if (const routing::node_id next = witness_for(node); next != routing::no_node) ask(next);
}

// Its next handshake fails. So commands wait for a topology, also if the client knows no other primary.
void cut_off_check::refuse(const internal_query& answered) {
    connection& on = *answered.wire.on;
    engine_.router().identity().distrust(on.greeting().node_id());
    on.renew();
}

void cut_off_check::move_away(routing::node_id witness) {
    const routing::node_id node = questions_.front()->node();
    const error why{errc::client_closed, "the node does not reach the rest of its cluster, or has left it"};
    engine_.report().tell(
        &observer::happened,
        {.name = "wrong_node", .level = log_level::warning, .node = &engine_.router().at(node), .why = &why});
    for (const auto& asked : questions_) {
        if (asked->node() != witness) engine_.router().replace_default_node(asked->node());
    }
    leave_server(engine_, node, why, [](const connection& c) { return c.has_listener(); });
}

}  // namespace valkeyxx::clients
