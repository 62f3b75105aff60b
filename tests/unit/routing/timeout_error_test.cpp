// The texts of timeouts.
#include "routing/retry/timeout_error.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace valkeyxx::routing::timeout_error_test {
namespace {

using namespace std::chrono_literals;

TEST(timeout_error, names_the_stage_of_the_request) {
    const auto text_of = [](const overdue_request& r) { return timeout_error(r).text(); };
    EXPECT_EQ(text_of({}), "no reply within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::behind_same_read}),
              "no reply to an identical cached read within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::queued}), "no connection within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::queued, .is_too_late = true}),
              "not sent, since no reply could arrive within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::sending}), "the connection accepted no more data within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::sending, .is_behind_silence = true}),
              "the node did not answer earlier commands within the deadline");
    EXPECT_EQ(text_of({.stage = last_stage::sending, .may_have_run = true, .is_behind_silence = true}),
              "no reply within the deadline");
}

TEST(timeout_error, divides_the_time_between_the_client_and_the_server) {
    overdue_request r{.stage = last_stage::at_server,
                      .may_have_run = true,
                      .time = time_account{wait_reason::connection, 120ms, 80400us}};
    EXPECT_EQ(timeout_error(r).text(),
              "no reply within the deadline (waited 120 ms in the client for a connection, 80 ms for the server)");
    r.time = time_account{wait_reason::none, 0ms, 200ms};
    EXPECT_EQ(timeout_error(r).text(), "no reply within the deadline (waited 200 ms for the server)");
    r.stage = last_stage::sending;
    EXPECT_EQ(timeout_error(r).text(), "no reply within the deadline (waited 200 ms for sending)");
}

TEST(timeout_error, ends_with_what_is_known_about_the_cause) {
    const error last{errc::cannot_connect, "connection refused"};
    const error why = timeout_error(
        {.time = time_account{wait_reason::retry, -1ms}, .last_error = &last, .topology_problem = "no primary"});
    EXPECT_EQ(why, errc::timed_out);
    EXPECT_EQ(why.text(),
              "no reply within the deadline (waited 0 ms in the client for a retry); the last error was: connection "
              "refused; no primary");
}

TEST(timeout_error, of_a_wait_for_room_tells_a_cancellation_from_a_timeout) {
    EXPECT_EQ(no_room_error(true, "9 commands"), errc::cancelled);
    EXPECT_EQ(no_room_error(false, "9 commands").text(), "no room within the deadline: 9 commands");
}

}  // namespace
}  // namespace valkeyxx::routing::timeout_error_test
