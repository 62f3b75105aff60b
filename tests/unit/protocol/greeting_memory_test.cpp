// How much of the handshake is sent to a server that closes connections.
#include "protocol/greeting_memory.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::protocol::greeting_memory_test {
namespace {

/// For a proxy that answers PING, and closes the connection at a fuller handshake than `knows`. Returns how many
/// connections it takes.
int connections_until_it_works(greeting_memory& m, greeting knows) {
    int tries = 1;
    for (; m.next().words < knows; ++tries) EXPECT_TRUE(m.hung_up(m.next(), m.next().pings_first));
    m.worked(m.next().words);
    return tries;
}

TEST(greeting_memory, sends_less_after_two_ends_that_followed_a_reply) {
    greeting_memory m;
    m.hung_up(m.next(), true);
    EXPECT_EQ(m.next().words, greeting::all);
    m.hung_up(m.next(), true);
    EXPECT_EQ(m.next().words, greeting::needed);
    EXPECT_EQ(connections_until_it_works(m, greeting::older), 4);
    EXPECT_TRUE(m.is_strict());
}

TEST(greeting_memory, finds_out_once_whether_less_was_needed) {
    for (const greeting knows : {greeting::needed, greeting::older, greeting::bare}) {
        greeting_memory m;
        connections_until_it_works(m, knows);
        EXPECT_TRUE(m.checks());
        EXPECT_EQ(connections_until_it_works(m, knows), 4) << "everything, twice after PING, then as before";
        for (int i = 0; i < 5; ++i) {
            EXPECT_FALSE(m.checks());
            EXPECT_EQ(connections_until_it_works(m, knows), 1);
        }
    }
}

TEST(greeting_memory, learns_nothing_from_an_outage) {
    greeting_memory m;
    EXPECT_TRUE(m.hung_up(m.next(), false));
    for (int i = 0; i < 100; ++i) {
        EXPECT_TRUE(m.next().pings_first);
        EXPECT_FALSE(m.hung_up(m.next(), false));
        if (i % 3 == 0) m.hung_up(m.next(), true);  // a server ends in the middle of a handshake
        EXPECT_EQ(m.next().words, greeting::all);
    }
    m.worked(greeting::all);
    EXPECT_FALSE(m.next().pings_first);
}

TEST(greeting_memory, forgets_nothing_in_an_outage) {
    greeting_memory m;
    connections_until_it_works(m, greeting::older);
    connections_until_it_works(m, greeting::older);
    for (int i = 0; i < 100; ++i) m.hung_up(m.next(), false);
    EXPECT_EQ(connections_until_it_works(m, greeting::older), 1);
}

TEST(greeting_memory, takes_one_step_for_many_connections_that_end_together) {
    greeting_memory m;
    const auto first = m.next();
    for (int i = 0; i < 16; ++i) EXPECT_TRUE(m.hung_up(first, true));
    const auto second = m.next();
    EXPECT_EQ(second.words, greeting::all);
    for (int i = 0; i < 16; ++i) EXPECT_TRUE(m.hung_up(second, true));
    EXPECT_EQ(m.next().words, greeting::needed);
}

TEST(greeting_memory, leaves_out_info_before_anything_else) {
    greeting_memory m;
    EXPECT_TRUE(m.next().with_info);
    EXPECT_TRUE(m.hung_up(m.next(), true));
    EXPECT_FALSE(m.next().with_info);
    EXPECT_EQ(m.next().words, greeting::all);
    m.worked(greeting::all);
    EXPECT_FALSE(m.checks());
    EXPECT_TRUE(m.next().with_info);
}

TEST(greeting_memory, gives_up_if_every_handshake_ends_the_connection) {
    greeting_memory m;
    for (int i = 0; i < 7; ++i) EXPECT_TRUE(m.hung_up(m.next(), true));
    EXPECT_FALSE(m.hung_up(m.next(), true));
    EXPECT_EQ(m.next().words, greeting::all);
}

}  // namespace
}  // namespace valkeyxx::protocol::greeting_memory_test
