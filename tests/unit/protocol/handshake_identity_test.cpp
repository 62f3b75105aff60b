// How the handshake finds out whether a node belongs to the client's cluster, before it sends anything of the user.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/handshake.hpp"
#include "support/wire.hpp"

namespace valkeyxx::protocol::handshake_identity_test {
namespace {

using testing::bulk;
using testing::reply_from;
using testing::request;
using status = handshake::status;

const std::string ask_for_id = request({"CLUSTER", "MYID"});
const std::string ask_for_slots = request({"CLUSTER", "SLOTS"});
const std::string of_user = request({"INCR", "connections"});
const std::string known(40, 'a');
const std::string newcomer(40, 'b');
const std::string stranger(40, 'c');
constexpr auto hello = "%1\r\n+proto\r\n:3\r\n";
constexpr auto ok = "+OK\r\n";
constexpr auto unknown = "-ERR unknown command\r\n";
constexpr auto forbidden = "-NOPERM no permissions\r\n";
// Stand for replies to CLUSTER SLOTS, which the handshake does not read.
constexpr auto our_slots = "+ours\r\n";
constexpr auto their_slots = "+theirs\r\n";

class our_cluster final : public membership {
  public:
    [[nodiscard]] bool is_known(std::string_view id) const noexcept override { return id == known; }
    [[nodiscard]] std::optional<error> objection_to(reply_view slots, std::string_view /*id*/) override {
        if (slots.text() != "theirs") return std::nullopt;
        return error{errc::cannot_connect, "of another cluster"};
    }
};

struct identifying_handshake : ::testing::Test {
    // Returns the first round.
    std::string start() { return shake.emplace(settings).start().bytes; }
    // Returns the status after the last reply.
    status gets(const std::vector<std::string>& replies) {
        status last = status::more;
        for (const std::string& wire : replies) {
            EXPECT_EQ(last, status::more) << "before " << wire;
            if (last == status::more) last = shake->on_reply(reply_from(wire));
        }
        return last;
    }
    // Returns the round that follows the replies.
    std::string after(const std::vector<std::string>& replies) {
        EXPECT_EQ(gets(replies), status::more);
        return shake->pending().value_or(handshake::round{}).bytes;
    }
    std::string after_id(const std::string& id) {
        const std::string first = start();
        EXPECT_TRUE(first.ends_with(ask_for_id)) << first;
        EXPECT_EQ(first.find(of_user), std::string::npos);
        return after({hello, ok, ok, id});
    }

    our_cluster members;
    std::vector<connect_command> commands = encode_connect_commands({{"INCR", "connections"}});
    handshake_settings settings{.commands = commands, .members = &members};
    std::optional<handshake> shake;
};

TEST_F(identifying_handshake, asks_nothing_if_any_node_will_do) {
    settings.members = nullptr;
    EXPECT_EQ(start().find("CLUSTER"), std::string::npos);
    EXPECT_EQ(after({hello, ok, ok}), of_user);
}

TEST_F(identifying_handshake, takes_one_round_at_a_known_node) {
    settings.commands = {};
    start();
    EXPECT_EQ(gets({hello, ok, ok, bulk(known)}), status::done);
    EXPECT_EQ(shake->node_id(), known);
    EXPECT_FALSE(shake->is_unidentified());
}

TEST_F(identifying_handshake, sends_the_commands_of_the_user_after_a_known_id) {
    EXPECT_EQ(after_id(bulk(known)), of_user);
    EXPECT_EQ(gets({":1\r\n"}), status::done);
}

TEST_F(identifying_handshake, accepts_a_new_node_that_knows_the_cluster) {
    EXPECT_EQ(after_id(bulk(newcomer)), ask_for_slots);
    EXPECT_EQ(after({our_slots}), of_user);
    EXPECT_EQ(gets({":1\r\n"}), status::done);
    EXPECT_EQ(shake->node_id(), newcomer);
    EXPECT_FALSE(shake->is_unidentified());
}

TEST_F(identifying_handshake, sends_nothing_of_the_user_to_a_foreign_node) {
    EXPECT_EQ(after_id(bulk(stranger)), ask_for_slots);
    ASSERT_EQ(gets({their_slots}), status::failed);
    EXPECT_FALSE(shake->pending());
    EXPECT_EQ(shake->failure().which(), errc::cannot_connect);
    EXPECT_EQ(shake->failure().text(), "of another cluster");
}

TEST_F(identifying_handshake, judges_by_the_slots_if_the_user_may_not_ask_for_the_id) {
    EXPECT_EQ(after_id(forbidden), ask_for_slots);
    EXPECT_EQ(shake->node_id(), "");
    EXPECT_EQ(gets({their_slots}), status::failed);
}

TEST_F(identifying_handshake, connects_to_a_server_that_answers_with_something_else) {
    for (const char* const id : {unknown, ok, ":1\r\n", "_\r\n", "*1\r\n+id\r\n"}) {
        EXPECT_EQ(after_id(id), of_user) << id;
        EXPECT_EQ(gets({":1\r\n"}), status::done) << id;
        EXPECT_TRUE(shake->is_anonymous()) << id;
    }
}

TEST_F(identifying_handshake, connects_to_a_node_that_refuses_both_questions) {
    EXPECT_EQ(after_id(forbidden), ask_for_slots);
    EXPECT_EQ(after({forbidden}), of_user);
    EXPECT_EQ(gets({":1\r\n"}), status::done);
    EXPECT_FALSE(shake->is_unidentified()) << "it would refuse again";
}

TEST_F(identifying_handshake, leaves_a_busy_node_unidentified) {
    settings.commands = {};
    for (const char* const refusal : {"-BUSY running a script\r\n", "-LOADING the dataset\r\n"}) {
        EXPECT_EQ(after_id(refusal), ask_for_slots);
        EXPECT_EQ(gets({refusal}), status::done);
        EXPECT_TRUE(shake->is_unidentified()) << refusal;
    }
}

// It may be foreign, and be ready for commands by the time that they arrive.
TEST_F(identifying_handshake, sends_nothing_of_the_user_to_a_busy_node) {
    constexpr auto busy = "-BUSY running a script\r\n";
    EXPECT_EQ(after_id(busy), ask_for_slots);
    EXPECT_EQ(gets({busy}), status::failed);
    EXPECT_FALSE(shake->pending());
}

TEST_F(identifying_handshake, identifies_a_node_that_is_no_longer_busy_at_the_second_question) {
    EXPECT_EQ(after_id("-BUSY running a script\r\n"), ask_for_slots);
    EXPECT_EQ(after({our_slots}), of_user);
    EXPECT_FALSE(shake->is_unidentified());
}

TEST_F(identifying_handshake, asks_in_resp2_too) {
    settings.resp3 = false;
    EXPECT_TRUE(start().ends_with(ask_for_id));
    EXPECT_EQ(after({"+PONG\r\n", ok, ok, bulk(stranger)}), ask_for_slots);
    EXPECT_EQ(gets({their_slots}), status::failed);
}

TEST_F(identifying_handshake, asks_again_after_the_password_if_it_falls_back_to_resp2) {
    constexpr auto no_auth = "-NOAUTH Authentication required.\r\n";
    settings.password = "secret";
    for (const std::string& id : {known, stranger}) {
        start();
        EXPECT_EQ(after({unknown}), request({"AUTH", "secret"}) + ask_for_id);
        EXPECT_EQ(after({no_auth, no_auth, no_auth, ok, bulk(id)}), id == known ? of_user : ask_for_slots);
        EXPECT_EQ(shake->node_id(), id);
        EXPECT_EQ(shake->protocol(), 2);
    }
}

}  // namespace
}  // namespace valkeyxx::protocol::handshake_identity_test
