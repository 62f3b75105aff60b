// The text of `timed_out` says where the time of the command went.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <string>

#include "integration/fixtures/faults/outage_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"

namespace valkeyxx::testing::timeout_text_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

// The number before this phrase; 0 if the text does not have the phrase.
int number_before(const std::string& phrase, const std::string& text) {
    const std::size_t end = text.find(phrase);
    return end == std::string::npos ? 0 : std::stoi(text.substr(text.find_last_not_of("0123456789", end - 1) + 1));
}

struct timeout_text : ::testing::Test {
    timeout_text() {
        node.wait();
        waiting.execute(get("key"));
    }

    /// Of a SET that has to miss its deadline.
    std::string text_of_timeout(const std::string& value) {
        const auto outcome = waiting.try_execute(set("key", value).within(stretched(500ms)));
        if (outcome) return "it has succeeded";
        EXPECT_EQ(outcome.error().which(), errc::timed_out) << outcome.error().message();
        return outcome.error().text();
    }

    valkey_server node;
    client waiting{with_long_limits(with_usual_timers(config_to(node.port())))};
};

TEST_F(timeout_text, has_the_wait_for_the_server) {
    const paused_node silent{node};
    const std::string text = text_of_timeout("small");
    EXPECT_GT(number_before(" ms for the server", text), 0) << text;
}

TEST_F(timeout_text, has_the_time_for_sending) {
    const paused_node silent{node};
    const std::string text = text_of_timeout(std::string(std::size_t{32} << 20, 'x'));  // more than sockets can hold
    EXPECT_GT(number_before(" ms for sending", text), 0) << text;
}

TEST_F(timeout_text, has_the_wait_in_the_client_and_its_reason) {
    refuse_writes(node);
    std::string text = text_of_timeout("small");
    EXPECT_GT(number_before(" ms in the client", text), 0) << text;
    EXPECT_NE(text.find("NOREPLICAS"), std::string::npos) << text;

    node.kill9();
    EXPECT_FALSE(
        waiting.try_execute(get("key").within(stretched(500ms))));  // a write could be lost with the connection
    text = text_of_timeout("small");
    EXPECT_GT(number_before(" ms in the client", text), 0) << text;
    EXPECT_NE(text.find("Connection refused"), std::string::npos) << text;
}

}  // namespace
}  // namespace valkeyxx::testing::timeout_text_test
