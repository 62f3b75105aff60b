// Sessions: commands in a row on a connection of their own.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::session_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct sessions : replicated_cluster_test {};

INSTANTIATE_TEST_SUITE_P(resp, sessions, ::testing::Values(2, 3));

TEST_P(sessions, in_a_session_are_void_when_a_watched_key_changes) {
    cluster c{settings};
    c.execute(set("w", "1"));
    session s = c.new_session();
    s.execute(raw("WATCH", "w"));
    EXPECT_EQ(s.execute(get("w")), "1");
    c.execute(set("w", "2"));
    transaction t;
    const auto now = t.add(incr("w"));
    const auto done = s.try_execute(t);
    ASSERT_FALSE(done.has_value());
    EXPECT_EQ(done.error().which(), errc::transaction_conflict);
    EXPECT_FALSE(done.error().may_have_run());
    EXPECT_EQ(c.execute(get("w")), "2");
    // EXEC has ended the watch: now nothing stands in the way.
    EXPECT_EQ(s.execute(t)[now].value(), 3);
}

TEST_P(sessions, commands_that_change_a_connection_are_for_sessions) {
    cluster c{settings};
    for (const auto* name : {"MULTI", "EXEC", "UNWATCH", "RESET"}) {
        const auto refused = c.try_execute(raw(name));
        ASSERT_FALSE(refused.has_value());
        EXPECT_EQ(refused.error().which(), errc::invalid_argument) << name;
    }
    EXPECT_EQ(c.try_execute(raw("WATCH", "w")).error().which(), errc::invalid_argument);
    EXPECT_EQ(c.try_execute(raw("MONITOR")).error().which(), errc::invalid_argument);
    EXPECT_NE(c.try_execute(raw("AUTH", "secret")).error().text().find("put the password into"), std::string::npos);
    session s = c.new_session();
    EXPECT_EQ(s.try_execute(raw("MONITOR")).error().which(), errc::invalid_argument);
    EXPECT_EQ(s.try_execute(raw("SUBSCRIBE", "x")).error().which(), errc::invalid_argument);
    // MULTI by hand, if one must.
    s.execute(raw("WATCH", "{m}x"));
    s.execute(raw("MULTI"));
    EXPECT_EQ(s.execute(raw<std::string>("INCR", "{m}x")), "QUEUED");
    EXPECT_EQ(s.execute(raw<std::vector<std::int64_t>>("EXEC")), std::vector<std::int64_t>{1});
}

TEST_P(sessions, session_connections_come_back_clean) {
    settings.max_exclusive_connections = 1;
    cluster c{settings};
    const std::string key = "clean";
    std::int64_t id = 0;
    {
        session s = c.new_session();
        s.execute(raw("WATCH", key));
        id = s.execute(raw<std::int64_t>("CLIENT", "ID"));
    }
    {
        session s = c.new_session();
        EXPECT_EQ(s.execute(get(key)), std::nullopt);
        EXPECT_EQ(s.execute(raw<std::int64_t>("CLIENT", "ID")), id);  // the same connection, but
        c.execute(set(key, "1"));
        transaction t;
        const auto n = t.add(incr(key));
        EXPECT_EQ(s.execute(t)[n].value(), 2);  // nothing is watched any more
        SKIP_WITHOUT("CLIENT NO-EVICT");
        s.execute(raw("CLIENT", "NO-EVICT", "ON"));
    }
    session s = c.new_session();
    s.execute(get(key));
    EXPECT_NE(s.execute(raw<std::int64_t>("CLIENT", "ID")), id);  // that one was not as before
}

TEST_P(sessions, second_session_waits_for_the_only_connection) {
    settings.max_exclusive_connections = 1;
    cluster c{settings};
    std::optional<session> first{c.new_session()};
    first->execute(set("only", "1"));
    auto second = std::async(std::launch::async, [&] {
        session s = c.new_session();
        return s.execute(get("only"));
    });
    EXPECT_EQ(second.wait_for(50ms), std::future_status::timeout);
    first.reset();
    EXPECT_EQ(second.get(), "1");

    session holds = c.new_session();
    holds.execute(get("only"));
    session waits = c.new_session();
    const auto late = waits.try_execute(get("only").within(100ms));
    ASSERT_FALSE(late.has_value());
    EXPECT_EQ(late.error().which(), errc::timed_out);
    EXPECT_FALSE(late.error().may_have_run());
}

TEST_P(sessions, session_breaks_with_its_connection) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    session s = c.new_session();
    s.execute(raw("WATCH", "broken"));
    const auto id = s.execute(raw<std::int64_t>("CLIENT", "ID"));
    const auto owner = c.node_for("broken").value();
    c.execute(raw("CLIENT", "KILL", "ID", std::to_string(id)), on(owner));
    transaction t;
    t.add(incr("broken"));
    const auto lost = s.try_execute(t);
    ASSERT_FALSE(lost.has_value());
    EXPECT_EQ(lost.error().which(), errc::connection_lost) << lost.error().message();
    const auto after = s.try_execute(get("broken"));
    ASSERT_FALSE(after.has_value());
    EXPECT_EQ(after.error().which(), errc::connection_lost);
    EXPECT_FALSE(after.error().may_have_run());
    EXPECT_EQ(c.execute(get("broken")), std::nullopt);
    session fresh = c.new_session();
    EXPECT_EQ(fresh.execute(get("broken")), std::nullopt);
}

TEST_P(sessions, session_opens_where_its_slot_has_moved) {
    settings = with_usual_timers(settings);
    cluster c{settings};
    const std::string key = "opens";
    const auto slot = key_slot(key);
    c.execute(set(key, "1"));
    valkey_server& home = nodes().node_serving(slot);
    nodes().move_slot(slot, other_primary(nodes(), slot));
    {
        session s = c.new_session();
        s.execute(raw("WATCH", key));
        transaction t;
        const auto n = t.add(incr(key));
        EXPECT_EQ(s.execute(t)[n].value(), 2);
        // Bound, it is not sent on any more.
        nodes().move_slot(slot, home);
        const auto moved = s.try_execute(get(key));
        ASSERT_FALSE(moved.has_value());
        EXPECT_EQ(moved.error().server_code(), "MOVED");
    }
    EXPECT_EQ(c.execute(get(key)), "2");
}

TEST_P(sessions, asynchronous_session_runs_one_command_at_a_time) {
    async_cluster c{settings};
    async_session s = c.new_session();
    auto first = s.execute(blpop({"queue"}, 10s), asio::use_future);
    const auto refused = s.try_execute(get("queue"), asio::use_future).get();
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error().which(), errc::invalid_argument);
    c.execute(rpush("queue", "x"), asio::use_future).get();
    EXPECT_TRUE(first.get().has_value());
    EXPECT_TRUE(s.execute(set("queue", "1"), asio::use_future).get());
    EXPECT_EQ(s.execute(get("queue"), asio::use_future).get(), "1");
    transaction t;
    const auto n = t.add(incr("queue"));
    EXPECT_EQ(s.execute(t, asio::use_future).get()[n].value(), 2);

    std::promise<std::int64_t> called;
    {
        async_session gone = c.new_session();
        gone.execute(incr("queue"), [&](result<std::int64_t> r) { called.set_value(*r); });
    }  // its command is completed all the same
    EXPECT_EQ(called.get_future().get(), 3);
}

}  // namespace
}  // namespace valkeyxx::testing::session_test
