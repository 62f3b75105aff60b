// Sessions, transactions, pipelines, scans and commands for several nodes that are given up half way.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/cancellation_signal.hpp>

#include "integration/fixtures/clients/cancellation_world.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::cancelled_groups_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

using boost::asio::cancellation_type;

TEST_F(cancellation, session_loses_its_connection_with_the_command_that_was_sent) {
    async_client client{loop, settings};
    auto session = client.new_session();
    pending_result<void> watching;
    session.execute(raw<void>("WATCH", "n"), watching.token());
    turn_until("WATCH", [&] { return watching.over(); });
    server().pause();
    pending_result<std::int64_t> in_flight;
    session.execute(incr("n"), in_flight.token());
    turn();
    in_flight.cancel(cancellation_type::total);
    turn();
    EXPECT_FALSE(in_flight.over());
    in_flight.cancel();
    turn_until("its end", [&] { return in_flight.over(); });
    EXPECT_EQ(in_flight.why(), errc::cancelled);
    EXPECT_EQ(in_flight.why().executed(), executed::unknown);
    EXPECT_FALSE(session.harmless());
    server().resume();
    pending_result<std::int64_t> after;
    session.execute(incr("n"), after.token());
    turn_until("the next one", [&] { return after.over(); });
    EXPECT_EQ(after.why(), errc::connection_lost);

    // One that was given up before it had a connection leaves the session as it is.
    auto fresh = client.new_session();
    server().pause();
    transaction t;
    const auto sum = t.add(incr("m"));
    pending_call<result<pipeline_result>> queued;
    fresh.execute(t, queued.token());
    turn();
    queued.cancel(cancellation_type::total);
    turn_until("its end", [&] { return queued.over(); });
    EXPECT_EQ(queued.why(), errc::cancelled);
    EXPECT_EQ(queued.why().executed(), executed::no);
    server().resume();
    pending_call<result<pipeline_result>> done;
    fresh.execute(t, done.token());
    turn_until("the transaction", [&] { return done.over(); });
    ASSERT_TRUE(*done.outcome) << done.outcome->error().message();
    EXPECT_EQ((**done.outcome)[sum].value(), 1);
}

TEST_F(cancellation, pipeline_that_has_one_reply_waits_for_the_other) {
    async_client client{loop, settings};
    connect(client);
    pipeline batch;
    const auto value = batch.add(get("n"));
    const auto popped = batch.add(blpop("q", 0s));
    pending_call<result<pipeline_result>> both;
    client.execute(batch, both.token());
    turn_until_blocked(1);
    connect(client);  // its reply follows that to GET
    both.cancel(cancellation_type::total);
    turn();
    EXPECT_FALSE(both.over()) << "BLPOP may have taken a value already";
    server().admin()({"RPUSH", "q", "v"});
    turn_until("the value", [&] { return both.over(); });
    ASSERT_TRUE(*both.outcome) << both.outcome->error().message();
    EXPECT_EQ((**both.outcome)[value].value(), std::nullopt);
    EXPECT_EQ((**both.outcome)[popped].value()->element, "v");
}

TEST_F(cancellation, transaction_in_flight_leaves_no_reply_to_others) {
    async_client client{loop, settings};
    connect(client);
    server().pause();
    transaction t;
    t.add(incr("n"));
    t.add(incr("n"));
    pending_call<result<pipeline_result>> given_up;
    pending_result<std::string> wanted;
    client.execute(t, given_up.token());
    client.execute(echo("mine"), wanted.token());
    turn();
    given_up.cancel();
    turn_until("its end", [&] { return given_up.over(); });
    EXPECT_EQ(given_up.why(), errc::cancelled);
    EXPECT_EQ(given_up.why().executed(), executed::unknown);
    server().resume();
    turn_until("the other one", [&] { return wanted.over(); });
    EXPECT_EQ(**wanted.outcome, "mine");
}

TEST_F(cancellation, first_transaction_of_a_connection_leaves_it_to_others) {
    const endpoint node{"127.0.0.1", server().port()};
    settings.username = "app";
    settings.password = "pw";
    for (const bool allowed : {true, false}) {
        server().admin()({"ACL", "SETUSER", "app", "on", ">pw", "~*", "&*", "+@all", allowed ? "+multi" : "-multi"});
        async_client client{loop, settings};
        connect(client);
        server().pause();
        transaction t;
        const auto n = t.add(incr("n"));
        pending_call<result<pipeline_result>> given_up;
        pending_result<std::string> wanted;
        client.execute(t, given_up.token());
        client.execute(echo("mine"), on(node), wanted.token());
        turn();
        given_up.cancel();
        turn_until("its end", [&] { return given_up.over(); });
        EXPECT_EQ(given_up.why(), errc::cancelled);
        server().resume();
        turn_until("the other one", [&] { return wanted.over(); });
        ASSERT_TRUE(*wanted.outcome) << wanted.outcome->error().message();
        EXPECT_EQ(**wanted.outcome, "mine");
        server().admin()({"ACL", "SETUSER", "app", "+multi"});
        pending_call<result<pipeline_result>> next;
        client.execute(t, next.token());
        turn_until("the next transaction", [&] { return next.over(); });
        ASSERT_TRUE(*next.outcome) << next.outcome->error().message();
        EXPECT_EQ((**next.outcome)[n].value(), allowed ? 1 : 2) << "the first one has not run";
        EXPECT_EQ(client.statistics().disconnects, 0U);
    }
}

TEST_F(cancellation, pipeline_keeps_what_was_answered) {
    settings.max_exclusive_connections = 1;
    async_client client{loop, settings};
    pipeline batch;
    const auto stored = batch.add(set("k", "v"));
    const auto first = batch.add(blpop({"a"}, 0s));
    const auto second = batch.add(blpop({"a"}, 0s));
    pending_call<pipeline_result> call;
    client.execute(batch, call.token());
    turn_until_blocked(1);
    turn_until("the answer to the first command", [&] { return client.statistics().under_way == 2; });
    call.cancel();
    turn_until("its end", [&] { return call.over(); });
    EXPECT_EQ(call.ends, 1);
    EXPECT_TRUE((*call.outcome)[stored].value());
    EXPECT_EQ((*call.outcome)[first].error(), errc::cancelled);
    EXPECT_EQ((*call.outcome)[first].error().executed(), executed::unknown);
    EXPECT_EQ((*call.outcome)[second].error(), errc::cancelled);
    EXPECT_EQ((*call.outcome)[second].error().executed(), executed::no);
    EXPECT_EQ(client.statistics().under_way, 0U);
    turn_until_blocked(0);
    server().admin()({"RPUSH", "a", "x"});
    EXPECT_EQ(server().admin()({"LLEN", "a"}), "1");
}

TEST_F(cancellation, command_for_several_nodes_ends_with_all_its_parts) {
    nodes().flush_all();
    async_cluster client{loop, patient(config_for(nodes()))};
    connect(client);
    valkey_server& silent = nodes().primary(1);
    const auto here = key_served_by(nodes(), nodes().primary(0), "here");
    const auto there = key_served_by(nodes(), silent, "there");
    {
        pending_call<result<std::vector<node_result<void>>>> all;  // which are connected then
        client.execute_each(raw<void>("PING"), on_all_primaries(), all.token());
        turn_until("all primaries", [&] { return all.over(); });
    }
    const paused_node hung{silent};
    pending_result<std::int64_t> removed;
    pending_call<result<std::vector<node_result<std::string>>>> each;
    pending_result<void> targeted;
    client.execute(across_slots(del(here, there)), removed.token());
    client.execute_each(echo("hello"), on_all_primaries(), each.token());
    client.execute(raw<void>("PING"), on_slot(key_slot(there)), targeted.token());
    turn();
    const auto refreshes = client.statistics().refreshes;
    turn_until("the parts that are answered", [&] { return client.statistics().under_way <= 3 + 3; });
    removed.cancel(cancellation_type::total);  // a part of it has run
    each.cancel();
    targeted.cancel();
    turn_until("two of them", [&] { return each.over() && targeted.over(); });
    EXPECT_FALSE(removed.over());
    removed.cancel();
    turn_until("the third one", [&] { return removed.over(); });
    EXPECT_EQ(removed.why(), errc::cancelled);
    EXPECT_EQ(removed.why().executed(), executed::unknown);
    EXPECT_EQ(targeted.why(), errc::cancelled);
    ASSERT_TRUE(*each.outcome);
    ASSERT_EQ((*each.outcome)->size(), 3U);
    int cancelled = 0;
    for (const auto& [node, reply] : **each.outcome) {
        if (reply) {
            EXPECT_EQ(*reply, "hello");
        } else {
            EXPECT_EQ(reply.error(), errc::cancelled);
            EXPECT_EQ(node.port, silent.port());
            ++cancelled;
        }
    }
    EXPECT_EQ(cancelled, 1);
    EXPECT_EQ(client.statistics().under_way, 0U);
    EXPECT_EQ(client.statistics().refreshes, refreshes) << "a cancelled command is no news of the topology";
    EXPECT_TRUE(seen->losses().empty());
}

TEST_F(cancellation, scan_goes_on_where_it_was) {
    constexpr int count = 3000;
    {
        auto admin = server().admin();
        for (int i = 0; i < count; ++i) admin({"SET", "k" + std::to_string(i), "v"});
    }
    async_client client{loop, settings};
    auto keys = scan(client);
    using page = std::optional<std::vector<std::string>>;
    std::set<std::string> found;
    for (int pages = 0;; ++pages) {
        const bool disturb = pages % 7 == 1;
        if (disturb) server().pause();
        pending_result<page> next;
        keys.try_next_page(next.token());
        if (disturb) {
            turn();
            next.cancel(cancellation_type::total);
            turn_until("the end of the call", [&] { return next.over(); });
            EXPECT_EQ(next.why(), errc::cancelled);
            server().resume();
            continue;
        }
        turn_until("a page", [&] { return next.over(); });
        ASSERT_TRUE(*next.outcome) << next.outcome->error().message();
        if (!**next.outcome) break;
        found.insert((**next.outcome)->begin(), (**next.outcome)->end());
    }
    EXPECT_EQ(found.size(), static_cast<std::size_t>(count));

    auto members = sscan(client, "none");
    server().pause();
    pending_call<result<std::optional<std::string>>> member;
    members.try_next(member.token());
    turn();
    member.cancel();
    turn_until("the end of the call", [&] { return member.over(); });
    EXPECT_EQ(member.why(), errc::cancelled);
    server().resume();
    pending_call<result<std::optional<std::string>>> again;
    members.try_next(again.token());
    turn_until("the end of the set", [&] { return again.over(); });
    ASSERT_TRUE(*again.outcome);
    EXPECT_EQ(**again.outcome, std::nullopt);
}

TEST_F(cancellation, callbacks_of_scans_and_subscribers_can_be_bound_to_a_slot) {
    server().admin()({"SET", "k", "v"});
    async_client client{loop, settings};
    auto keys = scan(client);
    pending_result<std::optional<std::string>> key;
    keys.next(key.token());
    turn_until("the key", [&] { return key.over(); });
    EXPECT_EQ(key.outcome->value(), "k");
    pending_result<std::optional<std::vector<std::string>>> rest;
    keys.next_page(rest.token());
    turn_until("the end of the scan", [&] { return rest.over(); });
    EXPECT_EQ(rest.outcome->value(), std::nullopt);

    async_subscriber feed = client.subscriber({.events = false});
    feed.subscribe("c");
    pending_result<void> confirmed;
    feed.ready(confirmed.token());
    turn_until("the subscription", [&] { return confirmed.over(); });
    EXPECT_TRUE(*confirmed.outcome);
    pending_result<message> given_up;
    feed.next(given_up.token());
    turn();
    given_up.cancel();
    turn_until("the end of the call", [&] { return given_up.over(); });
    EXPECT_EQ(given_up.why(), errc::cancelled);
    pending_result<message> received;
    feed.next(received.token());
    server().admin()({"PUBLISH", "c", "hello"});
    turn_until("the message", [&] { return received.over(); });
    EXPECT_EQ(received.outcome->value().payload, "hello");
}

}  // namespace
}  // namespace valkeyxx::testing::cancelled_groups_test
