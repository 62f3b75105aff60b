// The bytes of the client's own queries, and what their answers mean.
#include "routing/own_queries.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>

#include "command_core/library_calls.hpp"
#include "resp/server_error.hpp"
#include "routing/request_text.hpp"

namespace valkeyxx::routing::own_queries_test {
namespace {

TEST(own_queries, have_the_facts_of_the_commands_that_they_name) {
    for (int i = 0; i <= static_cast<int>(question::unwatch); ++i) {
        const query made = query_of(static_cast<question>(i));
        EXPECT_EQ(&entry_of(words_of(made.bytes)), made.info) << made.bytes;
        EXPECT_FALSE(made.has_own_connection);
    }
}

TEST(own_queries, about_connections_do_not_use_the_shared_one) {
    const query made = about_connections(command_id::client_list, std::array<std::int64_t, 2>{7, 12});
    EXPECT_EQ(made.bytes, "*5\r\n$6\r\nCLIENT\r\n$4\r\nLIST\r\n$2\r\nID\r\n$1\r\n7\r\n$2\r\n12\r\n");
    EXPECT_TRUE(made.has_own_connection);
}

TEST(own_queries, tell_lasting_refusals_from_those_that_pass) {
    const auto after = [](const char* text) { return outcome_of(resp::read_server_error(text)); };
    EXPECT_EQ(outcome_of(reply_view{}), query_outcome::answered);
    EXPECT_EQ(after("NOPERM User app has no permissions to run the 'role' command"), query_outcome::denied);
    EXPECT_EQ(after("ERR unknown command 'ROLE'"), query_outcome::unsupported);
    EXPECT_EQ(after("WRONGPASS invalid username-password pair"), query_outcome::shut_out);
    for (const char* const text : {"LOADING the dataset", "BUSY running a script", "MOVED 1 a:2", "MASTERDOWN link"})
        EXPECT_EQ(after(text), query_outcome::busy) << text;
    for (const errc code : {errc::timed_out, errc::cannot_connect, errc::connection_lost, errc::protocol_error})
        EXPECT_EQ(outcome_of(error{code, "no reply"}), query_outcome::unreachable);
}

}  // namespace
}  // namespace valkeyxx::routing::own_queries_test
