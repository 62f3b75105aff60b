// Where the program connects to a node that it only knows from the report of another one.
#include "cli/topology/reported_address.hpp"

#include <gtest/gtest.h>

#include <cstdint>

#include "routing/own_machine.hpp"

namespace valkeyxx::testing::reported_address_test {

namespace {

TEST(reported_address, leads_to_the_machine_that_the_library_would_choose) {
    for (const char* by : {"10.0.0.5", "node.example", "fd00::5", "127.0.0.1", "::1", "localhost"}) {
        for (const char* told : {"127.0.0.1",
                                 "127.255.255.254",
                                 "127.1",
                                 "2130706433",
                                 "0x7f000001",
                                 "0177.0.0.1",
                                 "::1",
                                 "::1%lo",
                                 "::ffff:127.0.0.1",
                                 "localhost",
                                 "LocalHost.",
                                 "db.localhost",
                                 "0.0.0.0",
                                 "0",
                                 "::",
                                 "::ffff:0.0.0.0",
                                 "10.0.0.6",
                                 "128.0.0.1",
                                 "1",
                                 "::2",
                                 "fd00::6",
                                 "notlocalhost",
                                 "localhost.example",
                                 "other.example"}) {
            const bool is_there = routing::means_itself(told, by);
            EXPECT_EQ(cli::reached_at({.host = told, .port = 7000}, by, false).host, is_there ? by : told)
                << told << " by " << by;
        }
    }
    EXPECT_EQ(cli::reached_at({}, "10.0.0.5", false).host, "") << "the cluster does not know it";
}

TEST(reported_address, has_the_port_for_tls_if_the_program_uses_it) {
    const auto port = [](std::uint16_t plain, std::uint16_t encrypted, bool tls) {
        return cli::reached_at({.host = "node.example", .port = plain, .tls_port = encrypted}, "node.example", tls)
            .port;
    };
    EXPECT_EQ(port(7000, 7100, true), 7100);
    EXPECT_EQ(port(7000, 7100, false), 7000);
    EXPECT_EQ(port(7000, 0, true), 7000);
    EXPECT_EQ(port(0, 7100, false), 7100);
}

}  // namespace

}  // namespace valkeyxx::testing::reported_address_test
