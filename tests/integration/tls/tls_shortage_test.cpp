// A server at `maxclients` cannot tell that to a client with TLS.
#include <gtest/gtest.h>

#include "integration/fixtures/clients/idle_connections.hpp"
#include "integration/fixtures/tls/tls_world.hpp"

namespace valkeyxx::testing::tls_shortage_test {
namespace {

TEST(tls_shortage, at_a_full_server_is_relieved_by_idle_connections) {
    tls_server full{those().ca, those().here};
    full.server.wait();
    expect_idle_connections_to_yield(full.server, tls_config_to(full.port));
}

}  // namespace
}  // namespace valkeyxx::testing::tls_shortage_test
