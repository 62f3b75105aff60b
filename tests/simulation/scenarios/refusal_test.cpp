// Reads pass the writes that wait for a node only while it is known to refuse them.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::refusal_test {
namespace {

// The first write finds out whether the node still refuses. The second one waits for its reply.
struct an_old_refusal {
    an_old_refusal() {
        refuse_writes(true);
        EXPECT_FALSE(call(c, set("b", "refused")).has_value());
        pass(2s);
    }

    void refuse_writes(bool refuses) {
        servers.primary().node().trouble[static_cast<std::size_t>(simulation::fault::read_only)] = refuses ? 100 : 0;
    }

    deployment servers{three_shards};
    async_cluster c{servers.settings()};
};

SCENARIO(an_old_refusal, that_has_ended_lets_no_read_pass_a_write) {
    refuse_writes(false);
    const auto first = start(c, set("b", "created"));
    const auto second = start(c, set("b", "paid"));
    EXPECT_EQ(call(c, get("b")).value(), "paid");
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
}

SCENARIO(an_old_refusal, that_lasts_delays_a_read_by_one_round_trip) {
    const auto first = start(c, set("b", "created"));
    const auto second = start(c, set("b", "paid"));
    const auto read = start(c, get("b"));
    EXPECT_EQ(ending_of(read.get()), "ok");
    EXPECT_LE(read.took(), 3 * round_trip);
    for (int i = 0; i < 1000; ++i) ASSERT_LE(start(c, get("b")).took(), round_trip);
    EXPECT_EQ(ending_of(first.get()), "timed_out, not run");
    EXPECT_EQ(ending_of(second.get()), "timed_out, not run");
}

}  // namespace
}  // namespace valkeyxx::scenarios::refusal_test
