// Which failures to connect an idle connection can relieve.
#include "routing/nodes/shortage.hpp"

#include <gtest/gtest.h>

#include <system_error>

namespace valkeyxx::routing::shortage_test {
namespace {

using std::make_error_code;

TEST(shortage, of_descriptors_is_that_of_the_process_or_of_the_system) {
    EXPECT_EQ(shortage_in(make_error_code(std::errc::too_many_files_open)), shortage::descriptors);
    EXPECT_EQ(shortage_in(make_error_code(std::errc::too_many_files_open_in_system)), shortage::descriptors);
    EXPECT_EQ(shortage_in(make_error_code(std::errc::connection_refused)), shortage::none);
    EXPECT_EQ(shortage_in({}), shortage::none);
}

TEST(shortage, at_a_server_is_known_by_its_refusal) {
    EXPECT_EQ(shortage_in_refusal("refused: ERR max number of clients reached"), shortage::clients);
    EXPECT_EQ(shortage_in_refusal("ERR max number of clients + cluster connections reached"), shortage::clients);
    EXPECT_EQ(shortage_in_refusal("WRONGPASS invalid username-password pair"), shortage::none);
}

TEST(shortage, with_tls_is_assumed_only_if_the_server_closes_the_connection) {
    EXPECT_EQ(shortage_in_tls(make_error_code(std::errc::connection_reset)), shortage::clients);
    EXPECT_EQ(shortage_in_tls(make_error_code(std::errc::broken_pipe)), shortage::clients);
    EXPECT_EQ(shortage_in_tls({}), shortage::none);
}

}  // namespace
}  // namespace valkeyxx::routing::shortage_test
