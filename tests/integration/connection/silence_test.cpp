// A silent connection is replaced when the server shows that it is dead.
#include <gtest/gtest.h>

#include <chrono>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "testing/proxy/fault_proxy.hpp"

namespace valkeyxx::testing::silence_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

TEST(silence, of_a_dead_exclusive_connection_is_found_before_the_deadline) {
    fault_proxy proxy{server().port()};
    config settings = with_usual_timers(config_to(proxy.port()));
    settings.command_timeout = 1min;
    client c{settings};
    c.execute(set("k", "v").apart());
    proxy.forget_open(true, true);
    EXPECT_EQ(c.execute(get("k").apart()), "v");
}

}  // namespace
}  // namespace valkeyxx::testing::silence_test
