// Trouble with some calls concerns only the calls that have to follow them.
#include <string>
#include <vector>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::sequence_test {
namespace {

struct sequences {};

SCENARIO(sequences, let_a_read_be_repeated_although_writes_of_its_pipeline_for_other_slots_time_out) {
    deployment servers{one_server};
    client c{servers.settings()};
    c.connect();
    pipeline all;
    all.add(get("a"));
    all.add(incr("b").within(100ms));
    all.add(incr("c").within(100ms));
    servers.primary().connections.drop_packets();
    EXPECT_FALSE(c.execute(all).failed(0));
}

SCENARIO(sequences, repeat_a_backlog_for_one_key_in_few_round_trips_after_two_closed_connections) {
    deployment servers{one_server};
    async_client c{servers.settings()};
    call(c, set("k", "first")).value();
    servers.primary().pause_writes(1s);
    std::vector<pending<result<bool>>> open;
    open.reserve(1000);
    for (int i = 0; i < 1000; ++i) open.push_back(start(c, set("k", std::to_string(i)).repeatable()));
    for (int i = 0; i < 2; ++i) {
        pass(200ms);
        servers.primary().connections.close();
    }
    for (const auto& each : open) ASSERT_EQ(ending_of(each.get()), "ok");
    EXPECT_LT(open.back().took(), 1s + 200 * round_trip);
    EXPECT_EQ(servers.primary().value_of("k"), "999");
}

// The second call has only the digest of the script, which the server has not loaded.
SCENARIO(sequences, hold_writes_behind_script_calls_that_follow_a_refused_first_one) {
    deployment servers{three_shards};
    async_cluster c{servers.settings("repeat=exactly_once")};
    call(c, get("b")).value();
    servers.primary().set_round_trip(20ms);
    servers.primary().node().refuses = true;
    const auto refused = start(c, incr("{b}first"));
    pass(15ms);
    servers.primary().node().refuses = false;
    const auto without_script = start(c, incr("{b}second"));
    pass(10ms);
    const auto later = start(c, set("{b}second", "10"));
    EXPECT_EQ(ending_of(refused.get()), "ok");
    EXPECT_EQ(ending_of(without_script.get()), "ok");
    EXPECT_EQ(ending_of(later.get()), "ok");
    EXPECT_EQ(servers.primary().value_of("{b}second"), "10");
}

}  // namespace
}  // namespace valkeyxx::scenarios::sequence_test
