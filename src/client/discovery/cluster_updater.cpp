#include "client/discovery/cluster_updater.hpp"

#include <algorithm>

#include "client/engine/engine.hpp"
#include "routing/retry/not_offered.hpp"
#include "topology/cluster_reply.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto shortest_pause = 20ms;      // minimum pause between failed refreshes, whatever the configuration says
constexpr int most_doublings = 5;          // the pause between failed refreshes doubles at most this often
constexpr std::size_t most_connects = 8;   // nodes without a working connection that one refresh asks
constexpr std::size_t between_seeds = 16;  // after so many other nodes in a row, the seeds are asked again
// A node that has changed clusters may answer all commands on an open connection without an error.
constexpr auto topology_lifetime = 60s;

std::size_t arrived_from(engine& e, routing::node_id node) noexcept {
    const connection* const c = e.nodes().shared_connection(node);
    return c != nullptr ? c->arrived_of_answer() : 0;
}

}  // namespace

cluster_updater::cluster_updater(engine& e)
    : node_watching_updater{e},
      engine_{e},
      policy_{std::chrono::duration_cast<io::clock::duration>(e.settings().refresh_interval)},
      url_{e},
      cut_off_{e},
      importers_{e, [this](bool is_complete) { carry_out([&] { adopt(*ballot_.winner(), is_complete); }); }} {}

cluster_updater::~cluster_updater() = default;

void cluster_updater::want(io::time_point now, routing::node_id informed, reason why) {
    if (stopped_) return;
    if (!engine_.settings().auto_refresh && engine_.router().ready() && !demanded_ && !url_.has_met_other_cluster())
        return;
    if (informed != routing::no_node) informed_ = informed;
    if (policy_.want(now, engine_.router().random(), why)) {
        carry_out([&] { start(now); });
    } else if (const auto next = policy_.next(); next && (!scheduled() || *next < due())) {
        engine_.timers().add(*this, *next);
    }
}

bool cluster_updater::refreshes(bool demanded) const noexcept {
    return demanded || engine_.settings().auto_refresh;
}

void cluster_updater::need(io::time_point since, io::time_point now) {
    demanded_ = true;
    if (policy_.runs_since(since)) return;
    policy_.hurry();
    demand(now);
}

// Publishers that use all primaries would ask for a topology for each of them.
void cluster_updater::relies_on(routing::node_id node, topology::reliance how) {
    const bool by_slot = engine_.settings().channels_by_slot;
    const bool uses_all = by_slot && how == topology::reliance::publishing;
    if (by_slot) cut_off_.routes_channel_to(uses_all ? node : routing::no_node);
    cut_off_.relies_on(uses_all ? routing::no_node : node, how);
}

// A former primary knows its successor.
void cluster_updater::listens_at_replica(const connection& link) {
    if (engine_.router().is_primary(link.node())) want(io::clock::now(), link.node());
}

void cluster_updater::break_off() noexcept {
    importers_.cancel();
    policy_.done();
    candidates_.clear();
    open_ = 0;
    if (!stopped_) engine_.timers().add(*this, io::clock::now() + timer_queue::a_moment);
}

void cluster_updater::start(io::time_point now) {
    ++refresh_;
    const bool tries_all = std::exchange(demanded_since_, false) || !engine_.router().ready();
    engine_.topology().refresh_started();
    asked_at_ = engine_.router().tick();
    ballot_ = topology::ballot{epoch_, adopted_.covered_slots() == 0 ? nullptr : &adopted_, demanded_};
    url_.begin(now);
    problems_.clear();
    busy_ = routing::no_node;
    worst_ = errc::no_topology;
    server_code_.clear();
    unreadable_ = false;
    open_ = 0;
    std::erase_if(asked_, [this](routing::node_id node) {
        const connection* const c = engine_.nodes().shared_connection(node);
        return c == nullptr || !(c->connecting() || c->awaits_reply());
    });
    candidates_ = by_preference();
    if (!tries_all) limit_connects(candidates_);
    pace_.begin(now);
    ask_next(now);
}

// The nodes to ask, in reverse order: the last one is asked first.
std::vector<routing::node_id> cluster_updater::by_preference() {
    auto& router = engine_.router();
    std::vector<routing::node_id> all;
    if (engine_.settings().dynamic_seeds) all = router.members();
    for (routing::node_id seed : url_.seeds()) {
        if (std::find(all.begin(), all.end(), seed) == all.end()) all.push_back(seed);
    }
    for (std::size_t i = all.size(); i > 1; --i) std::swap(all[i - 1], all[router.random().below(i)]);
    // Connected nodes answer soonest, unless they hang. The node that was asked last comes late, since it may be wrong.
    const auto rank = [this](routing::node_id n) {
        if (n == informed_) return 4;
        if (n == last_asked_) return opinions_wanted_ > 0 ? -1 : 1;
        return engine_.nodes().answers(n) ? 3 : engine_.nodes().unreachable(n) ? 0 : 2;
    };
    std::stable_sort(all.begin(), all.end(), [&](auto a, auto b) { return rank(a) < rank(b); });
    informed_ = routing::no_node;
    if (url_.prefers_seeds()) {
        const auto seeds = std::ranges::stable_partition(all, [this](routing::node_id n) { return !url_.is_seed(n); });
        // The first answer of a member ends the refresh.
        if (url_.is_provisional())
            std::ranges::stable_partition(seeds, [this](routing::node_id n) { return engine_.nodes().answers(n); });
    } else {
        mix_in_seeds(all);
    }
    return all;
}

// Every second node to be asked is a seed, while there are seeds left. If all nodes have returned with new addresses,
// only the seeds' host names still lead to them, and trying a thousand dead addresses takes long. The names may be
// updated a little later, so the seeds come again among the other nodes.
void cluster_updater::mix_in_seeds(std::vector<routing::node_id>& all) const {
    std::vector<routing::node_id> seeds;
    std::vector<routing::node_id> others;
    for (routing::node_id n : all) {
        (url_.is_seed(n) ? seeds : others).push_back(n);
    }
    const auto again = seeds;
    const bool seed_first = !all.empty() && !seeds.empty() && seeds.back() == all.back();
    all.clear();
    for (bool take_seed = seed_first; !seeds.empty() || !others.empty(); take_seed = !take_seed) {
        auto& from = (take_seed && !seeds.empty()) || others.empty() ? seeds : others;
        all.push_back(from.back());
        from.pop_back();
        const bool time_for_seeds = &from == &others && !others.empty() && others.size() % between_seeds == 0;
        if (time_for_seeds && seeds.empty()) seeds = again;
    }
    std::reverse(all.begin(), all.end());
}

// In an outage of the whole cluster, each refresh would otherwise try to connect to all its nodes.
void cluster_updater::limit_connects(std::vector<routing::node_id>& all) const {
    std::size_t connects = 0;
    const auto is_one_too_many = [&](routing::node_id n) {
        if (url_.is_in_doubt() && url_.is_seed(n)) return false;
        return !engine_.nodes().answers(n) && ++connects > most_connects;
    };
    all.erase(all.begin(), std::remove_if(all.rbegin(), all.rend(), is_one_too_many).base());
}

void cluster_updater::ask_next(io::time_point now) {
    last_asked_ = candidates_.back();
    candidates_.pop_back();
    ++open_;
    const auto limit = std::min<io::clock::duration>(engine_.settings().connect_timeout, longest_question);
    const auto p = std::make_shared<probe>(probe{.node = last_asked_, .refresh = refresh_});
    if (!std::ranges::contains(asked_, p->node)) asked_.push_back(p->node);
    engine_.timers().add(*this, now + topology::question_pace::between_looks);
    // Both queries use one connection, so the facts are known when the slots arrive. If the user has no right to
    // CLUSTER INFO, the slots suffice.
    engine_.queries().ask(p->node, routing::query_of(routing::question::cluster_info), now + limit,
                          [p](const auto& answer) {
                              if (answer) p->facts = topology::read_cluster_info(*answer);
                          });
    engine_.queries().ask(
        p->node, routing::query_of(routing::question::cluster_slots), now + limit,
        [this, p](const auto& answer) { answer ? answered(*p, *answer) : failed(*p, answer.error()); });
}

void cluster_updater::answered(const probe& p, reply_view slots) {
    if (p.refresh != refresh_ || !policy_.running() || stopped_) return;
    connection& on = engine_.nodes().connection_to(p.node);
    auto map = topology::read_cluster_slots(slots, engine_.router().host_of(p.node));
    if (!map) {
        unreadable_ = true;
        failed(p, map.error());
        return;
    }
    if (map->covered_slots() == 0) {
        node_connections::try_other_addresses(on);  // the node is outside of the cluster
        failed(p, error{errc::no_topology, std::string{topology::of_no_cluster}});
        return;
    }
    using relation = topology::cluster_identity::relation;
    const handshaker& greeting = on.greeting();
    const topology::cluster_identity its{*map, greeting.node_id()};
    const relation related =
        greeting.is_anonymous() ? relation::same : engine_.router().identity().relation_to(its, url_.is_seed(p.node));
    if (related == relation::other) {
        url_.met_other_cluster(p.node, its);
        on.renew();
        failed(p, error{errc::no_topology, std::string{topology::of_other_cluster}});
        return;
    }
    const bool is_cut_off = p.facts && p.facts->is_cut_off;
    if (is_cut_off && !engine_.router().serves(p.node)) node_connections::try_other_addresses(on);
    url_.answered(p.node, !is_cut_off && related == relation::same);
    if (engine_.settings().require_full_coverage && map->covered_slots() < slot_count) {
        failed(p, error{errc::no_topology, "it knows the nodes of " + std::to_string(map->covered_slots()) +
                                               " of the " + std::to_string(slot_count) +
                                               " slots, but config::require_full_coverage requires all"});
        return;
    }
    --open_;
    carry_out([&] {
        if (ballot_.add({*std::move(map), p.facts, p.node, related == relation::unclear}) ==
            topology::ballot::outcome::enough) {
            candidates_.clear();
            open_ = 0;
        }
        go_on(io::clock::now());
    });
}

void cluster_updater::failed(const probe& p, const error& why) {
    if (p.refresh != refresh_ || !policy_.running() || stopped_) return;
    --open_;
    const endpoint& at = engine_.router().at(p.node);
    engine_.report().tell(&observer::refresh_failed, at, why);
    if (routing::is_busy(why)) busy_ = p.node;
    if (routing::is_no_cluster(why)) {
        worst_ = errc::not_a_cluster;
        node_connections::try_other_addresses(engine_.nodes().connection_to(p.node));
    }
    unreadable_ = unreadable_ || why.which() == errc::protocol_error;
    carry_out([&] {
        note_refusal(why);
        url_.failed(p.node, why);
        problems_ += (problems_.empty() ? "" : "; ") + at.text() + ": " + why.text();
        go_on(io::clock::now());
    });
}

// If there are several reasons, reports the one that the user can do something about.
void cluster_updater::note_refusal(const error& why) {
    const bool credentials = why.which() == errc::authentication_failed && worst_ == errc::no_topology;
    if (credentials) worst_ = errc::authentication_failed;
    if (credentials || server_code_.empty()) server_code_ = why.server_code();
    if (worst_ == errc::not_a_cluster) server_code_.clear();  // its code is only "ERR"
}

// Called after each reply or failure. Asks the next node, waits for replies, or ends the refresh.
void cluster_updater::go_on(io::time_point now) {
    if (!candidates_.empty()) {
        if (open_ == 0 || arrived_bytes() == 0) ask_next(now);  // otherwise on_due() decides
    } else if (open_ == 0) {
        if (url_.end(now)) {
            reset_topology(now);
        } else if (const topology::view* chosen = ballot_.winner()) {
            complete(*chosen);
        } else {
            give_up();
        }
    }
}

// The reply to CLUSTER NODES is long, and all clients would ask after a failover. So only a refresh that a command
// waits for looks for primaries without slots, and other refreshes do not count as recent if there may be some.
void cluster_updater::complete(const topology::view& chosen) {
    if (!features::has_unlisted_nodes(chosen)) {
        importers_.forget();
        adopt(chosen, true);
    } else if (demanded_ || !engine_.settings().auto_refresh) {
        ++refresh_;  // late replies of other nodes no longer count
        importers_.start(chosen);
    } else {
        adopt(chosen, false);
    }
}

// The router keeps the old topology until there is one of the other cluster.
void cluster_updater::reset_topology(io::time_point now) {
    adopted_ = {};
    importers_.forget();
    epoch_ = 0;
    failures_ = 0;
    policy_.done();
    timer_queue::remove(*this);
    demand(now);
}

void cluster_updater::adopt(const topology::view& chosen, bool is_complete) {
    // The first node may have been wrong about everything, so another one must confirm its topology.
    if (!engine_.router().ready()) {
        first_told_by_ = last_asked_;
        opinions_wanted_ = ballot_.votes() > 1 ? 0 : 2;
    } else if (opinions_wanted_ > 0) {
        opinions_wanted_ = last_asked_ == first_told_by_ ? opinions_wanted_ - 1 : 0;
    }
    epoch_ = chosen.facts ? chosen.facts->epoch : epoch_;
    failures_ = 0;
    const bool lacks_list = demanded_ && !is_complete;
    demanded_ = demanded_since_;
    if (is_complete) complete_at_ = policy_.began();
    if (!is_complete) importers_.follow(adopted_, chosen.map);
    shard_map whole = importers_.added_to(chosen.map);
    const bool is_first = !engine_.router().ready();
    if (engine_.router().adopt(whole, asked_at_, chosen.told_by)) policy_.confirmed();
    if (is_first && engine_.has_become_cluster()) prefer_seed(chosen);
    adopted_ = std::move(whole);
    engine_.topology().refreshed(complete_at_);
    engine_.router().id_expiry().renew(policy_.began());
    finish();
    engine_.topology().changed();
    if (lacks_list) demand(io::clock::now());
    if (opinions_wanted_ > 0 && engine_.router().known_nodes() > 1)
        want(io::clock::now(), routing::no_node, reason::due);
}

// INFO and the like go on describing the server in the URL, which the cluster may know by another address.
void cluster_updater::prefer_seed(const topology::view& told) {
    const std::string& id = engine_.nodes().connection_to(told.told_by).greeting().node_id();
    const node_info* const seed = id.empty() ? nullptr : told.map.find_by_id(id);
    routing::router& router = engine_.router();
    router.begin_with_default_node(seed != nullptr ? router.named(seed->address, told.told_by) : told.told_by);
}

void cluster_updater::give_up() {
    const std::string text = worst_ == errc::not_a_cluster
                                 ? "the server does not run in cluster mode (" + problems_ + ")"
                                 : "no node reported the cluster's topology (" + problems_ + ")";
    const bool never_had_one = !engine_.router().ready();
    // While a cluster is starting, commands wait for it until their deadlines. Wrong settings and missing permissions
    // do not go away by waiting.
    const bool may_pass = worst_ == errc::no_topology && server_code_ != "NOPERM" && !unreadable_;
    const error why{{.code = worst_, .text = text, .server_code = server_code_}};
    finish();
    if (never_had_one) {
        problem_ = may_pass ? text : std::string{};
        engine_.topology().missing(why, may_pass);
        if (busy_ != routing::no_node) engine_.order().release_all();  // SCRIPT KILL can go there
        return;
    }
    engine_.topology().refresh_failed(policy_.began(), why, may_pass);
    // Commands use the old topology until their deadlines, and request new ones meanwhile. But there may be no commands
    // at the moment, and the reason for this refresh remains. So another one follows.
    failures_ = std::min(failures_ + 1, most_doublings);
    const auto interval = std::max<io::clock::duration>(engine_.settings().refresh_interval, shortest_pause);
    const auto again = io::clock::now() + interval * (1 << failures_);
    if (!scheduled() || again < due()) engine_.timers().add(*this, again);
}

void cluster_updater::finish() noexcept {
    policy_.done(ballot_.votes());
    candidates_.clear();
    timer_queue::remove(*this);
    auto next = policy_.next().value_or(io::time_point::max());
    next = std::min(next, url_.due(io::clock::now()));
    if (const auto every = engine_.settings().refresh_every; every.count() != 0) {
        next = std::min(next, io::clock::now() + every);
    } else if (engine_.topology().reads_replicas()) {
        next = std::min(next, io::clock::now() + replicas_come_back_within);
    } else if (engine_.settings().auto_refresh) {
        next = std::min(next, io::clock::now() + topology::refresh_gap(topology_lifetime, engine_.router().random()));
    }
    if (next != io::time_point::max()) engine_.timers().add(*this, next);
}

void cluster_updater::on_due(io::time_point now) noexcept {
    if (!policy_.running()) {
        want(now, routing::no_node, reason::due);
    } else if (!candidates_.empty()) {
        if (!pace_.asks_another(now, open_, arrived_bytes()))
            return engine_.timers().add(*this, now + topology::question_pace::between_looks);
        carry_out([&] { ask_next(now); });
    }
}

std::size_t cluster_updater::arrived_bytes() const noexcept {
    std::size_t bytes = 0;
    for (const routing::node_id node : asked_) bytes += arrived_from(engine_, node);
    return bytes;
}

void cluster_updater::stop() noexcept {
    node_watching_updater::stop();
    stopped_ = true;
    importers_.cancel();
    timer_queue::remove(*this);
}

}  // namespace valkeyxx::clients
