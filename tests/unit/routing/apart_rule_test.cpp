// Which calls leave the shared connection.
#include "routing/apart/apart_rule.hpp"

#include <gtest/gtest.h>

#include <vector>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing::apart_rule_test {
namespace {

template <class... Words>
command_facts facts_of(const Words&... words) {
    return raw(words...).encoded().facts();
}

template <class... Words>
call_traits call_of(const Words&... words) {
    call_traits call;
    call.add(facts_of(words...));
    return call;
}

TEST(apart_rule, lets_commands_for_data_pass_a_transfer) {
    for (const call_traits& call :
         {call_of("GET", "a"), call_of("SET", "a", "1"), call_of("MSET", "a", "1", "b", "2"), call_of("PING"),
          call_of("DBSIZE"), call_of("PUBLISH", "news", "1"), call_of("MODULE.ADD", "a")}) {
        EXPECT_EQ(way_of(call, false), lease_reason::past_transfer);
    }
}

TEST(apart_rule, keeps_commands_about_their_connection_on_the_shared_one) {
    EXPECT_EQ(way_of(call_of("CLIENT", "INFO"), false), lease_reason::none);
    call_traits several = call_of("CLIENT", "ID");
    several.add(facts_of("GET", "a"));
    EXPECT_EQ(way_of(several, false), lease_reason::none);
}

TEST(apart_rule, keeps_writes_on_the_shared_connection_of_a_client_that_confirms_them) {
    EXPECT_EQ(way_of(call_of("GET", "a"), true), lease_reason::past_transfer);
    EXPECT_EQ(way_of(call_of("PING"), true), lease_reason::past_transfer);
    EXPECT_EQ(way_of(call_of("SET", "a", "1"), true), lease_reason::none);
    EXPECT_EQ(way_of(call_of("MODULE.ADD", "a"), true), lease_reason::none);
}

TEST(apart_rule, does_as_asked_but_passes_no_transfer_behind_a_failed_write) {
    EXPECT_EQ(way_of({.asked = true, .any_connection = false, .has_effect = true}, true), lease_reason::apart);
    EXPECT_EQ(way_of({.asked = true, .behind_given_up = true}, false), lease_reason::apart);  // where it waits
    EXPECT_EQ(way_of({.behind_given_up = true}, false), lease_reason::none);
}

TEST(apart_rule, passes_a_transfer_only_with_a_connection_and_at_the_first_attempt) {
    EXPECT_TRUE(passes_transfer({.has_transfer = true, .has_connection = true}));
    EXPECT_FALSE(passes_transfer({.has_connection = true}));
    EXPECT_FALSE(passes_transfer({.has_transfer = true}));
    EXPECT_FALSE(passes_transfer({.has_transfer = true, .has_connection = true, .has_failed = true}));
}

template <class... Words>
std::vector<order_key> slots_of(const Words&... words) {
    const auto command = raw(words...);
    return slots_reached_by(command.encoded().facts(), command.encoded().bytes());
}

TEST(given_up_writes, precede_the_commands_that_may_reach_their_slots) {
    given_up_writes writes;
    EXPECT_FALSE(writes.precede(slots_of("FLUSHALL"), 0));
    writes.add(slots_of("SET", "{a}1", "1"), 0, 0, 0);
    EXPECT_TRUE(writes.precede(slots_of("GET", "{a}2"), 0));
    EXPECT_TRUE(writes.precede(slots_of("MGET", "b", "{a}2"), 0));
    EXPECT_TRUE(writes.precede(slots_of("FLUSHALL"), 0));
    EXPECT_FALSE(writes.precede(slots_of("MSET", "b", "1", "c", "1"), 0));
    writes.add(slots_of("MSET", "c", "1", "d", "1"), 1, 0, 0);
    EXPECT_TRUE(writes.precede(slots_of("SET", "d", "1"), 0));
    EXPECT_FALSE(writes.precede(slots_of("SET", "b", "1"), 0));
}

TEST(given_up_writes, precede_all_commands_if_their_keys_are_not_known) {
    for (const auto& slots : {slots_of("FLUSHALL"), slots_of("EVAL", "return 1", 0), slots_of("NO.SUCH", "a")}) {
        given_up_writes writes;
        writes.add(slots, 0, 0, 0);
        EXPECT_TRUE(writes.precede(slots_of("GET", "b"), 0));
        EXPECT_FALSE(writes.precede(slots_of("GET", "b"), 1));
    }
}

TEST(given_up_writes, count_each_until_its_own_reply) {
    given_up_writes writes;
    writes.add(slots_of("INCR", "a"), 9, 0, 0);
    writes.add(slots_of("INCR", "b"), 4, 0, 0);
    EXPECT_TRUE(writes.precede(slots_of("GET", "b"), 4));
    EXPECT_FALSE(writes.precede(slots_of("GET", "b"), 5));
    EXPECT_TRUE(writes.precede(slots_of("GET", "a"), 9));
    EXPECT_FALSE(writes.are_answered(9));
    EXPECT_TRUE(writes.are_answered(10));
    EXPECT_FALSE(writes.precede(slots_of("FLUSHALL"), 10));
}

TEST(given_up_writes, need_not_precede_a_call_that_had_started_before_they_failed) {
    given_up_writes writes;
    const auto slots = slots_of("INCR", "a");
    writes.add(slots, 1, 0, 10);
    writes.add(slots, 2, 0, 20);
    EXPECT_FALSE(writes.precede(slots, 0, 10));
    EXPECT_TRUE(writes.precede(slots, 1, 20));
    EXPECT_FALSE(writes.precede(slots, 2, 20));
    EXPECT_TRUE(writes.precede(slots, 2, 21));
}

}  // namespace
}  // namespace valkeyxx::routing::apart_rule_test
