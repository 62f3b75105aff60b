// The scripted server with the real client, in both protocols.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "deployments.hpp"
#include "testing/servers/admin.hpp"

namespace valkeyxx::testing::scripted_server_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::HasSubstr;

struct scripted : ::testing::TestWithParam<int> {
    std::string url(const std::string& more = {}) const {
        return server.url(patient + ("&protocol=" + std::to_string(GetParam())) + more);
    }
    void TearDown() override { EXPECT_EQ(server.problems(), ""); }

    scripted_server server;
    cluster c{url()};
};
INSTANTIATE_TEST_SUITE_P(resp, scripted, ::testing::Values(2, 3));

TEST_P(scripted, sends_each_kind_of_value) {
    const std::string binary{"a\r\n\0b", 5};
    server.expect(get("k"), binary);
    server.expect(get("k"), std::nullopt);
    server.expect(set("k", binary), reply::ok());
    server.expect(incr("k"), 0);
    server.expect(sismember("k", "m"), true);
    server.expect(zscore("k", "m"), 0.1);
    server.expect("LRANGE", reply::array({"a", "b"}));
    server.expect(hgetall("k"), reply::map({{"name", "Ada"}}));
    server.expect(blpop("k", 60s), reply::array({"k", "job"}));
    server.expect("TS.GET", reply::error("WRONGTYPE no"));

    EXPECT_EQ(c.execute(hgetall("k")).at("name"), "Ada");
    EXPECT_EQ(c.execute(get("k")), binary);
    EXPECT_EQ(c.execute(get("k")), std::nullopt);
    EXPECT_TRUE(c.execute(set("k", binary)));
    EXPECT_EQ(c.execute(incr("k")), 0);
    EXPECT_TRUE(c.execute(sismember("k", "m")));
    EXPECT_EQ(c.execute(zscore("k", "m")), 0.1);
    EXPECT_EQ(c.execute(lrange("k", 0, -1)), (command_words{"a", "b"}));
    EXPECT_TRUE(c.execute(blpop("k", 60s)));
    EXPECT_EQ(c.try_execute(raw("TS.GET", "k")).error().server_code(), "WRONGTYPE");
}

TEST_P(scripted, hides_what_clients_send_by_themselves) {
    server.allow("*", "1");
    const std::string cache = GetParam() == 3 ? "&cache=yes" : "";
    EXPECT_EQ(client{url("&db=2&password=x&client_name=me" + cache)}.execute(get("a").cached(1s)), "1");
    EXPECT_EQ(cluster{url("&read_from=prefer_replica&read_own_writes=yes")}.execute(get("b")), "1");
    EXPECT_EQ(c.execute(incr("c").confirmed_by(1)), 1);
    EXPECT_EQ(c.execute(incr("d").exactly_once().confirmed_by(1)), 1);
    EXPECT_EQ(server.received(),
              (std::vector<command_words>{{"GET", "a"}, {"GET", "b"}, {"INCR", "c"}, {"INCR", "d"}}));
}

TEST_P(scripted, confirms_a_write_that_blocks) {
    server.expect("BLMOVE", "job");
    EXPECT_EQ(c.execute(raw<std::string>("BLMOVE", "{q}a", "{q}b", "LEFT", "LEFT", 1).confirmed_by(2)), "job");
}

TEST_P(scripted, lets_a_test_answer_those_by_name) {
    server.allow("HELLO", reply::error("WRONGPASS no"));
    server.allow("AUTH", reply::error("WRONGPASS no"));
    EXPECT_EQ(client{url("&password=x")}.try_execute(get("k")).error(), errc::authentication_failed);
}

TEST_P(scripted, prefers_expectations_and_then_the_last_allowance) {
    server.allow("GET", "first");
    server.allow("GET k", "last");
    server.expect("GET k", "expected", 2);
    for (const char* wanted : {"expected", "expected", "last"}) EXPECT_EQ(c.execute(get("k")), wanted);
    EXPECT_EQ(c.execute(get("other")), "first");
}

TEST_P(scripted, closes_a_connection_and_counts_each_attempt) {
    server.expect(incr("k"), reply::close());
    const auto lost = c.try_execute(incr("k"));
    EXPECT_EQ(lost.error(), errc::connection_lost);
    EXPECT_TRUE(lost.error().may_have_run());

    server.expect(set("k", "v"), reply::close());
    server.expect(set("k", "v"), reply::ok());
    EXPECT_TRUE(c.execute(set("k", "v").repeatable()));

    server.expect(incr("k"), reply::close());
    server.expect(incr("k"), 2);
    EXPECT_EQ(c.execute(incr("k").exactly_once()), 2);
}

TEST_P(scripted, gives_no_later_reply_to_a_command_that_got_silence) {
    server.expect(get("a"), reply::silence());
    server.allow(get("b"), "of b");
    c.execute(ping());
    pipeline both;
    const auto a = both.add(get("a").within(300ms));
    both.add(get("b").within(300ms));
    EXPECT_EQ(c.execute(both)[a].error(), errc::timed_out);
    poll_until("the command to arrive", [&] { return server.problems().empty(); });
}

TEST_P(scripted, answers_late) {
    server.allow(get("a"), reply{"of a"}.after(24h));
    server.expect(get("b"), reply{"of b"}.after(20ms));
    EXPECT_EQ(c.execute(get("b")), "of b");
    EXPECT_EQ(c.try_execute(get("a").within(100ms)).error(), errc::timed_out);
}

TEST_P(scripted, finds_commands_in_transactions_pipelines_and_scripts) {
    const script program{"return 7"};
    const std::string large(10'000, 'x');
    for (const char* options : {"", "&repeat=exactly_once"}) {
        SCOPED_TRACE(options);
        cluster with{url(options)};
        server.expect(incr("{k}a"), 1, 2);
        server.expect(lpop("{k}b"), large);
        server.expect(lpop("{k}b"), reply::error("WRONGTYPE no"));
        server.expect(program.call({"k"}, {"x"}), 7, 2);

        transaction t;
        t.add(incr("{k}a"));
        const auto in_transaction = t.add(lpop("{k}b"));
        EXPECT_EQ(with.execute(t)[in_transaction].value(), large);
        pipeline p;
        const auto counted = p.add(incr("{k}a"));
        const auto refused = p.add(lpop("{k}b"));
        const auto results = with.execute(p);
        EXPECT_EQ(results[counted].value(), 1);
        EXPECT_EQ(results[refused].error().server_code(), "WRONGTYPE");
        for (int i = 0; i < 2; ++i) EXPECT_EQ(with.execute(program.call<int>({"k"}, {"x"})), 7);
    }
}

TEST_P(scripted, can_report_a_conflict_of_watch) {
    server.expect(get("stock"), "1", 2);
    server.expect("EXEC", std::nullopt);
    server.expect(decr("stock"), 0);
    const auto buy = [](session& s, transaction& t) {
        if (s.execute(get("stock")) == "1") t.add(decr("stock"));
    };
    EXPECT_EQ(optimistic(c, {"stock"}, buy).size(), 1U);
}

TEST_P(scripted, can_be_scanned) {
    server.allow("EXISTS", 0);
    server.expect("SCAN 0", reply::array({"0", reply::array({"a", "b"})}));
    command_words found;
    for (const std::string& key : valkeyxx::scan(c, {})) found.push_back(key);
    EXPECT_EQ(found, (command_words{"a", "b"}));
}

TEST(scripted_server, reports_what_was_unexpected_and_what_never_came) {
    scripted_server server;
    server.expect(get("user:1"), "Ada");
    server.expect("INCR hits:*", 1, 3);
    server.expect(del("a"), 1);
    client c{server.url(patient)};
    c.execute(incr("hits:1"));
    c.execute(del("a"));
    EXPECT_FALSE(c.try_execute(del("a")));
    EXPECT_THAT(c.try_execute(set("a b", "\x1b[2J")).error().message(), HasSubstr("does not expect SET \"a b\""));
    EXPECT_EQ(what_is_thrown([&] { server.verify(); }), R"(the scripted server did not get what it expected
unexpected:
  DEL a  (more often than expected)
  SET "a b" \x1b[2J
expected, but missing:
  GET user:1
  INCR hits:*  (came 1 of 3 times)
received:
  INCR hits:1
  DEL a
  DEL a
  SET "a b" \x1b[2J
)");
}

TEST(scripted_server, checks_commands_that_get_no_answer) {
    for (const reply& to_exec : {reply::close(), reply::error("EXECABORT no")}) {
        scripted_server server;
        server.expect("EXEC", to_exec);
        transaction t;
        t.add(del("precious"));
        EXPECT_FALSE(client{server.url(patient)}.try_execute(t));
        EXPECT_THAT(server.problems(), HasSubstr("unexpected:\n  DEL precious"));
    }
    scripted_server server;
    server.expect(get("a"), reply::silence());
    admin connection{server.address().port};
    connection.send({"GET", "a"});
    connection.send({"DEL", "precious"});
    poll_until("the report", [&] { return server.problems().starts_with("unexpected:\n  DEL precious"); });
}

TEST(scripted_server, prints_problems_that_nobody_has_asked_for) {
    ::testing::internal::CaptureStderr();
    scripted_server{}.expect(get("forgotten"), "v");
    EXPECT_THAT(::testing::internal::GetCapturedStderr(), HasSubstr("GET forgotten"));
}

TEST(scripted_server, refuses_what_it_cannot_send) {
    EXPECT_THROW(reply::error("ERR a\r\n+OK"), std::invalid_argument);
    EXPECT_THROW(reply::array({1, reply::close()}), std::invalid_argument);
    EXPECT_THROW(scripted_server{}.expect("GET", "v", 0), std::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::scripted_server_test
