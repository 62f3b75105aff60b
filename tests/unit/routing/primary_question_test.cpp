// The question that finds the primary after a replica has refused a script.
#include "routing/retry/primary_question.hpp"

#include <gtest/gtest.h>

#include <valkeyxx/command.hpp>

namespace valkeyxx::routing::primary_question_test {
namespace {

TEST(primary_question, follows_only_a_script_that_a_replica_has_refused) {
    const char* const refusal = "READONLY You can't write against a read only replica.";
    const command_facts script = raw("EVAL", "return 1", "0").encoded().facts();
    EXPECT_TRUE(is_script_at_replica(script, refusal));
    EXPECT_FALSE(is_script_at_replica(script, "ERR syntax error"));
    EXPECT_FALSE(is_script_at_replica(raw("SET", "a", "1").encoded().facts(), refusal));
}

TEST(primary_question, asks_for_the_first_key_or_the_empty_one) {
    EXPECT_EQ(primary_question(raw("EVAL", "return 1", "2", "a", "b").encoded().bytes()),
              "*2\r\n$6\r\nEXISTS\r\n$1\r\na\r\n");
    EXPECT_EQ(primary_question(raw("EVAL", "return 1", "0", "a").encoded().bytes()),
              "*2\r\n$6\r\nEXISTS\r\n$0\r\n\r\n");
}

}  // namespace
}  // namespace valkeyxx::routing::primary_question_test
