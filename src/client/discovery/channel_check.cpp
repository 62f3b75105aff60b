#include "client/discovery/channel_check.hpp"

#include <chrono>
#include <string>

#include "client/engine/engine.hpp"
#include "topology/node_facts.hpp"

namespace valkeyxx::clients {
namespace {

constexpr std::chrono::seconds between_checks_of_failed{1};

}  // namespace

void channel_check::relies_on(routing::node_id node) {
    if (engine_.closed()) return;
    const auto now = io::clock::now();
    if (node != routing::no_node && engine_.settings().auto_refresh) {
        if (entry_of(node, now).pace.takes(topology::reliance::publishing, now)) ask(node, now);
    }
    if (now < failed_due_) return;
    failed_due_ = now + between_checks_of_failed;
    for (const routing::node_id primary : engine_.router().primaries()) {
        if (engine_.router().has_failed(primary)) ask(primary, now);
    }
}

auto channel_check::entry_of(routing::node_id node, io::time_point now) -> checked& {
    return nodes_.try_emplace(node, checked{.pace = topology::check_pace{now}}).first->second;
}

void channel_check::ask(routing::node_id node, io::time_point now) {
    checked& entry = entry_of(node, now);
    entry.pace = topology::check_pace{now};
    if (!entry.question) {
        entry.question = std::make_unique<internal_query>(
            engine_, node, routing::query_of(routing::question::cluster_info),
            [this, node](const result<reply_view>& answer) {
                const auto facts = answer ? topology::read_cluster_info(*answer) : std::nullopt;
                if (facts && facts->is_cut_off) {
                    engine_.router().replace_default_node(node);
                } else if (answer || answer.error() == errc::access_denied) {
                    engine_.router().set_failed(node, false);
                }
            });
    }
    if (!entry.question->under_way()) entry.question->ask(now + engine_.settings().connect_timeout);
}

}  // namespace valkeyxx::clients
