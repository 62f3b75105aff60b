// The first words on a new connection, as a script: what is sent, what is answered, how it ends.
#include "protocol/handshake.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "support/wire.hpp"

#include <valkeyxx/version.hpp>

namespace valkeyxx::protocol::handshake_test {
namespace {

using testing::reply_from;
using testing::request;
using status = handshake::status;

const std::string set_info =
    request({"CLIENT", "SETINFO", "LIB-NAME", "valkeyxx"}) + request({"CLIENT", "SETINFO", "LIB-VER", version});
constexpr auto hello_reply = "%2\r\n$6\r\nserver\r\n$6\r\nvalkey\r\n$5\r\nproto\r\n:3\r\n";

class script {
  public:
    explicit script(const handshake_settings& settings) : handshake_{settings} {}

    script& sends(const std::string& bytes, int replies) {
        const auto round = std::exchange(started_, true) ? handshake_.pending() : std::optional{handshake_.start()};
        EXPECT_TRUE(round);
        if (!round) return *this;
        EXPECT_EQ(round->bytes, bytes);
        EXPECT_EQ(round->replies, replies);
        EXPECT_FALSE(handshake_.pending());  // taken once
        return *this;
    }
    script& gets(std::string_view wire, status expected) {
        EXPECT_EQ(handshake_.on_reply(reply_from(wire)), expected) << wire;
        return *this;
    }
    // More replies of the same round are to come: there is nothing to send.
    script& gets_more_of_the_round(std::string_view wire) {
        gets(wire, status::more);
        EXPECT_FALSE(handshake_.pending());
        return *this;
    }
    void speaks(int protocol) const { EXPECT_EQ(handshake_.protocol(), protocol); }
    script& listens(bool expected) {
        EXPECT_EQ(handshake_.listening(), expected);
        EXPECT_EQ(handshake_.skipped_one(), expected);
        return *this;
    }
    void is_client(std::int64_t id) const { EXPECT_EQ(handshake_.client_id(), id); }
    void fails_with(std::string_view text, errc code = errc::server_error) const {
        EXPECT_EQ(handshake_.failure().which(), code);
        EXPECT_EQ(handshake_.failure().text(), text);
    }

  private:
    handshake handshake_;
    bool started_ = false;
};

TEST(server_version, decides_what_may_share_a_connection) {
    for (const char* const text : {"6.2.14", "7.0.4", "4", "7.0"}) {
        EXPECT_TRUE(server_version{text}.misplaces_invalidations()) << text;
    }
    EXPECT_FALSE(server_version{"7.0.15"}.misplaces_invalidations());
    EXPECT_TRUE(server_version{"6.2.6"}.stays_paused_after_failover());
    EXPECT_FALSE(server_version{"7.0.0"}.stays_paused_after_failover());
    for (const char* const text : {"7.2.0", "10.0.0", "8.1.0-rc1", "", "unstable", "0.0.0", "99999999999"}) {
        EXPECT_FALSE(server_version{text}.misplaces_invalidations()) << text;
    }
}

TEST(handshake, turns_tracking_off_again_at_a_server_that_misplaces_invalidations) {
    handshake h{{.wants_tracking = true}};
    const int replies = h.start().replies;
    h.on_reply(reply_from("%1\r\n$7\r\nversion\r\n$5\r\n6.2.6\r\n"));
    for (int i = 1; i < replies; ++i) EXPECT_EQ(h.on_reply(reply_from("+OK\r\n")), status::more);
    EXPECT_EQ(h.pending().value().bytes, request({"CLIENT", "TRACKING", "OFF"}));
    EXPECT_EQ(h.on_reply(reply_from("+OK\r\n")), status::done);
    EXPECT_FALSE(h.tracking());
    EXPECT_NE(h.why_not_tracking().find("Redis 7.0.5"), std::string::npos);
}

TEST(handshake, speaks_resp3_where_the_server_does) {
    script s{{}};
    s.sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::done)
        .speaks(3);
}

TEST(handshake, authenticates_and_names_itself_in_one_word) {
    script{{.username = "ada", .password = "secret", .client_name = "app"}}.sends(
        request({"HELLO", "3", "AUTH", "ada", "secret", "SETNAME", "app"}) + set_info, 3);
    script{{.username = {}, .password = "secret", .client_name = {}}}.sends(
        request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info, 3);
    script{{.username = {}, .password = {}, .client_name = "app"}}.sends(
        request({"HELLO", "3", "SETNAME", "app"}) + set_info, 3);
}

TEST(handshake, asks_for_favours_and_does_without) {
    const std::string favours = request({"CLIENT", "NO-EVICT", "on"}) + request({"CLIENT", "NO-TOUCH", "on"});
    script{{.no_evict = true}}.sends(request({"HELLO", "3"}) + set_info + request({"CLIENT", "NO-EVICT", "on"}), 4);
    script{{.no_evict = true, .no_touch = true}}
        .sends(request({"HELLO", "3"}) + set_info + favours, 5)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("-NOPERM User ada has no permissions to run the 'client|no-evict' command\r\n")
        .gets("-ERR unknown subcommand 'NO-TOUCH'. Try CLIENT HELP.\r\n", status::done);
    script{{.resp3 = false, .no_evict = true, .no_touch = true}}
        .sends(request({"PING"}) + set_info + favours, 5)
        .gets_more_of_the_round("+PONG\r\n");
}

TEST(handshake, asks_for_favours_again_once_it_has_authenticated_in_the_older_protocol) {
    const std::string favour = request({"CLIENT", "NO-TOUCH", "on"});
    script s{{.password = "secret", .no_touch = true}};
    s.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info + favour, 4)
        .gets("-NOPROTO unsupported protocol version\r\n", status::more);
    s.sends(request({"AUTH", "secret"}) + favour, 2);
}

TEST(handshake, selects_a_database) {
    const std::string select = request({"SELECT", "3"});
    script{{.database = 3}}
        .sends(request({"HELLO", "3"}) + set_info + select, 4)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::done);
    script{{.database = 3, .resp3 = false}}
        .sends(select + set_info, 3)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::done);
    script refused{{.database = 99, .resp3 = false}};
    refused.sends(request({"SELECT", "99"}) + set_info, 3).gets("-ERR DB index is out of range\r\n", status::failed);
    refused.fails_with("ERR DB index is out of range");
}

TEST(handshake, names_the_framework_that_uses_the_library) {
    script{{.framework = "orm_v2;app_v1"}}.sends(
        request({"HELLO", "3"}) + request({"CLIENT", "SETINFO", "LIB-NAME", "valkeyxx(orm_v2;app_v1)"}) +
            request({"CLIENT", "SETINFO", "LIB-VER", version}),
        3);
}

TEST(handshake, runs_the_commands_of_the_configuration_at_its_end) {
    const std::vector<connect_command> commands{{"READONLY", request({"READONLY"})}, {"FOO", request({"FOO", "bar"})}};
    const std::string both = commands[0].bytes + commands[1].bytes;
    script s{{.commands = commands}};
    s.sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(both, 2)
        .gets_more_of_the_round("+OK\r\n")
        .gets("$3\r\nbar\r\n", status::done);
    // In the older protocol once as well, when the user is known.
    script older{{.password = "secret", .commands = commands}};
    older.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info, 3)
        .gets("-NOPROTO unsupported protocol version\r\n", status::more);
    older.sends(request({"AUTH", "secret"}), 1)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(both, 2);
}

TEST(handshake, fails_if_one_of_these_commands_is_refused) {
    const std::vector<connect_command> commands{{"READONLY", request({"READONLY"})}, {"FOO", request({"FOO", "bar"})}};
    script s{{.resp3 = false, .commands = commands}};
    s.sends(request({"PING"}) + set_info, 3)
        .gets_more_of_the_round("+PONG\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(commands[0].bytes + commands[1].bytes, 2)
        .gets_more_of_the_round("+OK\r\n")
        .gets("-ERR unknown command 'FOO', with args beginning with: 'bar' \r\n", status::failed);
    s.fails_with("FOO (of config::on_connect): ERR unknown command 'FOO'");
}

TEST(handshake, knows_what_the_server_calls_the_connection) {
    const auto after_hello = [](const char* reply) {
        script s{{}};
        s.sends(request({"HELLO", "3"}) + set_info, 3).gets_more_of_the_round(reply);
        return s;
    };
    after_hello("%2\r\n+proto\r\n:3\r\n+id\r\n:12345678901\r\n").is_client(12345678901);
    after_hello(hello_reply).is_client(0);
    for (const char* odd : {"%1\r\n+id\r\n+x\r\n", "%1\r\n+id\r\n*0\r\n"}) {
        after_hello(odd).is_client(0);
    }
    script s{{.resp3 = false}};
    s.sends(request({"PING"}) + set_info, 3).gets_more_of_the_round("+PONG\r\n").is_client(0);
}

TEST(handshake, does_not_mind_a_server_that_takes_no_library_names) {
    script s{{}};
    s.sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("-ERR unknown subcommand 'SETINFO'\r\n")
        .gets("-NOPERM no\r\n", status::done)
        .speaks(3);
}

TEST(handshake, falls_back_to_resp2_without_a_password) {
    for (const auto* refusal :
         {"-NOPROTO unsupported protocol version\r\n", "-ERR unknown command 'HELLO'\r\n",
          "-ERR unknown command `HELLO`, with args beginning with: `3`, \r\n", "-ERR unsupported command `hello`\r\n",
          "-ERR Syntax error in HELLO\r\n", "-unsupported\r\n", "-NOPERM hello is not for you\r\n"}) {
        script s{{}};
        s.sends(request({"HELLO", "3"}) + set_info, 3)
            .gets(refusal, status::more)
            .sends(request({"PING"}), 1)
            .gets_more_of_the_round("-ERR unknown subcommand\r\n")
            .gets_more_of_the_round("-ERR unknown subcommand\r\n")
            .gets("+PONG\r\n", status::done)
            .speaks(2);
    }
}

TEST(handshake, falls_back_to_resp2_with_password_and_name) {
    script s{{.username = {}, .password = "secret", .client_name = "app"}};
    s.sends(request({"HELLO", "3", "AUTH", "default", "secret", "SETNAME", "app"}) + set_info, 3)
        .gets("-NOPROTO no\r\n", status::more)
        .sends(request({"AUTH", "secret"}) + request({"CLIENT", "SETNAME", "app"}), 2)
        .gets_more_of_the_round("-NOAUTH Authentication required.\r\n")
        .gets_more_of_the_round("-NOAUTH Authentication required.\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::done)
        .speaks(2);
}

TEST(handshake, speaks_resp2_from_the_start_if_told_to) {
    script plain{{.resp3 = false}};
    plain.sends(request({"PING"}) + set_info, 3)
        .gets_more_of_the_round("+PONG\r\n")
        .gets_more_of_the_round("-ERR unknown subcommand\r\n")
        .gets("-NOPERM no\r\n", status::done)
        .speaks(2);
    script named{{.username = "ada", .password = "secret", .client_name = "app", .resp3 = false}};
    named.sends(request({"AUTH", "ada", "secret"}) + request({"CLIENT", "SETNAME", "app"}) + set_info, 4)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::done)
        .speaks(2);
}

TEST(handshake, goes_on_with_auth_if_hello_has_not_switched_to_resp3) {
    for (const char* const reply : {"-NOAUTH Authentication required.\r\n", "*2\r\n+proto\r\n:2\r\n", "+OK\r\n"}) {
        script s{{.password = "secret"}};
        s.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info, 3)
            .gets(reply, status::more)
            .sends(request({"AUTH", "secret"}), 1)
            .gets_more_of_the_round("-NOAUTH Authentication required.\r\n")
            .gets_more_of_the_round("-NOAUTH Authentication required.\r\n")
            .gets("+OK\r\n", status::done)
            .speaks(2);
    }
    script without_password{{}};
    without_password.sends(request({"HELLO", "3"}) + set_info, 3)
        .gets("-NOAUTH Authentication required.\r\n", status::failed)
        .fails_with("NOAUTH Authentication required.", errc::authentication_failed);
}

TEST(handshake, waits_for_the_reply_to_a_first_ping) {
    for (const char* const reply : {"+PONG\r\n", "-NOAUTH Authentication required.\r\n", "-LOADING wait\r\n"}) {
        script s{{.pings_first = true}};
        s.sends(request({"PING"}), 1).gets(reply, status::more).sends(request({"HELLO", "3"}) + set_info, 3);
    }
    script full{{.pings_first = true}};
    full.sends(request({"PING"}), 1)
        .gets("-ERR max number of clients reached\r\n", status::failed)
        .fails_with("ERR max number of clients reached");
}

TEST(handshake, sends_only_the_password_to_the_strictest_proxy) {
    script s{{.username = "default", .password = "secret", .client_name = "app", .words = greeting::bare}};
    s.sends(request({"AUTH", "secret"}), 1).gets("+OK\r\n", status::done).speaks(2);
}

TEST(handshake, fails_with_the_servers_words) {
    const std::vector<std::pair<std::string, errc>> refusals{
        {"WRONGPASS invalid username-password pair or user is disabled.", errc::authentication_failed},
        {"ERR Client names cannot contain spaces", errc::server_error},
        {"ERR max number of clients reached", errc::server_error},
        {"DENIED Valkey is running in protected mode", errc::server_error},
        {"LOADING wait", errc::server_error}};
    for (const auto& [refusal, code] : refusals) {
        script s{{.username = {}, .password = "secret", .client_name = {}}};
        s.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info, 3)
            .gets("-" + refusal + "\r\n", status::failed)
            .fails_with(refusal, code);
    }
}

TEST(handshake, does_not_pass_on_a_password_that_the_server_repeats) {
    const auto refused = [](const std::string& by_server, const std::string& password = "secret") {
        script s{{.password = password, .resp3 = false}};
        s.sends(request({"AUTH", password}) + set_info, 3).gets("-" + by_server + "\r\n", status::failed);
        return s;
    };
    refused("ERR unknown command 'AUTH', with args beginning with: 'secr").fails_with("ERR unknown command 'AUTH'");
    refused("ERR unknown command `AUTH`, with args beginning with: `secret`, ")
        .fails_with("ERR unknown command `AUTH`");
    refused("ERR secret secretsecret is wrong").fails_with("ERR (the rest is not shown, since the password is in it)");
    refused("ERR ** is wrong", "*").fails_with("ERR (the rest is not shown, since the password is in it)");
    refused("secret is wrong").fails_with("(the server's answer is not shown, since the password is in it)");
    const std::string usual = "WRONGPASS invalid username-password pair or user is disabled.";
    refused(usual, "pair").fails_with(usual, errc::authentication_failed);
    refused(usual + " You said secret")
        .fails_with("WRONGPASS (the rest is not shown, since the password is in it)", errc::authentication_failed);
    refused("NOAUTH secret has expired")
        .fails_with("NOAUTH (the rest is not shown, since the password is in it)", errc::authentication_failed);
    script greeted{{.password = "secret"}};
    greeted.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info, 3)
        .gets("-WRONGPASS 'secret' is no password\r\n", status::failed)
        .fails_with("WRONGPASS (the rest is not shown, since the password is in it)", errc::authentication_failed);
}

TEST(handshake, says_what_may_not_belong_to_a_wrong_password) {
    const std::string usual = "WRONGPASS invalid username-password pair or user is disabled.";
    const std::vector<std::pair<std::string, std::string>> all{
        {"hush\n", "ends in a line end"}, {"hush\r\n", "ends in a line end"}, {"hush\r", "ends in a line end"},
        {"hush ", "ends in a blank"},     {"hush\t", "ends in a blank"},      {" hush", "begins with a blank"}};
    for (const auto& [password, fault] : all) {
        script{{.password = password}}
            .sends(request({"HELLO", "3", "AUTH", "default", password}) + set_info, 3)
            .gets("-" + usual + "\r\n", status::failed)
            .fails_with(usual + " (the password " + fault + ", which may not belong to it)",
                        errc::authentication_failed);
    }
    script{{.username = "ada\n", .password = "hush", .resp3 = false}}
        .sends(request({"AUTH", "ada\n", "hush"}) + set_info, 3)
        .gets("-" + usual + "\r\n", status::failed)
        .fails_with(usual + " (the user name ends in a line end, which may not belong to it)",
                    errc::authentication_failed);
}

TEST(handshake, names_a_user_who_needs_no_password) {
    script{{.username = "ada"}}.sends(request({"HELLO", "3", "AUTH", "ada", ""}) + set_info, 3);
    script{{.username = "ada", .resp3 = false}}.sends(request({"AUTH", "ada", ""}) + set_info, 3);
}

TEST(handshake, tells_whether_the_server_is_a_replica) {
    const std::string hello_of_replica = "%1\r\n$4\r\nrole\r\n$7\r\nreplica\r\n";
    for (const auto& [reply, replica] : {std::pair{std::string{hello_reply}, false}, {hello_of_replica, true}}) {
        handshake h{{.wants_redirect = true}};
        static_cast<void>(h.start());
        static_cast<void>(h.on_reply(reply_from(reply)));
        EXPECT_EQ(h.at_replica(), replica);
    }
    for (const auto& [reply, replica] : {std::pair{std::string{"-NOPERM not allowed\r\n"}, false},
                                         {testing::array({testing::bulk("slave")}), true},
                                         {testing::array({testing::bulk("master")}), false}}) {
        handshake h{{.resp3 = false, .wants_redirect = true}};
        const auto round = h.start();
        EXPECT_NE(round.bytes.find("ROLE"), std::string::npos);
        for (int i = 1; i < round.replies; ++i) static_cast<void>(h.on_reply(reply_from("+OK\r\n")));
        EXPECT_EQ(h.on_reply(reply_from(reply)), status::done);
        EXPECT_EQ(h.at_replica(), replica);
    }
}

TEST(handshake, asks_a_replica_to_redirect_only_what_the_client_would_send_elsewhere) {
    for (const redirected what : {redirected::all, redirected::writes, redirected::nothing}) {
        handshake h{{.wants_redirect = true, .redirects = what}};
        const auto round = h.start();
        EXPECT_EQ(round.bytes.contains("CAPA"), what != redirected::nothing);
        EXPECT_EQ(round.bytes.contains("READONLY"), what == redirected::writes);
        static_cast<void>(h.on_reply(reply_from(hello_reply)));
        for (int i = 1; i < round.replies; ++i) static_cast<void>(h.on_reply(reply_from("+OK\r\n")));
        EXPECT_EQ(h.takes_redirects(), what != redirected::nothing);
        EXPECT_EQ(h.reads_at_replica(), what == redirected::writes);
    }
}

TEST(handshake, fails_in_resp2_too) {
    script wrong{{.username = {}, .password = "secret", .client_name = "app", .resp3 = false}};
    wrong.sends(request({"AUTH", "secret"}) + request({"CLIENT", "SETNAME", "app"}) + set_info, 4)
        .gets("-WRONGPASS no\r\n", status::failed)
        .fails_with("WRONGPASS no", errc::authentication_failed);
    script named{{.username = {}, .password = "secret", .client_name = "a b", .resp3 = false}};
    named.sends(request({"AUTH", "secret"}) + request({"CLIENT", "SETNAME", "a b"}) + set_info, 4)
        .gets_more_of_the_round("+OK\r\n")
        .gets("-ERR Client names cannot contain spaces\r\n", status::failed)
        .fails_with("ERR Client names cannot contain spaces");
    script full{{.resp3 = false}};
    full.sends(request({"PING"}) + set_info, 3)
        .gets("-ERR max number of clients reached\r\n", status::failed)
        .fails_with("ERR max number of clients reached");
}

TEST(handshake, needs_nothing_that_was_not_asked_for) {
    // A server that cannot save, is busy or loads says so to everybody; a user may be allowed to do GET alone.
    for (const std::string refusal :
         {"MISCONF cannot save", "BUSY running a script", "LOADING wait", "NOPERM no ping"}) {
        script s{{.client_name = "app", .resp3 = false}};
        s.sends(request({"CLIENT", "SETNAME", "app"}) + set_info, 3);
        for (const status next : {status::more, status::more, status::done}) s.gets("-" + refusal + "\r\n", next);
        script plain{{.resp3 = false}};
        plain.sends(request({"PING"}) + set_info, 3).gets_more_of_the_round("-" + refusal + "\r\n");
    }
}

TEST(handshake, password_is_no_fault_where_the_server_has_none) {
    for (const auto* refusal : {"-ERR AUTH <password> called without any password configured for the default user. Are "
                                "you sure your configuration is correct?\r\n",
                                "-ERR Client sent AUTH, but no password is set\r\n"}) {
        script{{.password = "secret", .resp3 = false}}
            .sends(request({"AUTH", "secret"}) + set_info, 3)
            .gets_more_of_the_round(refusal);
        // Who wants to be somebody is not.
        script{{.username = "ada", .password = "secret", .resp3 = false}}
            .sends(request({"AUTH", "ada", "secret"}) + set_info, 3)
            .gets(refusal, status::failed);
    }
}

TEST(handshake, another_one_may_get_what_a_busy_server_has_not_given) {
    const auto incomplete_after = [](std::string_view reply) {
        handshake h{{.wants_redirect = true}};
        static_cast<void>(h.start());
        static_cast<void>(h.on_reply(reply_from(hello_reply)));
        for (int i = 0; i < 2; ++i) static_cast<void>(h.on_reply(reply_from("+OK\r\n")));
        EXPECT_EQ(h.on_reply(reply_from(reply)), status::done);
        return h.incomplete();
    };
    EXPECT_TRUE(incomplete_after("-BUSY Valkey is busy running a script.\r\n"));
    EXPECT_FALSE(incomplete_after("-ERR unknown subcommand 'CAPA'\r\n"));
    EXPECT_FALSE(incomplete_after("+OK\r\n"));
}

TEST(handshake, says_as_much_as_it_is_told_to) {
    const handshake_settings all{
        .password = "secret", .wants_redirect = true, .wants_tracking = true, .no_evict = true, .no_touch = true};
    auto less = all;
    less.words = greeting::needed;
    script{less}
        .sends(request({"HELLO", "3", "AUTH", "default", "secret"}), 1)
        .gets(hello_reply, status::done)
        .speaks(3);
    less.words = greeting::older;
    script{less}.sends(request({"AUTH", "secret"}), 1).gets("+OK\r\n", status::done).speaks(2);
}

TEST(handshake, says_why_the_server_does_not_track_keys) {
    const auto reason_after = [](const handshake_settings& settings, std::initializer_list<std::string_view> replies) {
        handshake h{settings};
        static_cast<void>(h.start());
        for (const std::string_view reply : replies) static_cast<void>(h.on_reply(reply_from(reply)));
        EXPECT_FALSE(h.tracking());
        return h.why_not_tracking();
    };
    const std::string old_protocol = "RESP2 does not support invalidation messages";
    EXPECT_EQ(reason_after({.wants_tracking = true, .words = greeting::needed}, {hello_reply}),
              "not requested, since the server has closed connections during the full handshake");
    EXPECT_EQ(reason_after({.wants_tracking = true, .words = greeting::needed}, {"-NOPROTO no\r\n"}), old_protocol);
    EXPECT_EQ(reason_after({.wants_tracking = true, .words = greeting::older}, {"+PONG\r\n"}), old_protocol);
    EXPECT_EQ(reason_after({.wants_tracking = true}, {hello_reply, "+OK\r\n", "+OK\r\n", "-NOPERM no\r\n"}),
              "NOPERM no");
}

TEST(handshake, secrets_may_hold_any_bytes) {
    using namespace std::string_literals;
    script{{.username = {}, .password = "\r\n\0$1"s, .client_name = {}}}.sends(
        request({"HELLO", "3", "AUTH", "default", "\r\n\0$1"s}) + set_info, 3);
}

const std::string role_of_primary = testing::array({testing::bulk("master"), testing::integer(0), "*0\r\n"});
const std::string role_of_replica =
    testing::array({testing::bulk("slave"), testing::bulk("10.0.0.1"), testing::integer(6379),
                    testing::bulk("connected"), testing::integer(0)});

TEST(handshake, takes_the_run_id_if_the_server_tells_it) {
    const auto run_id_after = [](const std::string& info) {
        handshake_settings settings;
        settings.wants_run_id = run_id_wish::with_client_id;
        handshake h{settings};
        EXPECT_EQ(h.start().bytes, request({"HELLO", "3"}) + set_info + request({"INFO", "SERVER"}));
        for (const char* const reply : {hello_reply, "+OK\r\n", "+OK\r\n"})
            EXPECT_EQ(h.on_reply(reply_from(reply)), status::more);
        EXPECT_EQ(h.on_reply(reply_from(info)), status::done);
        return h.run_id();
    };
    EXPECT_EQ(run_id_after(testing::bulk("# Server\r\nrun_id:cafe\r\ntcp_port:6379\r\n")), "cafe");
    EXPECT_EQ(run_id_after(testing::bulk("# Server\r\ntcp_port:6379\r\n")), "");
    EXPECT_EQ(run_id_after("-NOPERM not allowed\r\n"), "");
}

TEST(handshake, knows_whether_the_run_id_stays_hidden) {
    const auto is_hidden_after = [](const std::string& info) {
        handshake h{{.wants_run_id = run_id_wish::with_client_id}};
        h.start();
        for (const char* const reply : {hello_reply, "+OK\r\n", "+OK\r\n"}) h.on_reply(reply_from(reply));
        EXPECT_EQ(h.on_reply(reply_from(info)), status::done);
        return h.hides_run_id();
    };
    EXPECT_FALSE(is_hidden_after(testing::bulk("# Server\r\nrun_id:cafe\r\n")));
    EXPECT_FALSE(is_hidden_after("-BUSY a script runs\r\n"));
    EXPECT_TRUE(is_hidden_after(testing::bulk("# Server\r\n")));
    EXPECT_TRUE(is_hidden_after("-NOPERM not allowed\r\n"));
    EXPECT_TRUE(is_hidden_after("-ERR unknown command\r\n"));
}

TEST(handshake, asks_for_the_run_id_in_resp2_only_if_it_is_always_wanted) {
    for (const run_id_wish wish : {run_id_wish::with_client_id, run_id_wish::always}) {
        handshake h{{.resp3 = false, .wants_run_id = wish}};
        EXPECT_EQ(h.start().bytes.ends_with(request({"INFO", "SERVER"})), wish == run_id_wish::always);
        EXPECT_EQ(h.plan().with_info, wish == run_id_wish::always);
    }
}

TEST(handshake, fails_if_the_reply_to_role_refuses_the_connection) {
    for (const auto& [text, code] : {std::pair{"NOAUTH Authentication required.", errc::authentication_failed},
                                     {"ERR max number of clients reached", errc::server_error},
                                     {"DENIED Running in protected mode", errc::server_error}}) {
        script s{{.resp3 = false, .must_be_primary = true}};
        s.sends(request({"ROLE"}) + set_info, 3)
            .gets(std::string{"-"} + text + "\r\n", status::failed)
            .fails_with(text, code);
    }
}

TEST(handshake, ignores_a_refusal_of_role_before_the_auth_of_a_fallback) {
    constexpr auto no_auth = "-NOAUTH Authentication required.\r\n";
    script s{{.password = "secret", .must_be_primary = true}};
    s.sends(request({"HELLO", "3", "AUTH", "default", "secret"}) + set_info + request({"ROLE"}), 4)
        .gets(no_auth, status::more)
        .sends(request({"AUTH", "secret"}) + request({"ROLE"}), 2);
    for (int i = 0; i < 3; ++i) s.gets_more_of_the_round(no_auth);
    s.gets_more_of_the_round("+OK\r\n").gets("*1\r\n+master\r\n", status::done);
}

TEST(handshake, refuses_a_replica_where_a_primary_is_needed) {
    for (const bool resp3 : {true, false}) {
        const auto begun = [&] {
            script s{{.username = {}, .password = {}, .client_name = {}, .resp3 = resp3, .must_be_primary = true}};
            if (resp3) {
                s.sends(request({"HELLO", "3"}) + set_info + request({"ROLE"}), 4);
                s.gets_more_of_the_round(hello_reply).gets_more_of_the_round("+OK\r\n");
                s.gets_more_of_the_round("+OK\r\n");
            } else {
                s.sends(request({"ROLE"}) + set_info, 3);
            }
            return s;
        };
        const auto goes_on_after = [&](std::string_view role) {
            if (resp3) {
                begun().gets(role, status::done);
            } else {
                begun().gets(role, status::more).gets("+OK\r\n", status::more).gets("+OK\r\n", status::done);
            }
        };
        goes_on_after(role_of_primary);
        goes_on_after("-NOPERM not allowed\r\n");
        begun()
            .gets(role_of_replica, status::failed)
            .fails_with("the node is a replica, not the primary", errc::cannot_connect);
    }
}

TEST(handshake, listens_to_fewer_channels_if_the_user_may_not_have_all) {
    const std::array<std::string_view, 2> channels{"+switch-master", "+elected-leader"};
    script{handshake_settings{.channels = channels, .fewer_channels = std::span{channels}.first(1)}}
        .sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(request({"SUBSCRIBE", "+switch-master", "+elected-leader"}) + request({"HELLO"}), 2)
        .gets_more_of_the_round("-NOPERM No permissions to access a channel\r\n")
        .gets(hello_reply, status::more)
        .sends(request({"SUBSCRIBE", "+switch-master"}) + request({"HELLO"}), 2)
        .gets(hello_reply, status::done)
        .listens(true);
}

TEST(handshake, listens_once_resp3_is_agreed_on) {
    const std::array<std::string_view, 2> channels{"+switch-master", "+sdown"};
    const handshake_settings listening{.username = {}, .password = {}, .client_name = {}, .channels = channels};
    script{listening}
        .sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(request({"SUBSCRIBE", "+switch-master", "+sdown"}) + request({"HELLO"}), 2)
        .gets(hello_reply, status::done)
        .listens(true)
        .speaks(3);
    // Refused, it has a reply, and HELLO has its own.
    script{listening}
        .sends(request({"HELLO", "3"}) + set_info, 3)
        .gets_more_of_the_round(hello_reply)
        .gets_more_of_the_round("+OK\r\n")
        .gets("+OK\r\n", status::more)
        .sends(request({"SUBSCRIBE", "+switch-master", "+sdown"}) + request({"HELLO"}), 2)
        .gets_more_of_the_round("-NOPERM No permissions to access a channel\r\n")
        .gets(hello_reply, status::done)
        .listens(false)
        .speaks(3);
    script{listening}
        .sends(request({"HELLO", "3"}) + set_info, 3)
        .gets("-NOPROTO unsupported protocol version\r\n", status::more)
        .sends(request({"PING"}), 1)
        .gets_more_of_the_round("+OK\r\n")
        .gets_more_of_the_round("+OK\r\n")
        .gets("+PONG\r\n", status::done)
        .speaks(2);
}

}  // namespace
}  // namespace valkeyxx::protocol::handshake_test
