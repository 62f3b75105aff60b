// Where the subscriptions are after a single server has become a replica.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::subscriber_test {
namespace {

struct a_subscriber {
    deployment servers{one_server_with_replica};
};

SCENARIO(a_subscriber, takes_its_shard_channels_to_the_new_primary_with_the_others) {
    async_client c{servers.settings()};
    async_subscriber feed = c.subscriber();
    feed.subscribe("news");
    feed.ssubscribe("orders");
    pass(100ms);
    servers.replica().take_over();
    pass(200ms);
    call(c, set("k", "1")).value();
    pass_until("the move", [this] { return servers.replica().count_of("SUBSCRIBE") != 0; });
    pass(round_trip);
    EXPECT_EQ(servers.replica().count_of("SSUBSCRIBE"), 1);
}

}  // namespace
}  // namespace valkeyxx::scenarios::subscriber_test
