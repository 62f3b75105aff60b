// Limits that the manual states. Each scenario shows what the user gets, and what helps.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::limits_test {
namespace {

struct limits {};

SCENARIO(limits, lost_script_fails_a_call_that_a_plain_write_for_its_key_has_followed) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, incr("hits").exactly_once()).value();
    servers.primary().node().scripts.clear();
    const auto counted = start(c, incr("hits").exactly_once());
    call(c, set("hits", "0")).value();
    EXPECT_EQ(ending_of(counted.get()), "server_error, not run");
    EXPECT_EQ(call(c, incr("hits").exactly_once()).value(), 1);
}

SCENARIO(limits, write_is_not_confirmed_just_after_a_failback) {
    deployment servers{one_server_with_replica};
    client c{servers.settings("confirmed_by=1")};
    servers.primary().set_round_trip(20ms);
    c.execute(incr("n"));
    for (server* const next : {&servers.replica(), &servers.primary()}) {
        next->take_over();
        pass(300ms);
    }
    EXPECT_EQ(ending_of(c.try_execute(incr("n"))), "connection_lost, has run");
    EXPECT_EQ(c.execute(incr("n")), 3);
}

SCENARIO(limits, writes_with_and_without_records_for_one_key_take_a_round_trip_each) {
    deployment servers{one_server_with_replica};
    async_client c{servers.settings("repeat=exactly_once&confirmed_by=1")};
    call(c, incr("n")).value();
    servers.primary().set_round_trip(50ms);
    for (int i = 0; i < 20; ++i) {
        static_cast<void>(start(c, incr("n")));
        static_cast<void>(start(c, set("n", "0").repeatable()));
    }
    EXPECT_EQ(ending_of(call(c, incr("n").within(500ms))), "timed_out, not run");
    EXPECT_EQ(call(c, incr("n")).value(), 1);
}

// All sentinels name another primary, with an epoch before that of the last failover.
SCENARIO(limits, client_follows_sentinels_that_were_set_up_again_after_five_seconds) {
    deployment servers{three_sentinels};
    for (scripted_sentinel& each : servers.sentinels()) each.name(servers.primary());
    async_client c{servers.settings()};
    call(c, set("k", "1")).value();
    servers.primary().crash();
    servers.replica().take_over();
    const simulation::node& next = servers.replica().node();
    for (const auto& each : servers.world().sentinels.all())
        each->believe({.primary = next.index(), .at = next.at, .epoch = 0});
    EXPECT_EQ(call(c, set("k", "2").repeatable().within(3s)).error(), errc::timed_out);
    EXPECT_EQ(ending_of(call(c, set("k", "2").within(4s))), "ok");
}

}  // namespace
}  // namespace valkeyxx::scenarios::limits_test
