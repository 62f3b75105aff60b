// What the prompt decides without a server: secrets, syntax, settings.
#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <valkeyxx/print.hpp>

#include "cli/output/show.hpp"
#include "cli/prompt/command_guide.hpp"
#include "cli/prompt/made_reply.hpp"
#include "cli/prompt/setting_commands.hpp"
#include "cli/prompt/typed_line.hpp"

namespace valkeyxx::testing::prompt_test {

namespace {

using namespace cli::prompt;

TEST(prompt_history, leaves_out_each_command_that_can_carry_a_password) {
    for (const char* line : {"AUTH x",
                             "auth\tu x",
                             "3 Auth x",
                             R"("\x41UTH" x)",
                             "AUTH \"x",
                             R"("AUTH ""x""")",
                             "HELLO 3 AUTH u x",
                             "MIGRATE h 1 k 0 5 AUTH x",
                             "MIGRATE h 1 '' 0 5 auth2 u x KEYS k",
                             "ACL SETUSER u >x",
                             "ACL SETUSR u >x",
                             "CONFIG STE requirepass x",
                             "ACL DRYRUN u AUTH x",
                             "CONFIG  SET maxmemory 1 requirepass x",
                             "config set masterauth x",
                             "config set primaryauth x",
                             "CONFIG SET tls-key-file-pass x",
                             "CONFIG SET ldap.search_bind_passwd x",
                             "SENTINEL SET m auth-pass x",
                             "SENTINEL CONFIG SET sentinel-pass x",
                             "MODULE LOADEX m.so CONFIG a x",
                             "SET url valkey://u:x@h",
                             "EVAL \"redis.call('auth','x')\" 0"}) {
        EXPECT_TRUE(may_have_secret(line)) << line;
    }
    for (const char* line : {"", "GET author", "GET auth:1", "HELLO 3", "CONFIG GET requirepass", "SET mail a@b",
                             "CONFIG SET maxmemory-policy allkeys-lru", "ACL LIST"}) {
        EXPECT_FALSE(may_have_secret(line)) << line;
    }
}

TEST(prompt_line, may_begin_with_a_number_of_runs) {
    EXPECT_EQ(typed_line{"3 PING"}.runs(), 3U);
    for (const char* line : {"0 PING", "-1 PING", "3x PING", "99999999999999999999999 PING", "'' PING"}) {
        EXPECT_EQ(typed_line{line}.words().size(), 2U) << line;
    }
    EXPECT_EQ(typed_line{" # it's a comment"}.flaw(), "");
}

TEST(prompt_settings, follow_hello_and_auth) {
    const config greeted = changed_settings({}, typed_line{"hello 2 setname auth auth ada x"}.words());
    EXPECT_EQ(greeted.protocol, 2);
    EXPECT_EQ(greeted.client_name + " " + greeted.username + " " + greeted.password, "auth ada x");
    EXPECT_EQ(changed_settings(greeted, typed_line{"AUTH y"}.words()).username, "");
    for (const char* line :
         {"HELLO 4", "HELLO 3 AUTH x", "HELLO 3 SETNAME", "AUTH", "SELECT", "SELECT -1", "CLIENT SETNAME 'a b'"}) {
        EXPECT_THROW(changed_settings({}, typed_line{line}.words()), std::invalid_argument) << line;
    }
}

TEST(prompt_guide, takes_any_reply_and_keeps_it_text) {
    command_guide guide;
    const value control = status_reply("z\x1b[2J");
    const value odd = array_reply(
        {control,
         array_reply({status_reply("summary"), control, status_reply("arguments"), array_reply({control, {}})}),
         {}});
    for (const value& reply : {value{}, control, odd}) {
        guide.add_docs(reply);
        guide.add_names(reply);
    }
    EXPECT_EQ(guide.complete("z").addition, "\\x1b[2j ");
    EXPECT_EQ(guide.help(typed_line{"@"}.words()).find('\x1b'), std::string::npos);
}

TEST(prompt_reply, can_nest_other_replies) {
    const value inner = array_reply({scalar_reply(value_kind::integer, "7"), {}, array_reply({})});
    EXPECT_EQ(to_json(array_reply({status_reply("OK"), inner, value::of_text("a")})), R"(["OK",[7,null,[]],"a"])");
}

TEST(prompt_reply, that_is_a_report_cannot_control_the_terminal) {
    const value report = value::of_text("\na:\x1b[2J\r\n\tb\rc");
    EXPECT_EQ(cli::shown(report, typed_line{"INFO"}.words(), cli::format::terminal), "\na:\\x1b[2J\r\n\tb\\rc");
    EXPECT_EQ(cli::shown(report, typed_line{"INFO"}.words(), cli::format::raw), report.text());
}

}  // namespace

}  // namespace valkeyxx::testing::prompt_test
