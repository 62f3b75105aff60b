// What docs/guarantees.md promises about commands whose reply is lost, whose slot moves, or whose connection
// is stuck.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/sent_calls.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/servers/proxied_cluster.hpp"
#include "integration/fixtures/servers/reply_losing_proxy.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::guarantees_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct guarantees : proxied_cluster_test {
    valkey_server& home() { return nodes().node_serving(slot); }
    fault_proxy& proxy() { return nodes().proxy_of(home()); }

    const std::uint16_t slot = key_slot("{t}");
};

TEST_F(guarantees, group_with_a_write_runs_once) {
    struct group {
        std::vector<command<value>> all;
        std::string key;
        std::optional<std::string> left;  // after one run
    };
    const std::vector<group> groups{
        {{raw("GET", "{t}hits"), raw("SET", "{t}hits", "0")}, "{t}hits", "0"},
        {{raw("GET", "{t}n"), raw("INCR", "{t}n")}, "{t}n", "1"},
        {{raw("SET", "{t}m", "draft"), raw("RENAME", "{t}m", "{t}final")}, "{t}m", std::nullopt},
        {{raw("SET", "{t}q", "1"), raw("EXPIRE", "{t}q", "0")}, "{t}q", std::nullopt},
        {{raw("SET", "{t}q", "1"), raw("SET", "{t}q", "2"), raw("EXPIRE", "{t}q", "3600")}, "{t}q", "2"},
    };
    reply_losing_proxy network{proxy().port(), settings};
    cluster client{settings};
    transaction first;  // of a connection: MULTI is sent alone
    first.add(get("{t}n"));
    for (const auto& g : groups) {
        for (const bool atomic : {false, true}) {
            SCOPED_TRACE(g.key + (atomic ? " in a transaction" : " in a pipeline"));
            client.execute(del("{t}hits", "{t}n", "{t}m", "{t}final", "{t}q"));
            static_cast<void>(client.execute(first));
            const auto losses = seen->losses().size();
            network.lose_next_reply();
            if (atomic) {
                transaction t;
                for (const auto& c : g.all) t.add(c);
                const auto done = client.try_execute(t);
                ASSERT_FALSE(done);
                EXPECT_EQ(done.error(), errc::connection_lost) << done.error().message();
                EXPECT_TRUE(done.error().may_have_run());
            } else {
                pipeline p;
                for (const auto& c : g.all) p.add(c);
                const auto done = client.execute(p);
                for (std::size_t i = 0; i < done.size(); ++i) {
                    const auto one = done.get<value>(i);
                    ASSERT_FALSE(one);
                    EXPECT_EQ(one.error(), errc::connection_lost) << one.error().message();
                    EXPECT_TRUE(one.error().may_have_run());
                }
            }
            EXPECT_EQ(seen->losses().size(), losses + 1);
            EXPECT_EQ(client.execute(get(g.key)), g.left);
        }
    }
}

TEST_F(guarantees, write_is_not_repeated_even_if_a_second_run_would_leave_the_same_data) {
    reply_losing_proxy network{proxy().port(), settings};
    cluster client{settings};
    client.execute(set("{t}k", "v"));
    for (const auto& write :
         {raw("SET", "{t}k", "v"), raw("SETEX", "{t}k", 3600, "v"), raw("MSET", "{t}k", "v", "{t}j", "v"),
          raw("EXPIRE", "{t}k", 86400), raw("SETRANGE", "{t}k", 0, "v"), raw("GETEX", "{t}k", "PERSIST"),
          raw("HMSET", "{t}h", "f", "v")}) {
        SCOPED_TRACE(write.encoded().name());
        network.lose_next_reply();
        const auto done = client.try_execute(write);
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::connection_lost) << done.error().message();
        EXPECT_TRUE(done.error().may_have_run());
        EXPECT_EQ(done.error().attempts(), 1);

        const auto retries = client.statistics().retries;
        network.lose_next_reply();
        EXPECT_TRUE(client.try_execute(write.repeatable()));
        EXPECT_EQ(client.statistics().retries, retries + 1);
    }
}

TEST_F(guarantees, group_is_repeated_if_it_only_reads_or_its_caller_allows_it) {
    reply_losing_proxy network{proxy().port(), settings};
    cluster client{settings};
    client.execute(set("{t}k", "old"));
    network.lose_next_reply();
    pipeline p;
    p.add(set("{t}k", "new").repeatable());
    const auto read = p.add(get("{t}k"));
    const auto done = client.execute(p);
    done.throw_first_error();
    EXPECT_EQ(done[read].value(), "new");
    EXPECT_EQ(client.statistics().disconnects, 1U);

    network.lose_next_reply();
    transaction t;
    const auto first = t.add(get("{t}k"));
    t.add(ttl("{t}k"));
    EXPECT_EQ(client.execute(t)[first].value(), "new");
    EXPECT_EQ(client.statistics().disconnects, 2U);

    network.lose_next_reply();
    t.add(set("{t}k", "2"));
    const auto last = t.add(get("{t}k"));
    t.repeatable();
    EXPECT_EQ(client.execute(t)[last].value(), "2");
    EXPECT_EQ(client.statistics().disconnects, 3U);
}

// As for an option of a newer server. This one refuses it, and only the primary of the key says so at once.
TEST_F(guarantees, command_with_more_words_than_the_table_knows_keeps_its_key) {
    cluster client{settings};
    for (const int shard : {0, 1}) {
        const std::string key = key_served_by(nodes(), nodes().node(shard), "key:");
        const auto done = client.try_execute(raw("STRLEN", key, "NEWER"));
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::server_error) << done.error().message();
        EXPECT_EQ(done.error().node(), client.node_for(key)->text());
        EXPECT_EQ(done.error().attempts(), 1);
    }
}

// Five commands are on their way to the old node, and five wait for room, when the slot gets a new one.
TEST_F(guarantees, pipeline_keeps_its_order_while_its_slot_moves) {
    settings.max_in_flight_per_shard = 5;
    settings.when_full = full_policy::wait;
    settings.refresh_every = 50ms;
    settings.suspect_after = stretched(10s);  // the connection is not to be given up
    settings.command_timeout = stretched(20s);
    cluster client{settings};
    client.execute(del("{t}list"));
    const auto old = client.node_for("{t}list");
    fault_proxy& way = proxy();
    way.set([](toxics& now) { now.blackhole_up = true; });
    pipeline p;
    for (int i = 1; i <= 10; ++i) p.add(rpush("{t}list", std::to_string(i)));
    auto running = std::async(std::launch::async, [&] { return client.execute(p); });
    wait_until_sent(client, 5);
    nodes().move_slot(slot, other_primary(nodes(), slot));
    poll_until("the client to know the slot's new node", [&] { return client.node_for("{t}list") != old; });
    way.clear();
    running.get().throw_first_error();
    const std::vector<std::string> in_order{"1", "2", "3", "4", "5", "6", "7", "8", "9", "10"};
    EXPECT_EQ(client.execute(lrange("{t}list", 0, -1)), in_order);
}

// Of the two keys of a slot that is half moved, MSET is refused until both are at the new node.
struct half_moved_slot : guarantees {
    void SetUp() override {
        SKIP_WITHOUT("TRYAGAIN from the source of a slot");
        client.execute(mset({{"{t}a", "1"}, {"{t}b", "1"}}));
        nodes().begin_migration(slot, to);
        nodes().migrate_keys(slot, to, 1);
        moved = to.admin().call({"CLUSTER", "GETKEYSINSLOT", std::to_string(slot), "1"}).items.at(0).text;
        staying = moved == "{t}a" ? "{t}b" : "{t}a";
    }

    cluster client{settings};
    valkey_server& to = other_primary(nodes(), slot);
    std::string moved;
    std::string staying;
};

TEST_F(half_moved_slot, later_commands_wait_for_an_earlier_one) {
    pipeline p;
    p.add(mset({{"{t}a", "10"}, {"{t}b", "10"}}));
    const auto counted = p.add(incr(moved));
    const auto read = p.add(get(staying));  // which the old node answers at once
    auto running = std::async(std::launch::async, [&] { return client.execute(p); });
    poll_until("MSET to be refused", [&] { return !seen->retries().empty(); });
    nodes().migrate_keys(slot, to);
    nodes().finish_migration(slot, to);
    const auto done = running.get();
    done.throw_first_error();
    EXPECT_EQ(done[counted].value(), 11);
    EXPECT_EQ(done[read].value(), "10");
}

TEST_F(half_moved_slot, command_is_not_tried_again_once_a_later_write_has_run) {
    pipeline p;
    const auto refused = p.add(mset({{"{t}a", "10"}, {"{t}b", "10"}}));
    const auto counted = p.add(incr(staying));
    const auto done = client.execute(p);
    ASSERT_FALSE(done[refused].has_value());
    EXPECT_EQ(done[refused].error().executed(), executed::no) << done[refused].error().message();
    EXPECT_EQ(done[refused].error().server_code(), "TRYAGAIN");
    EXPECT_EQ(done[counted].value(), 2);
    nodes().cancel_migration(slot, to);
}

// SET has followed an ASK to the new node, which does not answer, when the slot stays with the old one after all.
TEST_F(half_moved_slot, command_that_was_refused_waits_for_earlier_ones_elsewhere) {
    settings.suspect_after = stretched(10s);
    settings.command_timeout = stretched(20s);
    cluster patient{settings};
    patient.execute(get(moved));  // connects to both nodes
    fault_proxy& way = nodes().proxy_of(to);
    way.set([](toxics& now) { now.blackhole_up = true; });
    pipeline p;
    p.add(set(moved, "10"));
    const auto deleted = p.add(del("{t}a", "{t}b"));
    const auto refusals = seen->retries().size();
    auto running = std::async(std::launch::async, [&] { return patient.execute(p); });
    poll_until("DEL to be refused", [&] { return seen->retries().size() > refusals; });
    nodes().cancel_migration(slot, to);
    patient.execute(blpop({"nothing"}, 300ms));  // longer than the pause between two attempts of DEL
    way.clear();
    const auto done = running.get();
    done.throw_first_error();
    EXPECT_EQ(done[deleted].value(), 2);
    EXPECT_EQ(client.execute(get(moved)), std::nullopt);
}

// A node refuses the first write, may have run the second one, and ends the connection.
TEST(overtaken_command, is_not_retried_if_a_later_write_may_have_run) {
    std::vector<std::string> written;  // of the node's thread until the client has all replies
    fake_node node{[&written](const fake_node::request& r) -> answer {
        if (!is_command(r, "SET")) return resp::status("PONG");
        written.push_back(r.at(2));
        if (written.size() == 1) return answer{"-READONLY You can't write against a read only replica.\r\n"};
        return written.size() == 2 ? answer::close() : resp::status("OK");
    }};
    cluster client{node.url()};
    pipeline p;
    const auto refused = p.add(set("{t}k", "1"));
    const auto lost = p.add(set("{t}k", "2").repeatable());
    const auto done = client.execute(p);
    ASSERT_FALSE(done[refused].has_value());
    EXPECT_EQ(done[refused].error().executed(), executed::no) << done[refused].error().message();
    EXPECT_EQ(done[refused].error().server_code(), "READONLY");
    EXPECT_TRUE(done[lost]);
    const std::vector<std::string> expected{"1", "2", "2"};
    EXPECT_EQ(written, expected);
}

// The client gives up a connection on which nothing passes any more; the server still has it.
struct silent_connection : guarantees {
    silent_connection() { settings.command_timeout = stretched(20s); }
    /// The ID of the client's connection to the node that has the slot.
    static std::int64_t id_of(cluster& client) {
        return client.execute(raw<std::int64_t>("CLIENT", "ID"), on(*client.node_for("{t}k")));
    }
    bool is_connected(std::int64_t id) {
        return !home().admin().call({"CLIENT", "LIST", "ID", std::to_string(id)}).text.empty();
    }
};

TEST_F(silent_connection, write_that_arrives_late_does_not_undo_a_later_one) {
    cluster client{settings};
    client.execute(set("{t}k", "0"));
    const auto id = id_of(client);
    ASSERT_TRUE(is_connected(id));
    proxy().forget_open(true, true);
    client.execute(set("{t}k", "1").repeatable());
    EXPECT_FALSE(is_connected(id)) << "its SET could still take effect";
    client.execute(set("{t}k", "2"));
    proxy().clear();
    EXPECT_EQ(client.execute(get("{t}k")), "2");
}

TEST_F(silent_connection, write_that_has_timed_out_does_not_undo_a_later_one) {
    cluster client{settings};
    client.execute(set("{t}k", "0"));
    const auto id = id_of(client);
    proxy().forget_open(true, true);
    EXPECT_FALSE(client.try_execute(set("{t}k", "old").within(50ms)).has_value());
    client.disconnect();
    client.execute(set("{t}k", "new"));
    EXPECT_FALSE(is_connected(id)) << "its SET could still take effect";
    proxy().clear();
    EXPECT_EQ(client.execute(get("{t}k")), "new");
}

TEST_F(silent_connection, each_of_many_with_a_write_is_closed_before_the_next_write) {
    constexpr std::size_t count = 10;
    settings.suspect_after = 1min;  // only disconnect() closes them
    async_cluster client{settings};
    std::vector<async_session> sessions;
    std::vector<std::int64_t> ids;
    while (sessions.size() < count) {
        async_session& own = sessions.emplace_back(client.new_session());
        own.execute(raw("WATCH", "{t}k"), boost::asio::use_future).get();
        ids.push_back(own.execute(raw<std::int64_t>("CLIENT", "ID"), boost::asio::use_future).get());
    }
    proxy().forget_open(true, true);
    std::vector<std::future<value>> writes;
    writes.reserve(count);
    for (async_session& own : sessions)
        writes.push_back(own.execute(raw("SET", "{t}k", "old"), boost::asio::use_future));
    wait_until_sent(client, count);
    client.disconnect();
    for (auto& write : writes) EXPECT_THROW(write.get(), std::exception);

    client.execute(set("{t}k", "new"), boost::asio::use_future).get();
    for (const std::int64_t id : ids) EXPECT_FALSE(is_connected(id)) << "its SET could still take effect";
    proxy().clear();
    EXPECT_EQ(client.execute(get("{t}k"), boost::asio::use_future).get(), "new");
}

// The client reads the age of the lost connection so late that a connection of that age would be a newer one.
TEST_F(silent_connection, is_closed_by_the_server_although_its_answer_about_it_is_late) {
    cluster client{settings};
    client.execute(set("{t}k", "0"));
    const auto id = id_of(client);
    fault_proxy& way = proxy();
    way.set([&](toxics& now) {
        now.mangle = [&way, watcher = seen, delayed = false](std::string& bytes, direction /*way*/) mutable {
            const bool late = !delayed && !watcher->losses().empty() && bytes.find(" age=") != std::string::npos;
            delayed = delayed || late;
            way.set([late](toxics& rules) { rules.delay = late ? 3500ms : 0ms; });
        };
    });
    way.forget_open(true, true);
    client.execute(set("{t}k", "1").repeatable());
    EXPECT_FALSE(is_connected(id)) << "its SET could still take effect";
    EXPECT_EQ(client.execute(get("{t}k")), "1");
}

TEST_F(silent_connection, write_is_not_repeated_if_the_user_may_not_end_connections) {
    SKIP_WITHOUT("ACL rules that deny a subcommand");
    cluster client{settings};
    client.execute(set("{t}k", "0"));
    home().admin().call({"ACL", "SETUSER", "default", "-client|kill"});
    proxy().forget_open(true, true);
    const auto lost = client.try_execute(set("{t}k", "1").repeatable());
    home().admin().call({"ACL", "SETUSER", "default", "+client|kill"});
    ASSERT_FALSE(lost);
    EXPECT_EQ(lost.error(), errc::connection_lost) << lost.error().message();
    EXPECT_TRUE(lost.error().may_have_run());
    EXPECT_EQ(client.execute(get("{t}k")), "0");
}

}  // namespace
}  // namespace valkeyxx::testing::guarantees_test
