// Faults of the client that are not mended yet. Each scenario states the right behaviour.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::known_faults_test {
namespace {

struct known_faults {};

// The client suspects the primary, learns that it is replaced, and closes the connection before MOVED arrives.
SCENARIO(known_faults, write_that_a_planned_failover_pauses_runs_at_the_new_primary) {
    deployment servers{three_shards};
    async_cluster c{servers.settings()};
    call(c, incr("b")).value();
    servers.replica().begin_failover(1500ms, 200ms);
    const auto paused = call(c, incr("b"));
    KNOWN_FAULT("connection_lost, may have run", EXPECT_EQ(ending_of(paused), "ok"));
    pass(1s);
    EXPECT_EQ(servers.replica().value_of("b"), paused ? "2" : "1");
}

// The first read has to wait for its connection. Its reply is cached although the write has begun meanwhile.
SCENARIO(known_faults, cached_read_sees_a_confirmed_write_that_began_before_it) {
    deployment servers{one_server_with_replica};
    servers.primary().run({"SET", "k", "old"});
    async_client c{servers.settings("cache=yes&confirmed_by=1")};
    const auto read = get("k").cached(30s);
    const pending_text second;
    c.execute(read, [&](const result<std::optional<std::string>>& /*first*/) { c.execute(read, second.callback()); });
    EXPECT_EQ(ending_of(call(c, set("k", "new"))), "ok");
    const auto found = second.get().value();
    KNOWN_FAULT("old", EXPECT_EQ(found, "new"));
}

}  // namespace
}  // namespace valkeyxx::scenarios::known_faults_test
