// AUTH between other commands, where some servers leave a refusal without a reply.
#include "protocol/second_auth.hpp"

#include <gtest/gtest.h>

#include "support/wire.hpp"

namespace valkeyxx::protocol::second_auth_test {
namespace {

using testing::reply_from;
using testing::request;

TEST(second_auth, is_followed_by_a_command_that_changes_nothing) {
    EXPECT_EQ(second_auth({.username = "ada", .password = "p"}), request({"AUTH", "ada", "p"}) + request({"HELLO"}));
    EXPECT_EQ(second_auth({.password = "p"}), request({"AUTH", "p"}) + request({"HELLO"}));
}

TEST(second_auth, is_answered_by_what_is_no_list) {
    for (const auto* const answer : {"+OK\r\n", "-WRONGPASS invalid\r\n", "-ERR by a module\r\n"}) {
        EXPECT_TRUE(answers_auth(reply_from(answer))) << answer;
    }
    EXPECT_FALSE(answers_auth(reply_from("%1\r\n$5\r\nproto\r\n:3\r\n")));
    EXPECT_FALSE(answers_auth(reply_from("*2\r\n$5\r\nproto\r\n:2\r\n")));
}

}  // namespace
}  // namespace valkeyxx::protocol::second_auth_test
