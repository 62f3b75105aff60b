// When the count of WAIT says nothing about the writes of a client.
#include "routing/replication/wait_ledger.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "routing/node_id.hpp"

namespace valkeyxx::routing::wait_ledger_test {
namespace {

using doubt = wait_ledger::doubt;

struct ledger_of_writes : ::testing::Test {
    ledger_of_writes() { ledger.reserve(2); }

    doubt wait(node_id node, bool own_exclusive = true) {
        const doubt found = ledger.doubt_at(node, ledger.begin_wait(), own_exclusive);
        ledger.reported(node);
        return found;
    }

    wait_ledger ledger;
};

TEST_F(ledger_of_writes, doubts_a_write_apart_of_any_caller) {
    ledger.may_write(0);
    ledger.wrote_apart(0, 7);
    EXPECT_TRUE(ledger.has_writes_apart());
    EXPECT_EQ(wait(1, false), doubt::none);
    EXPECT_EQ(wait(0, false), doubt::apart);
    EXPECT_EQ(wait(0, false), doubt::apart);
    ledger.wrote(1, true);
    EXPECT_FALSE(ledger.has_writes_apart());
    EXPECT_EQ(wait(0, false), doubt::none);
}

TEST_F(ledger_of_writes, counts_for_a_write_apart_only_after_one_that_has_started_later) {
    ledger.wrote_apart(0, 7);
    ledger.wrote(0, true);
    ledger.wrote_as(0, 7);  // its reply came later, but it may have run first
    EXPECT_EQ(ledger.doubt_at(0, ledger.begin_wait(), false), doubt::apart);
    ledger.wrote(0, true);
    ledger.wrote_as(0, 8);
    EXPECT_FALSE(ledger.has_writes_apart());
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, cannot_ask_apart_from_the_end_of_a_connection_to_a_later_write) {
    ledger.wrote_apart(0, 7);
    EXPECT_TRUE(ledger.can_ask_apart(0));
    ledger.apart_connection_ended(0);
    ledger.wrote_apart(0, 8);
    EXPECT_FALSE(ledger.can_ask_apart(0));
    ledger.wrote_as(0, 9);
    ledger.apart_connection_ended(0);
    EXPECT_TRUE(ledger.can_ask_apart(0));
}

TEST_F(ledger_of_writes, has_no_doubt_while_writes_and_wait_share_a_connection) {
    ledger.connection_ended(0);  // it has only read
    ledger.wrote(0, true);
    ledger.wrote(1, true);
    ledger.connection_ended(1);
    EXPECT_EQ(wait(0), doubt::none);
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, doubts_after_a_reconnect_until_it_was_reported_and_there_is_a_new_write) {
    ledger.wrote(0, true);
    ledger.connection_ended(0);
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::reconnected);
    EXPECT_EQ(wait(0), doubt::reconnected);
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, does_not_let_a_new_connection_improve_on_an_earlier_count) {
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::none);
    ledger.connection_ended(0);
    EXPECT_EQ(wait(0), doubt::reconnected);
}

TEST_F(ledger_of_writes, has_no_doubt_if_the_connection_ends_between_a_wait_and_the_next_write) {
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::none);
    ledger.connection_ended(0);
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, doubts_after_an_exclusive_write_unless_a_shared_one_follows_at_that_node) {
    ledger.wrote(0, false);
    ledger.wrote(1, true);
    EXPECT_EQ(wait(0), doubt::other_connection);
    ledger.wrote(0, false);
    ledger.wrote(0, true);
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, lets_wait_count_for_a_shared_write_although_another_caller_has_written_since) {
    ledger.wrote(0, true);
    ledger.wrote(0, false);
    EXPECT_EQ(wait(0, false), doubt::none);
    ledger.wrote(0, false);
    EXPECT_EQ(wait(0, false), doubt::other_connection) << "there is nothing else that it could be about";
}

TEST_F(ledger_of_writes, doubts_an_exclusive_write_that_has_followed_the_shared_ones_unless_it_is_asked_for) {
    ledger.wrote(0, true);
    const auto before = ledger.begin_wait();
    ledger.wrote(0, false);
    ledger.follows_shared_writes(0);
    EXPECT_EQ(ledger.doubt_at(0, before, false), doubt::none);
    EXPECT_EQ(ledger.doubt_at(0, ledger.begin_wait(), false), doubt::other_connection);
    EXPECT_EQ(ledger.doubt_at(0, ledger.begin_wait(), true, true), doubt::none);
    ledger.wrote(0, true);
    ledger.wrote(0, false);
    EXPECT_EQ(wait(0, false), doubt::none);
}

TEST_F(ledger_of_writes, cannot_ask_for_an_exclusive_write_from_the_end_of_its_connection_to_a_shared_write) {
    ledger.wrote(0, false);
    ledger.exclusive_connection_ended(0);
    ledger.wrote(0, false);
    EXPECT_FALSE(ledger.can_ask_exclusive(0));
    ledger.wrote(0, true);
    ledger.exclusive_connection_ended(0);
    EXPECT_TRUE(ledger.can_ask_exclusive(0));
}

TEST_F(ledger_of_writes, doubts_a_wait_during_which_a_write_is_retried) {
    const auto begun = ledger.begin_wait();
    ledger.retries(0);
    EXPECT_EQ(ledger.doubt_at(0, begun, true), doubt::retried);
    EXPECT_EQ(ledger.doubt_at(1, begun, true), doubt::none);
    EXPECT_EQ(wait(0), doubt::none);
}

TEST_F(ledger_of_writes, names_a_node_that_has_lost_slots_while_it_has_writes) {
    ledger.is_not_owner(1);
    ledger.wrote(0, true);
    ledger.is_not_owner(0);
    ledger.wrote(1, true);
    EXPECT_EQ(ledger.former_owners(), std::vector<node_id>{0});
    wait(0);
    EXPECT_EQ(ledger.former_owners(), std::vector<node_id>{0});
    ledger.wrote(1, true);
    EXPECT_TRUE(ledger.former_owners().empty());
}

}  // namespace
}  // namespace valkeyxx::routing::wait_ledger_test
