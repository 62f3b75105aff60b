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

TEST(static_storage, lets_a_function_of_the_user_end_the_program) {
    for (const char* place : {"job", "beside_busy_job", "beside_endless_job", "beside_other_consumer",
                              "on_error_of_outage", "on_error", "async_job", "loader", "on_loss", "callback"}) {
        server().admin()({"FLUSHALL"});
        const auto ended = run_program({VALKEYXX_EXITING, "valkey://" + server().address(), place});
        EXPECT_EQ(ended, (program_result{.exit_code = 7, .out = "", .err = ""})) << place;
    }
    server().admin()({"FLUSHALL"});
}

}  // namespace
}  // namespace valkeyxx::testing::static_storage_test
