// Clients whose password is wrong, or who have none: whatever waits for their connection ends at once, and says why.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/credentials_world.hpp"
#include "integration/fixtures/sentinel/guarded_service.hpp"
#include "integration/fixtures/sentinel/sentinel_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"
#include "testing/servers/server.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::refused_credentials_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

/// What somebody waits for, and for how long.
struct outcome {
    error why;
    std::chrono::steady_clock::duration took;
};

template <class Try>
outcome outcome_of(Try attempt) {
    const stopwatch since;
    const auto r = attempt();
    return outcome{.why = r ? error{errc::server_error, "it worked"} : r.error(), .took = since.elapsed()};
}

void expect_shut_out(const outcome& o, std::string_view code = "WRONGPASS") {
    EXPECT_EQ(o.why.which(), errc::authentication_failed) << o.why.message();
    EXPECT_EQ(o.why.server_code(), code) << o.why.message();
    EXPECT_EQ(o.why.executed(), executed::no);
    EXPECT_EQ(o.why.message().find("wrong-one"), std::string::npos) << o.why.message();
    EXPECT_LT(o.took, stretched(4s)) << o.why.message();  // of 5 s
}

/// Attempts to authenticate that the server has refused.
int refused_by(const valkey_server& node) {
    if (!is_redis_6()) return std::stoi(info_of(node, "acl_access_denied_auth"));
    const std::string errors = info_of(node, "errorstat_WRONGPASS");  // "count=3"
    return errors.empty() ? 0 : std::stoi(errors.substr(errors.find('=') + 1));
}

struct refused : credentials_fixture {
    static config wrong() {
        config c = with_usual_timers(settings(nullptr));
        c.username = "ada";
        c.password = "wrong-one";
        return c;
    }
};

INSTANTIATE_TEST_SUITE_P(protocols, refused, ::testing::Values(2, 3), name_of_protocol);

TEST_P(refused, ends_at_once_whatever_waits_for_the_connection) {
    client waiting{wrong()};
    async_client started{wrong()};
    expect_shut_out(outcome_of([&] { return waiting.try_execute(get("k")); }));
    expect_shut_out(outcome_of([&] { return waiting.try_execute(blpop({"q"}, 10s)); }));
    expect_shut_out(outcome_of([&] { return waiting.new_session().try_execute(raw("WATCH", "k")); }));
    expect_shut_out(outcome_of([&] { return waiting.try_execute(ping(), on_all_nodes()); }));
    expect_shut_out(outcome_of([&] { return started.try_execute(get("k"), asio::use_future).get(); }));
    expect_shut_out(outcome_of([&] { return started.try_execute(blpop({"q"}, 10s), asio::use_future).get(); }));
    pipeline several;
    std::vector<decltype(several.add(get("k")))> places;
    for (int i = 0; i < 100; ++i) places.push_back(several.add(get("k" + std::to_string(i))));
    const stopwatch since;
    const auto done = started.execute(several, asio::use_future).get();
    for (const auto& place : places) expect_shut_out({done[place].error(), since.elapsed()});
}

TEST_P(refused, is_asked_again_by_the_next_command_but_not_by_each) {
    client waiting{wrong()};
    async_client started{wrong()};
    const int before = refused_by(server());
    const stopwatch since;
    int commands = 0;
    for (; commands < 50 || since.elapsed() < 500ms; ++commands) {
        EXPECT_EQ(waiting.try_execute(get("k")).error().which(), errc::authentication_failed);
        EXPECT_EQ(waiting.try_execute(blpop({"q"}, 1s)).error().which(), errc::authentication_failed);
        EXPECT_EQ(started.try_execute(get("k"), asio::use_future).get().error().which(), errc::authentication_failed);
    }
    // Each client after 10, 20, 40, 80, 160 ms, and then every 200 ms.
    const auto most = 2 * (6 + since.elapsed() / 200ms);
    EXPECT_LE(refused_by(server()) - before, most) << "of " << commands << " commands each";
    server().admin()({"ACL", "SETUSER", "ada", ">wrong-one"});
    poll_until("the sync client to be let in", [&] { return waiting.try_execute(set("k", "v")).has_value(); });
    poll_until("the other one, too",
               [&] { return started.try_execute(get("k"), asio::use_future).get().value_or(std::nullopt) == "v"; });
}

TEST_P(refused, says_that_the_user_is_disabled_and_that_there_is_no_password) {
    server().admin()({"ACL", "SETUSER", "ada", "off"});
    config c = wrong();
    c.password = "first";
    client disabled{c};
    expect_shut_out(outcome_of([&] { return disabled.try_execute(get("k")); }));
    config none{.seeds = {{"127.0.0.1", guarded().server(0).port()}}};
    none.protocol = GetParam();
    client unnamed{none};
    expect_shut_out(outcome_of([&] { return unnamed.try_execute(get("k")); }), "NOAUTH");
}

TEST_P(refused, says_that_the_user_may_not_begin_as_the_configuration_asks) {
    server().admin()({"ACL", "SETUSER", "ada", "reset", "on", ">first", "~*", "+@all", "-select"});
    config c = wrong();
    c.password = "first";
    client at_home{c};
    EXPECT_TRUE(at_home.try_execute(set("k", "v")));
    c.database = 1;
    client elsewhere{c};
    const auto o = outcome_of([&] { return elsewhere.try_execute(get("k")); });
    expect_shut_out(o, "NOPERM");
    EXPECT_NE(o.why.message().find("select"), std::string::npos) << o.why.message();
    server().admin()({"ACL", "SETUSER", "ada", "+select"});
    poll_until("it to be let in", [&] { return elsewhere.try_execute(get("k")).has_value(); });
}

TEST_P(refused, ends_the_wait_for_subscriptions) {
    client waiting{wrong()};
    auto feed = waiting.subscriber();
    feed.subscribe("news");
    for (int i = 0; i < 2; ++i) expect_shut_out(outcome_of([&] { return feed.ready(5s); }));
    async_client started{wrong()};
    auto other = started.subscriber();
    other.subscribe("news");
    EXPECT_TRUE(brings(other.ready(asio::use_future), errc::authentication_failed));
    server().admin()({"ACL", "SETUSER", "ada", ">wrong-one"});
    poll_until("both to be subscribed", [&] { return feed.ready(1s).has_value(); });
    poll_until("both to be subscribed", [&] { return other.statistics().live == 1; });
}

// An earlier refusal does not end a later wait: the password may have been changed since.
TEST_P(refused, again_before_the_next_wait_for_subscriptions_ends) {
    asio::io_context loop;
    const auto work = asio::make_work_guard(loop);
    async_client started{loop, wrong()};
    auto feed = started.subscriber();
    feed.subscribe("news");
    const auto is_over = [](const std::future<void>& f) { return f.wait_for(0s) == std::future_status::ready; };
    // Returns whether the wait ended without another attempt to connect, which needs more turns of the loop.
    const auto ends_at_once = [&] {
        auto ready = feed.ready(asio::use_future);
        loop.poll();
        const bool at_once = is_over(ready);
        while (!is_over(ready)) loop.run_one();
        EXPECT_TRUE(brings(std::move(ready), errc::authentication_failed));
        return at_once;
    };
    ends_at_once();
    int tries = 20;  // if this thread is held up, the client may connect within loop.poll()
    while (ends_at_once() && --tries != 0) continue;
    EXPECT_NE(tries, 0);
}

TEST_P(refused, by_all_seeds_of_a_cluster_once_each) {
    const auto sum = [] {
        int all = 0;
        for (int i = 0; i < nodes().size(); ++i) all += refused_by(nodes().node(i));
        return all;
    };
    config c = with_usual_timers(config_for(nodes()));
    c.username = "nobody";
    c.password = "wrong-one";
    c.protocol = GetParam();
    const int before = sum();
    {
        cluster waiting{c};
        expect_shut_out(outcome_of([&] { return waiting.try_execute(get("k")); }));
        auto feed = waiting.subscriber();
        EXPECT_EQ(sum() - before, nodes().size());
        feed.subscribe("news");
        expect_shut_out(outcome_of([&] { return feed.ready(5s); }));
    }
    async_cluster started{c};
    expect_shut_out(outcome_of([&] { return started.try_execute(get("k"), asio::use_future).get(); }));
}

TEST_P(refused, by_one_node_of_a_cluster_concerns_its_slots_alone) {
    for (int i = 0; i < nodes().size(); ++i) {
        auto a = nodes().node(i).admin();
        a({"ACL", "SETUSER", "eve", "reset", "on", i == 0 ? ">another" : ">wrong-one", "~*", "&*", "+@all"});
    }
    config c = with_usual_timers(config_for(nodes()));
    c.username = "eve";
    c.password = "wrong-one";
    c.protocol = GetParam();
    cluster waiting{c};
    async_cluster started{c};
    const auto there = key_served_by(nodes(), nodes().node(0), "a");
    const auto elsewhere = key_served_by(nodes(), nodes().node(1), "b");
    for (int i = 0; i < 10; ++i) {
        EXPECT_TRUE(waiting.try_execute(set(elsewhere, "v")));
        EXPECT_TRUE(started.try_execute(set(elsewhere, "v"), asio::use_future).get());
        expect_shut_out(outcome_of([&] { return waiting.try_execute(set(there, "v")); }));
        expect_shut_out(outcome_of([&] { return started.try_execute(set(there, "v"), asio::use_future).get(); }));
        EXPECT_TRUE(waiting.try_execute(echo("x")));  // which others can answer
        EXPECT_TRUE(started.try_execute(echo("x"), asio::use_future).get());
    }
    const auto mixed = waiting.try_execute(across_slots(mset({{there, "v"}, {elsewhere, "v"}})));
    ASSERT_FALSE(mixed);
    EXPECT_EQ(mixed.error().which(), errc::partly_failed);
    nodes().node(0).admin()({"ACL", "SETUSER", "eve", ">wrong-one"});
    poll_until("it to be let in", [&] { return waiting.try_execute(set(there, "v")).has_value(); });
}

TEST_P(refused, by_sentinels_or_by_the_server_that_they_name) {
    config c = with_usual_timers(config_for(guarded()));
    c.protocol = GetParam();
    c.password = "secret";
    c.sentinel_password = "wrong-one";
    expect_shut_out(outcome_of([&] { return client{c}.try_execute(get("k")); }));
    expect_shut_out(outcome_of([&] { return async_client{c}.try_execute(get("k"), asio::use_future).get(); }));
    c.sentinel_password = "watch";
    c.password = "wrong-one";
    expect_shut_out(outcome_of([&] { return client{c}.try_execute(get("k")); }));
    expect_shut_out(outcome_of([&] { return async_client{c}.try_execute(get("k"), asio::use_future).get(); }));
    c.password = "secret";
    EXPECT_TRUE(client{c}.try_execute(get("k")));
    config of_sentinels = c;
    of_sentinels.sentinel_password = "wrong-one";
    of_sentinels.seeds.push_back({"127.0.0.1", next_port()});  // where nobody is
    valkeyxx::sentinel asks{of_sentinels};
    expect_shut_out(outcome_of([&] { return asks.try_execute(ping()); }));
}

TEST_P(refused, with_somebody_to_ask_is_tried_again_until_the_deadline) {
    vault v{"ada", "wrong-one"};
    config c = settings(v.source());
    const auto heard = std::make_shared<recorder>();
    c.watcher = heard;
    async_client started{c};
    auto value = started.try_execute(get("k"), asio::use_future);
    poll_until("it to be refused twice", [&] { return heard->losses().size() >= 2; });
    EXPECT_EQ(heard->losses()[0].which(), errc::cannot_connect);
    EXPECT_EQ(heard->losses()[0].server_code(), "WRONGPASS");
    v.put("ada", "first");
    EXPECT_TRUE(value.get());
}

TEST_P(refused, with_somebody_to_ask_is_named_at_the_deadline) {
    vault v{"ada", "wrong-one"};
    config c = settings(v.source());
    client waiting{c};
    // On a busy machine, the deadline may come before the refusal.
    poll_until("a call that names the refusal", [&] {
        const error why = waiting.try_execute(get("k").within(200ms)).error();
        return why.which() == errc::authentication_failed && why.server_code() == "WRONGPASS";
    });
    v.put("ada", "first");
    EXPECT_TRUE(waiting.try_execute(get("k")));
}

TEST_P(refused, commands_are_told_apart_from_other_errors_of_the_server) {
    server().admin()(
        {"ACL", "SETUSER", "ada", "reset", "on", ">first", "~open:*", "+@read", "+@connection", "+multi", "+exec"});
    config c = wrong();
    c.password = "first";
    client waiting{c};
    for (const auto& denied :
         {waiting.try_execute(set("open:1", "v")).error(), waiting.try_execute(get("closed")).error()}) {
        EXPECT_EQ(denied.which(), errc::access_denied) << denied.message();
        EXPECT_TRUE(denied == errc::server_error);  // as it was called before
        EXPECT_EQ(denied.server_code(), "NOPERM");
    }
    pipeline several;
    const auto good = several.add(get("open:1"));
    const auto bad = several.add(get("closed"));
    const auto done = waiting.execute(several);
    EXPECT_TRUE(done[good]);
    EXPECT_EQ(done[bad].error().which(), errc::access_denied);
    transaction together;
    together.add(get("open:1"));
    together.add(get("closed"));
    const auto run = waiting.try_execute(together);
    ASSERT_FALSE(run);
    EXPECT_EQ(run.error().which(), errc::access_denied);
    EXPECT_EQ(run.error().executed(), executed::no);
    // In a session the connection goes on.
    session busy = waiting.new_session();
    EXPECT_EQ(busy.try_execute(set("open:1", "v")).error().which(), errc::access_denied);
    EXPECT_TRUE(busy.try_execute(get("open:1")));
}

}  // namespace
}  // namespace valkeyxx::testing::refused_credentials_test
