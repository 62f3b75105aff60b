// A server that never comes to an end gets an error that says so, and little memory.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/protocol/resp_text.hpp"
#include "testing/scripted/fake_server.hpp"

namespace valkeyxx::testing::endless_input_test {
namespace {

using namespace commands;
using request = fake_server::request;
using ::testing::HasSubstr;

std::string address_of(const fake_server& server) {
    return "127.0.0.1:" + std::to_string(server.port());
}

// Answers one command in this way, and greetings as usual.
fake_server::handler answering(std::string command, std::string reply) {
    return [command = std::move(command), reply = std::move(reply)](const request& r) -> answer {
        if (is_command(r, command)) return reply;
        return answer_greeting(r, "standalone").value_or(resp::error("ERR unknown command"));
    };
}

std::string unfinished_array(std::size_t bytes) {
    std::string reply = "*16000000\r\n";
    while (reply.size() < bytes) reply += ":1\r\n";
    return reply;
}

TEST(endless_input, in_a_handshake_ends_the_connection) {
    for (const std::string& reply :
         {std::string{"$100000000\r\n"}, unfinished_array(1'100'000), '+' + std::string(1'100'000, 'x')}) {
        for (const auto& [command, options] : {std::pair{"HELLO", ""}, {"SELECT", "&protocol=2"}}) {
            fake_server server{answering(command, reply)};
            client c{"valkey://" + address_of(server) + "/1?command_timeout=60s&retry_on=nothing" + options};
            const error why = c.try_execute(get("k")).error();
            EXPECT_THAT(why.message(), HasSubstr("a reply in the handshake is longer than 1 MiB"));
            EXPECT_THAT(why.message(), HasSubstr(address_of(server)));
            EXPECT_EQ(why.executed(), executed::no);
        }
    }
}

TEST(endless_input, in_the_handshake_of_a_sentinel_ends_the_connection) {
    fake_server server{answering("HELLO", "$100000000\r\n")};
    client c{"valkey+sentinel://" + address_of(server) + "/service?command_timeout=3s"};
    EXPECT_THAT(c.try_execute(get("k")).error().message(), HasSubstr("a reply in the handshake is longer than"));
}

TEST(endless_input, is_not_assumed_of_a_long_reply_to_a_command_of_the_user) {
    const std::string value(5'000'000, 'x');
    fake_server server{answering("GET", resp::bulk(value))};
    config settings = parse_url("valkey://" + address_of(server) + "?command_timeout=60s").value();
    settings.on_connect = {{"GET", "first"}};
    EXPECT_TRUE(client{settings}.execute(get("k")) == value);
}

TEST(endless_input, as_an_error_is_shortened) {
    fake_server server{answering("GET", resp::error("OOPS " + std::string(5'000'000, 'x') + " the end"))};
    const error why = client{"valkey://" + address_of(server) + "?command_timeout=60s"}.try_execute(get("k")).error();
    EXPECT_LT(why.message().size(), 10'000U);
    EXPECT_EQ(why.server_code(), "OOPS");
    EXPECT_TRUE(why.text().ends_with(" the end"));
}

TEST(endless_input, of_a_scan_ends_it) {
    const std::string page = resp::array({resp::bulk("17"), resp::array({resp::bulk("same")})});
    const auto failure_of = [](auto items) -> std::string {
        try {
            int count = 0;
            for ([[maybe_unused]] const auto& item : items) {
                if (++count == 1000) break;
            }
        } catch (const exception& e) {
            return e.what();
        }
        return "none";
    };
    fake_server of_keys{answering("SCAN", page)};
    client keys{"valkey://" + address_of(of_keys)};
    EXPECT_THAT(failure_of(valkeyxx::scan(keys)), HasSubstr(address_of(of_keys) + " returns the same cursors"));
    fake_server of_members{answering("SSCAN", page)};
    client members{"valkey://" + address_of(of_members)};
    EXPECT_THAT(failure_of(valkeyxx::sscan(members, "set")),
                HasSubstr(address_of(of_members) + " returns the same cursors"));
}

}  // namespace
}  // namespace valkeyxx::testing::endless_input_test
