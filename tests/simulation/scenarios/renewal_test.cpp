// After READONLY, the client replaces its connection to a single server, since the address may lead to another one.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::renewal_test {
namespace {

struct renewal {};

SCENARIO_FOR(renewal, fails_no_command_for_a_named_node, const std::string& options, "", "protocol=2", "cache=yes") {
    deployment servers{one_server};
    async_client c{servers.settings(options)};
    call(c, set("k", "1")).value();
    servers.primary().set_round_trip(20ms);
    servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::read_only)] = 100;
    const auto refused = start(c, set("k", "2").retry(retry_on::nothing));
    pass(10ms);
    const auto in_flight = start(c, get("other"));  // the connection stays open for its reply
    EXPECT_EQ(refused.get().error().server_code(), "READONLY");

    const auto named = start(c, get("k"), on(servers.primary().address()));
    EXPECT_EQ(ending_of(in_flight.get()), "ok");
    EXPECT_EQ(ending_of(named.get()), "ok");
    EXPECT_EQ(servers.primary().connections.accepted(), 2);
    EXPECT_EQ(c.statistics().disconnects, 1U);
}

}  // namespace
}  // namespace valkeyxx::scenarios::renewal_test
