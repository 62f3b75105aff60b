#include "client/discovery/cut_off_check.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

constexpr std::size_t most_witnesses = 3;
constexpr std::chrono::seconds between_checks_of_failed{1};

}  // namespace

// A node that the others have forgotten does not know it. So another node is asked for the topology.
void cut_off_check::relies_on(routing::node_id node, topology::reliance how) {
    if (engine_.closed() || !engine_.settings().auto_refresh) return;
    const auto now = io::clock::now();
    auto& pace = nodes_[node].pace;
    if (!pace) pace.emplace(now);
    if (!pace->takes(how, now)) return;
    if (node == routing::no_node) return engine_.topology().want(routing::no_node);
    if (awaited_ == routing::no_node) {
        asked_.clear();
        ask_next(node);
    }
    engine_.topology().want(engine_.settings().dynamic_seeds ? witness_for(node) : routing::no_node);
}

void cut_off_check::routes_channel_to(routing::node_id node) {
    if (engine_.closed()) return;
    const auto now = io::clock::now();
    if (node != routing::no_node && engine_.settings().auto_refresh) {
        auto& pace = nodes_[node].pace_of_channel;
        if (!pace) pace.emplace(now);
        if (pace->takes(topology::reliance::publishing, now)) ask_for_channels(node, now);
    }
    if (now < failed_due_) return;
    failed_due_ = now + between_checks_of_failed;
    for (const routing::node_id primary : engine_.router().primaries()) {
        if (engine_.router().has_failed(primary)) ask_for_channels(primary, now);
    }
}

// Another member, if there is one. It was not asked last, since it may be wrong itself.
routing::node_id cut_off_check::witness_for(routing::node_id node) {
    routing::router& router = engine_.router();
    auto others = router.members();
    std::erase_if(others, [&](routing::node_id other) {
        return other == node || std::ranges::find(asked_, other) != asked_.end();
    });
    if (others.empty()) return routing::no_node;
    std::ranges::rotate(others, others.begin() + static_cast<std::ptrdiff_t>(router.random().below(others.size())));
    const auto rank = [&](routing::node_id other) {
        const node_connections& nodes = engine_.nodes();
        return nodes.unreachable(other) ? 0 : other == router.told_by() ? 1 : nodes.answers(other) ? 3 : 2;
    };
    return *std::ranges::max_element(others, {}, rank);
}

// A question that is in progress serves both kinds of check.
void cut_off_check::ask(routing::node_id whom) {
    auto& query = nodes_[whom].query;
    if (!query || query->idle()) {
        query.emplace(engine_, whom, routing::query_of(routing::question::cluster_info),
                      [this, whom](const result<reply_view>& answer) { answered(whom, answer); });
    }
    if (!query->under_way()) query->ask(io::clock::now() + engine_.settings().connect_timeout);
}

void cut_off_check::ask_for_channels(routing::node_id whom, io::time_point now) {
    checked& entry = nodes_[whom];
    entry.pace_of_channel.emplace(now);
    entry.is_for_channels = true;
    ask(whom);
}

void cut_off_check::ask_next(routing::node_id whom) try {
    asked_.push_back(whom);
    awaited_ = whom;
    ask(whom);
} catch (const std::bad_alloc&) {
    awaited_ = routing::no_node;
    throw;
}

void cut_off_check::answered(routing::node_id by, const result<reply_view>& answer) {
    if (engine_.closed()) return;
    const auto facts = answer ? topology::read_cluster_info(*answer) : std::nullopt;
    if (std::exchange(nodes_[by].is_for_channels, false)) {
        if (facts && facts->is_cut_off) {
            engine_.router().replace_default_node(by);
        } else if (answer || routing::is_declined(routing::outcome_of(answer))) {
            engine_.router().set_failed(by, false);
        }
    }
    if (by != awaited_) return;
    // Until the comparison has ended, `awaited_` keeps relies_on() from beginning another check.
    try {
        compare(by, facts);
    } catch (const std::bad_alloc&) {
        if (awaited_ == by) awaited_ = routing::no_node;
        throw;
    }
    if (awaited_ == by) awaited_ = routing::no_node;
}

// A move loses messages of subscribers. So they stay if no other node is doing better. Publishers lose nothing, and a
// synchronous one may not run for long enough to hear the others.
void cut_off_check::compare(routing::node_id by, const std::optional<topology::cluster_facts>& facts) {
    const routing::node_id node = asked_.front();
    if (by == node) {
        if (!facts || !facts->is_cut_off) return;
        engine_.router().replace_default_node(node);
        if (facts->has_left) {  // Its next handshake fails, so commands wait for a topology.
            connection& on = engine_.nodes().connection_to(node);
            engine_.router().identity().distrust(on.greeting().node_id());
            on.renew();
        }
    } else if (facts && !facts->is_cut_off) {
        return move_away(by);
    }
    if (asked_.size() > most_witnesses) return;
    if (const routing::node_id next = witness_for(node); next != routing::no_node) ask_next(next);
}

void cut_off_check::move_away(routing::node_id witness) {
    const routing::node_id node = asked_.front();
    const error why{errc::client_closed, "the node does not reach the rest of its cluster, or has left it"};
    engine_.report().tell(
        &observer::happened,
        {.name = "wrong_node", .level = log_level::warning, .node = &engine_.router().at(node), .why = &why});
    for (const routing::node_id asked : asked_) {
        if (asked != witness) engine_.router().replace_default_node(asked);
    }
    leave_server(engine_, node, why, [](const connection& c) { return c.has_listener(); });
}

}  // namespace valkeyxx::clients
