#include "client/discovery/server_kinds.hpp"

#include "client/discovery/cluster_updater.hpp"
#include "client/discovery/following_updater.hpp"
#include "client/discovery/sentinel_selector.hpp"
#include "client/discovery/sentinel_updater.hpp"
#include "client/discovery/shared_sentinel_client.hpp"
#include "client/discovery/single_server_updater.hpp"
#include "client/discovery/topology_exchange.hpp"
#include "client/engine/engine.hpp"

namespace valkeyxx::clients {
namespace {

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
