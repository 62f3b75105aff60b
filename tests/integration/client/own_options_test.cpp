// What a command says about its own execution (within, read, repeatable) holds for it, through every kind of client,
// and for no other command.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/all_faces.hpp"
#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/clients/sent_calls.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/replicas/reads_world.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/scripted/fake_server.hpp"

#include <valkeyxx/asio.hpp>

namespace valkeyxx::testing::own_options_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using text = std::optional<std::string>;

struct servers {
    valkey_cluster nodes{{.shards = 1, .replicas = 1}};
    void wait() { nodes.wait(); }
};
const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

// Far more time than a test may take, so that only a limit of the command itself can end it.
config patient() {
    config c = with_usual_timers(config_for(nodes()));
    c.command_timeout = 10min;
    c.suspect_after = 60s;  // a suspected node would get no reads
    return c;
}

// --- within() --------------------------------------------------------------------------------------------------------

TEST(within, ends_a_command_long_before_others_would_end) {
    all_faces client{patient()};
    client.connect();
    const paused_node silent{nodes().primary(0)};
    client.each(get("k").within(50ms), [](const result<text>& r) {
        ASSERT_FALSE(r);
        EXPECT_EQ(r.error(), errc::timed_out) << r.error().message();
    });
    client.each(mget("{k}1", "{k}2").within(50ms), on_primary(),
                [](const auto& r) { EXPECT_EQ(r.error(), errc::timed_out); });
}

TEST(within, holds_for_single_commands_of_a_pipeline) {
    cluster waiting{patient()};
    async_cluster started{patient()};
    waiting.execute(get("k"));
    started.execute(get("k"), asio::use_future).get();
    pipeline batch;
    const auto hasty = batch.add(get("k").within(50ms));
    const auto calm = batch.add(set("k", "v"));
    std::optional<paused_node> silent{nodes().primary(0)};
    auto one = std::async(std::launch::async, [&] { return waiting.execute(batch); });
    auto other = started.execute(batch, asio::use_future);
    wait_until_sent(waiting);
    wait_until_sent(started);
    const auto given_up = [&](auto& client) { return client.try_execute(get("k").within(1ms)); };
    EXPECT_EQ(given_up(waiting).error(), errc::timed_out);
    EXPECT_EQ(one.wait_for(stretched(500ms)), std::future_status::timeout);
    EXPECT_EQ(other.wait_for(0ms), std::future_status::timeout);
    silent.reset();
    for (const pipeline_result& done : {one.get(), other.get()}) {
        EXPECT_EQ(done[hasty].error(), errc::timed_out);
        EXPECT_TRUE(done[calm]);
    }
}

TEST(within, holds_while_a_thread_of_the_client_does_the_input_and_output) {
    cluster client{patient()};
    client.connect();
    const paused_node silent{nodes().primary(0)};
    std::vector<std::jthread> callers;
    for (int i = 0; i < 8; ++i) {
        callers.emplace_back([&client] {
            for (int n = 0; n < 20; ++n) {
                EXPECT_EQ(client.try_execute(get("k").within(10ms)).error(), errc::timed_out);
            }
        });
    }
}

TEST(within, gives_a_command_more_time_than_others) {
    const fake_server slow{[](const auto& request) {
        return answer_greeting(request).value_or(answer{"$1\r\nv\r\n"}.after(stretched(400ms)));
    }};
    config brief = with_usual_timers(config_to(slow.port()));
    brief.command_timeout = stretched(100ms);
    client waiting{brief};
    async_client started{brief};
    EXPECT_EQ(waiting.try_execute(get("k")).error(), errc::timed_out);
    EXPECT_EQ(waiting.execute(get("k").within(stretched(60s))), "v");
    EXPECT_EQ(waiting.execute(get("k").within(std::chrono::milliseconds::max())), "v");
    EXPECT_EQ(started.execute(get("k").within(stretched(60s)), asio::use_future).get(), "v");
    pipeline batch;
    const auto last = batch.add(get("k").within(std::chrono::milliseconds::max()));
    EXPECT_EQ(waiting.execute(batch)[last].value(), "v");
    EXPECT_EQ(started.execute(batch, asio::use_future).get()[last].value(), "v");
}

TEST(within, accepts_any_positive_time) {
    all_faces client{patient()};
    for (const auto longest : {std::chrono::milliseconds::max(), std::chrono::milliseconds{24h * 365 * 300}}) {
        client.each(exists("nothing").within(longest), [](const auto& r) { EXPECT_EQ(r.value(), 0); });
    }
    for (const auto none : {0ms, -1ms, std::chrono::milliseconds::min()}) {
        client.each(exists("nothing").within(none), [](const auto& r) {
            ASSERT_FALSE(r);
            EXPECT_EQ(r.error(), errc::invalid_argument);
            EXPECT_EQ(r.error().executed(), executed::no);
            EXPECT_NE(r.error().message().find("within()"), std::string::npos) << r.error().message();
        });
    }
    client.each(exists("nothing").within(0ms).within(1h), [](const auto& r) { EXPECT_EQ(r.value(), 0); });
}

TEST(within, includes_the_time_for_which_a_command_blocks) {
    all_faces client{patient()};
    client.each(blpop("nothing", 0s).within(50ms),
                [](const auto& r) { EXPECT_EQ(r.error(), errc::timed_out) << "it would wait for ever"; });
    client.each(blpop("nothing", 10ms).within(stretched(60s)), [](const auto& r) { EXPECT_FALSE(r.value()); });
}

TEST(within, limits_commands_of_sessions_and_transactions) {
    cluster waiting{patient()};
    async_cluster started{patient()};
    session own = waiting.new_session();
    async_session its = started.new_session();
    own.execute(get("k"));
    its.execute(get("k"), asio::use_future).get();
    transaction t;
    t.add(get("k"));
    t.within(50ms);
    const paused_node silent{nodes().primary(0)};
    EXPECT_EQ(own.try_execute(get("k").within(50ms)).error(), errc::timed_out);
    EXPECT_EQ(its.try_execute(get("k").within(50ms), asio::use_future).get().error(), errc::timed_out);
    EXPECT_EQ(waiting.try_execute(t).error(), errc::timed_out);
    EXPECT_EQ(started.try_execute(t, asio::use_future).get().error(), errc::timed_out);
}

// A server is often silent for longer than an impatient command waits.
TEST(within, does_not_cost_others_their_connection) {
    const fake_server slow{[](const auto& request) {
        return answer_greeting(request).value_or(answer{":1\r\n"}.after(stretched(900ms)));
    }};
    config c = with_usual_timers(config_to(slow.port()));
    c.connect_timeout = stretched(200ms);
    async_client client{c};
    auto patient_one = client.try_execute(incr("n"), asio::use_future);
    EXPECT_EQ(client.try_execute(incr("n").within(1ms), asio::use_future).get().error(), errc::timed_out);
    const auto n = patient_one.get();
    EXPECT_TRUE(n) << n.error().message();
}

// --- read() ----------------------------------------------------------------------------------------------------------

TEST(read, chooses_the_nodes_for_one_command) {
    plant(nodes(), {"k"}, 1);
    const auto by_replica = [](read_from usual, const command<text>& c) {
        config settings = patient();
        settings.reads = usual;
        all_faces client{settings};
        client.connect();
        client.each(get("k").read(read_from::prefer_replica), [](const auto& r) { EXPECT_EQ(r.value(), "k"); });
        forget_counts(nodes());
        client.each(c, [](const auto& r) { EXPECT_EQ(r.value(), "k"); });
        const int all = gets(nodes().primary(0)) + gets(nodes().replica(0, 0));
        EXPECT_GE(all, 6);
        return gets(nodes().replica(0, 0)) == all ? "all" : gets(nodes().replica(0, 0)) == 0 ? "none" : "some";
    };
    EXPECT_STREQ(by_replica(read_from::primary, get("k")), "none");
    EXPECT_STREQ(by_replica(read_from::primary, get("k").read(read_from::prefer_replica)), "all");
    EXPECT_STREQ(by_replica(read_from::primary, get("k").read(read_from::round_robin)), "some");
    EXPECT_STREQ(by_replica(read_from::prefer_replica, get("k")), "all");
    EXPECT_STREQ(by_replica(read_from::prefer_replica, get("k").read(read_from::primary)), "none");
}

TEST(read, is_refused_if_its_target_contradicts_it) {
    plant(nodes(), {"k"}, 1);
    cluster client{patient()};
    client.execute(get("k"), on_replica());
    forget_counts(nodes());
    const auto fresh = get("k").read(read_from::primary);
    const auto relieving = get("k").read(read_from::prefer_replica);
    for (const auto& done : {client.try_execute(fresh, on_replica()), client.try_execute(relieving, on_primary()),
                             client.try_execute(relieving, on_slot(key_slot("k")))}) {
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::invalid_argument);
        EXPECT_EQ(done.error().executed(), executed::no);
    }
    client.execute(fresh, on_primary());
    client.execute(relieving, on_replica());
    EXPECT_EQ(gets(nodes().replica(0, 0)), 1);
    EXPECT_EQ(gets(nodes().primary(0)), 1);
}

TEST(read, needs_a_zone_for_a_replica_nearby) {
    all_faces client{patient()};
    client.each(get("k").read(read_from::same_zone), [](const auto& r) {
        EXPECT_EQ(r.error(), errc::invalid_argument);
        EXPECT_NE(r.error().message().find("availability_zone"), std::string::npos) << r.error().message();
    });
}

TEST(read, finds_the_node_in_the_zone_of_the_client) {
    SKIP_WITHOUT("availability-zone");
    plant(nodes(), {"k"}, 1);
    nodes().primary(0).admin()({"CONFIG", "SET", "availability-zone", "here"});
    config settings = patient();
    settings.availability_zone = "here";
    cluster client{settings};
    poll_until("the zone of the primary to be known", [&] {
        forget_counts(nodes());
        client.execute(get("k").read(read_from::same_zone));
        return gets(nodes().primary(0)) == 1;
    });
    client.execute(get("k").read(read_from::prefer_replica));
    EXPECT_EQ(gets(nodes().replica(0, 0)), 1);
}

TEST(read, does_not_send_writes_to_replicas) {
    all_faces client{patient()};
    client.connect();
    forget_counts(nodes());
    client.each(set("k", "k").read(read_from::prefer_replica), [](const auto& r) { EXPECT_TRUE(r); });
    EXPECT_EQ(count_of(nodes().replica(0), "set").refused, 0) << "it would have sent the client on";
}

// --- repeatable() ----------------------------------------------------------------------------------------------------

// Takes each command's first attempt and closes the connection.
class forgetful_server {
  public:
    config settings() const { return with_usual_timers(config_to(server_.port())); }
    int increments() {
        int n = 0;
        for (const auto& request : server_.requests()) n += is_command(request, "INCR") ? 1 : 0;
        return n;
    }

  private:
    fake_server server_{[lost = 0](const auto& request) mutable -> answer {
        if (auto greeting = answer_greeting(request)) return *greeting;
        if (is_command(request, "MULTI")) return "+OK\r\n";
        return lost++ == 0 ? answer::close() : answer{":2\r\n"};
    }};
};

TEST(repeatable, command_runs_again_after_its_reply_was_lost) {
    {
        forgetful_server server;
        client c{server.settings()};
        const auto n = c.try_execute(incr("n"));
        EXPECT_EQ(n.error(), errc::connection_lost);
        EXPECT_TRUE(n.error().may_have_run());
        EXPECT_EQ(server.increments(), 1);
    }
    {
        forgetful_server server;
        client c{server.settings()};
        EXPECT_EQ(c.execute(incr("n").repeatable()), 2);
        EXPECT_EQ(server.increments(), 2);
    }
    forgetful_server server;
    async_client c{server.settings()};
    EXPECT_EQ(c.execute(incr("n").repeatable(), asio::use_future).get(), 2);
}

TEST(repeatable, commands_of_a_pipeline_run_again_by_themselves) {
    forgetful_server server;
    client c{server.settings()};
    pipeline batch;
    const auto once = batch.add(incr("n"));
    const auto twice = batch.add(incr("n").repeatable());
    const auto also = batch.add(incr("m").repeatable());
    const auto done = c.execute(batch);
    EXPECT_EQ(done[once].error(), errc::connection_lost);
    EXPECT_EQ(done[twice].value(), 2);
    EXPECT_EQ(done[also].value(), 2);
}

// --- transactions ----------------------------------------------------------------------------------------------------

TEST(transactions, have_options_as_a_whole) {
    transaction t;
    for (const auto& c : {get("k").within(1s), get("k").read(read_from::random), get("k").repeatable()}) {
        EXPECT_EQ(thrown_by([&] { return t.add(c); }), errc::invalid_argument);
    }
    EXPECT_TRUE(t.empty());
    const auto n = t.add(incr("k2"));
    t.add(del("k2"));
    t.within(0ms);
    cluster client{patient()};
    EXPECT_EQ(client.try_execute(t).error(), errc::invalid_argument);
    t.within(std::chrono::milliseconds::max());
    EXPECT_EQ(client.execute(t)[n].value(), 1);
}

}  // namespace
}  // namespace valkeyxx::testing::own_options_test
