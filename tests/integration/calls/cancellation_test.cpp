// Commands that are given up by way of cancellation slots: each ends once, gives back what it held, and takes nothing
// with it.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>

#include "integration/fixtures/clients/cancellation_world.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "integration/fixtures/servers/three_primaries.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::cancellation_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using boost::asio::cancellation_type;

TEST_F(cancellation, error_is_known_to_the_standard_library) {
    EXPECT_EQ(std::error_code{errc::cancelled}, std::errc::operation_canceled);
    EXPECT_NE(std::error_code{errc::timed_out}, std::errc::operation_canceled);
    EXPECT_EQ(to_string(errc::cancelled), "cancelled");
    EXPECT_EQ(make_error_code(errc::cancelled).message(), "cancelled");
}

TEST_F(cancellation, command_in_flight_ends_at_once_and_its_late_reply_is_dropped) {
    async_client client{loop, settings};
    connect(client);
    server().pause();
    pending_result<std::int64_t> given_up;
    pending_result<std::int64_t> wanted;
    client.execute(incr("n"), given_up.token());
    client.execute(incr("n"), wanted.token());
    turn();
    given_up.cancel();
    EXPECT_FALSE(given_up.over()) << "told from within the signal";
    turn_until("the end of the first one", [&] { return given_up.over(); });
    EXPECT_EQ(given_up.why(), errc::cancelled);
    EXPECT_EQ(given_up.why().executed(), executed::unknown);
    EXPECT_EQ(given_up.why().command(), "INCR");
    EXPECT_EQ(client.statistics().under_way, 1U);
    given_up.cancel();  // there is nothing left to be given up
    server().resume();
    turn_until("the other one", [&] { return wanted.over(); });
    EXPECT_EQ(**wanted.outcome, 2) << "in flight it was not taken back";
    EXPECT_EQ(given_up.ends, 1);
    EXPECT_TRUE(seen->losses().empty());
}

TEST_F(cancellation, others_keep_their_order_and_their_replies) {
    settings.max_in_flight_per_shard = 10'000;
    async_client client{loop, settings};
    connect(client);
    constexpr std::size_t count = 1000;
    server().pause();
    std::vector<pending_result<std::string>> calls(count);
    for (std::size_t i = 0; i < count; ++i) client.execute(echo(std::to_string(i)), calls[i].token());
    turn();
    for (std::size_t i = 1; i < count; i += 2) calls[i].cancel();
    turn_until("every second one", [&] { return calls[count - 1].over(); });
    EXPECT_EQ(client.statistics().under_way, count / 2);
    server().resume();
    turn_until("the others", [&] { return calls[count - 2].over(); });
    for (std::size_t i = 0; i < count; ++i) {
        ASSERT_EQ(calls[i].ends, 1) << i;
        if (i % 2 == 0) {
            EXPECT_EQ(**calls[i].outcome, std::to_string(i));
        } else {
            EXPECT_EQ(calls[i].why(), errc::cancelled);
        }
    }
    connect(client);  // nothing is left over that the next one could take for its reply
}

TEST_F(cancellation, room_is_free_at_once) {
    settings.max_in_flight = 2;
    settings.max_in_flight_per_shard = 1000;
    settings.when_full = full_policy::wait;
    async_client client{loop, settings};
    connect(client);
    server().pause();
    std::array<pending_result<std::int64_t>, 5> calls;
    for (auto& each : calls) client.execute(incr("n"), each.token());
    turn();
    const auto written = [&] { return client.node_statistics().front().in_flight; };
    EXPECT_EQ(written(), 2U);
    calls[3].cancel();  // at the gate
    turn_until("the one at the gate", [&] { return calls[3].over(); });
    EXPECT_EQ(calls[3].why(), errc::cancelled);
    EXPECT_EQ(calls[3].why().executed(), executed::no);
    calls[0].cancel();  // in flight
    turn_until("who waits to come in", [&] { return written() == 3; });
    EXPECT_TRUE(calls[0].over());
    EXPECT_EQ(client.statistics().under_way, 2U);
    server().resume();
    turn_until("the rest", [&] { return calls[1].over() && calls[2].over() && calls[4].over(); });
    EXPECT_EQ(**calls[4].outcome, 4);
    EXPECT_EQ(client.statistics().under_way, 0U);
}

TEST_F(cancellation, queued_command_is_never_sent) {
    async_client client{loop, settings};
    server().pause();  // the network accepts, nobody shakes hands
    std::array<pending_result<std::int64_t>, 4> calls;
    for (auto& each : calls) client.execute(incr("n"), each.token());
    turn();
    calls[1].cancel();
    calls[3].cancel();
    turn_until("two of them", [&] { return calls[1].over() && calls[3].over(); });
    for (const std::size_t i : {std::size_t{1}, std::size_t{3}}) {
        EXPECT_EQ(calls[i].why(), errc::cancelled);
        EXPECT_EQ(calls[i].why().executed(), executed::no);
    }
    server().resume();
    turn_until("the others", [&] { return calls[0].over() && calls[2].over(); });
    EXPECT_EQ(**calls[0].outcome, 1);
    EXPECT_EQ(**calls[2].outcome, 2);
    EXPECT_EQ(server().admin()({"GET", "n"}), "2");
}

TEST_F(cancellation, command_that_waits_for_a_topology_leaves) {
    std::list<paused_node> silent;  // nobody tells it
    for (int i = 0; i < nodes().size(); ++i) silent.emplace_back(nodes().node(i));
    async_cluster client{loop, patient(config_for(nodes()))};
    pending_result<std::int64_t> waits;
    client.execute(incr("n"), waits.token());
    turn_until("it to be tried", [&] { return client.statistics().under_way == 1; });
    waits.cancel(cancellation_type::total);
    turn_until("its end", [&] { return waits.over(); });
    EXPECT_EQ(waits.why(), errc::cancelled);
    EXPECT_EQ(waits.why().executed(), executed::no);
}

// TRYAGAIN: half of its keys are here.
TEST_F(cancellation, command_that_waits_for_its_next_try_leaves) {
    nodes().flush_all();
    async_cluster client{loop, patient(config_for(nodes()))};
    pending_result<bool> stored;
    client.execute(mset({{"{cancel}a", "1"}, {"{cancel}b", "2"}}).as<bool>(), stored.token());
    turn_until("the keys", [&] { return stored.over(); });
    const auto slot = key_slot("cancel");
    auto& target = other_primary(nodes(), slot);
    nodes().begin_migration(slot, target);
    ASSERT_EQ(nodes().migrate_keys(slot, target, 1), 1);
    pending_result<std::vector<std::optional<std::string>>> both;
    client.execute(mget("{cancel}a", "{cancel}b"), both.token());
    const auto is_sent = [&client] {
        const auto nodes = client.node_statistics();
        return std::any_of(nodes.begin(), nodes.end(), [](const node_stats& n) { return n.in_flight != 0; });
    };
    turn_until("a pause after some refusals", [&] { return client.statistics().retries >= 3 && !is_sent(); });
    both.cancel();
    turn_until("its end", [&] { return both.over(); });
    EXPECT_EQ(both.why(), errc::cancelled);
    EXPECT_EQ(both.why().executed(), executed::no) << "it was refused each time";
    nodes().migrate_keys(slot, target);
    nodes().finish_migration(slot, target);
}

TEST_F(cancellation, blocking_command_that_was_given_up_takes_nothing) {
    settings.max_exclusive_connections = 1;
    async_client client{loop, settings};
    const auto wait_for = [](const char* key) { return blpop({key}, 0s); };
    using popped = pending_result<std::optional<popped_element>>;
    popped first;
    popped second;
    popped third;
    client.execute(wait_for("a"), first.token());
    turn_until_blocked(1);
    client.execute(wait_for("b"), second.token());  // in line for the connection
    client.execute(wait_for("c"), third.token());
    turn();
    second.cancel(cancellation_type::total);
    first.cancel(cancellation_type::total);  // it may have taken something: no
    turn_until("the one in line", [&] { return second.over(); });
    EXPECT_EQ(second.why(), errc::cancelled);
    EXPECT_EQ(second.why().executed(), executed::no);
    EXPECT_FALSE(first.over());
    first.cancel(cancellation_type::partial);
    turn_until("the first one", [&] { return first.over(); });
    EXPECT_EQ(first.why(), errc::cancelled);
    EXPECT_EQ(first.why().executed(), executed::unknown);
    // Its connection has gone, and the third one has another.
    turn_until_blocked(1);
    server().admin()({"RPUSH", "a", "x"});
    server().admin()({"RPUSH", "b", "x"});
    server().admin()({"RPUSH", "c", "y"});
    turn_until("the third one", [&] { return third.over(); });
    EXPECT_EQ((**third.outcome)->element, "y");
    EXPECT_EQ(server().admin()({"LLEN", "a"}), "1");
    EXPECT_EQ(server().admin()({"LLEN", "b"}), "1");
    connect(client);
    EXPECT_EQ(client.topology()->shards().size(), 1U);
}

TEST_F(cancellation, total_alone_cancels_what_nobody_can_notice) {
    async_client client{loop, settings};
    connect(client);
    server().pause();
    pending_result<std::int64_t> write;
    pending_result<std::optional<std::string>> read;
    pending_call<pipeline_result> writes;
    pending_call<pipeline_result> reads;
    pipeline both;
    both.add(get("n"));
    pipeline mixed = both;
    mixed.add(incr("n"));
    client.execute(incr("n"), write.token());
    client.execute(get("n"), read.token());
    client.execute(mixed, writes.token());
    client.execute(both, reads.token());
    turn();
    write.cancel(cancellation_type::total);
    read.cancel(cancellation_type::total);
    writes.cancel(cancellation_type::total);
    reads.cancel(cancellation_type::total);
    turn_until("the reads", [&] { return read.over() && reads.over(); });
    EXPECT_EQ(read.why(), errc::cancelled);
    EXPECT_EQ(reads.outcome->failure(0), errc::cancelled);
    EXPECT_FALSE(write.over() || writes.over());
    server().resume();
    turn_until("the writes", [&] { return write.over() && writes.over(); });
    EXPECT_EQ(**write.outcome, 1);
    EXPECT_TRUE(writes.outcome->ok());
}

TEST_F(cancellation, signal_after_the_end_is_harmless) {
    auto client = std::make_unique<async_client>(loop, settings);
    connect(*client);
    server().pause();
    pending_result<std::int64_t> closed;
    pending_result<std::int64_t> destroyed;
    client->execute(incr("n"), closed.token());
    client->execute(incr("n"), destroyed.token());
    turn();
    client->close();
    closed.cancel();  // its end is on its way
    client.reset();
    destroyed.cancel();
    turn_until("both", [&] { return closed.over() && destroyed.over(); });
    EXPECT_EQ(closed.why(), errc::client_closed);
    EXPECT_EQ(destroyed.why(), errc::client_closed);
    closed.cancel();
    server().resume();

    // A handler that is never called, since nobody turns the loop any more.
    pending_result<std::int64_t> orphan;
    {
        asio::io_context short_lived;
        async_client another{short_lived, settings};
        another.execute(incr("n"), orphan.token());
    }
    EXPECT_EQ(orphan.ends, 0);
    orphan.cancel();
}

}  // namespace
}  // namespace valkeyxx::testing::cancellation_test
