#include "client/discovery/server_kinds.hpp"

#include <algorithm>
#include <optional>

#include "client/discovery/cluster_updater.hpp"
#include "client/discovery/following_updater.hpp"
#include "client/discovery/pass_on.hpp"
#include "client/discovery/replica_watch.hpp"
#include "client/discovery/role_probe.hpp"
#include "client/discovery/sentinel_selector.hpp"
#include "client/discovery/sentinel_updater.hpp"
#include "client/discovery/shared_sentinel_client.hpp"
#include "client/discovery/topology_exchange.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

// For a single server: there is no topology to keep current. The client may read from config::replicas, and after a
// REDIRECT from the former primary.
class single_server_updater final : public topology_updater, private role_probe::owner {
  public:
    explicit single_server_updater(engine& e) : engine_{e}, replicas_{e} {}

    void want(io::time_point /*now*/, routing::node_id /*informed*/) override {}
    void map_changed(io::time_point now) override { replicas_.map_changed(now); }
    [[nodiscard]] io::time_point reads_from(routing::node_id primary, io::time_point now) override {
        return replicas_.reads_from(primary, now);
    }
    /// A REDIRECT has named this server. The one before may be the primary again, or name another.
    void unreachable(routing::node_id node) override {
        const routing::router& router = engine_.router();
        if (router.only_reader() != routing::no_node || node != router.primary(0)) return;
        // A replica that is taken for the primary may answer reads with old data. Only the seed is tried again.
        const routing::node_id seed = 0;  // the first node of the first topology
        const routing::node_id last = question_ && unreachable_ == node ? question_->node() : node;
        const routing::node_id next = engine_.settings().replicas.empty() ? next_after(engine_, last) : seed;
        if (next == routing::no_node || next == node || (question_ && question_->under_way())) return;
        unreachable_ = node;
        question_.emplace(engine_, static_cast<role_probe::owner&>(*this), next, false);
        question_->ask(io::clock::now(),
                       std::min<io::clock::duration>(engine_.settings().connect_timeout, longest_question));
    }
    [[nodiscard]] bool busy() const noexcept override { return false; }
    void stop() noexcept override { replicas_.stop(); }

  private:
    // If the other server is silent too, or still follows this one, going there would only end the calls and
    // subscriptions that wait for this one.
    void role_told(role_probe& by, const std::optional<topology::role_facts>& role) override {
        routing::router& router = engine_.router();
        if (role && !role->primary && router.named(role->follows, by.node()) == unreachable_) return;
        if (router.primary(0) == unreachable_ && router.promoted(by.node())) engine_.topology().changed();
    }
    void role_not_told(role_probe& /*by*/) override {}

    engine& engine_;
    replica_watch replicas_;
    std::optional<role_probe> question_;
    routing::node_id unreachable_ = routing::no_node;
};

template <class Updater>
std::unique_ptr<topology_updater> make(engine& e) {
    return std::make_unique<Updater>(e);
}

}  // namespace

using detail::layout;
constinit const detail::server_kind one_server{layout::one_server, make<single_server_updater>};
constinit const detail::server_kind watched_service{layout::service, make<sentinel_updater>};
constinit const detail::server_kind sentinels_themselves{layout::sentinels, make<sentinel_selector>};
constinit const detail::server_kind shared_link{layout::link, make<shared_sentinel_updater>};
constinit const detail::server_kind whole_cluster{layout::cluster, make<cluster_updater>, make<following_updater>,
                                                  topology_exchange::connect};

detail::server_kind kind_for(const config& settings) noexcept {
    if (settings.cluster) return whole_cluster;
    return settings.service.empty() ? one_server : watched_service;
}

}  // namespace valkeyxx::clients
