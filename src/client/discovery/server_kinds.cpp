#include "client/discovery/server_kinds.hpp"

#include "client/discovery/cluster_updater.hpp"
#include "client/discovery/layout_probe.hpp"
#include "client/discovery/sentinel_selector.hpp"
#include "client/discovery/sentinel_updater.hpp"
#include "client/discovery/shared_sentinel_client.hpp"
#include "client/discovery/single_server_updater.hpp"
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
constinit const detail::server_kind whole_cluster{layout::cluster, make<cluster_updater>};

detail::server_kind kind_for(const config& settings) noexcept {
    if (settings.cluster) return whole_cluster;
    if (!settings.service.empty()) return watched_service;
    if (!settings.may_be_cluster || settings.never_cluster || settings.seeds.empty()) return one_server;
    // Some settings fit only one of the two.
    if (!settings.replicas.empty() || settings.seeds.front().is_unix_socket()) return one_server;
    if (settings.seeds.size() > 1 || settings.reads != read_from::primary) return whole_cluster;
    return {layout::undecided, make<layout_probe>};
}

}  // namespace valkeyxx::clients
