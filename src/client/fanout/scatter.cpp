#include "client/fanout/scatter.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "base/brief_error.hpp"
#include "client/engine/engine.hpp"
#include "routing/fanout/joined_error.hpp"
#include "routing/fanout/owner_split.hpp"
#include "routing/fanout/reach_rules.hpp"
#include "routing/option_rules.hpp"
#include "topology/age.hpp"

namespace valkeyxx::clients {

scatter::scatter(engine& e, request& whole, routing::spread how)
    : engine_{e}, whole_{whole}, facts_{whole.facts()}, how_{how} {}

scatter::scatter(engine& e, request& whole, target to, bool each)
    : engine_{e}, whole_{whole}, facts_{whole.facts()}, to_{std::move(to)}, each_{each} {
    // Sends it to each of the nodes to which the command would go without a target.
    const bool by_itself = to_->to() == target::where::by_command || to_->to() == target::where::primary ||
                           to_->to() == target::where::replica;
    if (by_itself) how_ = routing::spread_of(facts_);
}

[[gnu::flatten]] void scatter::make_parts(std::size_t count) {
    parts_ = std::make_unique<part[]>(count);
    size_ = count;
    std::size_t index = 0;
    for (part& p : parts()) {
        p.belong_to(engine_, *this, index++);
        p.inherit(whole_);
    }
}

// Sends a part to this very node. A replica gets reads on a READONLY connection, since it would redirect them to the
// primary otherwise. With sentinels, replicas have no other connection.
void scatter::pin_to(routing::node_id node) {
    const auto& router = engine_.router();
    const bool reading =
        router.is_replica(node) && (engine_.uses_sentinel() || whole_.facts().info->has(command_flags::readonly));
    destinations_.push_back({.at = router.at(node), .node = node, .reading = reading});
}

// Sends a part to the primary of a shard, even if another node becomes the primary meanwhile.
void scatter::aim_at_shard_of(routing::node_id primary) {
    destinations_.push_back({.at = engine_.router().at(primary), .node = primary, .follows_primary = true});
}

void scatter::aim_at_all_shards() {
    const routing::router& router = engine_.router();
    for (const routing::node_id head : router.primaries()) aim_at_shard_of(head);
    is_for_all_shards_ = true;
    if (facts_.info->id == command_id::randomkey && !each_ && !destinations_.empty()) {  // the first key is the result
        const auto first = static_cast<std::ptrdiff_t>(engine_.router().random().below(destinations_.size()));
        std::ranges::rotate(destinations_, destinations_.begin() + first);
    }
    if (!routing::concerns_all_keys(facts_)) return;
    for (const routing::node_id node : router.primaries_without_slots()) {
        if (!router.serves(node)) pin_to(node);
    }
}

// For a node that works, but is not in the topology: a primary without slots, or a new replica.
void scatter::aim_at_unlisted(routing::node_id node, bool is_replica) {
    const routing::router& router = engine_.router();
    if (node == routing::no_node || router.serves(node)) return;
    destinations_.push_back({.at = router.at(node),
                             .node = node,
                             .reading = is_replica && facts_.info->has(command_flags::readonly),
                             .is_optional = !routing::must_reach_all(*facts_.info)});
}

void scatter::aim_at_members(bool only_replicas) {
    routing::router& router = engine_.router();
    for (const routing::node_id node : only_replicas ? router.replicas() : router.members()) pin_to(node);
    topology::left_out_nodes others = engine_.updater().left_out();
    for (const endpoint& at : others.new_replicas) aim_at_unlisted(router.named(at), true);
    if (only_replicas) {
        others.primaries.clear();
    } else {
        const auto working = router.primaries_without_slots();
        for (const routing::node_id node : working) aim_at_unlisted(node, false);
        std::erase_if(others.primaries,
                      [&](const endpoint& at) { return std::ranges::contains(working, router.named(at)); });
    }
    if (routing::must_reach_all(*facts_.info)) {
        for (const endpoint& at : others.missed()) destinations_.push_back({.at = at, .is_missed = true});
    } else if (const std::string text = others.warning_for(facts_.info->name); !text.empty()) {
        engine_.report().warn("nodes_left_out", errc::unknown_node, text);
    }
}

void scatter::report_left_out(routing::node_id node, const error& why) const noexcept try {
    engine_.report().warn("nodes_left_out", errc::unknown_node,
                          whole_.name() + " has left out " + engine_.router().at(node).text() + " (" +
                              routing::without_server_text(why).text() + "): if that server needs it, repeat it there");
} catch (const std::bad_alloc&) {
    // Only the warning is lost.
}

// A replica that runs a script cannot be asked whose replica it is. So only those are left out that are known to be
// of another primary.
void scatter::aim_at_running_scripts() {
    aim_at_all_shards();
    if (whole_.wants(demand::primary) || (to_ && to_->to() == target::where::primary)) return;
    const routing::router& router = engine_.router();
    for (const routing::node_id replica : router.replicas()) {
        if (router.reads_of(replica).is_astray) {
            report_left_out(replica, error{errc::unknown_node, "it did not follow the primary at its last check"});
            continue;
        }
        pin_to(replica);
        destinations_.back().may_run_script = !each_;
        destinations_.back().sent_at = io::clock::now();
    }
}

// Each node gets the whole command, and returns 0 for the channels of other shards.
void scatter::aim_at_channels() {
    routing::router& router = engine_.router();
    std::vector<routing::node_id> heads;
    for (const std::uint16_t slot : routing::slots_of_channels(whole_.bytes(), facts_))
        heads.push_back(router.primary(slot));
    std::ranges::sort(heads);
    heads.erase(std::unique(heads.begin(), heads.end()), heads.end());
    std::erase(heads, routing::no_node);  // a slot without a node has no subscribers
    if (heads.empty()) heads.push_back(router.head_of(router.default_node()));
    for (const routing::node_id head : heads) {
        if (head == routing::no_node) continue;
        aim_at_shard_of(head);
        for (const routing::node_id replica : router.replicas_of(head)) pin_to(replica);
    }
}

// Replicas may run further scripts, but one that is silent now has probably only failed.
void scatter::found_script() noexcept {
    if (std::exchange(has_found_script_, true)) return;
    const auto limit = io::clock::now() + engine_.settings().connect_timeout;
    for (part& p : parts()) {
        if (destinations_[p.index()].may_run_script) p.end_by(limit);
    }
}

// A server answers no handshake until its script has run for busy-reply-threshold, which is longer than the client
// waits for one.
bool scatter::tries_again(part& p, const error& why) noexcept try {
    destination& to = destinations_[p.index()];
    const auto now = io::clock::now();
    const bool was_silent = why == errc::cannot_connect && now - to.sent_at >= engine_.settings().connect_timeout / 2;
    if (!was_silent || has_found_script_ || now >= whole_.deadline()) return false;
    to.sent_at = now;
    p.take_over(whole_, facts_);
    aim(p, to);
    engine_.submit(p);
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

// Its slots are with primaries that have parts of their own. The same holds for the keys of a node without slots that
// has become a replica. An unlisted node that is not ready counts as left out.
bool scatter::is_needless(const destination& to, const error& why) const noexcept {
    const routing::router& router = engine_.router();
    if (to.may_run_script) return true;
    if (to.is_optional) return why.server_code() == "LOADING" || why == errc::cannot_connect;
    if (!is_for_all_shards_ || each_) return false;
    if (!to.follows_primary) return why.server_code() == "READONLY";
    // The node that has its keys now needs a part in its own name: a former primary may have answered without them.
    const auto has_part = [&](routing::node_id primary) {
        const bool has_its_keys = router.head_of(to.node) == primary;
        return std::ranges::any_of(destinations_, [&](const destination& other) {
            return has_its_keys ? other.node == primary : router.head_of_own_shard(other.node) == primary;
        });
    };
    return router.has_merged(to.node) && std::ranges::all_of(router.heads(), has_part);
}

void scatter::aim_at_head_of(std::uint16_t slot) {
    const auto head = engine_.router().primary(slot);
    if (head != routing::no_node) aim_at_shard_of(head);
}

// Selects the node that answers a read if replicas may.
void scatter::aim_at_reader() {
    auto& router = engine_.router();
    const bool reads = whole_.facts().info->has(command_flags::readonly);
    if (facts_.route != key_route::slot) {
        pin_to(router.default_node());
    } else if (!reads || engine_.reads().has_promise(whole_)) {  // a part for one node cannot keep a promise
        aim_at_head_of(facts_.slot);
    } else if (const auto reader = routing::choose_reader(router, facts_.slot,
                                                          routing::with_replicas(engine_.reads().policy_of(whole_)))
                                       .node;
               reader != routing::no_node) {
        pin_to(reader);
    }
}

void scatter::take_apart() {
    split_ = how_ == routing::spread::owners ? routing::split_by_owner(whole_.bytes(), facts_, engine_.router())
                                             : routing::split_by_slot(whole_.bytes(), facts_);
    make_parts(split_.fragments.size());
    auto next = parts().begin();
    for (const routing::fragment& f : split_.fragments) (next++)->set_command(f.bytes, f.facts);
    gather_.emplace(*facts_.info, split_.fragments, split_.places.size());
    if (whole_.leases() != nullptr || whole_.has_caller()) return;
    // There may be thousands of parts. If they run apart, those for one node share a connection.
    const routing::lease_reason why = engine_.apart().reason_for(split_.fragments, whole_.own().apart());
    if (why == routing::lease_reason::none) return;
    call_leases& leases = leases_.emplace(engine_, why);
    for (part& p : parts()) p.run_on(leases);
}

// A command that stops a script goes to the seed that reports no topology because of one; otherwise `no_node`.
routing::node_id scatter::busy_seed() const noexcept {
    if (engine_.router().ready() || !routing::stops_script(facts_)) return routing::no_node;
    const routing::node_id seed = engine_.updater().busy_node();
    if (seed == routing::no_node || how_ != routing::spread::one) return seed;
    const auto& named = to_->nodes();
    return named.size() == 1 && named.front() == engine_.router().at(seed) ? seed : routing::no_node;
}

void scatter::aim_at_nodes() {
    if (const routing::node_id seed = busy_seed(); seed != routing::no_node) return pin_to(seed);
    auto& router = engine_.router();
    if (how_ == routing::spread::primaries) return aim_at_all_shards();
    if (how_ == routing::spread::nodes) return aim_at_members(false);
    if (how_ == routing::spread::running) return aim_at_running_scripts();
    if (how_ == routing::spread::channels) return aim_at_channels();
    switch (to_->to()) {
        case target::where::all_primaries:
            aim_at_all_shards();
            return;
        case target::where::all_nodes:
            aim_at_members(false);
            return;
        case target::where::all_replicas:
            aim_at_members(true);
            return;
        case target::where::random_node:
            pin_to(whole_.own().bounded() || whole_.wants(demand::primary) ? router.random_primary()
                                                                           : router.random_member());
            return;
        case target::where::by_command:
        case target::where::primary:
            if (facts_.route == key_route::slot) {
                aim_at_head_of(facts_.slot);
            } else {
                pin_to(router.default_node());
            }
            return;
        case target::where::replica:
            aim_at_reader();
            return;
        case target::where::default_node:
            pin_to(router.default_node());
            return;
        case target::where::slot:
            aim_at_head_of(to_->slot());
            return;
        case target::where::node:
        case target::where::some_nodes:
            for (const endpoint& each : to_->nodes()) {
                const auto node = router.member_at(each);
                if (node != routing::no_node) {
                    pin_to(node);
                } else {
                    destinations_.push_back({.at = each});
                }
            }
            return;
    }
}

// No server corrects a choice of nodes that an outdated topology has made.
std::optional<topology_need> scatter::needs() const noexcept {
    if (how_ == routing::spread::slots || !needs_topology()) return std::nullopt;
    // Outside a cluster, the sentinels must not delay what the primary can answer.
    if (how_ == routing::spread::running && engine_.one_shard()) return std::nullopt;
    // The caller of `each` sees which nodes have answered. A service goes on without its sentinels. A node
    // that runs a script reports no topology.
    topology_need need{.since = called_ - topology::age::most_for_all_nodes,
                       .or_known = each_ || engine_.uses_sentinel() || routing::stops_script(facts_)};
    if (how_ != routing::spread::one) return need;
    const bool has_keys = facts_.route == key_route::slot && facts_.how != handling::names_slot;
    const auto is_member = [this](const endpoint& at) { return engine_.router().member_at(at) != routing::no_node; };
    switch (to_->to()) {
        case target::where::all_primaries:
        case target::where::all_nodes:
        case target::where::all_replicas:
            return need;
        case target::where::slot:
            if (has_keys || engine_.one_shard()) return std::nullopt;
            return need;
        case target::where::node:
        case target::where::some_nodes:
            if (std::all_of(to_->nodes().begin(), to_->nodes().end(), is_member)) return std::nullopt;
            need.or_known = true;
            return need;
        default:
            return std::nullopt;
    }
}

// If the replies are to be combined, no node may get a command that is refused for another one.
std::optional<error> scatter::objection_to_nodes() const {
    const auto is_replica = [this](const destination& to) {
        return to.node != routing::no_node && !to.follows_primary && engine_.router().is_replica(to.node);
    };
    if (each_ || !whole_.own().any()) return std::nullopt;
    return routing::objection_to(
        whole_.own(), facts_,
        {.way = routing::call_way::nodes, .at_replica = std::ranges::any_of(destinations_, is_replica)});
}

void scatter::start() {
    is_for_one_shard_ = engine_.one_shard();
    if (how_ == routing::spread::slots || how_ == routing::spread::owners) {
        take_apart();
        start_fragments();
    } else {
        aim_at_nodes();
        if (auto why = objection_to_nodes()) {
            whole_.move_to(request::place::nowhere);
            return engine_.fail(whole_, *why, executed::no);
        }
        start_at_nodes();
    }
    one_done();
}

void scatter::start_fragments() noexcept {
    open_.begin(size_);
    if (how_ == routing::spread::slots && !each_) return start_plain();
    for (part& p : parts()) engine_.submit(p);
}

void scatter::aim(part& p, const destination& to) noexcept {
    p.facts().route = key_route::any;
    if (to.follows_primary) {
        p.lead_to_shard_of(to.node);
    } else {
        p.pin(to.node, to.reading);
    }
}

void scatter::start_at_nodes() {
    make_parts(destinations_.size());
    gather_.emplace(how_ != routing::spread::one ? routing::join_rule_by_reach(*facts_.info)
                                                 : routing::join_rule_at(*to_, *facts_.info),
                    size_);
    if (is_for_all_shards_ && !each_ && size_ > 1 && routing::removes_all_keys(facts_))
        flush_.emplace(engine_, whole_, [this] { one_done(); });
    // From here on, nothing throws.
    for (part& p : parts()) {
        p.set_command(whole_.bytes(), whole_.facts());
        p.set_memory(whole_.memory());
        aim(p, destinations_[p.index()]);
    }
    open_.begin(size_);
    for (part& p : parts()) {
        if (const destination& to = destinations_[p.index()]; to.node == routing::no_node) {
            p.on_error(not_a_member(to));
        } else {
            engine_.submit(p);
        }
    }
}

error scatter::not_a_member(const destination& to) const noexcept try {
    const char* const text = !to.is_missed        ? "the node is not part of the cluster"
                             : to.at.host.empty() ? topology::left_out_nodes::without_names
                                                  : topology::left_out_nodes::not_in_service;
    return error{errc::unknown_node, text}.with(whole_.name(), to.at.host.empty() ? "" : to.at.text(), 0, executed::no);
} catch (const std::bad_alloc&) {
    return error{{.code = errc::unknown_node}};
}

void scatter::give_up(giving_up why) noexcept {
    open_.hold();
    for (part& p : parts()) p.give_up(why);
    if (flush_) flush_->give_up(why);
    one_done();
}

void scatter::postpone(io::time_point deadline) noexcept {
    for (part& p : parts()) p.postpone(deadline);
}

bool scatter::unnoticed() const noexcept {
    return !(flush_ && flush_->has_begun()) && std::ranges::all_of(parts(), is_unnoticed);
}

void scatter::replied(part& p, reply_view reply) noexcept {
    if (how_ == routing::spread::running) found_script();
    if (flush_) flush_->flushed(p.answered_by());
    if (each_) {
        whole_.on_part(engine_.router().at(p.route.attempt.at()), reply);
    } else {
        keep(p.index(), reply);
    }
    one_done();
}

void scatter::failed(part& p, error why) noexcept {
    if (is_outdated(why) && starts_again()) return;
    const destination by_slot{};
    const destination& to = destinations_.empty() ? by_slot : destinations_[p.index()];
    if (how_ == routing::spread::running && why.server_code() == "UNKILLABLE") found_script();
    if (to.may_run_script && tries_again(p, why)) return;
    if (is_needless(to, why)) {
        ++needless_;
        if (to.is_optional || (to.may_run_script && why.server_code() != "NOTBUSY")) report_left_out(to.node, why);
        return one_done();
    }
    const bool knows_only_its_slot = to.at.host.empty() && p.route.attempt.at() != routing::no_node;
    const endpoint& where = knows_only_its_slot ? engine_.router().at(p.route.attempt.at()) : to.at;
    try {
        if (why.node().empty() && !where.host.empty()) {
            why = why.with(why.command(), where.text(), why.attempts(), why.executed());
        }
        errors_.push_back(why);
        // The node may have left. A part for one node is not retried, so nothing else starts a refresh.
        const bool unreachable = why == errc::cannot_connect || why == errc::connection_lost;
        if (unreachable && p.route.pinned != routing::no_node) engine_.topology().want(routing::no_node);
    } catch (const std::bad_alloc&) {
        no_memory_ = true;
    }
    if (each_) whole_.on_part_error(where, std::move(why));
    one_done();
}

// The only part was for a single server, which has turned out to be a node of a cluster.
bool scatter::is_outdated(const error& why) const noexcept {
    return is_for_one_shard_ && !engine_.one_shard() && to_ && size_ == 1 && why == errc::connection_lost &&
           why.executed() == executed::no && open_.count() == 1;
}

bool scatter::starts_again() noexcept try {
    auto next = std::make_unique<scatter>(engine_, whole_, *to_, each_);
    next->facts_ = facts_;
    next->how_ = how_;
    engine_.turns().retire(std::exchange(whole_.route.substitute, std::move(next)));
    whole_.move_to(request::place::nowhere);
    engine_.proceed(whole_, [this] { engine_.dispatcher().start_in_cluster(whole_); });
    return true;
} catch (const std::bad_alloc&) {
    return false;
}

void scatter::one_done() noexcept {
    if (!open_.one_done()) return;
    if (!flush_ || flush_->has_begun() || !errors_.empty()) return finish();
    open_.begin(0);
    flush_->begin();
}

// The error of the whole command; nullopt: the replies suffice.
std::optional<error> scatter::outcome() const {
    if (size_ == 0) {
        return error{errc::unknown_node, "there is no node to send it to"}.with(whole_.name(), {}, 0, executed::no);
    }
    if (each_ || errors_.empty()) return flush_ ? flush_->failure() : std::nullopt;
    const bool one_is_enough = whole_.facts().info->response == response_policy::one_succeeded;
    if (one_is_enough && errors_.size() != size_ - needless_) return std::nullopt;
    const bool is_for_all = how_ == routing::spread::nodes || (to_ && to_->to() > target::where::some_nodes);
    const bool has_advice = is_for_all && routing::must_reach_all(*facts_.info);
    return routing::joined_error(errors_, size_ - needless_,
                                 has_advice ? routing::advice_on_missed_node(!engine_.one_shard()) : "");
}

void scatter::finish() noexcept {
    std::optional<error> why;
    std::optional<result<reply_view>> joined;
    if (no_memory_) {
        why = base::no_memory(executed::unknown);
    } else {
        try {
            why = outcome();
            if (!why && !each_) joined.emplace(gather_->joined());
            if (joined && !*joined) why = joined->error().with(whole_.name(), {}, 0, executed::yes);
        } catch (const std::bad_alloc&) {
            why = base::no_memory(executed::unknown);
        }
    }
    if (leases_) leases_->give_back();
    engine_.end_substitute(whole_, why ? &*why : nullptr);
    if (why) {
        whole_.on_error(*std::move(why));
    } else {
        whole_.on_reply(each_ ? reply_view{} : **joined);
    }
}

}  // namespace valkeyxx::clients
