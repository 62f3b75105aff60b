// Clients and locks of static storage do their work until the program has ended.
#include <gtest/gtest.h>

#include <string>

#include "integration/fixtures/servers/one_server.hpp"
#include "support/program.hpp"

namespace valkeyxx::testing::static_storage_test {
namespace {

TEST(static_storage, outlives_what_the_library_keeps_for_itself) {
    const auto ended = run_program({VALKEYXX_STATIC_STORAGE, "valkey://" + server().address()});
    EXPECT_EQ(ended, (program_result{.exit_code = 0, .out = "acquired\nanswered, valkeyxx\n", .err = ""}));
    EXPECT_EQ(server().admin()({"DBSIZE"}), "0") << "the lock is released";
}

}  // namespace
}  // namespace valkeyxx::testing::static_storage_test
