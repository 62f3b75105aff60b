// A failover that one sentinel has announced, and of which the others do not know yet, or that none has announced.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::sentinel_announcement_test {
namespace {

struct announced_failover {
    announced_failover() {
        call(c, set("before", "v")).value();
        pass(10ms);
    }

    deployment servers{three_sentinels};
    server& old = servers.primary();
    server& next = servers.replica();
    scripted_sentinel& leader = servers.sentinel(2);
    async_client c{servers.settings()};
};

SCENARIO(announced_failover, stops_writes_to_the_old_primary_although_most_sentinels_still_name_it) {
    const int questions = servers.sentinel(0).questions();
    servers.promote_unnoticed(next);
    leader.announce_promotion(next);
    leader.name(next);
    leader.stop();
    pass(round_trip);
    const auto first = start(c, incr("k"));
    pass(30ms);
    EXPECT_GT(servers.sentinel(0).questions(), questions);
    leader.resume();
    EXPECT_EQ(first.get().value(), 1);
    for (int i = 0; i < 9; ++i) call(c, incr("k")).value();
    EXPECT_EQ(old.count_of("INCR"), 0);
    EXPECT_EQ(next.count_of("INCR"), 10);
}

SCENARIO(announced_failover, that_there_was_not_costs_no_more_than_the_answer_of_its_sentinel) {
    servers.sentinel(1).stop();
    for (int i = 0; i < 5; ++i) {
        const int questions = leader.questions();
        leader.announce_promotion(next);
        pass_until("the client to ask about it", [&] { return leader.questions() > questions; });
        EXPECT_LE(start(c, incr("k")).took(), 3 * round_trip);
    }
    EXPECT_EQ(old.value_of("k"), "5");
    EXPECT_EQ(next.count_of("INCR"), 0);
}

struct failover_without_announcement {};

SCENARIO(failover_without_announcement, is_found_by_a_refresh_that_is_demanded_during_another_one) {
    deployment servers{{.replicas = 1, .sentinels = 1}};
    scripted_sentinel& only = servers.sentinel(0);
    async_client c{servers.settings("sentinel_events=no&refresh_every=3600s")};
    call(c, set("k", "old")).value();
    pass(1s);
    const int questions = only.questions();
    c.refresh_topology();
    pass(0.75 * round_trip);
    ASSERT_EQ(only.questions(), questions + 1);
    only.connections.hold_packets();  // with its answer
    servers.promote_unnoticed(servers.replica());
    servers.replica().run({"SET", "k", "promoted"});
    only.name(servers.replica());
    c.refresh_topology();
    pass(300ms);
    only.connections.release_packets();
    pass(config{}.refresh_interval);
    EXPECT_EQ(call(c, get("k")).value(), "promoted");
}

}  // namespace
}  // namespace valkeyxx::scenarios::sentinel_announcement_test
