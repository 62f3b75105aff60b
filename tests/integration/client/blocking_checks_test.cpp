// A command that blocks does not wait in silence when its node or its connection is of no use any more.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <string>

#include <boost/asio/detached.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/replicated_cluster.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::blocking_checks_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

std::string first_id(const result<std::vector<stream_batch>>& read) {
    if (!read) return read.error().message();
    return read->empty() ? "nothing" : read->front().entries.front().id;
}

struct blocked_at_server : ::testing::TestWithParam<int> {
    blocked_at_server() {
        server().admin()({"FLUSHALL"});
        wait_for_blocked(server(), 0);
        server().admin()({"CONFIG", "RESETSTAT"});
        settings.protocol = GetParam();
        settings.blocking_check_interval = 100ms;
    }

    fault_proxy proxy{server().port()};
    config settings = with_usual_timers(config_to(proxy.port()));
};
INSTANTIATE_TEST_SUITE_P(resp, blocked_at_server, ::testing::Values(2, 3));

TEST_P(blocked_at_server, command_goes_on_over_many_slices_on_one_connection) {
    settings.max_retries = 1;
    client c{with_quiet_timers(settings)};
    auto popped = std::async(std::launch::async, [&] { return c.execute(blpop({"q"}, 0s)); });
    auto in_session = std::async(std::launch::async, [&] { return c.new_session().execute(bzpopmin({"z"}, 0s)); });
    poll_until("several slices", [] { return calls_of(server(), "blpop") > 3 && calls_of(server(), "bzpopmin") > 3; });
    server().admin()({"RPUSH", "q", "x"});
    server().admin()({"ZADD", "z", "1", "x"});
    EXPECT_TRUE(popped.get());
    EXPECT_TRUE(in_session.get());
    EXPECT_EQ(proxy.accepted(), 2);
    EXPECT_EQ(c.statistics().retries, 0U);

    const stopwatch clock;
    EXPECT_FALSE(c.execute(blpop({"q"}, 450ms)));
    EXPECT_GE(clock.elapsed(), 440ms);
}

TEST_P(blocked_at_server, command_ends_at_the_server_before_its_deadline) {
    settings.blocking_check_interval = 0s;
    proxy.set([](toxics& t) { t.delay = stretched(100ms); });
    server().admin()({"CONFIG", "SET", "hz", "1"});  // it notices timeouts up to a second late by itself
    client c{settings};
    int in_a_row = 0;
    int connections = 0;
    // A busy machine can make the reply late, which closes the connection.
    poll_until(
        "three timeouts in a row at which no element can be lost",
        [&] {
            const auto nothing = c.try_execute(blpop({"q"}, 0s).within(stretched(700ms)));
            EXPECT_TRUE(!nothing && nothing.error() == errc::timed_out);
            in_a_row = !nothing && nothing.error().executed() == executed::no ? in_a_row + 1 : 0;
            if (in_a_row == 1) connections = proxy.accepted();
            return in_a_row == 3;
        },
        60s);
    server().admin()({"CONFIG", "SET", "hz", "10"});
    EXPECT_EQ(proxy.accepted(), connections);
}

TEST_P(blocked_at_server, command_takes_no_element_if_its_deadline_is_shorter_than_the_round_trip) {
    proxy.set([](toxics& t) { t.delay = 100ms; });
    server().admin()({"RPUSH", "q", "x", "y"});
    client c{settings};
    ASSERT_TRUE(c.execute(blpop({"q"}, 1s)));
    const auto late = c.try_execute(blpop({"q"}, 1s).within(150ms));
    ASSERT_FALSE(late);
    EXPECT_EQ(late.error().executed(), executed::no) << late.error();
    EXPECT_TRUE(c.execute(blpop({"q"}, 1s)));
}

TEST_P(blocked_at_server, command_ends_or_is_sent_again_if_a_proxy_forgets_its_connection) {
    settings.command_timeout = stretched(1s);
    async_client c{settings};
    server().admin()({"XADD", "s", "1-1", "f", "v"});
    auto popped = c.try_execute(blpop({"q"}, 0s), asio::use_future);
    auto read = c.try_execute(xread("s", "$", {.block = 0s}), asio::use_future);
    wait_for_blocked(server(), 2);
    poll_until("the last ID to have arrived", [] { return calls_of(server(), "xread") > 1; });
    proxy.forget_open(true, true);
    server().admin()({"XADD", "s", "2-1", "f", "v"});
    const auto lost = popped.get();
    ASSERT_FALSE(lost);
    EXPECT_EQ(lost.error(), errc::connection_lost);
    EXPECT_TRUE(lost.error().may_have_run());
    EXPECT_EQ(first_id(read.get()), "2-1");
    EXPECT_EQ(blocked_clients(server()), 0) << "the forgotten connection takes no later element";
}

TEST_P(blocked_at_server, command_that_is_sent_again_gets_the_time_that_is_left) {
    settings.blocking_check_interval = 0s;
    async_client c{settings};
    auto monitor = server().admin();
    c.try_execute(xread("s", "0", {.block = 100s}), asio::detached);
    wait_for_blocked(server(), 1);
    const stopwatch clock;
    monitor({"MONITOR"});
    poll_until("some of its time to pass", [&] { return clock.elapsed() > 100ms; });
    proxy.reset_all();
    std::string line;
    while (line.find("\"BLOCK\"") == std::string::npos) line = monitor.read().text;
    EXPECT_LE(std::stoi(line.substr(line.find("\"BLOCK\"") + 9)), 99'900) << line;
}

TEST_P(blocked_at_server, read_from_now_adds_nothing_to_the_transaction_of_a_session) {
    client c{settings};
    session own = c.new_session();
    own.execute(raw("MULTI"));
    own.execute(raw("XREAD", "BLOCK", "0", "STREAMS", "s", "$"));
    EXPECT_EQ(own.execute(raw("EXEC")).view().size(), 1U);
}

TEST_P(blocked_at_server, read_from_now_without_xrevrange_returns_only_new_entries) {
    server().admin()({"ACL", "SETUSER", "reader", "on", ">secret", "~*", "+xread"});
    settings.username = "reader";
    settings.password = "secret";
    settings.blocking_check_interval = 1h;
    for (const char* const key : {"full", "shortened"}) {
        for (const char* const id : {"1-1", "2-1", "3-1"}) server().admin()({"XADD", key, id, "f", "v"});
    }
    server().admin()({"XDEL", "shortened", "3-1"});
    async_client c{settings};
    for (const char* const key : {"full", "shortened", "missing"}) {
        auto read = c.try_execute(xread({{"quiet", "$"}, {key, "$"}}, {.block = 0s}), asio::use_future);
        wait_for_blocked(server(), 1);
        server().admin()({"XADD", key, "4-1", "f", "v"});
        EXPECT_EQ(first_id(read.get()), "4-1") << key;
    }
}

struct blocked_in_cluster : replicated_cluster_test {
    blocked_in_cluster() {
        settings = with_usual_timers(settings);
        settings.blocking_check_interval = 200ms;
    }
    ~blocked_in_cluster() override { nodes().heal(); }
};
INSTANTIATE_TEST_SUITE_P(resp, blocked_in_cluster, ::testing::Values(3));

TEST_P(blocked_in_cluster, read_from_now_misses_no_entry_while_its_slot_moves) {
    settings.blocking_check_interval = 1h;
    async_cluster c{settings};
    const auto slot = key_slot("s");
    valkey_server& home = nodes().node_serving(slot);
    valkey_server& next = other_primary(nodes(), slot);
    home.admin()({"XADD", "s", "1-1", "f", "v"});
    home.admin()({"ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@all", "-xrevrange"});
    next.admin()({"ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@all", "-xrevrange"});
    settings.username = "reader";
    settings.password = "secret";
    async_cluster without_ids{settings};
    auto read = c.try_execute(xread("s", "$", {.block = 0s}), asio::use_future);
    auto blind = without_ids.try_execute(xread("s", "$", {.block = 0s}), asio::use_future);
    wait_for_blocked(home, 2);
    nodes().begin_migration(slot, next);
    nodes().migrate_keys(slot, next);
    auto importing = next.admin();
    importing({"ASKING"});
    importing({"XADD", "s", "2-1", "f", "v"});
    nodes().finish_migration(slot, next);
    EXPECT_EQ(first_id(read.get()), "2-1");
    const auto narrow = blind.get();
    if (server_has("XREAD with the ID +")) {
        EXPECT_EQ(first_id(narrow), "2-1");
    } else {
        ASSERT_FALSE(narrow);
        EXPECT_EQ(narrow.error().server_code(), "MOVED") << narrow.error();
    }
    nodes().move_slot(slot, home);
}

TEST_P(blocked_in_cluster, read_leaves_a_replica_that_has_lost_its_primary) {
    settings.reads = read_from::prefer_replica;
    async_cluster c{settings};
    valkey_server& primary = nodes().primary(1);
    valkey_server& replica = nodes().replica(1);
    const std::string key = key_served_by(nodes(), primary, "s");
    auto read = c.try_execute(xread(key, "0", {.block = 0s}), asio::use_future);
    wait_for_blocked(replica, 1);
    replica.admin()({"CONFIG", "SET", "masteruser", "nobody"});
    replica.admin()({"CONFIG", "SET", "masterauth", "wrong"});
    primary.admin()({"CLIENT", "KILL", "TYPE", "replica"});
    primary.admin()({"XADD", key, "1-1", "f", "v"});
    EXPECT_EQ(first_id(read.get()), "1-1");
    replica.admin()({"CONFIG", "SET", "masteruser", ""});
    replica.admin()({"CONFIG", "SET", "masterauth", ""});
}

TEST_P(blocked_in_cluster, commands_leave_a_primary_that_hangs_and_is_replaced) {
    settings.command_timeout = 1h;
    cluster c{settings};
    valkey_server& primary = nodes().primary(0);
    valkey_server& replica = nodes().replica(0);
    const std::string key = key_served_by(nodes(), primary, "s");
    auto popped = std::async(std::launch::async, [&] { return c.try_execute(blpop({"{" + key + "}q"}, 0s)); });
    auto read = std::async(std::launch::async, [&] { return c.try_execute(xread(key, "0", {.block = 0s})); });
    poll_until("both to block", [&] { return blocked_clients(primary) == 2; });
    const paused_node silent{primary};
    poll_until("the replica to take over", [&] { return !replica.admin()({"XADD", key, "1-1", "f", "v"}).empty(); });
    EXPECT_EQ(first_id(read.get()), "1-1");
    const auto lost = popped.get();
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run()) << lost.error();
}

}  // namespace
}  // namespace valkeyxx::testing::blocking_checks_test
