// How commands and transactions take effect once, and when they may be sent without a record.
#include "features/exactly_once/once_plan.hpp"

#include <string>

#include <gtest/gtest.h>

#include "command_core/table.hpp"
#include "features/exactly_once/once_groups.hpp"

namespace valkeyxx::features::once_plan_test {
namespace {

template <class... Words>
std::string bytes_of(const Words&... words) {
    return std::string{raw(words...).encoded().bytes()};
}

template <class... Words>
command_facts facts_of(const Words&... words) {
    return raw(words...).encoded().facts();
}

TEST(once_plan, of_a_command_has_only_that_command) {
    const std::string request = bytes_of("INCR", "a");
    const command_facts facts = facts_of("INCR", "a");
    const once_plan plan{request, facts, false, false};
    ASSERT_EQ(plan.obstacle(), nullptr);
    EXPECT_EQ(plan.form(), once_form::one);
    ASSERT_EQ(plan.commands().size(), 1U);
    EXPECT_EQ(plan.commands().front().bytes, request);
    EXPECT_EQ(plan.name(), nullptr);
    EXPECT_FALSE(plan.is_optional());
}

TEST(once_plan, of_a_transaction_without_a_slot_is_optional_and_needs_a_single_server) {
    const std::string request = bytes_of("MULTI") + bytes_of("INCR", "a") + bytes_of("INCR", "b") + bytes_of("EXEC");
    const command_facts facts{.info = &info_of(command_id::exec), .how = handling::transaction};
    EXPECT_STREQ((once_plan{request, facts, false, false}.obstacle()), "it has no key");
    const once_plan plan{request, facts, false, true};
    ASSERT_EQ(plan.obstacle(), nullptr);
    EXPECT_EQ(plan.commands().size(), 2U);
    EXPECT_TRUE(plan.is_optional());
}

TEST(put_off_commands, are_overtaken_by_commands_for_their_slot_and_by_those_without_keys) {
    put_off_commands waiting;
    EXPECT_FALSE(waiting.are_overtaken_by(facts_of("WAIT", "1", "0")));
    waiting.add(facts_of("INCR", "a"));
    EXPECT_FALSE(waiting.are_overtaken_by(facts_of("GET", "b")));
    EXPECT_TRUE(waiting.are_overtaken_by(facts_of("GET", "a")));
    EXPECT_TRUE(waiting.are_overtaken_by(facts_of("WAIT", "1", "0")));
    EXPECT_TRUE(waiting.are_overtaken_by(facts_of("PUBLISH", "news", "1")));
}

}  // namespace
}  // namespace valkeyxx::features::once_plan_test
