// A server without a cluster or sentinels, and the replica that can take over from it.
#pragma once

#include <string>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios {

// The name in the URL leads to the first server, until lead_url_to() changes that.
struct single_server {
    deployment servers{one_server_with_replica};
    server& former = servers.primary();
    server& successor = servers.replica();

    [[nodiscard]] config settings(const std::string& options = {}) {
        lead_url_to(former);
        config c = servers.settings(options);
        c.seeds.front().host = "store.sim";
        return c;
    }
    void lead_url_to(const server& one) { servers.world().net.name("store.sim", {one.node().at.on_network()}); }
    // The servers know each other by addresses that the client cannot reach.
    void hide_addresses() { servers.world().settings.remapped = true; }
    // As with Redis, which has no REDIRECT.
    void forbid_redirects() { servers.world().settings.forbidden = {"CLIENT|CAPA"}; }
    void fail_over() {
        successor.take_over();
        pass(500ms);
    }
};

}  // namespace valkeyxx::scenarios
