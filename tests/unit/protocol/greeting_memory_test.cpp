// How much is said to a server that hangs up.
#include "protocol/greeting_memory.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::protocol::greeting_memory_test {
namespace {

/// One that hangs up at more words than it knows. Returns after how many connections one comes about.
int connections_until_it_works(greeting_memory& m, greeting knows) {
    int tries = 1;
    for (; m.next() < knows; ++tries) m.hung_up();
    m.worked(m.next());
    return tries;
}

TEST(greeting_memory, says_less_to_who_hangs_up_twice_in_a_row) {
    greeting_memory m;
    m.hung_up();
    EXPECT_EQ(m.next(), greeting::all);
    m.hung_up();
    EXPECT_EQ(m.next(), greeting::needed);
    EXPECT_EQ(connections_until_it_works(m, greeting::older), 3);
}

TEST(greeting_memory, finds_out_once_whether_less_was_needed) {
    for (const greeting knows : {greeting::needed, greeting::older}) {
        greeting_memory m;
        connections_until_it_works(m, knows);
        EXPECT_TRUE(m.checks());
        EXPECT_EQ(connections_until_it_works(m, knows), 3) << "all words twice, then as many as before";
        for (int i = 0; i < 5; ++i) {
            EXPECT_FALSE(m.checks());
            EXPECT_EQ(connections_until_it_works(m, knows), 1);
        }
    }
}

TEST(greeting_memory, one_that_was_only_away_hears_everything_again) {
    greeting_memory m;
    for (int i = 0; i < 3; ++i) m.hung_up();
    m.worked(m.next());
    EXPECT_EQ(m.next(), greeting::all);
    m.worked(greeting::all);
    EXPECT_FALSE(m.checks());
    m.hung_up();
    EXPECT_EQ(m.next(), greeting::all);
}

TEST(greeting_memory, begins_again_with_who_hangs_up_whatever_is_said) {
    greeting_memory m;
    for (int i = 0; i < 6; ++i) m.hung_up();
    EXPECT_EQ(m.next(), greeting::all);
}

}  // namespace
}  // namespace valkeyxx::protocol::greeting_memory_test
