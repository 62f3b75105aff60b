#include "client/discovery/seed_check.hpp"

#include <algorithm>
#include <utility>

#include "client/engine/engine.hpp"
#include "topology/refresh_policy.hpp"

#include <valkeyxx/observer.hpp>

namespace valkeyxx::clients {

seed_check::seed_check(engine& e) : engine_{e} {
    for (const endpoint& seed : e.settings().seeds) {
        const auto node = e.settings().remap_seeds ? e.router().named(seed) : e.router().intern(seed);
        if (!is_seed(node)) seeds_.push_back(node);
    }
}

bool seed_check::is_seed(routing::node_id node) const noexcept {
    return std::ranges::find(seeds_, node) != seeds_.end();
}

bool seed_check::has_entry_point() const noexcept {
    return std::ranges::any_of(seeds_, [this](routing::node_id seed) { return engine_.router().id_of(seed).empty(); });
}

io::time_point seed_check::due(io::time_point now) const noexcept {
    if (is_in_doubt()) return now + topology::url_rule::short_doubt;
    const bool asks_again = is_provisional() || (engine_.settings().auto_refresh && has_entry_point());
    return asks_again ? entry_.due() : io::time_point::max();
}

void seed_check::met_other_cluster(routing::node_id node, const topology::cluster_identity& its) {
    has_met_other_ = true;
    if (is_seed(node)) others_[node] = its;
    topology::cluster_identity& known = engine_.router().identity();
    if (known.has(its.teller()) && known.relation_to(its, is_seed(node)) == topology::cluster_identity::relation::other)
        known.distrust(its.teller());
}

void seed_check::begin(io::time_point now) noexcept {
    checks_entry_ = now >= due(now);
    foreign_.clear();
    found_ = {.addresses = seeds_.size(), .learned = topology::standing::silent};
}

void seed_check::answered(routing::node_id node, bool works) noexcept {
    found_.learned = std::min(found_.learned, works ? topology::standing::works : topology::standing::fails);
    // A node that is left over from the former cluster does not outvote the other addresses.
    if (is_seed(node) && works) ++found_.same;
}

void seed_check::failed(routing::node_id node, const error& why) {
    if (topology::is_of_other_cluster(why) && others_.contains(node)) foreign_.insert(node);
}

bool seed_check::end(io::time_point now) {
    routing::router& router = engine_.router();
    has_met_other_ = false;
    found_.other = foreign_.size();
    found_.has_entry_point = has_entry_point();
    found_.members = static_cast<std::size_t>(std::ranges::count_if(
        seeds_, [&](routing::node_id seed) { return router.identity().has(router.id_of(seed)); }));
    found_.former = rule_.is_provisional() ? seeds_leading_to(former_) : 0;
    const bool leads_back = rule_.leads_back(found_);
    const bool starts_again = rule_.starts_again(found_, now);
    if (starts_again) {
        entry_.replaced(now);
    } else if (!router.ready() && found_.learned != topology::standing::silent) {
        entry_.started(now, topology::refresh_gap(topology::url_rule::longest_doubt, router.random()));
    } else if (checks_entry_) {
        entry_.asked(found_.same != 0 && !is_provisional(), now);
    }
    if (starts_again) {
        const routing::node_id seed = best_supported(leads_back);
        const error why{errc::no_topology, "the URL leads to another cluster than before, which the client uses now"};
        engine_.report().tell(
            &observer::happened,
            {.name = "deployment_replaced", .level = log_level::warning, .node = &router.at(seed), .why = &why});
        former_ = std::exchange(router.identity(), others_.at(seed));
        // Their nodes were refused by this client, so there is no outage to be patient with.
        for (routing::node_id node = 0; node < router.known_nodes(); ++node) {
            if (engine_.dialling_of(node).failing() && topology::is_of_other_cluster(engine_.dialling_of(node).why()))
                engine_.dialling_of(node).came_back(now);
        }
    }
    if (!rule_.is_in_doubt()) others_.clear();
    return starts_again;
}

bool seed_check::leads_to(routing::node_id seed, const topology::cluster_identity& cluster) const {
    return cluster.relation_to(others_.at(seed)) == topology::cluster_identity::relation::same;
}

std::size_t seed_check::seeds_leading_to(const topology::cluster_identity& cluster) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(foreign_, [&](routing::node_id seed) { return leads_to(seed, cluster); }));
}

// A seed of the former cluster, or one whose cluster most seeds lead to.
routing::node_id seed_check::best_supported(bool wants_former) const {
    return *std::ranges::max_element(foreign_, {}, [&](routing::node_id seed) {
        return std::pair{wants_former && leads_to(seed, former_), seeds_leading_to(others_.at(seed))};
    });
}

}  // namespace valkeyxx::clients
