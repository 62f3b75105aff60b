// Which errors mean that credentials were refused, and what the user of a call gets for them.
#include "base/refused_login.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::base::refused_login_test {
namespace {

error refusal(bool has_source) {
    return refused_login(error{errc::authentication_failed, "WRONGPASS no"}, has_source);
}

TEST(refused_login, is_retried_only_with_a_source) {
    EXPECT_EQ(refusal(false).which(), errc::authentication_failed);
    EXPECT_FALSE(awaits_other_credentials(refusal(false)));
    EXPECT_EQ(refusal(true).which(), errc::cannot_connect);
    EXPECT_TRUE(awaits_other_credentials(refusal(true)));
    for (const bool has_source : {false, true}) EXPECT_TRUE(is_refused_login(refusal(has_source)));
}

TEST(refused_login, is_no_other_refusal_and_no_text_of_a_script) {
    EXPECT_FALSE(is_refused_login(refused_handshake(error{errc::server_error, "ERR max number of clients"})));
    EXPECT_FALSE(is_refused_login(error{errc::server_error, "ERR " + refusal(true).text()}));
}

TEST(refused_login, is_named_also_among_the_errors_of_other_nodes) {
    const error full = refused_handshake(error{errc::server_error, "ERR max number of clients"});
    const error named = naming_refused_login(error{errc::no_topology, full.text() + "; " + refusal(true).text()});
    EXPECT_EQ(named.which(), errc::authentication_failed);
    EXPECT_EQ(named.server_code(), "WRONGPASS");
    EXPECT_TRUE(awaits_other_credentials(named));
}

TEST(refused_login, explains_a_timeout_only_while_it_lasts) {
    const error lasting = refusal(true);
    const error down{errc::cannot_connect, "Connection refused"};
    const error late{errc::timed_out, "no reply; the last error was: " + lasting.text()};
    EXPECT_EQ(naming_refused_login(late).which(), errc::timed_out);
    EXPECT_EQ(naming_refused_login(late, &down).which(), errc::timed_out);
    EXPECT_EQ(naming_refused_login(late, &lasting).text(), late.text());
    EXPECT_EQ(naming_refused_login(error{errc::timed_out, "no connection"}, &lasting).server_code(), "WRONGPASS");
    EXPECT_EQ(naming_refused_login(error{errc::cancelled, "cancelled"}, &lasting).which(), errc::cancelled);
}

}  // namespace
}  // namespace valkeyxx::base::refused_login_test
