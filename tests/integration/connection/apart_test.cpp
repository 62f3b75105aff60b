// Calls on connections apart from the shared one: with apart(), and during a large transfer of another thread.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <future>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/world.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/scripted/fake_server.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::apart_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using boost::asio::use_future;

constexpr std::size_t large = 2'000'000;
constexpr auto short_time = 100ms;  // for calls that cannot be answered

struct servers {
    valkey_server one{};
    valkey_server replica{{.extra = {"--replicaof", "127.0.0.1", std::to_string(one.port())}}};
    valkey_cluster nodes{{.shards = 2, .replicas = 0, .node_timeout = 5s, .proxies = true}};
    void wait() {
        one.wait();
        replica.wait();
        nodes.wait();
        poll_until("the replica", [this] { return one.admin()({"INFO"}).find("state=online") != std::string::npos; });
    }
};

const auto registered = use_world<servers>();

template <class R>
std::optional<errc> failure_of(const result<R>& outcome) {
    return outcome ? std::nullopt : std::optional{outcome.error().which()};
}

/// A large SET of another thread, which the proxy keeps from the server until end().
class upload {
  public:
    upload(client& c, fault_proxy& proxy, const std::string& key = "upload") : proxy_{proxy} {
        c.execute(get(key));
        proxy.forget_open(true, false);
        done_ = std::async(std::launch::async, [&c, key] { c.execute(set(key, std::string(large, 'x'))); });
        poll_until("the upload", [&c] { return c.statistics().under_way == 1; });
    }
    upload(const upload&) = delete;
    upload& operator=(const upload&) = delete;
    ~upload() { proxy_.clear(); }

    void end() {
        proxy_.clear();
        done_.get();
    }

  private:
    fault_proxy& proxy_;
    std::future<void> done_;
};

struct apart : ::testing::Test {
    apart() {
        server.admin()({"FLUSHALL"});
        settings.command_timeout = settings.connect_timeout = stretched(20s);
        settings.suspect_after = 1h;  // the tests stall transfers and count connections; a probe would be another one
    }

    /// From the moment in which this text passes, nothing reaches the server on the connections that are open.
    void stop_at(const std::string& text) {
        proxy.set([&](toxics& t) {
            t.mangle = [this, text](const std::string& bytes, direction way) {
                if (way == direction::up && bytes.find(text) != std::string::npos) proxy.forget_open(true, false);
            };
        });
    }
    /// Reads the key "large" on another thread, and returns when the client lets calls pass its incomplete reply.
    template <class R>
    std::future<R> download(client& c, command<R> read) {
        c.connect();
        proxy.set([this](toxics& t) {
            t.mangle = [this](const std::string& bytes, direction way) {
                if (way != direction::down || passed >= large / 2) return;
                passed += bytes.size();
                if (passed >= large / 2) proxy.forget_open(false, true);
            };
        });
        auto done = std::async(std::launch::async, [&c, read] { return c.execute(read); });
        poll_until("half of the reply", [this] { return passed >= large / 2; });
        poll_until("a call beside it", [&c] { return bool{c.try_execute(ping().within(short_time))}; });
        return done;
    }

    valkey_server& server = world<servers>().one;
    std::atomic<std::size_t> passed = 0;
    fault_proxy proxy{server.port()};
    config settings = with_usual_timers(config_to(proxy.port()));
};

// --- asked for ---

TEST_F(apart, command_and_transaction_use_an_exclusive_connection) {
    client c{settings};
    const auto id = raw<std::int64_t>("CLIENT", "ID");
    const auto shared = c.execute(id);
    const auto own = c.execute(id.apart());
    EXPECT_NE(own, shared);
    transaction t;
    const auto inner = t.add(id);
    t.apart();
    EXPECT_EQ(*c.execute(t)[inner], own);
    EXPECT_THROW(t.add(id.apart()), exception);
    EXPECT_EQ(c.execute(id), shared);

    async_client started{settings};
    EXPECT_NE(started.execute(id.apart(), use_future).get(), started.execute(id, use_future).get());
}

TEST_F(apart, pipeline_uses_one_connection_and_keeps_its_order) {
    client c{settings};
    const auto id = raw<std::int64_t>("CLIENT", "ID");
    const auto shared = c.execute(id);
    for (const bool as_whole : {true, false}) {
        c.execute(del("n"));
        pipeline p;
        p.apart(as_whole);
        const auto first = p.add(id);
        for (int i = 0; i < 100; ++i) p.add(incr("n"));
        const auto last = p.add(as_whole ? id : id.apart());
        const auto done = c.execute(p);
        EXPECT_NE(*done[first], shared);
        EXPECT_EQ(*done[first], *done[last]);
        for (std::size_t i = 1; i <= 100; ++i) EXPECT_EQ(*done.get<std::size_t>(i), i);
    }
    EXPECT_EQ(proxy.accepted(), 2);
}

TEST_F(apart, is_refused_by_streams) {
    client c{settings};
    std::optional one{get("a").apart()};
    std::optional<errc> why;
    execute_stream(
        c, [&] { return std::exchange(one, std::nullopt); },
        [&](std::size_t /*n*/, const auto& outcome) { why = failure_of(outcome); });
    EXPECT_EQ(why, errc::invalid_argument);
}

TEST_F(apart, waits_for_a_full_pool) {
    settings.max_exclusive_connections = 1;
    client c{settings};
    {
        auto holder = c.new_session();
        holder.execute(get("a"));
        EXPECT_EQ(failure_of(c.try_execute(get("a").apart().within(short_time))), errc::timed_out);
    }
    EXPECT_TRUE(c.try_execute(get("a").apart()));
}

TEST_F(apart, pipeline_leaves_its_connection_to_its_command_that_blocks) {
    settings.max_exclusive_connections = 1;
    client c{settings};
    pipeline p;
    p.add(rpush("jobs", "first").apart());
    const auto job = p.add(raw<std::vector<std::string>>("BLPOP", "jobs", 1));
    const auto done = c.execute(p);
    ASSERT_TRUE(done[job]) << done[job].error().message();
    EXPECT_EQ(done[job]->back(), "first");
}

// --- during a large transfer ---

TEST_F(apart, calls_pass_a_large_request) {
    client c{settings};
    upload slow{c, proxy};
    c.execute(set("a", "1"));
    EXPECT_EQ(c.execute(get("a")), "1");
    EXPECT_EQ(c.execute(incr("a").exactly_once()), 2);
    transaction t;
    const auto third = t.add(incr("a"));
    EXPECT_EQ(*c.execute(t)[third], 3);
    pipeline p;
    p.add(incr("a"));
    const auto fifth = p.add(incr("a"));
    EXPECT_EQ(*c.execute(p)[fifth], 5);
    EXPECT_EQ(server.admin()({"EXISTS", "upload"}), "0");
    EXPECT_EQ(proxy.accepted(), 2);
    slow.end();

    // The shared connection is used again, so the other one is not replaced.
    const auto other = c.execute(raw<std::int64_t>("CLIENT", "ID").apart());
    server.admin()({"CLIENT", "KILL", "ID", std::to_string(other)});
    EXPECT_EQ(c.execute(get("a")), "5");
    EXPECT_EQ(proxy.accepted(), 2);
}

TEST_F(apart, calls_do_not_wait_for_a_new_connection_once_the_transfer_is_over) {
    client c{settings};
    upload large_set{c, proxy};
    fake_server never_greets{fake_server::handler{[](const fake_server::request&) { return answer::silence(); }}};
    proxy.lead_to(never_greets.port());
    auto single = std::async(std::launch::async, [&c] { return c.execute(incr("single")); });
    auto several = std::async(std::launch::async, [&c] {
        pipeline all;
        for (int i = 0; i < 100; ++i) all.add(rpush("list", std::to_string(i)));
        return c.execute(all).ok();
    });
    poll_until("both to connect", [&c] { return c.node_statistics().front().connecting == 2; });
    large_set.end();
    EXPECT_EQ(single.get(), 1);
    EXPECT_TRUE(several.get());
    EXPECT_EQ(c.execute(lrange("list", 98, 99)), (std::vector<std::string>{"98", "99"}));
    EXPECT_EQ(c.statistics().retries, 0U);
}

TEST_F(apart, calls_wait_for_the_shared_connection_if_the_password_is_refused_now) {
    server.admin()({"ACL", "SETUSER", "app", "reset", "on", ">monday", "~*", "+@all"});
    settings.username = "app";
    settings.password = "monday";
    settings.max_retries = 0;
    client c{settings};
    upload large_set{c, proxy};
    server.admin()({"ACL", "SETUSER", "app", ">tuesday", "<monday"});
    auto single = std::async(std::launch::async, [&c] { return c.execute(incr("single")); });
    auto several = std::async(std::launch::async, [&c] {
        pipeline all;
        for (int i = 0; i < 10; ++i) all.add(incr("n"));
        return c.execute(all).ok();
    });
    poll_until("all to be behind the upload", [&c] { return c.node_statistics().front().in_flight == 12; });
    large_set.end();
    EXPECT_EQ(single.get(), 1);
    EXPECT_TRUE(several.get());
}

TEST_F(apart, calls_pass_a_large_pipeline) {
    client c{settings};
    c.connect();
    proxy.forget_open(true, false);
    pipeline p;
    for (int i = 0; i < 1000; ++i) p.add(set("many", std::string(1000, 'x')));
    auto done = std::async(std::launch::async, [&] { return c.execute(p).ok(); });
    poll_until("the pipeline", [&c] { return c.statistics().under_way == 1000; });
    EXPECT_TRUE(c.try_execute(get("a")));
    proxy.clear();
    EXPECT_TRUE(done.get());
}

TEST_F(apart, calls_pass_a_long_string) {
    server.admin()({"SETRANGE", "large", std::to_string(large - 1), "x"});
    client c{settings};
    auto done = download(c, get("large"));
    EXPECT_EQ(c.execute(incr("n")), 1);
    proxy.clear();
    EXPECT_EQ(done.get().value_or("").size(), large);
}

TEST_F(apart, calls_pass_a_large_aggregate) {
    server.admin()(
        {"EVAL", "for i = 1, 2000 do redis.call('RPUSH', KEYS[1], string.rep('x', 1000)) end", "1", "large"});
    client c{settings};
    auto done = download(c, lrange("large", 0, -1));
    EXPECT_EQ(c.execute(incr("n")), 1);
    proxy.clear();
    EXPECT_EQ(done.get().size(), 2000U);
}

TEST_F(apart, calls_use_the_shared_connection_if_the_pool_is_full) {
    settings.max_exclusive_connections = 1;
    client c{settings};
    auto holder = c.new_session();
    holder.execute(get("a"));
    upload slow{c, proxy};
    pipeline p;
    p.add(incr("n"));
    auto single = std::async(std::launch::async, [&] { return bool{c.try_execute(incr("n"))}; });
    auto several = std::async(std::launch::async, [&] { return c.execute(p).ok(); });
    poll_until("both calls", [&c] { return c.node_statistics().front().in_flight == 3; });
    slow.end();
    EXPECT_TRUE(single.get());
    EXPECT_TRUE(several.get());
}

TEST_F(apart, calls_use_the_shared_connection_if_the_server_accepts_no_other) {
    client c{settings};
    upload slow{c, proxy};
    proxy.set([](toxics& t) { t.accept_then_close = true; });
    pipeline p;
    p.add(incr("n"));
    auto several = std::async(std::launch::async, [&] { return c.execute(p).ok(); });
    poll_until("the pipeline", [&c] { return c.node_statistics().front().in_flight == 2; });
    auto single = std::async(std::launch::async, [&] { return bool{c.try_execute(incr("n"))}; });
    poll_until("the command", [&c] { return c.node_statistics().front().in_flight == 3; });
    slow.end();
    EXPECT_TRUE(single.get());
    EXPECT_TRUE(several.get());
}

TEST_F(apart, client_reads_its_own_write_despite_its_cache) {
    settings.cache.enabled = true;
    client c{settings};
    c.execute(set("a", "old"));
    EXPECT_EQ(c.execute(get("a").cached(1h)), "old");
    upload slow{c, proxy};
    c.execute(set("a", "new"));
    EXPECT_EQ(c.execute(get("a").cached(1h)), "new");
    server.admin()({"SET", "a", "newest"});  // no connection tracks what was read apart
    EXPECT_EQ(c.execute(get("a").cached(1h)), "newest");
    slow.end();
}

TEST_F(apart, exactly_once_in_a_pipeline_still_waits_for_replicas) {
    settings.min_replicas_acknowledging = 2;  // one more than there are
    settings.command_timeout = stretched(500ms);
    client c{settings};
    pipeline p;
    p.apart();
    const auto counted = p.add(incr("n").exactly_once());
    EXPECT_EQ(failure_of(c.execute(p)[counted]), errc::timed_out);
}

TEST_F(apart, only_the_node_with_the_transfer_gets_another_connection) {
    valkey_cluster& nodes = world<servers>().nodes;
    config all = config_for(nodes);
    all.command_timeout = all.connect_timeout = stretched(20s);
    cluster c{all};
    const std::string busy = key_served_by(nodes, nodes.primary(0), "a");
    const std::string idle = key_served_by(nodes, nodes.primary(1), "a");
    c.execute(del(busy, idle));
    fault_proxy& to_busy = nodes.proxy_of(nodes.primary(0));
    fault_proxy& to_idle = nodes.proxy_of(nodes.primary(1));
    upload slow{c, to_busy, key_served_by(nodes, nodes.primary(0), "upload")};
    const std::array before{to_busy.accepted(), to_idle.accepted()};

    pipeline p;
    for (int i = 0; i < 10; ++i) p.add(incr(i % 2 == 0 ? busy : idle));
    const auto done = c.execute(p);
    for (std::size_t i = 0; i < 10; ++i) EXPECT_EQ(*done.get<std::size_t>(i), i / 2 + 1);
    std::vector<std::string> keys{busy, idle};
    for (int i = 0; i < 100; ++i) keys.push_back("none" + std::to_string(i));
    EXPECT_EQ(c.execute(del(keys)), 2);
    EXPECT_EQ(to_busy.accepted(), before[0] + 1);
    EXPECT_EQ(to_idle.accepted(), before[1]);
    slow.end();
}

TEST_F(apart, each_of_many_threads_keeps_its_order_beside_large_transfers) {
    settings.seeds = {{"127.0.0.1", server.port()}};
    client c{settings};
    std::atomic<bool> over = false;
    std::vector<std::future<bool>> all;
    for (const char* const key : {"a", "b", "c", "d", "e", "f"}) {
        all.push_back(std::async(std::launch::async, [&c, &over, key] {
            pipeline p;
            const auto second = p.add(incr(key));
            const auto read = p.add(get(key));
            for (std::int64_t n = 0; !over; n += 2) {
                if (c.execute(incr(key)) != n + 1) return false;
                const auto done = c.execute(p);
                if (*done[second] != n + 2 || *done[read] != std::to_string(n + 2)) return false;
            }
            return true;
        }));
    }
    for (int i = 0; i < 30; ++i) {
        EXPECT_TRUE(c.try_execute(set("large", std::string(large, 'x'))));
        EXPECT_TRUE(c.try_execute(get("large")));
    }
    over = true;
    for (auto& each : all) EXPECT_TRUE(each.get());
    EXPECT_GT(c.statistics().connects, 1U);
}

// --- writes that were given up ---

TEST_F(apart, write_follows_one_that_was_given_up_on_the_shared_connection) {
    client c{settings};
    c.connect();
    proxy.forget_open(true, false);
    EXPECT_EQ(failure_of(c.try_execute(set("a", "first").within(short_time))), errc::timed_out);
    auto slow = std::async(std::launch::async, [&c] { c.execute(set("upload", std::string(large, 'x'))); });
    poll_until("the upload", [&c] { return c.statistics().under_way == 1; });
    c.execute(set("other slot", "1"));

    pipeline p;
    p.add(append("a", "+"));
    auto single = std::async(std::launch::async, [&] { c.execute(append("a", "+")); });
    auto asked = std::async(std::launch::async, [&] { c.execute(append("a", "+").apart()); });
    auto several = std::async(std::launch::async, [&] { static_cast<void>(c.execute(p)); });
    poll_until("the three calls", [&c] { return c.statistics().under_way == 4; });
    proxy.clear();
    single.get();
    asked.get();
    several.get();
    slow.get();
    EXPECT_EQ(c.execute(get("a")), "first+++");
}

TEST_F(apart, write_waits_for_one_that_was_given_up_during_a_transfer) {
    client c{settings};
    upload slow{c, proxy};
    c.execute(get("a"));
    stop_at("first");
    EXPECT_EQ(failure_of(c.try_execute(set("a", "first").within(short_time))), errc::timed_out);
    c.execute(set("other slot", "1"));
    const auto held = c.try_execute(set("a", "never").within(short_time));
    ASSERT_EQ(failure_of(held), errc::timed_out);
    EXPECT_EQ(held.error().executed(), executed::no);

    auto second = std::async(std::launch::async, [&] { c.execute(append("a", "+")); });
    poll_until("the second write", [&c] { return c.statistics().under_way == 2; });
    slow.end();
    second.get();
    EXPECT_EQ(c.execute(get("a")), "first+");
}

TEST_F(apart, commands_wait_in_their_order_for_a_pipeline_that_was_given_up) {
    async_client c{settings};
    c.execute(get("a").apart(), use_future).get();
    stop_at("first");
    pipeline p;
    p.apart();
    p.add(set("a", "first").within(short_time));
    EXPECT_FALSE(c.execute(p, use_future).get().ok());

    auto second = c.execute(append("a", "+"), use_future);
    auto both = c.execute(raw("COPY", "a", "b"), use_future);
    auto last = c.execute(append("b", "!"), use_future);
    poll_until("the three calls", [&c] { return c.statistics().under_way == 3; });
    proxy.clear();
    second.get();
    both.get();
    last.get();
    EXPECT_EQ(c.execute(get("b"), use_future).get(), "first+!");
}

TEST_F(apart, server_closes_a_silent_connection_before_the_next_write) {
    settings.connect_timeout = stretched(500ms);
    client c{settings};
    const auto id = std::to_string(c.execute(raw<std::int64_t>("CLIENT", "ID").apart()));
    stop_at("first");
    EXPECT_EQ(failure_of(c.try_execute(set("a", "first").apart().within(short_time))), errc::timed_out);
    c.execute(set("a", "second"));
    EXPECT_EQ(server.admin()({"CLIENT", "LIST", "ID", id}), "");
    proxy.clear();
    EXPECT_EQ(c.execute(get("a")), "second");
}

TEST_F(apart, close_ends_calls_that_wait_for_a_write) {
    client c{settings};
    c.execute(get("a").apart());
    stop_at("first");
    EXPECT_FALSE(c.try_execute(set("a", "first").apart().within(short_time)).has_value());
    auto second = std::async(std::launch::async, [&] { return failure_of(c.try_execute(set("a", "second"))); });
    poll_until("the second write", [&c] { return c.statistics().under_way == 1; });
    c.close();
    EXPECT_EQ(second.get(), errc::client_closed);
}

}  // namespace
}  // namespace valkeyxx::testing::apart_test
