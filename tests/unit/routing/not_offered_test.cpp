#include "routing/retry/not_offered.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::not_offered_test {
namespace {

error answered(const char* text) {
    return error{errc::server_error, text};
}

TEST(commands_not_offered, are_those_that_are_unknown_or_denied) {
    const error denied = answered("NOPERM User app has no permissions to run the 'echo' command");
    const error unknown = answered("ERR unknown command 'ECHO', with args beginning with: ...");
    for (const error& why : {denied, unknown}) {
        EXPECT_TRUE(is_not_offered(why));
        EXPECT_TRUE(is_not_offered(why, "ECHO"));
        EXPECT_TRUE(is_not_offered(why, "echo"));
        EXPECT_FALSE(is_not_offered(why, "SELECT"));
        EXPECT_TRUE(is_not_offered(why.with("ECHO", "", 1, executed::yes)));
        EXPECT_FALSE(is_not_offered(error{errc::connection_lost, why.text()}));
    }
    EXPECT_FALSE(is_not_offered(answered("ERR wrong number of arguments for 'echo' command")));
}

}  // namespace
}  // namespace valkeyxx::routing::not_offered_test
