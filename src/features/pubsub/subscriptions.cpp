#include "features/pubsub/subscriptions.hpp"

#include <algorithm>
#include <new>

#include "routing/retry/backoff.hpp"
#include "topology/refresh_policy.hpp"

#include <valkeyxx/slot.hpp>

namespace valkeyxx::features {
namespace {

using namespace std::chrono_literals;

constexpr auto first_redial = 10ms;
constexpr auto longest_redial = 250ms;
// A link that is lost sooner after its handshake, again and again, is paced like a node that cannot be reached.
constexpr auto shortest_use = 250ms;
constexpr auto linger = 1000ms;  // an unused link is kept for this time, since the next subscription may need it
constexpr auto first_retry = 10ms;
constexpr auto longest_retry = 250ms;  // after temporary errors: CLUSTERDOWN, LOADING, no known owner
constexpr auto first_plea = 250ms;
constexpr auto longest_plea = 1000ms;  // after other refusals: the permission may be granted later
// Nodes learn of a migration or of a new primary at different times. Messages may have been published at the new node
// for a while before the old one ends its subscriptions or stops answering.
constexpr auto news_may_be_old = 1000ms;
constexpr auto longest_answer = 1000ms;  // a topology is as old as the request for it
constexpr auto longest_overlap = 100ms;  // for messages that a former primary gets late, as a replica
constexpr int moves_at_once = 4;         // after more redirects in a row, the client waits, since the nodes disagree

// The entry of the node; nullptr: there is none.
template <class Places>
auto place_at(Places& all, routing::node_id node) noexcept -> decltype(all.data()) {
    const auto found =
        std::lower_bound(all.begin(), all.end(), node, [](const auto& p, routing::node_id n) { return p.node < n; });
    return found == all.end() || found->node != node ? nullptr : &*found;
}

}  // namespace

// --- the wanted subscriptions ----------------------------------------------------------------------------------------

auto subscriptions::find(channel_kind kind, std::string_view name) const -> item_id {
    const names& those = ids_[static_cast<std::size_t>(kind)];
    const auto found = those.find(name);
    return found == those.end() ? no_item : found->second;
}

// A user who names a node wants the notifications of that one, and may have a subscriber for each of the others.
// Other subscriptions may stay at the former primary of a single server, but a replica reports an expiry as "del".
bool subscriptions::needs_all_primaries(channel_kind kind, std::string_view name) const noexcept {
    if (named_home_ || kind == channel_kind::shard) return false;
    if (kind != channel_kind::pattern) return routing::is_notification_channel(name);
    return one_server_ ? routing::may_match_notifications(name) : routing::asks_for_notifications(name);
}

auto subscriptions::want(channel_kind kind, std::string_view name, scope where) -> item_id {
    item_id id = find(kind, name);
    if (id == no_item) {
        const auto known = ids_[static_cast<std::size_t>(kind)].emplace(std::string{name}, no_item).first;
        try {
            item fresh{.name = std::string{name}, .kind = kind, .slot = key_slot(name), .used = true};
            fresh.notifications = needs_all_primaries(kind, name);
            if (free_.empty()) {
                id = static_cast<item_id>(items_.size());
                items_.push_back(std::move(fresh));
            } else {
                id = free_.back();
                free_.pop_back();
                fresh.marked = items_[id].marked;
                items_[id] = std::move(fresh);
            }
        } catch (const std::bad_alloc&) {
            ids_[static_cast<std::size_t>(kind)].erase(known);
            throw;
        }
        known->second = id;
    }
    mark(id);  // so that it is forgotten if there is no memory for the next steps
    item& i = items_[id];
    if (kind == channel_kind::shard) {
        by_slots_.add(i.slot, id);
    } else if (where == scope::everywhere || i.notifications) {
        at_all_primaries_.insert(id);
    }
    if (kind != channel_kind::shard && where == scope::one) {
        if (at_home_.empty()) home_slot_ = i.slot;
        at_home_.insert(id);
    }
    if (!i.wanted()) {
        i.was_live = i.told_refusal = i.by_itself = false;
        i.redirects = 0;
        i.delay = {};
        i.retry_at = {};
    }
    const bool widened = (where == scope::everywhere ? i.wanted_everywhere : i.wanted_once) == 0;
    if (widened) i.nodes.clear();  // those that follow are new for this subscriber only
    if (where == scope::everywhere && kind != channel_kind::shard) {
        ++i.wanted_everywhere;
    } else {
        ++i.wanted_once;
    }
    ++wishes_;
    return id;
}

void subscriptions::unwant(item_id id, scope where) noexcept {
    item& i = items_[id];
    if (where == scope::everywhere && i.kind != channel_kind::shard) {
        --i.wanted_everywhere;
    } else if (--i.wanted_once == 0) {
        at_home_.erase(id);
    }
    --wishes_;
    mark(id);
}

void subscriptions::mark(item_id id) noexcept {
    if (std::exchange(items_[id].marked, true)) return;
    try {
        marked_.push_back(id);
    } catch (const std::bad_alloc&) {
        items_[id].marked = false;
        look_at_all_ = true;
    }
}

void subscriptions::begin_anew() noexcept {
    for (item& i : items_) {
        for (const place& p : i.places) {
            if (p.how == standing::confirmed) i.read_until = std::min(i.read_until, links_.at(p.node).sure);
        }
        i.places.clear();
        i.retry_at = {};
        i.marked = i.told_refusal = false;
    }
    for (auto& [node, l] : links_) {
        l.is = link::state::closed;
        l.lost = false;
        l.retry_at = {};
        l.items.clear();
        l.waiting.clear();
        l.said.clear();
    }
    marked_.clear();
    retries_.clear();
    to_say_.clear();
    steps_.clear();
    is_behind_ = false;
    look_at_all_ = true;
}

auto subscriptions::unsettled_link(routing::node_id node) -> link& {
    link& l = links_[node];
    unsettled_.insert(node);
    return l;
}

void subscriptions::mark_waiting(link& l) {
    for (const item_id id : std::exchange(l.waiting, {})) mark(id);
}

// --- events ----------------------------------------------------------------------------------------------------------

void subscriptions::drop_place(item_id id, routing::node_id node) {
    unsettled_link(node).items.erase(id);
    std::erase_if(items_[id].places, [=](const place& p) { return p.node == node; });
    if (items_[id].former == node) items_[id].former = routing::no_node;
    mark(id);
}

// The item is not live any more. If it was not live before, because it is wanted from several nodes and another one was
// lost, its gap may begin earlier than known so far.
// @param sure  all messages that the node sent before this time have been read
void subscriptions::lose(item_id id, routing::node_id node, time_point sure) {
    item& i = items_[id];
    const time_point begin = std::max(sure - news_may_be_old, i.first_live);
    const bool was_live = std::exchange(i.live, false);
    i.lost_at = was_live ? begin : std::min(i.lost_at, begin);
    if (was_live && i.wanted()) tell(message_kind::gap_began, id, node);
}

void subscriptions::link_ready(routing::node_id node, time_point now) {
    link& l = unsettled_link(node);
    l.is = link::state::ready;
    l.bad = l.is_reported = false;
    l.sure = l.ready_at = now;
    l.unused_since.reset();
    mark_waiting(l);
}

void subscriptions::link_lost(routing::node_id node, bool alive, time_point now) {
    link& l = unsettled_link(node);
    const bool was_ready = std::exchange(l.is, link::state::closed) == link::state::ready;
    if (was_ready && now - l.ready_at >= shortest_use) {
        l.short_lives = {};
    } else if (was_ready) {
        l.short_lives.note(now);
    }
    const bool is_again = l.short_lives.age(now) > duration{};
    l.said.clear();
    ++l.failures;
    l.bad = !alive || l.failures > 2;  // a node that accepts connections and closes them at once is no better
    l.lost = true;
    // After the loss of a working link, the client reconnects at once. Otherwise settle() chooses the time.
    l.retry_at = alive && l.failures == 1 && !is_again ? now : time_point::max();
    mark_waiting(l);
    for (const item_id id : std::exchange(l.items, {})) {
        const bool confirmed = place_at(items_[id].places, node)->how == standing::confirmed;
        drop_place(id, node);
        if (confirmed) lose(id, node, l.sure);
    }
    if (alive) return;
    want_refresh_ = true;
    steps_.push_back({.what = step::act::suspect, .node = node});
}

void subscriptions::link_misled(routing::node_id node) noexcept {
    if (const auto found = links_.find(node); found != links_.end()) found->second.sure = found->second.ready_at;
}

void subscriptions::link_silent(routing::node_id node) noexcept {
    if (const auto found = links_.find(node); found != links_.end()) found->second.bad = true;
}

bool subscriptions::end_pause(routing::node_id node, time_point now) noexcept {
    const auto found = links_.find(node);
    if (found == links_.end()) return false;
    link& l = found->second;
    if (l.is != link::state::closed || l.waiting.empty() || l.short_lives.age(now) > duration{}) return false;
    l.retry_at = {};
    return true;
}

bool subscriptions::pushed(routing::node_id node, bool subscribed, channel_kind kind, std::string_view name) {
    const item_id id = find(kind, name);
    if (id == no_item) return !subscribed;
    item& i = items_[id];
    auto& said = links_[node].said;
    if (subscribed) {
        place* const p = place_at(i.places, node);
        if (!said.subscribed(id) || p == nullptr) return false;
        p->how = standing::confirmed;
        i.redirects = 0;
        i.delay = {};
        i.told_refusal = i.by_itself = false;
        mark(id);
        return true;
    }
    said.unsubscribed(id);
    const place* const p = place_at(i.places, node);
    // The client has requested this, or the push concerns an older subscription than the one that was just sent.
    if (p == nullptr || p->how != standing::confirmed) return true;
    // The slot has moved, or the shard has failed over. The client subscribes at the known owner at once. If that is
    // still this node, its reply names the new one.
    drop_place(id, node);
    i.dismissed = kind == channel_kind::shard;
    lose(id, node, links_[node].sure);
    want_refresh_ = true;
    informed_ = node;
    return true;
}

auto subscriptions::replied(routing::node_id node, std::optional<std::string_view> error, routing::router& routes,
                            time_point now) -> subscription_dialogue::verdict {
    const auto verdict = links_[node].said.replied(error);
    switch (verdict) {
        case subscription_dialogue::verdict::over:
            finished(node);
            break;
        case subscription_dialogue::verdict::refused:
            refused(node, *error, routes, now);
            break;
        case subscription_dialogue::verdict::broken:
            break;
    }
    return verdict;
}

void subscriptions::finished(routing::node_id node) {
    link& l = links_[node];
    const auto done = l.said.finish();
    l.failures = 0;
    l.bad = l.is_reported = false;
    if (l.short_lives.age(done.at) == duration{}) l.delay = {};
    l.sure = done.at;
    if (done.subscribe) return;
    for (const item_id id : done.items) drop_place(id, node);
}

void subscriptions::refused(routing::node_id node, std::string_view why, routing::router& routes, time_point now) {
    const auto& command = links_[node].said.oldest();
    if (!command.subscribe) return;  // the slot has moved, or there was no subscription: it has ended in any case
    const routing::redirect r = routing::read_redirect(why);
    for (const item_id id : command.items) {
        drop_place(id, node);
        if (r.kind == routing::rejection::none && command.items.size() > 1) {
            items_[id].by_itself = true;  // the others may be allowed
        } else {
            refused_one(id, node, r, why, routes, now);
        }
    }
}

void subscriptions::refused_one(item_id id, routing::node_id node, const routing::redirect& r, std::string_view why,
                                routing::router& routes, time_point now) {
    item& i = items_[id];
    const bool moved = r.kind == routing::rejection::moved && !one_server_;
    if (moved && redirected(id, node, r, routes)) return;
    if (moved || (r.kind != routing::rejection::none && r.kind != routing::rejection::moved)) {
        want_refresh_ = true;
        later(id, first_retry, longest_retry, routes, now);
        return;
    }
    if (i.wanted() && !std::exchange(i.told_refusal, true)) tell(message_kind::refused, id, node, std::string{why});
    later(id, first_plea, longest_plea, routes, now);
}

// Whether the redirect leads to another node that can be used at once.
bool subscriptions::redirected(item_id id, routing::node_id node, const routing::redirect& r, routing::router& routes) {
    if (!r.target || ++items_[id].redirects > moves_at_once) return false;
    const routing::node_id to = routes.named(*r.target, node);
    if (to == routing::no_node || to == node) return false;
    if (routes.primary(r.slot) != to) {
        has_new_topology_ = has_new_topology_ || routes.is_replica(to);  // a failover moves all slots of its shard
        routes.moved(r.slot, to);
        want_refresh_ = true;
        informed_ = to;
    }
    return true;
}

void subscriptions::later(item_id id, duration first, duration longest, routing::router& routes, time_point now) {
    item& i = items_[id];
    i.redirects = 0;
    i.delay = routing::decorrelated(i.delay, first, longest, routes.random());
    i.retry_at = now + i.delay;
    retries_.emplace(i.retry_at, id);
}

// --- decisions -------------------------------------------------------------------------------------------------------

void subscriptions::settle(routing::router& routes, time_point now) {
    watch_topology(routes, now);
    while (!retries_.empty() && retries_.begin()->first <= now) {
        mark(retries_.begin()->second);
        retries_.erase(retries_.begin());
    }
    for (const routing::node_id node : unsettled_) {
        link& l = links_.at(node);
        if (std::exchange(l.lost, false)) pace(l, routes.random(), now);
        if (l.is == link::state::closed && l.retry_at <= now) mark_waiting(l);
    }
    choose_home(routes, now);
    if (std::exchange(look_at_all_, false)) {
        for (item_id id = 0; id < items_.size(); ++id) mark(id);
    }
    if (std::exchange(may_go_on_, false) || !is_behind_) look_at_marked(routes, now);
    for (auto& [what, items] : std::exchange(to_say_, {})) {
        links_[what.node].said.said(what.subscribe, items, now);
        steps_.push_back({.what = what.subscribe ? step::act::subscribe : step::act::unsubscribe,
                          .node = what.node,
                          .kind = what.kind,
                          .items = std::move(items)});
    }
    close_unused(now);
    plan_check(routes, now);
    if (std::exchange(want_refresh_, false)) {
        steps_.push_back({.what = step::act::refresh, .node = std::exchange(informed_, routing::no_node)});
    }
}

void subscriptions::look_at_marked(routing::router& routes, time_point now) {
    for (std::size_t left = most_at_once; left != 0 && !marked_.empty(); --left) {
        const item_id id = marked_.front();
        marked_.pop_front();
        if (items_[id].kind == channel_kind::shard)
            by_slots_.follow(items_[id].slot, routes, [this](item_id other) { mark(other); });
        look_at(id, routes, now);
    }
    is_behind_ = !marked_.empty();
}

// Items at home follow in choose_home().
void subscriptions::watch_topology(routing::router& routes, time_point now) {
    if (!is_behind_) maps_before_ = maps_;
    if (std::exchange(adoptions_, routes.adoptions()) != routes.adoptions()) {
        maps_.add(now, routes.told_by());
        has_new_topology_ = true;
    }
    const std::pair only{routes.primary(0), routes.source_of(0)};
    const bool is_redirected = one_server_ && std::exchange(only_nodes_, only) != only;
    look_at_all_ = look_at_all_ || is_redirected;
    if (!std::exchange(has_new_topology_, false) && !is_redirected) return;
    by_slots_.follow_all(routes, [this](item_id id) { mark(id); });
    for (const item_id id : at_all_primaries_) mark(id);
}

// Called after the other steps of a plan, since replies are expected in the order of the commands.
void subscriptions::plan_check(routing::router& routes, time_point now) {
    if (!watches_topology()) {
        check_at_ = time_point::max();
    } else if (now >= check_at_ || check_at_ == time_point::max()) {
        const routing::node_id node = one_server_ ? routes.source_of(0) : named_home_ ? routing::no_node : home_;
        if (now >= check_at_) steps_.push_back({.what = step::act::check, .node = node});
        check_at_ = now + topology::refresh_gap(refresh_every, routes.random());
    }
}

void subscriptions::pace(link& l, base::random& dice, time_point now) noexcept {
    if (l.is != link::state::closed || l.retry_at != time_point::max()) return;
    l.delay = routing::decorrelated<duration>(l.delay, first_redial, longest_redial, dice);
    l.retry_at = now + topology::pause_in_outage(l.delay, l.short_lives.age(now), topology::between_connects, dice);
}

bool subscriptions::is_bad(routing::node_id node) const {
    const auto found = links_.find(node);
    return found != links_.end() && found->second.bad;
}

void subscriptions::choose_home(routing::router& routes, time_point now) {
    if (at_home_.empty()) {
        home_ = routing::no_node;
        return;
    }
    const routing::node_id better = named_home_ ? routes.member_at(*named_home_) : next_home(routes, now);
    if (better == home_) return;
    home_ = better;
    for (const item_id id : at_home_) mark(id);
}

// A move loses messages. So a home that works is left only for the primary of the slot, once the link to that is ready.
routing::node_id subscriptions::next_home(routing::router& routes, time_point now) {
    const bool works = home_ != routing::no_node && may_be_home(home_, routes) && !is_bad(home_);
    const routing::node_id by_slot = by_slot_ && !one_server_ ? home_by_slot(routes) : routing::no_node;
    if (!works) return by_slot != routing::no_node ? by_slot : best_home(routes);
    const bool is_better = by_slot != routing::no_node && by_slot != home_ && by_slot == routes.primary(home_slot_);
    return is_better && ensure_link(by_slot, now) ? by_slot : home_;
}

// Where publishers of the first channel go. The router learns of bad links, and of their nodes' recovery.
routing::node_id subscriptions::home_by_slot(routing::router& routes) {
    routing::node_id node = routes.node_for_channel(home_slot_);
    for (; node != routing::no_node && is_bad(node); node = routes.node_for_channel(home_slot_)) {
        link& l = links_.at(node);
        if (std::exchange(l.is_reported, true)) {
            l.bad = l.is_reported = false;
            break;
        }
        routes.set_failed(node, true);
    }
    return node;
}

// The nodes of a cluster forward published messages to all others. Without a cluster, a primary forwards them only to
// its replicas. One that was replaced gets no more messages, although it still answers.
bool subscriptions::may_be_home(routing::node_id node, const routing::router& routes) const {
    return one_server_ ? node == routes.source_of(0) : routes.serves(node);
}

// Any node will do. But PUBLISH returns the number of subscribers at the node that it was sent to. So this prefers the
// default node, which gets PUBLISH, and this client's subscribers are counted.
routing::node_id subscriptions::best_home(routing::router& routes) const {
    const auto good = [this](routing::node_id n) { return n != routing::no_node && !is_bad(n); };
    if (one_server_) return routes.source_of(0);
    if (const routing::node_id together = routes.default_node(); good(together)) return together;
    const auto members = routes.members();
    const auto found = std::find_if(members.begin(), members.end(), good);
    if (found != members.end()) return *found;
    // No node can be reached: chooses the one that can be tried soonest.
    const auto soonest = std::min_element(
        members.begin(), members.end(),
        [this](routing::node_id a, routing::node_id b) { return links_.at(a).retry_at < links_.at(b).retry_at; });
    return soonest == members.end() ? routing::no_node : *soonest;
}

std::vector<routing::node_id> subscriptions::targets(const item& i, const routing::router& routes) const {
    std::vector<routing::node_id> where;
    if (i.wanted_everywhere != 0 || (i.notifications && i.wanted())) where = routes.primaries();
    if (i.wanted_once != 0) {
        const routing::node_id one = i.kind == channel_kind::shard ? routes.source_of(i.slot) : home_;
        if (one != routing::no_node && std::find(where.begin(), where.end(), one) == where.end()) where.push_back(one);
    }
    return where;
}

void subscriptions::look_at(item_id id, routing::router& routes, time_point now) {
    item& i = items_[id];
    i.marked = false;
    if (!i.used) return;
    const auto where = targets(i, routes);
    for (place& p : i.places) {
        const bool was_source = std::exchange(p.wanted, false) && p.how == standing::confirmed;
        if (!was_source || where.size() != 1 || where.front() == p.node) continue;
        i.former = p.node;
        i.former_until = time_point::max();
    }
    for (const routing::node_id node : where) {
        if (place* const p = place_at(i.places, node)) p->wanted = true;
    }
    for (place& p : i.places) {
        if (p.node == i.former && !keeps_former(id, p, routes, now)) i.former = routing::no_node;
        if (p.how == standing::confirmed && !p.wanted && p.node != i.former) leave(id, p);
    }
    if (i.wanted() && i.retry_at <= now) {
        for (const routing::node_id node : where) {
            if (place_at(i.places, node) == nullptr) ask(id, node, now);
        }
        if (where.empty()) {
            want_refresh_ = true;
            later(id, first_retry, longest_retry, routes, now);
        }
    }
    update(id, where, routes, now);
    if (!i.wanted() && i.places.empty()) forget(id);
}

// The sentinels of a service only replace a primary that has failed, or that they have stopped.
bool subscriptions::keeps_former(item_id id, const place& p, const routing::router& routes, time_point now) {
    item& i = items_[id];
    if (!one_server_ || routes.confirmed_at() || p.wanted || p.how != standing::confirmed || !i.wanted() ||
        i.wanted_everywhere != 0 || is_bad(p.node))
        return false;
    const auto is_next = [](const place& other) { return other.wanted && other.how == standing::confirmed; };
    if (i.former_until == time_point::max() && std::ranges::any_of(i.places, is_next)) {
        retries_.emplace(now + longest_overlap, id);
        i.former_until = now + longest_overlap;
    }
    return now < i.former_until;
}

void subscriptions::leave(item_id id, place& p) {
    p.how = standing::leaving;
    say(id, p.node, false);
}

void subscriptions::ask(item_id id, routing::node_id node, time_point now) {
    link& l = links_[node];
    if (ensure_link(node, now)) {
        auto& places = items_[id].places;
        const auto next = std::find_if(places.begin(), places.end(), [=](const place& p) { return p.node > node; });
        places.insert(next, {.node = node, .how = standing::asked});
        l.items.insert(id);
        say(id, node, true);
        return;
    }
    unsettled_link(node).waiting.insert(id);
}

// Opens it if that is due. True: it is ready.
bool subscriptions::ensure_link(routing::node_id node, time_point now) {
    link& l = links_[node];
    if (l.is == link::state::closed && now >= l.retry_at) {
        l.is = link::state::opening;
        steps_.push_back({.what = step::act::open, .node = node});
    }
    return l.is == link::state::ready;
}

void subscriptions::say(item_id id, routing::node_id node, bool subscribe) {
    const item& i = items_[id];
    to_say_[{.node = node,
             .subscribe = subscribe,
             .kind = i.kind,
             .slot = i.kind == channel_kind::shard ? i.slot : std::uint16_t{0},
             .by_itself = subscribe && i.by_itself ? id : no_item}]
        .push_back(id);
}

// If the item is wanted from a node from which it was not wanted before: when the client had the last topology without
// this change. The new node may have had messages for it since then.
auto subscriptions::known_before_move(item& i, const std::vector<routing::node_id>& where, bool live,
                                      const routing::router& routes) const -> std::optional<time_point> {
    if (where.empty()) return std::nullopt;
    const auto is_in = [](const std::vector<routing::node_id>& all, routing::node_id node) {
        return std::find(all.begin(), all.end(), node) != all.end();
    };
    // A single server that has only supplied the notifications of an item can become the source of its messages.
    const bool moved =
        !i.nodes.empty() && i.nodes != where &&
        (one_server_ || std::ranges::any_of(where, [&](routing::node_id node) { return !is_in(i.nodes, node); }));
    std::optional<time_point> known;
    // A primary ends the subscription to a shard channel as soon as it gives the slot away. But one that was replaced
    // may have been cut off, and have learned of it late.
    const bool told_late = moved && !(i.dismissed && routes.is_primary(i.nodes.front()));
    if (told_late && one_server_) {
        known = routes.confirmed_at();
        // Without sentinels, the client cannot tell when a server that still answers became a replica.
        const auto former = links_.find(i.nodes.front());
        if (!known && former != links_.end() && former->second.is == link::state::ready)
            known = former->second.ready_at;
    } else if (told_late) {
        known = maps_before_.last();
        for (const routing::node_id node : i.nodes) {
            if (!is_in(where, node)) known = std::min(*known, maps_before_.last_except_by(node));
        }
    }
    if (live || i.kind != channel_kind::shard) {
        i.nodes = where;
        i.dismissed = false;
    }
    return known;
}

void subscriptions::update(item_id id, const std::vector<routing::node_id>& where, const routing::router& routes,
                           time_point now) {
    item& i = items_[id];
    const auto unconfirmed = std::ranges::find_if(where, [&](routing::node_id node) {
        const place* const p = place_at(i.places, node);
        return p == nullptr || p->how != standing::confirmed;
    });
    const bool live = i.wanted() && !where.empty() && unconfirmed == where.end();
    // A gap is named after the node that the item leaves, or else one at which it is missing.
    routing::node_id lacking = unconfirmed != where.end() ? *unconfirmed : routing::no_node;
    if (i.live && i.nodes != where) {
        const auto left = std::ranges::find_if(i.nodes, [&](auto node) { return !std::ranges::contains(where, node); });
        if (left != i.nodes.end()) lacking = *left;
    }
    const auto known = known_before_move(i, where, live, routes);
    const time_point read_until = std::exchange(i.read_until, time_point::max());
    if (!live || known) {
        time_point sure = std::min({now, read_until, known ? *known - longest_answer : now});
        for (const place& p : i.places) sure = std::min(sure, links_[p.node].sure);
        if (i.live || known || read_until != time_point::max()) lose(id, lacking, sure);
    }
    if (live && !std::exchange(i.live, true)) {
        const bool again = std::exchange(i.was_live, true);
        if (!again) i.first_live = now;
        tell(again ? message_kind::gap : message_kind::subscribed, id, where.front());
        notices_.back().to = now;
    }
}

void subscriptions::forget(item_id id) {
    item& i = items_[id];
    tell(message_kind::unsubscribed, id, routing::no_node);
    ids_[static_cast<std::size_t>(i.kind)].erase(i.name);
    by_slots_.remove(i.slot, id);
    at_all_primaries_.erase(id);
    i = {};
    free_.push_back(id);
}

// A link that is being opened becomes unsettled again when that ends.
void subscriptions::close_unused(time_point now) {
    for (auto next = unsettled_.begin(); next != unsettled_.end();) {
        link& l = links_.at(*next);
        if (l.is != link::state::ready || !l.items.empty() || !l.said.empty()) {
            l.unused_since.reset();
        } else if (!l.unused_since) {
            l.unused_since = now;
        } else if (now - *l.unused_since >= linger) {
            l.is = link::state::closed;
            l.failures = 0;
            l.delay = {};
            l.retry_at = {};
            steps_.push_back({.what = step::act::close, .node = *next});
        }
        const bool stays =
            l.is == link::state::ready ? l.items.empty() : l.is == link::state::closed && !l.waiting.empty();
        next = stays ? std::next(next) : unsettled_.erase(next);
    }
}

auto subscriptions::due() const -> std::optional<time_point> {
    std::optional<time_point> soonest;
    const auto note = [&](time_point t) { soonest = soonest ? std::min(*soonest, t) : t; };
    if (look_at_all_ || has_new_topology_ || is_behind_) note({});
    if (!retries_.empty()) note(retries_.begin()->first);
    if (watches_topology()) note(check_at_);
    for (const routing::node_id node : unsettled_) {
        const link& l = links_.at(node);
        if (l.is == link::state::closed && !l.waiting.empty()) note(l.retry_at);
        if (l.is == link::state::ready && l.items.empty() && l.said.empty())
            note(l.unused_since.value_or(time_point{}) + linger);
    }
    return soonest;
}

// --- the current state -----------------------------------------------------------------------------------------------

bool subscriptions::takes(item_id id, routing::node_id node) noexcept {
    item& i = items_[id];
    const place* const p = i.wanted() ? place_at(i.places, node) : nullptr;
    if (p == nullptr || p->how != standing::confirmed) return false;
    if (!p->wanted) return node == i.former;
    i.former = routing::no_node;  // Its later messages would be out of order.
    return true;
}

bool subscriptions::needs(routing::node_id node) const noexcept {
    const auto found = links_.find(node);
    const auto is_wanted = [&](item_id id) { return place_at(items_[id].places, node)->wanted; };
    return found != links_.end() && std::ranges::any_of(found->second.items, is_wanted);
}

bool subscriptions::waits_for_link() const noexcept {
    return std::ranges::any_of(unsettled_, [this](routing::node_id node) {
        const link& l = links_.at(node);
        return l.is == link::state::closed &&
               std::any_of(l.waiting.begin(), l.waiting.end(), [this](item_id id) { return items_[id].wanted(); });
    });
}

void subscriptions::tell(message_kind what, item_id id, routing::node_id node, std::string text) {
    const item& i = items_[id];
    notices_.push_back({.what = what,
                        .item = id,
                        .kind = i.kind,
                        .name = i.name,
                        .node = node,
                        .from = i.lost_at,
                        .to = {},
                        .text = std::move(text)});
}

}  // namespace valkeyxx::features
