// A node that names a loopback or unspecified address does not send its clients to their own machines.
#include "routing/own_machine.hpp"

#include <gtest/gtest.h>

#include "routing/retry/attempt.hpp"
#include "routing/retry/redirect.hpp"
#include "routing/router.hpp"

namespace valkeyxx::routing::own_machine_test {
namespace {

TEST(own_machine, is_known_in_every_spelling_that_systems_take) {
    for (const char* host :
         {"127.0.0.1", "127.255.255.254", "127.1", "127.0.1", "2130706433", "0x7f000001", "0x7f.0.0.1", "0177.0.0.1",
          "::1", "0:0:0:0:0:0:0:1", "0::0001", "::1%lo", "::ffff:127.0.0.1", "::ffff:7f00:1", "::FFFF:127.9.9.9",
          "localhost", "LocalHost", "localhost.", "db.localhost"}) {
        EXPECT_EQ(machine_of(host), machine::loopback) << host;
    }
    for (const char* host : {"", "0.0.0.0", "0", "0.0", "0x0", "00.00.00.00", "::", "::0", "0:0:0:0:0:0:0:0",
                             "0::", "::%eth0", "::ffff:0.0.0.0", "::0.0.0.0"}) {
        EXPECT_EQ(machine_of(host), machine::unspecified) << host;
    }
}

TEST(own_machine, is_no_other_address_and_no_name) {
    for (const char* host : {"10.0.0.1",
                             "126.255.255.255",
                             "128.0.0.1",
                             "1",
                             "0.0.0.1",
                             "127.0.0.1.",
                             "127.0.0.1.5",
                             "127.0.0.256",
                             "127.0.0.1x",
                             "127.16777216",
                             "127..1",
                             "4294967296",
                             "::2",
                             "1::",
                             "1::1",
                             "::1:0",
                             "fe80::1%lo",
                             "::ffff:10.0.0.1",
                             "0:0:0:0:0:0:1",
                             "0:0:0:0:0:0:0:0:1",
                             "::1::",
                             ":::1",
                             "::fffff",
                             "::ffff:127.0.0.1:1",
                             "1:2:3:4:5:6:7:127.0.0.1",
                             "notlocalhost",
                             "localhost.example",
                             "127.0.0.1.example",
                             "?",
                             ".",
                             ":",
                             "%"}) {
        EXPECT_EQ(machine_of(host), machine::any) << host;
    }
}

TEST(own_machine, of_the_node_is_meant_if_it_was_reached_elsewhere) {
    for (const char* by : {"10.0.0.5", "node.example", "fd00::5"}) {
        for (const char* told : {"127.0.0.1", "::1", "localhost", "0.0.0.0", "::", ""}) {
            EXPECT_TRUE(means_itself(told, by)) << told << " by " << by;
        }
        EXPECT_FALSE(means_itself("10.0.0.6", by));
        EXPECT_FALSE(means_itself("other.example", by));
    }
    for (const char* by : {"127.0.0.1", "::1", "localhost"}) {
        for (const char* told : {"127.0.0.1", "127.0.0.2", "::1", "localhost"}) {
            EXPECT_FALSE(means_itself(told, by)) << told << " by " << by;
        }
        EXPECT_TRUE(means_itself("0.0.0.0", by));
    }
    EXPECT_FALSE(means_itself("127.0.0.1", "/run/valkey.sock"));
}

const endpoint far{"10.0.0.5", 7000};

shard_map served_by(const endpoint& primary, const endpoint& replica) {
    return shard_map{{{.primary = {.id = "p", .address = primary},
                       .replicas = {{.id = "r", .address = replica}},
                       .slots = {{0, slot_count - 1}}}}};
}

TEST(own_machine, is_not_where_a_redirect_leads) {
    for (const char* text : {"MOVED 5 127.0.0.1:7001", "MOVED 5 0.0.0.0:7001", "MOVED 5 :7001", "ASK 5 ::1:7001",
                             "ASK 5 localhost:7001"}) {
        router routes{1};
        routes.adopt(served_by(far, {"10.0.0.6", 7000}), routes.tick());
        attempt a;
        a.reset({.route = key_route::slot, .slot = 5});
        const retry_policy policy{};
        ASSERT_EQ(routes.at(a.start(routes, policy).node), far);
        const step s = a.on_error(read_redirect(text), routes, policy);
        ASSERT_EQ(s.act, action::send) << text;
        EXPECT_EQ(routes.at(s.node), (endpoint{"10.0.0.5", 7001})) << text;
    }
}

TEST(own_machine, is_not_where_a_topology_leads) {
    router routes{1};
    const auto by = routes.intern(far);
    routes.adopt(served_by({"127.0.0.1", 7000}, {"0.0.0.0", 7001}), routes.tick(), by);
    EXPECT_EQ(routes.primary(0), by);
    ASSERT_EQ(routes.replicas().size(), 1U);
    EXPECT_EQ(routes.at(routes.replicas()[0]), (endpoint{"10.0.0.5", 7001}));
}

TEST(own_machine, is_where_the_user_says_that_an_address_leads) {
    const endpoint told{"127.0.0.1", 7001};
    const endpoint tunnel{"gate.example", 9001};
    router routes{1, [&](const endpoint& e) { return e == told ? tunnel : e; }};
    const auto by = routes.intern(far);
    EXPECT_EQ(routes.at(routes.named(told, by)), tunnel);
    EXPECT_EQ(routes.at(routes.named({"127.0.0.1", 7002}, by)), (endpoint{"10.0.0.5", 7002}));
}

}  // namespace
}  // namespace valkeyxx::routing::own_machine_test
