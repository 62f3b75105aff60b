#include "client/engine/topology/known_topology.hpp"

#include <new>
#include <string>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/nodes/all_connections.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/reads/primary_rule.hpp"

#include <valkeyxx/observer.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {

known_topology::known_topology(engine& e, const detail::server_kind& servers)
    : engine_{e},
      replicas_wanted_{routing::usual_readers(e.settings()) != read_from::primary},
      updater_{servers.make_updater(e)} {
    e.router().set_own_zone(e.settings().availability_zone);
    if (e.layout() == detail::layout::one_server || e.layout() == detail::layout::sentinels) adopt_seeds();
}

// Without discovery, the seeds are the topology: the first is the primary, and the others can take its place.
// config::replicas only answer reads.
shard_map known_topology::map_of_seeds() const {
    const auto reached = [this](const endpoint& seed) {
        return engine_.settings().remap_seeds && engine_.settings().address_remap
                   ? engine_.settings().address_remap(seed)
                   : seed;
    };
    shard_info all{.primary = {.address = reached(engine_.settings().seeds.front())}, .slots = {{0, slot_count - 1}}};
    for (std::size_t i = 1; i < engine_.settings().seeds.size(); ++i) {
        all.replicas.push_back({.address = reached(engine_.settings().seeds[i])});
    }
    for (const endpoint& replica : engine_.settings().replicas) all.replicas.push_back({.address = reached(replica)});
    return shard_map{{std::move(all)}};
}

void known_topology::adopt_seeds() {
    engine_.router().adopt(map_of_seeds(), engine_.router().tick());
    first_seed_ = engine_.router().primary(0);
}

void known_topology::replace_updater(std::unique_ptr<topology_updater> next) noexcept {
    former_updater_ = std::exchange(updater_, std::move(next));
    former_updater_->stop();
    map_.reset();
    why_no_map_.reset();
}

void known_topology::begin() noexcept try {
    if (engine_.router().ready()) return changed();
    if (engine_.subscriptions() != nullptr) engine_.subscriptions()->map_changed();
    updater_->want(io::clock::now());
} catch (const std::bad_alloc&) {
    // Commands and subscriptions ask for a topology themselves if they lack one.
}

std::shared_ptr<const shard_map> known_topology::current() {
    if (engine_.inherited()) return std::make_shared<const shard_map>();
    if (!map_)
        map_ = std::make_shared<const shard_map>(engine_.is_undecided() ? map_of_seeds() : engine_.router().snapshot());
    return map_;
}

void known_topology::want_replicas() {
    if (engine_.closed() || std::exchange(replicas_wanted_, true)) return;
    const auto now = io::clock::now();
    // The refresh may find nothing new, but the client has not looked yet which replicas are well.
    if (engine_.router().ready()) updater_->map_changed(now);
    updater_->want(now);
}

void known_topology::refresh_started() {
    ++engine_.counters().refreshes;
    engine_.report().tell(&observer::refresh_started);
}

void known_topology::demand() {
    if (!engine_.closed()) updater_->demand(io::clock::now());
}

bool known_topology::keeps(request& r) {
    const auto need = r.route.substitute->needs();
    if (!need || !updater_->refreshes(need->demanded)) return false;
    const topology::age& age = engine_.router().age();
    if (age.refreshed_since(need->since)) return false;
    if (failure_ && age.failed_since(need->since)) {
        if (need->or_known) return false;
        if (!failure_may_pass_) {
            engine_.fail(r, *failure_, executed::no);
            return true;
        }
    }
    // Threads that wait for their replies have no order among each other.
    engine_.order().wait_for_topology(r, !engine_.is_synchronous() && routing::concerns_later_commands(r.facts()));
    updater_->need(need->since, io::clock::now());
    return true;
}

error known_topology::too_old() const {
    const std::string text = "not sent, since the topology could not be refreshed within the deadline";
    return error{errc::timed_out, failure_ ? text + ": " + failure_->text() : text};
}

void known_topology::refreshed(io::time_point asked, bool listening) noexcept {
    engine_.router().age().refreshed(asked, listening);
    engine_.router().id_expiry().renew(asked);
    failure_.reset();
    engine_.order().topology_news();
}

void known_topology::refresh_failed(io::time_point asked, const error& why, bool may_pass) noexcept {
    engine_.router().age().failed(asked);
    engine_.router().id_expiry().refresh_failed(why, asked, io::clock::now());
    failure_ = why;
    failure_may_pass_ = may_pass;
    engine_.order().topology_news();
}

void known_topology::edited(bool is_new) {
    map_.reset();
    engine_.reads().topology_edited();
    hooks::topology_edited(engine_, is_new);
}

void known_topology::note_departures() {
    for (const routing::node_id from : engine_.router().take_departures()) {
        engine_.order().slots_left(from);
    }
}

void known_topology::report() {
    timer_queue::remove(*this);
    if (engine_.closed()) return;
    engine_.report().topology_changed(current());
    reported_at_ = io::clock::now();
}

// A report lists all nodes. When a zone fails, a third of all shards have a promotion.
void known_topology::report_soon() {
    constexpr std::size_t few_shards = 32;
    constexpr std::chrono::milliseconds between_reports{100};
    if (engine_.router().heads().size() <= few_shards || io::clock::now() >= reported_at_ + between_reports)
        return report();
    if (!scheduled()) engine_.timers().add(*this, reported_at_ + between_reports);
}

void known_topology::follow_change(bool reports_now) {
    edited(true);
    note_departures();
    why_no_map_.reset();
    if (engine_.report().active()) reports_now ? report() : report_soon();
    leave_former_nodes();
    engine_.nodes().close_unneeded();
    engine_.exclusive().close_unneeded();
    hooks::topology_changed(engine_);
    engine_.order().release_all();
    updater_->map_changed(io::clock::now());
    if (engine_.subscriptions() != nullptr) engine_.subscriptions()->map_changed();
}

// A name or a load balancer may have passed to another node, while the connections to the former one are still open.
// Sentinels report an ID that changes with each start of a server, and does so late.
void known_topology::leave_former_nodes() {
    for (const routing::node_id node : engine_.router().take_reassigned()) {
        if (engine_.one_shard()) continue;
        leave_server(engine_, node, error{errc::client_closed, "another node has this address now"},
                     [&](const connection& c) {
                         const std::string& id = c.greeting().node_id();
                         return !id.empty() && id != engine_.router().id_of(node);
                     });
    }
}

void known_topology::missing(const error& why, bool may_pass) {
    why_no_map_ = why;
    if (engine_.subscriptions() != nullptr) engine_.subscriptions()->no_map(why);
    if (!may_pass) engine_.order().fail_all(why);
}

void known_topology::promoted(routing::node_id replica) {
    if (engine_.one_shard()) {  // the sentinels decide, or the REDIRECT of a single server
        updater_->hint(io::clock::now());
        return;
    }
    if (!engine_.router().promoted(replica)) return;
    updater_->patched(io::clock::now(), replica);
    follow_change(false);
}

void known_topology::followed_move() {
    edited();
    note_departures();
}

}  // namespace valkeyxx::clients
