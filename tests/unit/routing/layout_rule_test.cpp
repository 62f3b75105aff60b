// Which answers of a seed decide between a cluster and a single server.
#include "routing/layout_rule.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "resp/server_error.hpp"
#include "support/wire.hpp"

namespace valkeyxx::routing::layout_rule_test {
namespace {

using enum layout_rule::verdict;

error unanswered(errc code) {
    return error{{.code = code, .executed = executed::unknown}};
}

layout_rule::verdict after_reply(const std::string& wire, std::optional<bool> in_cluster = {}) {
    const value reply = testing::reply_from(wire);
    return layout_rule{}.after(reply.view(), in_cluster);
}

layout_rule::verdict after_refusal(const std::string& text, std::optional<bool> in_cluster = {}) {
    return layout_rule{}.after(resp::read_server_error(text), in_cluster);
}

TEST(layout_rule, fails_waiting_calls_only_if_the_seed_is_down_or_refuses_the_credentials) {
    using failing = layout_rule::failing;
    const error down{errc::cannot_connect, "refused"};
    EXPECT_EQ(layout_rule::calls_after(down, true, false), failing::without_retries);
    EXPECT_EQ(layout_rule::calls_after(down, true, true), failing::all);
    EXPECT_EQ(layout_rule::calls_after(down, false, true), failing::none);
    EXPECT_EQ(layout_rule::calls_after(resp::read_server_error("WRONGPASS no"), true, false), failing::all);
    EXPECT_EQ(layout_rule::calls_after(resp::read_server_error("LOADING wait"), true, true), failing::none);
}

TEST(layout_rule, takes_slots_for_a_cluster_even_if_there_are_none_yet) {
    EXPECT_EQ(after_reply("*1\r\n*3\r\n:0\r\n:16383\r\n*2\r\n$1\r\nh\r\n:7000\r\n"), cluster);
    EXPECT_EQ(after_reply("*0\r\n"), cluster);
}

TEST(layout_rule, takes_a_server_that_will_not_say_for_a_single_one) {
    for (const char* text : {"ERR This instance has cluster support disabled", "ERR unknown command 'CLUSTER'",
                             "NOPERM User app has no permissions to run the 'cluster|slots' command", "not supported"})
        EXPECT_EQ(after_refusal(text), one_server) << text;
    EXPECT_EQ(after_reply("+OK\r\n"), one_server);
    EXPECT_EQ(after_reply("*0\r\n", false), one_server);
}

TEST(layout_rule, learns_nothing_from_an_outage) {
    for (const char* text : {"LOADING Valkey is loading the dataset in memory", "BUSY Valkey is busy running a script",
                             "CLUSTERDOWN The cluster is down", "NOAUTH Authentication required."})
        EXPECT_EQ(after_refusal(text), ask_again) << text;
    layout_rule rule;
    for (int round = 0; round < 10; ++round) {
        EXPECT_EQ(rule.after(unanswered(errc::connection_lost), {}), ask_again);
        EXPECT_EQ(rule.after(unanswered(errc::timed_out), {}), ask_again);
        for (const errc code : {errc::cannot_connect, errc::timed_out, errc::authentication_failed})
            EXPECT_EQ(rule.after(error{code, "it was not sent"}, false), ask_again);
    }
}

TEST(layout_rule, does_not_wait_for_a_busy_server_that_has_no_cluster_mode) {
    EXPECT_EQ(after_refusal("BUSY Valkey is busy running a script", false), one_server);
    EXPECT_EQ(after_refusal("NOAUTH Authentication required.", false), ask_again);
}

TEST(layout_rule, takes_a_proxy_that_never_answers_for_a_single_server) {
    for (const errc code : {errc::connection_lost, errc::timed_out, errc::protocol_error}) {
        layout_rule rule;
        EXPECT_EQ(rule.after(unanswered(code), {}), ask_again);
        EXPECT_EQ(rule.after(unanswered(code), {}), ask_again);
        EXPECT_EQ(rule.after(unanswered(code), {}), one_server);
        EXPECT_EQ(layout_rule{}.after(unanswered(code), false), one_server);
    }
}

TEST(layout_rule, goes_on_asking_a_node_that_has_said_that_it_is_in_a_cluster) {
    layout_rule rule;
    for (int i = 0; i < 10; ++i) EXPECT_EQ(rule.after(unanswered(errc::timed_out), true), ask_again);
}

}  // namespace
}  // namespace valkeyxx::routing::layout_rule_test
