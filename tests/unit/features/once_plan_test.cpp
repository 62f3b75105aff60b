// How commands and transactions take effect once.
#include "features/exactly_once/once_plan.hpp"

#include <string>

#include <gtest/gtest.h>

#include "command_core/table.hpp"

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
}

TEST(once_plan, of_a_transaction_without_a_slot_needs_a_single_server) {
    const std::string request = bytes_of("MULTI") + bytes_of("INCR", "a") + bytes_of("INCR", "b") + bytes_of("EXEC");
    const command_facts facts{.info = &info_of(command_id::exec), .how = handling::transaction};
    EXPECT_STREQ((once_plan{request, facts, false, false}.obstacle()), "it has no key");
    const once_plan plan{request, facts, false, true};
    ASSERT_EQ(plan.obstacle(), nullptr);
    EXPECT_EQ(plan.commands().size(), 2U);
}

}  // namespace
}  // namespace valkeyxx::features::once_plan_test
