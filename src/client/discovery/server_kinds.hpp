// The topology_updater for each kind of server.
//
// Each public class names the kind that it needs. So a program that only uses clusters does not link the code for
// sentinels.
#pragma once

#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/layout.hpp>

namespace valkeyxx::clients {

extern const detail::server_kind one_server;
extern const detail::server_kind watched_service;
extern const detail::server_kind sentinels_themselves;
extern const detail::server_kind shared_link;
extern const detail::server_kind whole_cluster;

/// For `client` and `async_client`, whose settings say which servers they have.
detail::server_kind kind_for(const config& settings) noexcept;

}  // namespace valkeyxx::clients
