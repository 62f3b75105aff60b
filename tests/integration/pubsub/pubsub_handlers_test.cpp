// Handlers of single subscriptions, and what a caller can ask of a subscriber: confirmations or not, a node, a PING,
// and pushes of other kinds.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <exception>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::pubsub_handlers_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using texts = std::vector<std::string>;

constexpr subscriber_options only_messages{.events = false};

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = stretched(5s)}};
    void wait() { nodes.wait(); }
};

const auto registered = use_world<servers>();

valkey_cluster& nodes() {
    return world<servers>().nodes;
}

/// "news: 1", or "subscribed news".
std::string line(const message& m) {
    return m.is_message() ? m.channel + ": " + m.payload : std::string{to_string(m.what)} + " " + m.channel;
}

/// Lines from several threads.
class notes {
  public:
    void add(std::string text) {
        const std::lock_guard lock{mutex_};
        all_.push_back(std::move(text));
    }
    void add(const message& m) { add(line(m)); }
    [[nodiscard]] texts all() const {
        const std::lock_guard lock{mutex_};
        return all_;
    }
    void wait_for(const texts& wanted) {
        poll_until("the handler to have been called", [&] { return all().size() >= wanted.size(); });
        EXPECT_EQ(all(), wanted);
    }

  private:
    mutable std::mutex mutex_;
    texts all_;
};

struct pubsub_handlers : ::testing::TestWithParam<int> {
    pubsub_handlers() { settings.protocol = GetParam(); }

    /// For the names of channels that no other test uses: nodes pass messages on to each other, so those of an earlier
    /// test may come late.
    static std::string own_end() {
        const auto* const test = ::testing::UnitTest::GetInstance()->current_test_info();
        return ":" + std::string{test->name()};
    }
    void say(const std::string& channel, const std::string& text) { commands.execute(publish(channel, text)); }
    /// The next message or event within some seconds.
    static std::string next(subscriber& from) {
        const auto m = from.next(stretched(10s));
        return m ? line(*m) : "nothing";
    }

    config settings = config_for(nodes());
    cluster commands{settings};
};

INSTANTIATE_TEST_SUITE_P(resp, pubsub_handlers, ::testing::Values(2, 3));

TEST_P(pubsub_handlers, threads_that_wait_call_them_and_get_the_rest) {
    SKIP_WITHOUT("sharded Pub/Sub");
    const std::string end = own_end();
    notes seen;
    subscriber feed = commands.subscriber();
    feed.subscribe("rest" + end, subscription_options{.confirmations = false});
    feed.subscribe({"a" + end, "b" + end}, [&](message& m) { seen.add(m); });
    feed.psubscribe("p*" + end, {.handler = [&](message& m) { seen.add(m); }, .confirmations = false});
    feed.ssubscribe("shard" + end, [&](message& m) { seen.add(m); });
    ASSERT_TRUE(feed.ready());
    EXPECT_EQ(feed.try_next(), std::nullopt) << "there were confirmations only, for handlers";
    EXPECT_EQ(seen.all().size(), 3U);
    for (const char* channel : {"a", "b", "px", "rest"}) say(channel + end, "1");
    EXPECT_EQ(next(feed), "rest" + end + ": 1");
    commands.execute(spublish("shard" + end, "1"));
    say("rest" + end, "2");
    poll_until("the shard channel's message", [&] {
        static_cast<void>(feed.next(10ms));
        return seen.all().size() == 7;
    });
    const texts all = seen.all();
    EXPECT_EQ((texts{all.begin() + 3, all.end()}),
              (texts{"a" + end + ": 1", "b" + end + ": 1", "px" + end + ": 1", "shard" + end + ": 1"}));
}

TEST_P(pubsub_handlers, event_loop_calls_them_beside_other_calls) {
    const std::string own = "own" + own_end();
    const std::string other = "other" + own_end();
    async_cluster started{settings};
    notes handled;
    notes rest;
    async_subscriber feed = started.subscriber();
    feed.subscribe(own, [&](message& m) { handled.add(m); });
    feed.subscribe(other);
    feed.ready(asio::use_future).get();
    say(own, "1");
    say(other, "1");
    EXPECT_EQ(line(feed.next_message(asio::use_future).get()), other + ": 1");
    handled.wait_for({"subscribed " + own, own + ": 1"});
    feed.listen([&](message& m) { rest.add(m); });
    say(other, "2");
    say(own, "2");
    handled.wait_for({"subscribed " + own, own + ": 1", own + ": 2"});
    rest.wait_for({other + ": 2"});
}

TEST_P(pubsub_handlers, are_not_called_after_the_subscription) {
    const std::string left = "left" + own_end();
    const std::string kept = "kept" + own_end();
    notes old;
    notes next_one;
    subscriber feed = commands.subscriber();
    feed.subscribe({left, kept}, {.handler = [&](message& m) { old.add(m); }, .confirmations = false});
    ASSERT_TRUE(feed.ready());
    say(left, "late");
    poll_until("the message to wait", [&] { return feed.ping() && feed.statistics().queued == 1U; });
    feed.unsubscribe(left);
    say(kept, "1");
    poll_until("the other channel's handler", [&] {
        static_cast<void>(feed.next(10ms));
        return !old.all().empty();
    });
    EXPECT_EQ(old.all(), texts{kept + ": 1"});
    feed.subscribe(kept, [&](message& m) { next_one.add(m); });  // instead
    say(kept, "2");
    poll_until("the new handler", [&] {
        static_cast<void>(feed.next(10ms));
        return !next_one.all().empty();
    });
    EXPECT_EQ(next_one.all(), texts{kept + ": 2"});
    EXPECT_EQ(old.all(), texts{kept + ": 1"});
}

TEST_P(pubsub_handlers, are_not_called_after_the_subscription_even_if_they_were_replaced) {
    const std::string left = "left" + own_end();
    notes old;
    notes later;
    const auto noting = [](notes& to) {
        return subscription_options{.handler = [&to](message& m) { to.add(m); }, .confirmations = false};
    };
    subscriber feed = commands.subscriber();
    feed.subscribe(left, noting(old));
    feed.subscribe("kept" + own_end(), {.confirmations = false});
    ASSERT_TRUE(feed.ready());
    say(left, "late");
    poll_until("the message to wait", [&] { return feed.ping() && feed.statistics().queued == 1U; });
    feed.subscribe(left, noting(later));
    feed.unsubscribe(left);
    say("kept" + own_end(), "1");
    EXPECT_EQ(next(feed), "kept" + own_end() + ": 1");
    EXPECT_EQ(old.all(), texts{});
    EXPECT_EQ(later.all(), texts{});
}

TEST_P(pubsub_handlers, have_the_end_of_their_subscription_reported_to_nobody) {
    const std::string left = "left" + own_end();
    const subscription_options quiet{.confirmations = false};
    async_cluster started{settings};
    async_subscriber listening = started.subscriber();
    subscriber waiting = commands.subscriber();
    for (basic_subscriber* const each : std::initializer_list<basic_subscriber*>{&listening, &waiting}) {
        each->subscribe(left, [](message&) {});
        each->subscribe("kept" + own_end(), quiet);
    }
    listening.ready(asio::use_future).get();
    ASSERT_TRUE(waiting.ready());
    listening.unsubscribe(left);
    waiting.unsubscribe(left);
    listening.ping(asio::use_future).get();  // the server has confirmed it
    ASSERT_TRUE(waiting.ping());
    EXPECT_EQ(listening.try_next(), std::nullopt);
    EXPECT_EQ(waiting.try_next(), std::nullopt);
}

TEST_P(pubsub_handlers, have_their_exceptions_handled) {
    notes problems;
    const auto note = [&](const std::exception_ptr& why, const message& m) {
        try {
            std::rethrow_exception(why);
        } catch (const std::exception& e) {
            problems.add(m.channel + " " + e.what());
        }
    };
    const auto fail = [](message&) { throw std::runtime_error{"failed"}; };
    const subscription_options failing{.handler = fail, .confirmations = false};

    subscriber feed = commands.subscriber();
    feed.on_exception(note);
    feed.subscribe("waiting", failing);
    feed.subscribe("rest", {.confirmations = false});
    ASSERT_TRUE(feed.ready());
    say("waiting", "1");
    say("rest", "1");
    EXPECT_EQ(next(feed), "rest: 1");
    EXPECT_EQ(problems.all(), texts{"waiting failed"});

    subscriber plain = commands.subscriber();
    plain.subscribe("waiting", failing);
    ASSERT_TRUE(plain.ready());
    say("waiting", "2");
    EXPECT_THROW(plain.next(), std::runtime_error) << "without such a handler it leaves the call";

    async_cluster started{settings};
    async_subscriber listening = started.subscriber(only_messages);
    listening.on_exception(note);
    listening.subscribe("own", failing);
    listening.subscribe("listened");
    listening.listen(fail);
    listening.ready(asio::use_future).get();
    say("own", "1");
    say("listened", "1");
    poll_until("both to fail", [&] { return problems.all().size() == 3; });
}

TEST_P(pubsub_handlers, confirmations_are_left_out_by_the_call_that_does_not_want_them) {
    subscriber feed = commands.subscriber();
    feed.subscribe("a");
    ASSERT_TRUE(feed.ready());
    say("a", "1");
    EXPECT_EQ(line(feed.next_message()), "a: 1");
    feed.subscribe("b");
    ASSERT_TRUE(feed.ready());
    say("a", "2");
    EXPECT_EQ(next(feed), "subscribed b") << "this call wants them, in their order";
    EXPECT_EQ(next(feed), "a: 2");
    feed.unsubscribe("b");
    EXPECT_EQ(feed.next_message(50ms), std::nullopt);
    EXPECT_EQ(feed.try_next_message(), std::nullopt);
}

TEST_P(pubsub_handlers, node_is_the_one_that_was_chosen) {
    for (int i = 0; i < nodes().size(); ++i) {
        const endpoint at{"127.0.0.1", nodes().node(i).port()};
        subscriber feed = commands.subscriber(only_messages);
        feed.use_node(at);
        feed.subscribe("chosen");
        ASSERT_TRUE(feed.ready());
        say("chosen", "1");
        EXPECT_EQ(feed.next().node, at);
        EXPECT_EQ(nodes().node(i).admin().call({"PUBSUB", "NUMSUB", "chosen"}).items.at(1).text, "1");
    }
    fake_server outsider{fake_server::script{{}}};
    subscriber lost = commands.subscriber();
    lost.use_node({"127.0.0.1", outsider.port()});
    lost.subscribe("chosen");
    const auto why = lost.ready(300ms);
    ASSERT_FALSE(why);
    EXPECT_EQ(outsider.accepted(), 0);
    EXPECT_EQ(thrown_by([&] { lost.use_node({"127.0.0.1", outsider.port()}); }), errc::invalid_argument) << "too late";
    EXPECT_NE(why.error().message().find("not part of the cluster"), std::string::npos) << why.error().message();
}

TEST_P(pubsub_handlers, ping_is_answered_by_every_connection) {
    SKIP_WITHOUT("sharded Pub/Sub");
    settings = with_usual_timers(settings);
    commands = cluster{settings};
    subscriber feed = commands.subscriber();
    EXPECT_EQ(feed.ping().error(), errc::invalid_argument) << "nothing is subscribed to";
    feed.subscribe("a");
    EXPECT_GT(feed.ping().value(), 0us) << "the connection is made for it";
    feed.ssubscribe("s1", "s2", "s3", "s4");
    ASSERT_TRUE(feed.ready());
    EXPECT_GT(feed.ping().value(), 0us);

    async_cluster started{settings};
    async_subscriber other = started.subscriber();
    EXPECT_TRUE(brings(other.ping(asio::use_future), errc::invalid_argument));
    other.subscribe("a");
    EXPECT_GT(other.ping(asio::use_future).get(), 0us);
    std::atomic<bool> told = false;
    other.ping([&](const result<std::chrono::microseconds>& r) { told = r.has_value(); });
    poll_until("the callback", [&] { return told.load(); });

    valkey_server& silent = nodes().node_serving(key_slot("s1"));
    silent.pause();
    EXPECT_EQ(feed.ping(100ms).error(), errc::timed_out);
    silent.resume();
    EXPECT_TRUE(feed.ping(stretched(5s)));
}

TEST(pubsub_pushes, of_other_kinds_are_told_to_who_asks) {
    fake_server server{[](const auto& words) -> answer {
        if (const auto greeting = answer_greeting(words)) return *greeting;
        if (!is_command(words, "SUBSCRIBE")) return "-ERR what\r\n";
        return ">3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n>2\r\n$4\r\nnews\r\n*1\r\n:7\r\n"
               ">3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$2\r\nhi\r\n";
    }};
    const config settings{.seeds = {{"127.0.0.1", server.port()}}};
    notes seen;
    const auto note = [&](const endpoint& node, reply_view push) {
        EXPECT_EQ(node.port, server.port());
        seen.add(std::string{push[0].text()} + " " + std::string{push[1][0].text()});
        throw std::runtime_error{"nobody gets it"};
    };
    client waiting{settings};
    subscriber feed = waiting.subscriber(only_messages);
    feed.on_push(note);
    feed.subscribe("c");
    EXPECT_EQ(feed.next().payload, "hi");
    EXPECT_EQ(seen.all(), texts{"news 7"});
    EXPECT_EQ(waiting.statistics().exceptions, 1U);

    async_client started{settings};
    async_subscriber other = started.subscriber(only_messages);
    other.on_push(note);
    other.subscribe("c");
    EXPECT_EQ(other.next(asio::use_future).get().payload, "hi");
    EXPECT_EQ(seen.all(), (texts{"news 7", "news 7"}));
}

}  // namespace
}  // namespace valkeyxx::testing::pubsub_handlers_test
