// What a connection may begin with.
#include "protocol/connect_command.hpp"

#include <gtest/gtest.h>

#include <string>

#include "support/thrown.hpp"
#include "support/wire.hpp"

namespace valkeyxx::protocol::connect_command_test {
namespace {

using testing::request;
using testing::thrown_by;

TEST(connect_commands, are_encoded_as_they_are) {
    const auto all = encode_connect_commands({{"client", "no-touch", "on"}, {"MY.MODULE", "a b"}});
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(all[0].name, "CLIENT NO-TOUCH");
    EXPECT_EQ(all[0].bytes, request({"client", "no-touch", "on"}));
    EXPECT_EQ(all[1].name, "MY.MODULE");
    EXPECT_EQ(all[1].bytes, request({"MY.MODULE", "a b"}));
    EXPECT_NO_THROW(encode_connect_commands({{"CLIENT", "IMPORT-SOURCE", "on"}, {"READONLY"}}));
}

TEST(connect_commands, are_refused_if_they_would_confuse_the_client) {
    for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{{},
                                                                                       {""},
                                                                                       {"SUBSCRIBE", "a"},
                                                                                       {"MONITOR"},
                                                                                       {"CLIENT", "REPLY", "OFF"},
                                                                                       {"BLPOP", "a", "0"},
                                                                                       {"SELECT", "1"},
                                                                                       {"auth", "pw"},
                                                                                       {"HELLO", "2"},
                                                                                       {"MULTI"},
                                                                                       {"RESET"},
                                                                                       {"CLIENT", "TRACKING", "on"}}) {
        EXPECT_EQ(thrown_by([&] {
                      return encode_connect_commands({{"PING"}, words});
                  }),
                  errc::invalid_argument)
            << (words.empty() ? "nothing" : words[0]);
    }
}

}  // namespace
}  // namespace valkeyxx::protocol::connect_command_test
