#include "routing/nodes/node_status.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::routing {
namespace {

using namespace std::chrono_literals;

constexpr command_traits a_read{.has_keys = true, .only_reads = true};
constexpr command_traits a_write{.has_keys = true, .writes = true};
constexpr command_traits a_script{.has_keys = true};
constexpr command_traits a_ping{};

constexpr command_traits after_refusal(command_traits command) {
    command.was_refused = true;
    return command;
}

struct status_of_node : ::testing::Test {
    void connect(bool awaited = false) {
        node.dialling().answered();
        node.review({.shared = true, .any = true}, awaited);
    }
    void fail_to_connect() {
        outage.note(now);
        node.dialling().failed({.began = now, .now = now, .outage = outage.since(now)}, no_way, dice);
        node.review({}, true);
    }
    bool refuse(refusal_scope scope) { return node.refused(scope, retry_on::not_ready, loading, now); }
    // Tries to connect as soon as that is allowed. Returns the number of attempts.
    int fail_for(node_status::duration time) {
        int attempts = 0;
        for (const auto end = now + time; now < end; now += 1ms) {
            if (node.dialling().too_early(now)) continue;
            fail_to_connect();
            ++attempts;
        }
        return attempts;
    }

    node_status node;
    topology::outage_clock outage;
    base::random dice{7};
    node_status::time_point now{1h};
    const error no_way{errc::cannot_connect, "refused"};
    const error loading{errc::server_error, "LOADING"};
};

TEST_F(status_of_node, is_healthy_and_open_at_first) {
    EXPECT_EQ(node.state(), node_state::healthy);
    EXPECT_TRUE(node.is_open());
    EXPECT_EQ(node.why(), nullptr);
    EXPECT_FALSE(node.review({}, false));
}

TEST_F(status_of_node, reports_each_change_of_its_state_once) {
    EXPECT_TRUE(node.review({.shared = true, .any = true, .silent = true}, false));
    EXPECT_EQ(node.state(), node_state::slow);
    EXPECT_TRUE(node.is_down());
    EXPECT_FALSE(node.review({.shared = true, .any = true, .silent = true}, false));
    EXPECT_TRUE(node.review({.shared = true, .any = true}, false));
    EXPECT_TRUE(node.is_open());
}

TEST_F(status_of_node, unreachable_node_holds_what_would_be_retried) {
    fail_to_connect();
    EXPECT_EQ(node.state(), node_state::unreachable);
    EXPECT_EQ(node.why()->text(), "refused");
    EXPECT_EQ(node.obstacle_for(a_ping), obstacle::unreachable);
    EXPECT_EQ(node.obstacle_for({.retries = retry_on::topology}), obstacle::none);
}

TEST_F(status_of_node, nobody_waits_for_a_node_that_refuses_the_credentials) {
    node.dialling().failed({.began = now, .now = now, .outage = now}, error{errc::authentication_failed, "WRONGPASS"},
                           dice);
    node.review({}, true);
    EXPECT_EQ(node.state(), node_state::refusing);
    EXPECT_EQ(node.obstacle_for(a_read), obstacle::none);
    EXPECT_FALSE(node.is_probed());
    EXPECT_FALSE(node.is_down());
}

TEST_F(status_of_node, open_connections_are_used_although_new_ones_fail) {
    fail_to_connect();
    node.review({.any = true}, false);
    EXPECT_EQ(node.obstacle_for(a_read), obstacle::unreachable);
    EXPECT_EQ(node.obstacle_for({.shared = false}), obstacle::none);
    node.review({.shared = true, .any = true}, false);
    EXPECT_TRUE(node.is_open());
}

TEST_F(status_of_node, refusal_holds_only_commands_that_would_get_it) {
    connect();
    refuse(refusal_scope::keys);
    EXPECT_EQ(node.state(), node_state::refusing);
    EXPECT_TRUE(node.is_down());
    EXPECT_EQ(node.obstacle_for(a_read), obstacle::refusal);
    EXPECT_EQ(node.obstacle_for(a_ping), obstacle::none);
    EXPECT_EQ(node.obstacle_for({.has_keys = true, .retries = retry_on::connection}), obstacle::none);

    EXPECT_TRUE(refuse(refusal_scope::writes)) << "the reads that wait may go on";
    EXPECT_FALSE(refuse(refusal_scope::writes));
    EXPECT_FALSE(node.is_down());
    EXPECT_EQ(node.obstacle_for(a_write), obstacle::refusal);
    EXPECT_EQ(node.obstacle_for(after_refusal(a_read)), obstacle::none);
    EXPECT_EQ(node.obstacle_for(a_script), obstacle::none);
    EXPECT_EQ(node.obstacle_for(after_refusal(a_script)), obstacle::refusal);

    refuse(refusal_scope::some_writes);
    EXPECT_EQ(node.obstacle_for(a_write), obstacle::none) << "DEL frees memory";
    refuse(refusal_scope::slot);
    EXPECT_EQ(node.obstacle_for(a_read), obstacle::none);
    EXPECT_EQ(node.obstacle_for(after_refusal(a_read)), obstacle::refusal);
}

TEST(refusal, scope_follows_from_the_servers_words) {
    const auto scope = [](std::string_view text) {
        const rejection kind = read_redirect(text).kind;
        return scope_of(kind == rejection::none ? read_condition(text) : kind, text);
    };
    EXPECT_EQ(scope("LOADING Valkey is loading the dataset in memory"), refusal_scope::keys);
    EXPECT_EQ(scope("CLUSTERDOWN The cluster is down"), refusal_scope::keys);
    EXPECT_EQ(scope("CLUSTERDOWN The cluster is down and only accepts read commands"), refusal_scope::writes);
    EXPECT_EQ(scope("CLUSTERDOWN Hash slot not served"), refusal_scope::slot);
    EXPECT_EQ(scope("EXECABORT Transaction discarded because of: NOREPLICAS Not enough"), refusal_scope::writes);
    EXPECT_EQ(scope("MISCONF Errors writing to the AOF file"), refusal_scope::writes);
    EXPECT_EQ(scope("OOM command not allowed"), refusal_scope::some_writes);
    EXPECT_EQ(scope("TRYAGAIN Multiple keys request"), refusal_scope::none);
    EXPECT_EQ(scope("MOVED 1 a:1"), refusal_scope::none);
}

TEST_F(status_of_node, one_probe_at_a_time_after_each_pause) {
    refuse(refusal_scope::keys);
    node.pause_probes(20ms, now);
    EXPECT_FALSE(node.may_probe(now + 19ms));
    EXPECT_TRUE(node.may_probe(now, true));
    EXPECT_TRUE(node.may_probe(now + 20ms));
    node.probe_sent(a_read, now + 300ms);
    EXPECT_FALSE(node.may_probe(now + 299ms, true));
    EXPECT_TRUE(node.may_probe(now + 300ms));
}

TEST_F(status_of_node, no_probe_while_a_connection_is_being_made) {
    fail_to_connect();
    node.dialling().begin();
    EXPECT_FALSE(node.may_probe(now + 1h, true));
}

TEST_F(status_of_node, waiting_commands_leave_under_a_limit_that_doubles) {
    fail_to_connect();
    connect(true);
    EXPECT_EQ(node.state(), node_state::healthy);
    EXPECT_EQ(node.obstacle_for(a_read), obstacle::limit);
    EXPECT_EQ(node.limit().value(), in_flight_limit::first_after_return);
    node.answered(1ms, in_flight_limit::first_after_return);
    EXPECT_EQ(node.limit().value(), 2 * in_flight_limit::first_after_return);
    node.advance(now, true, 0);
    EXPECT_FALSE(node.is_open());
    node.advance(now, false, 0);
    EXPECT_TRUE(node.is_open());
}

TEST_F(status_of_node, probe_that_blocks_ends_the_refusal) {
    refuse(refusal_scope::keys);
    node.probe_sent(a_read, now + 300ms);
    node.advance(now + 300ms, true, 1);
    EXPECT_EQ(node.state(), node_state::refusing);
    node.probe_sent({.shared = false}, now + 600ms);
    node.advance(now + 600ms, true, 0);
    EXPECT_EQ(node.state(), node_state::healthy);
}

TEST_F(status_of_node, old_refusal_is_forgotten_if_nobody_waits) {
    refuse(refusal_scope::writes);
    node.advance(now + node_status::refusal_lasts, true, 0);
    EXPECT_EQ(node.state(), node_state::refusing);
    node.advance(now + node_status::refusal_lasts, false, 0);
    EXPECT_TRUE(node.is_open());
}

TEST_F(status_of_node, connects_become_rare_in_a_long_outage) {
    EXPECT_GE(fail_for(3s), 15);
    EXPECT_FALSE(node.dialling().pauses_all(now));
    fail_for(2s);
    const int late = fail_for(100s);
    EXPECT_LE(late, 100);
    EXPECT_GE(late, 90);
}

TEST_F(status_of_node, only_a_node_that_has_just_worked_starts_with_short_pauses) {
    fail_for(10s);
    node = {};
    EXPECT_LE(fail_for(2s), 2) << "the client tries it for the first time, in the middle of an outage";
    node = {};
    node.dialling().worked(now);
    EXPECT_GE(fail_for(2s), 10);
}

}  // namespace
}  // namespace valkeyxx::routing
