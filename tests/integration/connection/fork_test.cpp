// A forked child is refused whatever it asks of the clients of its parent, and the parent notices nothing.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/processes/fork_world.hpp"
#include "integration/fixtures/processes/in_child.hpp"
#include "support/features.hpp"
#include "support/world.hpp"
#include "testing/servers/cluster.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/lock.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::fork_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    valkey_server one;
    valkey_cluster nodes{{.shards = 2, .replicas = 1, .node_timeout = 5s}};
    sentinel_set watched{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    void wait() {
        one.wait();
        watched.wait();
        nodes.wait();
    }
};

const auto registered = use_world<servers>();

config of_server() {
    config c = with_usual_timers(config_to(world<servers>().one.port()));
    c.command_timeout = stretched(10s);
    return c;
}

config of_service() {
    config c = parse_url(world<servers>().watched.url()).value();
    c.command_timeout = stretched(10s);
    return c;
}

config of_cluster() {
    return with_usual_timers(config_for(world<servers>().nodes));
}

// All that a synchronous client is used for, begun before the fork.
template <class Client>
struct everything_waiting {
    explicit everything_waiting(const config& c) : of{std::make_unique<Client>(c)} {
        of->execute(set("k", "v"));
        id = of->execute(client_id(), on_primary_of("k"));
        begun.emplace(of->new_session());
        begun->execute(raw("WATCH", "k"));
        begun->execute(raw("CLIENT", "SETNAME", "changed"));  // its connection is closed when the session is over
        messages.emplace(of->subscriber({.events = false}));
        messages->subscribe("news");
        if (auto r = messages->ready(stretched(5s)); !r) throw exception{r.error()};
        held.emplace(*of, "held");
        static_cast<void>(held->acquire(1s));
    }

    static target on_primary_of(std::string_view key) { return on_slot(key_slot(key)); }

    // In the child.
    void is_refused() {
        expect_refused(of->try_execute(get("k")), "GET");
        expect_refused(of->try_execute(dbsize(), on_all_primaries()), "DBSIZE");
        expect_refused(of->try_execute(blpop({"list"}, 0s)), "BLPOP");
        pipeline batch;
        const auto first = batch.add(get("k"));
        const auto last = batch.add(incr("n"));
        const auto done = of->execute(batch);
        expect_refused(done[first], "the first of a pipeline");
        expect_refused(done[last], "the last of a pipeline");
        transaction t;
        t.add(set("k", "w"));
        expect_refused(of->try_execute(t), "a transaction");
        expect_refused(begun->try_execute(get("k")), "a command of a session");
        expect_refused(of->new_session().try_execute(get("k")), "a command of a new session");
        try {
            messages->next();
            throw complaint{"a subscriber has a message"};
        } catch (const exception& e) {
            expect_refused(result<int>{e.error()}, "a message");
        }
        expect_refused(messages->ready(1h), "readiness");
        auto others = of->subscriber();
        others.subscribe("news");
        expect_refused(others.ready(1h), "a new subscriber");
        try {
            for (const std::string& key : of->execute(keys("*"))) expect(key.empty(), "KEYS found " + key);
            throw complaint{"KEYS was not refused"};
        } catch (const exception& e) {
            expect_refused(result<int>{e.error()}, "KEYS");
        }
        try {
            for (const std::string& key : scan(*of)) expect(key.empty(), "a scan found " + key);
            throw complaint{"a scan was not refused"};
        } catch (const exception& e) {
            expect_refused(result<int>{e.error()}, "a scan");
        }
        expect(of->topology()->shards().empty(), "there is a topology");
        expect(of->node_statistics().empty(), "there are nodes");
        static_cast<void>(of->statistics());
        messages->unsubscribe("news");
        held.reset();
        begun.reset();
        messages.reset();
        of->close();
        of.reset();
    }
    // In the parent, after all that.
    void goes_on() {
        EXPECT_EQ(of->execute(client_id(), on_primary_of("k")), id);
        EXPECT_TRUE(held->owned());
        transaction t;
        t.add(set("k", "v"));
        EXPECT_TRUE(begun->try_execute(t));
        of->execute(publish("news", "today"));
        const auto m = messages->next(stretched(5s));
        ASSERT_TRUE(m);
        EXPECT_EQ(m->payload, "today");
        EXPECT_EQ(of->statistics().disconnects, 0U);
    }

    std::unique_ptr<Client> of;
    std::int64_t id = 0;
    std::optional<session> begun;
    std::optional<subscriber> messages;
    std::optional<valkeyxx::lock> held;
};

// The same of an asynchronous one.
template <class Client>
struct everything_started {
    explicit everything_started(const config& c) : of{std::make_unique<Client>(c)} {
        of->execute(set("k", "v"), asio::use_future).get();
        id = of->execute(client_id(), on_slot(key_slot("k")), asio::use_future).get();
        begun.emplace(of->new_session());
        begun->execute(raw("WATCH", "k"), asio::use_future).get();
        begun->execute(raw("CLIENT", "SETNAME", "changed"), asio::use_future).get();
        messages.emplace(of->subscriber({.events = false}));
        messages->subscribe("news");
        messages->ready(asio::use_future).get();
        popped = of->execute(blpop({"list"}, 0s), asio::use_future);
    }

    // In the child. A callback is called before the call that it is given to returns: there is no thread to do it.
    void is_refused() {
        const auto ended = [](auto start) {
            auto seen = std::make_shared<std::optional<error>>();
            start([seen](auto r) {
                if constexpr (requires { r.error(); }) *seen = r ? std::nullopt : std::optional{r.error()};
            });
            expect(seen->has_value(), "a callback was not called, or not with an error");
            expect_refused(result<int>{**seen}, "a started command");
        };
        ended([&](auto done) { of->execute(get("k"), done); });
        ended([&](auto done) { of->execute(dbsize(), on_all_primaries(), done); });
        ended([&](auto done) { of->execute(blpop({"list"}, 0s), done); });
        ended([&](auto done) { begun->execute(get("k"), done); });
        ended([&](auto done) { of->new_session().execute(get("k"), done); });
        ended([&](auto done) {
            transaction t;
            t.add(set("k", "w"));
            of->execute(std::move(t), done);
        });
        pipeline batch;
        const auto first = batch.add(get("k"));
        const auto last = batch.add(incr("n"));
        bool over = false;
        of->execute(batch, [&](const pipeline_result& done) {
            over = true;
            expect_refused(done[first], "the first of a pipeline");
            expect_refused(done[last], "the last of a pipeline");
        });
        expect(over, "a pipeline has not ended");
        // One that begins another when it is over.
        int in_a_row = 0;
        std::function<void()> again = [&] {
            of->execute(get("k"), [&](const auto&) {
                if (++in_a_row < 100'000) again();
            });
        };
        again();
        expect(in_a_row == 100'000, "a completion has begun another command in vain");
        auto promised = of->try_execute(get("k"), asio::use_future);
        expect(promised.wait_for(0s) == std::future_status::ready, "a future waits for a thread of the parent");
        expect_refused(promised.get(), "the command of a future");
        auto awaited = messages->next(asio::use_future);
        expect(awaited.wait_for(0s) == std::future_status::ready, "the future of a message waits for such a thread");
        auto keys = scan(*of);
        ended([&](auto done) { keys.try_next(done); });
        try {
            static_cast<void>(messages->try_next());
            throw complaint{"a subscriber was not refused"};
        } catch (const exception& e) {
            expect_refused(result<int>{e.error()}, "a message");
        }
        auto others = of->subscriber();
        others.subscribe("news");
        expect(!others.subscribed(), "it is subscribed");
        expect(popped.wait_for(0s) == std::future_status::timeout, "the parent's command has ended here");
        expect(of->topology()->shards().empty(), "there is a topology");
        expect(of->node_statistics().empty(), "there are nodes");
        begun.reset();
        messages.reset();
        of->close();
        of.reset();
    }
    // In the child, too. The loop runs here: a child of a program with threads may not start any with some sanitizers.
    static void own_client_brings_futures() {
        asio::io_context loop;
        async_client own{loop, of_server()};
        const auto outcome = [&](auto promised) {
            while (promised.wait_for(0s) != std::future_status::ready) {  // in_child() ends the child if it takes long
                loop.restart();
                loop.run_for(1ms);
            }
            return promised.get();
        };
        outcome(own.execute(set("child", "2"), asio::use_future));
        expect(outcome(own.execute(get("child"), asio::use_future)) == "2", "its own client reads something else");
        auto feed = own.subscriber({.events = false});
        feed.subscribe("own");
        outcome(feed.ready(asio::use_future));
        auto heard = feed.next(asio::use_future);
        outcome(own.execute(publish("own", "message"), asio::use_future));
        expect(outcome(std::move(heard)).payload == "message", "its own subscriber hears something else");
    }
    void goes_on() {
        EXPECT_EQ(of->execute(client_id(), on_slot(key_slot("k")), asio::use_future).get(), id);
        transaction t;
        t.add(set("k", "v"));
        EXPECT_TRUE(begun->try_execute(std::move(t), asio::use_future).get());
        auto heard = messages->next(asio::use_future);
        of->execute(publish("news", "today"), asio::use_future).get();
        EXPECT_EQ(heard.get().payload, "today");
        of->execute(rpush("list", "x"), asio::use_future).get();
        EXPECT_EQ(popped.get()->element, "x");
        EXPECT_EQ(of->statistics().disconnects, 0U);
    }

    std::unique_ptr<Client> of;
    std::int64_t id = 0;
    std::optional<async_session> begun;
    std::optional<async_subscriber> messages;
    std::future<std::optional<popped_element>> popped;
};

template <class Everything>
void child_is_refused_and_parent_goes_on(const config& c) {
    Everything all{c};
    EXPECT_EQ(in_child([&] {
                  all.is_refused();
                  // A client of its own is as good as any.
                  client own{of_server()};
                  own.execute(set("child", "1"));
                  expect(own.execute(get("child")) == "1", "its own client reads something else");
                  if constexpr (requires { Everything::own_client_brings_futures(); }) {
                      Everything::own_client_brings_futures();
                  }
              }),
              "");
    all.goes_on();
}

TEST(a_forked_child, is_refused_by_a_client_of_a_server) {
    child_is_refused_and_parent_goes_on<everything_waiting<client>>(of_server());
    if (threads_may_allocate) child_is_refused_and_parent_goes_on<everything_started<async_client>>(of_server());
}

TEST(a_forked_child, is_refused_by_a_client_of_a_cluster) {
    child_is_refused_and_parent_goes_on<everything_waiting<cluster>>(of_cluster());
    if (threads_may_allocate) child_is_refused_and_parent_goes_on<everything_started<async_cluster>>(of_cluster());
}

TEST(a_forked_child, is_refused_by_a_client_of_a_service) {
    child_is_refused_and_parent_goes_on<everything_waiting<client>>(of_service());
    if (threads_may_allocate) child_is_refused_and_parent_goes_on<everything_started<async_client>>(of_service());
}

TEST(a_forked_child, is_refused_by_a_client_that_keeps_replies) {
    SKIP_WITHOUT("client-side caching");
    config c = of_cluster();
    c.cache.enabled = true;
    cluster nodes{c};
    nodes.execute(set("kept", "1"));
    nodes.execute(get("kept").cached(1h));
    EXPECT_EQ(in_child([&] { expect_refused(nodes.try_execute(get("kept").cached(1h)), "a kept reply"); }), "");
    EXPECT_EQ(nodes.execute(get("kept").cached(1h)), "1");
    EXPECT_EQ(nodes.cache_statistics().hits, 1U);
}

TEST(a_forked_child, is_refused_by_the_sentinels_of_its_parent) {
    asio::io_context loop;
    async_sentinel sentinels{loop, of_service()};
    EXPECT_EQ(in_child([&] {
                  try {
                      static_cast<void>(sentinels.primary());
                  } catch (const exception& e) {
                      expect(e.error().which() == errc::after_fork, e.what());
                      return;
                  }
                  throw complaint{"it follows the parent's sentinels"};
              }),
              "");
}

TEST(a_forked_child, is_told_what_to_do) {
    client c{of_server()};
    EXPECT_EQ(in_child([&] {
                  const std::string why = c.try_execute(get("k")).error().message();
                  expect(why.find("needs a client of its own, made after fork()") != std::string::npos, why);
              }),
              "");
}

TEST(a_forked_child, has_children_that_are_refused_too) {
    client c{of_server()};
    c.execute(set("k", "v"));
    EXPECT_EQ(in_child([&] {
                  client own{of_server()};
                  own.execute(get("k"));
                  const std::string below = in_child([&] {
                      expect_refused(c.try_execute(get("k")), "the grandparent's client");
                      expect_refused(own.try_execute(get("k")), "the parent's client");
                  });
                  expect(below.empty(), below);
                  expect(own.execute(get("k")) == "v", "its own client is refused");
              }),
              "");
    EXPECT_EQ(c.execute(get("k")), "v");
}

}  // namespace
}  // namespace valkeyxx::testing::fork_test
