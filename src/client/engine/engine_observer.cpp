// How the engine reports to its observer, and to monitors.
#include <algorithm>
#include <cstddef>
#include <new>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/engine/engine.hpp"
#include "command/table.hpp"
#include "io/context.hpp"
#include "routing/request_text.hpp"

#include <valkeyxx/monitor.hpp>
#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

engine::~engine() {
    const std::lock_guard lock{sight_->mutex};  // waits for threads that access the engine from outside
    sight_->there = nullptr;
}

// Called before the first connection. Not in the constructor, which may still throw.
void engine::introduce() {
    if (!reporter_.active() || std::exchange(introduced_, true)) return;
    reporter_.tell(&observer::attached, monitor{weak_ref()});
}

void engine::refresh_started() {
    ++stats_.refreshes;
    reporter_.tell(&observer::refresh_started);
}

void engine::tell_end(request& r, const error* why) noexcept {
    if (r.at_end.has(on_end::tell_starter)) {
        r.at_end.remove(on_end::tell_starter);
        if (starting_ != nullptr) starting_->ended(r);
    }
    if (r.at_end.has(on_end::tell_cache)) keys_changed(r);
    if (r.at_end.has(on_end::tell_write)) tell_write(r, why);
    if (r.at_end.take(on_end::tell_observer)) reporter_.ended(r, why);
}

void engine::turn_away(request& r, error why) noexcept {
    r.route.session = nullptr;  // the request has not started there
    retire_substitute(r);
    if (reporter_.wants_commands()) reporter_.refused(r, why);
    r.on_error(std::move(why));
}

stats engine::statistics() const noexcept {
    stats now = stats_;
    now.exceptions = *thrown_;
    now.under_way = admission_.commands();
    now.waiting_for_room = waiting_for_room();
    return now;
}

std::vector<node_stats> engine::node_statistics() const {
    if (inherited_) return {};
    std::vector<node_stats> all(router_.known_nodes());
    for (routing::node_id node = 0; node < all.size(); ++node) {
        node_stats& n = all[node];
        n.node = router_.at(node);
        n.role = is_sentinel(node)          ? node_role::sentinel
                 : !router_.serves(node)    ? node_role::none
                 : router_.is_primary(node) ? node_role::primary
                                            : node_role::replica;
        n.queued = waiting_.count_for(node);
        if (node >= tallies_.size()) continue;
        n.commands = tallies_[node].commands;
        n.errors = tallies_[node].errors;
        n.reconnects = tallies_[node].reconnects;
    }
    const auto add = [&all](const connection& c) {
        node_stats& n = all[c.node()];
        n.connections += c.ready() ? 1 : 0;
        n.connecting += c.connecting() ? 1 : 0;
        n.in_flight += c.in_flight();
        n.queued += c.queued() + c.limit().waiting().size();
        n.queued_bytes += c.queued_bytes();
        n.commands += c.untold_requests();
        n.suspected = n.suspected || c.suspected();
    };
    for (const auto& c : connections_) {
        if (c) add(*c);
    }
    exclusive_.look_at(add, [&all](routing::node_id node, std::size_t line) { all[node].queued += line; });
    std::vector<connection*> links;
    if (subscriptions_) subscriptions_->collect_own_connections(links);
    for (const connection* const c : links) add(*c);
    // Omits addresses that other nodes have named, but that the client has never used.
    std::erase_if(all, [](const node_stats& n) {
        return n.role == node_role::none && n.connections + n.connecting + n.queued == 0 && n.commands + n.errors == 0;
    });
    return all;
}

}  // namespace valkeyxx::clients

namespace valkeyxx {

namespace {

// Calls `ask` under the client's lock. Returns an empty result if the client does not exist any more.
template <class Ask>
auto asked(const std::shared_ptr<clients::weak_engine>& of, Ask ask)
    -> decltype(ask(std::declval<clients::engine&>())) {
    if (!of) return {};
    const std::lock_guard here{of->mutex};
    clients::engine* const there = of->there;
    if (there == nullptr) return {};
    const std::lock_guard lock{there->mutex()};
    there->start_staged();  // so that they count
    return ask(*there);
}

}  // namespace

monitor::monitor(std::shared_ptr<clients::weak_engine> of) noexcept : of_{std::move(of)} {}

bool monitor::alive() const {
    return of_ && of_->there != nullptr;
}

std::vector<node_stats> monitor::nodes() const {
    return asked(of_, [](const clients::engine& e) { return e.node_statistics(); });
}

stats monitor::statistics() const {
    return asked(of_, [](const clients::engine& e) { return e.statistics(); });
}

cache_stats monitor::cache() const {
    return asked(of_, [](const clients::engine& e) { return e.cache_statistics(); });
}

}  // namespace valkeyxx
