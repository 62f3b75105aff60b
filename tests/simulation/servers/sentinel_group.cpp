#include "servers/sentinel_group.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "world.hpp"

namespace valkeyxx::simulation {

sentinel_group::sentinel_group(world& w) : world_{w} {
    if (w.settings.sentinels != 0) build();
}

void sentinel_group::build() {
    const node& primary = world_.nodes.at(world_.nodes.primary_of_shard(0));
    newest_ = {.primary = primary.index(), .at = primary.at, .epoch = 0};
    for (std::size_t i = 0; i < world_.settings.sentinels; ++i) {
        const auto number =
            static_cast<std::uint32_t>(ended_.size() + i) + 100U * static_cast<unsigned>(world_.deployment);
        const place at{.ip = (10U << 24U) + (230U << 16U) + 1 + number, .port = sentinel_port};
        sentinels_.push_back(std::make_unique<sentinel>(world_, static_cast<int>(number), at, newest_));
    }
    publish_names();
}

void sentinel_group::publish_names() {
    if (sentinels_.empty() || world_.deployment != 0) return;
    std::vector<address> addresses;
    addresses.reserve(sentinels_.size());
    for (const auto& each : sentinels_) addresses.push_back(each->at().on_network());
    world_.net.balance(load_balancer.on_network(), addresses);
    world_.net.name("seed.sim", std::move(addresses));
}

void sentinel_group::start() {
    if (sentinels_.empty()) return;
    world_.time.after(world_.settings.gossip, [this] {
        tick();
        start();
    });
}

bool sentinel_group::agreed() const noexcept {
    const bool has_moved = !sentinels_.empty() && world_.nodes.at(newest_.primary).at != newest_.at;
    if (has_moved && !world_.settings.host_names) return false;
    return std::all_of(sentinels_.begin(), sentinels_.end(), [this](const auto& each) {
        return each->known().epoch == newest_.epoch && !each->misses_primary();
    });
}

void sentinel_group::tick() {
    const bool news_spreads = std::any_of(sentinels_.begin(), sentinels_.end(), [this](const auto& each) {
        return each->runs() && each->known().epoch == newest_.epoch;
    });
    std::size_t votes = 0;
    for (const auto& each : sentinels_) {
        if (!each->runs()) continue;
        if (each->known().epoch != newest_.epoch) {
            if (news_spreads && world_.random.percent(world_.settings.gossip_percent)) each->adopt(newest_);
            continue;
        }
        each->look();
        if (each->misses_primary()) ++votes;
    }
    if (2 * votes <= sentinels_.size() || scheduler::now() < next_try_) return;
    // An election may need several rounds.
    if (world_.random.percent(world_.settings.gossip_percent) && fail_over()) {
        next_try_ = scheduler::now() + world_.settings.node_timeout;
    }
}

bool sentinel_group::fail_over(outcome planned) {
    const auto leader = std::find_if(sentinels_.begin(), sentinels_.end(), [this](const auto& each) {
        return each->runs() && each->known().epoch == newest_.epoch;
    });
    if (has_leader_ || leader == sentinels_.end() || best_replica() == nullptr) return false;
    has_leader_ = true;
    (*leader)->announce_election();
    constexpr duration longest_tick = std::chrono::milliseconds{100};
    const duration least = planned == outcome::late_promotion ? 30 * longest_tick : longest_tick;
    world_.time.after(world_.random.between(least, 2 * least),
                      [this, by = leader->get(), planned] { end_failover(*by, planned); });
    return true;
}

node* sentinel_group::best_replica() const {
    node* best = nullptr;
    for (std::size_t i = 0; i < world_.nodes.size(); ++i) {
        node& n = world_.nodes.at(static_cast<int>(i));
        if (n.primary != newest_.primary || !n.runs() || n.group != 0 || n.loading()) continue;
        if (best == nullptr || n.position > best->position) best = &n;
    }
    return best;
}

void sentinel_group::end_failover(sentinel& leader, outcome planned) {
    has_leader_ = false;
    if (!leader.runs() || planned == outcome::silence) return leader.end_failover_unannounced();
    node* const best = planned != outcome::abort ? best_replica() : nullptr;
    if (best == nullptr || !world_.nodes.promote(*best, false)) return leader.announce_abort();
    best->drop_clients();  // with REPLICAOF, a sentinel sends CLIENT KILL
    newest_ = {.primary = best->index(), .at = best->at, .epoch = newest_.epoch + 1};
    leader.announce_promotion(*best);
    leader.adopt(newest_);
}

void sentinel_group::begin_anew() {
    for (auto& each : std::exchange(sentinels_, {})) {
        each->become(process::down);
        ended_.push_back(std::move(each));
    }
    build();
}

}  // namespace valkeyxx::simulation
