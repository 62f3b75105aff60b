// Faults that change roles or replication, in a cluster and with Sentinel.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <stdexcept>
#include <string>

#include "deployments.hpp"
#include "testing/servers/admin.hpp"

namespace valkeyxx::testing::local_failover_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::HasSubstr;

std::string role_of(const endpoint& node) {
    return admin{node.port}.call({"ROLE"}).items.at(0).text;
}

std::string copy_at(const endpoint& replica) {
    admin node{replica.port};
    node.call({"READONLY"});  // an error without a cluster
    return node({"GET", "k"});
}

template <class Servers>
struct local_failover : ::testing::Test {};
using kinds = ::testing::Types<local_cluster, local_sentinel>;
TYPED_TEST_SUITE(local_failover, kinds, );

TYPED_TEST(local_failover, a_killed_primary_is_replaced_and_returns_as_a_replica) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    c.execute(set("k", "before"));
    const endpoint dead = servers.kill_primary("k");
    EXPECT_THAT(what_is_thrown([&] { role_of(dead); }), HasSubstr("refused"));
    EXPECT_EQ(c.execute(get("k")), "before");
    const endpoint next = servers.primary_of("k");
    EXPECT_NE(next, dead);
    EXPECT_EQ(servers.fail_over("k"), next) << "it only completes the failover";
    servers.delay(next, 1h);  // not for its replicas
    servers.revive(dead);
    EXPECT_EQ(role_of(dead), "slave");
    EXPECT_EQ(copy_at(dead), "before");
}

TYPED_TEST(local_failover, a_primary_that_hangs_is_replaced_and_returns_as_a_replica) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    c.execute(set("k", "before"));
    const endpoint silent = servers.hang_primary("k");
    EXPECT_THAT(what_is_thrown([&] { admin(silent.port, {.timeout = 50ms})({"PING"}); }), HasSubstr("timed out"));
    poll_until("a failover", [&] { return servers.primary_of("k") != silent; });
    servers.revive("k");
    EXPECT_EQ(role_of(silent), "slave");
    EXPECT_EQ(c.execute(get("k")), "before");
}

TYPED_TEST(local_failover, planned_failovers_can_follow_each_other) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    for (int i = 1; i <= 3; ++i) {
        EXPECT_EQ(c.execute(incr("k").exactly_once()), i);
        const endpoint old = servers.primary_of("k");
        EXPECT_EQ(role_of(servers.fail_over("k")), "master");
        EXPECT_EQ(role_of(old), "slave");
    }
}

TYPED_TEST(local_failover, a_stall_keeps_writes_from_replicas_so_that_a_failover_loses_them) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    const endpoint replica = servers.replicas_of("k").back();
    c.execute(set("k", "1"));
    servers.stall_replication("k");
    c.execute(set("k", "2"));
    EXPECT_EQ(c.try_execute(set("{k}b", "v").confirmed_by(1).within(100ms)).error(), errc::timed_out);
    EXPECT_EQ(copy_at(replica), "1");
    servers.resume_replication("k");
    EXPECT_EQ(copy_at(replica), "2");

    servers.stall_replication("k");
    c.execute(set("k", "3"));
    servers.kill_primary("k");
    servers.fail_over("k");
    EXPECT_EQ(c.execute(get("k")), "2");
}

TYPED_TEST(local_failover, a_primary_can_die_between_a_command_and_its_reply) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    const endpoint old = servers.primary_of("k");
    servers.kill_before_reply(incr("k"));
    EXPECT_TRUE(c.try_execute(incr("k")).error().may_have_run());
    EXPECT_THAT(what_is_thrown([&] { role_of(old); }), HasSubstr("refused"));
    servers.heal();
    EXPECT_NE(servers.primary_of("k"), old);
    EXPECT_EQ(c.execute(get("k")), "1");
}

TYPED_TEST(local_failover, reset_brings_back_servers_that_have_all_died) {
    auto& servers = fresh<TypeParam>();
    client_for<TypeParam> c{servers.url(patient)};
    c.execute(set("k", "v"));
    servers.fail_over("k");
    for (const local_node& node : servers.nodes()) servers.kill(node.address);
    EXPECT_THAT(what_is_thrown<std::logic_error>([&] { servers.fail_over("k"); }), HasSubstr("revive()"));
    servers.reset();
    EXPECT_EQ(c.execute(incr("k").exactly_once().confirmed_by(1)), 1);
}

TYPED_TEST(local_failover, without_automatic_failover_the_outage_lasts_also_with_tls_and_a_password) {
    TypeParam own{{.replicas = 1, .tls = true, .password = "a 'b @/?#%&+", .automatic_failover = false}};
    client_for<TypeParam> secure{own.url(patient)};
    secure.execute(set("k", "v"));
    const endpoint dead = own.kill_primary("k");
    EXPECT_FALSE(secure.try_execute(get("k").within(3s)));
    EXPECT_EQ(own.primary_of("k"), dead);
    EXPECT_NE(own.fail_over("k"), dead);
    EXPECT_EQ(secure.execute(get("k")), "v");
}

}  // namespace
}  // namespace valkeyxx::testing::local_failover_test
