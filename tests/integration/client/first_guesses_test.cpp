// Lines that a C++ programmer writes without reading the documentation, each with its right result. If one of them does
// not compile any more, the library is wrong. tests/compile/wrong_guesses.cpp has those that cannot work.
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <ctime>
#include <future>
#include <iostream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/use_future.hpp>

#include "support/world.hpp"
#include "testing/servers/sentinel_set.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>
#include <valkeyxx/valkeyxx.hpp>

// Not inside valkeyxx, whose names would be found before those of the system.
namespace first_guesses_test {
namespace {

using namespace std::chrono_literals;
using namespace valkeyxx;
using namespace valkeyxx::commands;
namespace asio = boost::asio;
using strings_of = std::vector<std::string>;

struct servers {
    valkeyxx::testing::valkey_server one;
    valkeyxx::testing::sentinel_set service{{.sentinels = 1, .replicas = 1, .down_after = 10s}};
    void wait() {
        one.wait();
        service.wait();
    }
};
const auto registered = valkeyxx::testing::use_world<servers>();

std::string url() {
    return "valkey://127.0.0.1:" + std::to_string(valkeyxx::testing::world<servers>().one.port());
}

struct guesses : ::testing::Test {
    guesses() { c.execute(flushall()); }
    client c{url()};
};

TEST_F(guesses, store_text_and_numbers) {
    EXPECT_TRUE(c.execute(set("k", "v", 10s)));
    EXPECT_GT(c.execute(ttl("k")).left, 5s);
    EXPECT_EQ(c.execute(get("k")), "v");
    EXPECT_TRUE(c.execute(set("k", 42)));
    EXPECT_EQ(c.execute(get("k")), "42");
    const int answer = c.execute<int>(get("k"));
    EXPECT_EQ(answer, 42);
    EXPECT_TRUE(c.execute(set("k", 0.1, 500ms)));
    EXPECT_EQ(c.execute<double>(get("k")), 0.1);
    EXPECT_TRUE(c.execute(setnx("new", 1)));
    c.execute(setex("k", 10s, "v"));
    EXPECT_EQ(c.execute(append("k", "w")), 2);
    EXPECT_TRUE(c.execute(mset({{"a", "1"}, {"b", 2}})));
    EXPECT_EQ(c.execute(mget("a", "b")), (std::vector<std::optional<std::string>>{"1", "2"}));
    EXPECT_EQ(c.execute(incrby("a", 5)), 6);
    EXPECT_EQ(c.execute(del("a", "b")), 2);
    const bool there = c.execute(exists("k")) != 0;
    EXPECT_TRUE(there);
    EXPECT_TRUE(c.execute(expire("k", 10s)));
    EXPECT_EQ(c.execute(keys("n*")), strings_of{"new"});
}

TEST_F(guesses, use_hashes) {
    EXPECT_EQ(c.execute(hset("h", "visits", 3)), 1);
    EXPECT_EQ(c.execute(hset("h", {{"name", "ada"}, {"height", 1.68}})), 2);
    EXPECT_EQ(c.execute(hset("h", "f", "v", "g", 7)), 2);
    EXPECT_EQ(c.execute(hget("h", "height")), "1.68");
    EXPECT_EQ(c.execute(hincrby("h", "visits", 1)), 4);
    const auto all = c.execute<std::map<std::string, std::string>>(hgetall("h"));
    EXPECT_EQ(all, (std::map<std::string, std::string>{
                       {"f", "v"}, {"g", "7"}, {"height", "1.68"}, {"name", "ada"}, {"visits", "4"}}));
    const std::map<std::string, int> stock{{"apples", 3}, {"pears", 0}};
    EXPECT_EQ(c.execute(hset("stock", stock)), 2);
    EXPECT_EQ((c.execute<std::map<std::string, int>>(hgetall("stock"))), stock);
    EXPECT_EQ(c.execute(hdel("h", "f", "g")), 2);
}

TEST_F(guesses, use_lists_and_sets) {
    EXPECT_EQ(c.execute(rpush("l", 1, 2, 3)), 3);
    EXPECT_EQ(c.execute(lpush("l", "a")), 4);
    EXPECT_EQ(c.execute(lrange("l", 0, -1)), (strings_of{"a", "1", "2", "3"}));
    EXPECT_EQ(c.execute(blpop("l", 1s)), (popped_element{"l", "a"}));
    EXPECT_EQ(c.execute(brpop({"none", "l"}, 1s)), (popped_element{"l", "3"}));
    const std::vector<int> more{4, 5};
    EXPECT_EQ(c.execute(rpush("l", more)), 4);
    EXPECT_EQ(c.execute<std::vector<int>>(lrange("l", 0, -1)), (std::vector{1, 2, 4, 5}));
    c.execute(lset("l", 0, 9));
    EXPECT_EQ(c.execute(lrem("l", 1, "9")), 1);

    EXPECT_EQ(c.execute(sadd("s", "a", "b")), 2);
    EXPECT_EQ(c.execute(sadd("s", 17)), 1);
    EXPECT_TRUE(c.execute(sismember("s", 17)));
    EXPECT_EQ(c.execute<std::set<std::string>>(smembers("s")), (std::set<std::string>{"17", "a", "b"}));
}

TEST_F(guesses, use_sorted_sets) {
    EXPECT_EQ(c.execute(zadd("z", "m", 1.5)), 1);
    EXPECT_EQ(c.execute(zadd("z", 2, "n")), 1);
    EXPECT_EQ(c.execute(zadd("z", {{"o", 3}, {"p", 4}})), 2);
    EXPECT_EQ(c.execute(zincrby("z", "m", 1)), 2.5);
    EXPECT_EQ(c.execute(zscore("z", "m")), 2.5);
    EXPECT_EQ(c.execute(zrange("z", 0, -1)), (strings_of{"n", "m", "o", "p"}));
    EXPECT_EQ(c.execute(zcount("z", {3, 4})), 2);
    EXPECT_EQ(c.execute(bzpopmin("z", 1s)), (popped_member{"z", "n", 2}));
}

TEST_F(guesses, use_streams) {
    const std::string id = c.execute(xadd("s", "*", {{"f", "v"}}));
    c.execute(xadd("s", {{"temperature", 21.5}, {"room", "kitchen"}}));
    EXPECT_EQ(c.execute(xlen("s")), 2);
    for (auto& entry : c.execute(xrange("s", id, id))) {
        EXPECT_EQ(entry.fields, (std::vector<std::pair<std::string, std::string>>{{"f", "v"}}));
    }
    EXPECT_EQ(c.execute(xread("s", "0")).at(0).entries.size(), 2U);
    EXPECT_EQ(c.execute(xread({{"s", id}})).at(0).entries.size(), 1U);
    c.execute(xgroup_create("s", "workers", "0"));
    const auto jobs = c.execute(xreadgroup("workers", "me", "s", ">"));
    EXPECT_EQ(jobs.at(0).entries.at(0).id, id);
    EXPECT_EQ(c.execute(xack("s", "workers", id)), 1);
    EXPECT_EQ(c.execute(xdel("s", id)), 1);
    EXPECT_EQ(c.execute(xtrim("s", {.max_length = 0})), 1);
}

TEST_F(guesses, find_places) {
    EXPECT_EQ(c.execute(geoadd("g", {{"Palermo", {13.361389, 38.115556}}, {"Catania", {15.087269, 37.502669}}})), 2);
    EXPECT_NEAR(c.execute(geodist("g", "Palermo", "Catania", geo_unit::kilometers)).value(), 166, 1);
    EXPECT_NEAR(c.execute(geopos("g", "Palermo")).at(0)->latitude, 38.1, 0.1);
    EXPECT_EQ(c.execute(geosearch("g", around("Palermo"), circle(100, geo_unit::kilometers))), strings_of{"Palermo"});
}

TEST_F(guesses, run_several_commands_at_once) {
    c.execute(set("a", "x"));
    auto [a, n] = c.execute(get("a"), incr("n"));
    EXPECT_EQ(a, "x");
    EXPECT_EQ(n, 1);
    auto [wrong, right] = c.try_execute(incr("a"), incr("n"));
    EXPECT_EQ(wrong.error().server_code(), "ERR");
    EXPECT_EQ(*right, 2);

    pipeline p;
    const auto hits = p.add(incr("hits"));
    p.add(set("b", 1));
    EXPECT_EQ(c.execute(p)[hits].value(), 1);

    transaction t;
    t.add(set("a", 1));
    const auto sum = t.add(incr("a"));
    EXPECT_EQ(c.execute(t)[sum].value(), 2);

    session s = c.new_session();
    s.execute("WATCH", "a");
    EXPECT_EQ(s.execute<int>(get("a")), 2);
}

TEST_F(guesses, run_any_command) {
    c.execute("SET", "k", 42);
    EXPECT_EQ(c.execute("GET", "k").text(), "42");
    EXPECT_EQ(c.execute<int>("STRLEN", "k"), 2);
    EXPECT_EQ(c.execute(eval("return 1")).text(), "1");
    EXPECT_EQ(c.execute(eval<int>("return redis.call('GET', KEYS[1]) + ARGV[1]", "k", 8)), 50);
    const script sum{"return redis.call('GET', KEYS[1]) + ARGV[1]"};
    EXPECT_EQ(c.execute(sum.call<int>({"k"}, {1})), 43);
    c.execute(config_set("maxmemory-samples", 7));
    EXPECT_EQ(c.execute(config_get("maxmemory-samples")).at("maxmemory-samples"), "7");
    EXPECT_EQ(c.execute(ping()), "PONG");
}

// The system has functions of these names. With a string literal, unlink() and rename() do not compile.
TEST_F(guesses, use_names_of_the_system) {
    const std::string key = "k";
    c.execute(set(key, 1));
    c.execute(rename(key, "{k}2"));
    EXPECT_EQ(c.execute(unlink("{k}2", "{k}3")), 1);
    EXPECT_EQ(c.new_session().execute(wait(0, 1ms)), 0);
    const auto now = c.execute(time());
    EXPECT_TRUE(now <= c.execute(time()));
}

TEST_F(guesses, print_replies_and_errors) {
    std::ostringstream out;
    c.execute(rpush("l", "a"));
    out << c.execute("LRANGE", "l", 0, -1) << ' ' << c.execute("GET", "none");
    EXPECT_EQ(out.str(), "1) \"a\" (nil)");
    out.str({});
    out << c.try_execute(get("l")).error();
    EXPECT_TRUE(out.str().starts_with("GET")) << out.str();
    try {
        c.execute(incr("l"));
        FAIL() << "a list is no number";
    } catch (const std::exception& e) {
        EXPECT_NE(std::string{e.what()}.find("WRONGTYPE"), std::string::npos);
    }
}

TEST_F(guesses, scan_and_lock) {
    c.execute(mset({{"user:1", "a"}, {"user:2", "b"}, {"other", "c"}}));
    std::set<std::string> found;
    for (const auto& key : scan(c, "user:*")) found.insert(key);
    EXPECT_EQ(found, (std::set<std::string>{"user:1", "user:2"}));

    lock mine{c, "name", 10s};
    EXPECT_TRUE(mine.try_acquire());
    lock other{c, "name", 10s};
    EXPECT_FALSE(other.try_acquire());
    EXPECT_LE(c.execute(ttl("name")).left, 10s);
}

TEST_F(guesses, subscribe) {
    auto feed = c.subscriber();
    feed.subscribe("news");
    feed.psubscribe("weather.*");
    ASSERT_TRUE(feed.ready());
    c.execute(publish("news", "1"));
    message m = feed.next();
    while (!m.is_message()) m = feed.next();
    EXPECT_EQ(m.channel, "news");
    EXPECT_EQ(m.payload, "1");
    EXPECT_FALSE(feed.next(1ms));
}

TEST_F(guesses, do_it_all_asynchronously) {
    async_client a{url()};
    a.execute(set("k", 5), asio::use_future).get();
    std::promise<int> told;
    a.execute(get("k").as<int>(), [&](result<int> r) { told.set_value(r.value()); });
    EXPECT_EQ(told.get_future().get(), 5);

    asio::io_context io;
    async_client b{io, url()};
    std::vector<std::string> got;
    asio::co_spawn(
        io,
        [&]() -> asio::awaitable<void> {
            co_await b.execute(rpush("l", "a"), asio::use_awaitable);
            co_await b.execute(rpush("l", 1.5, "b"), asio::use_awaitable);
            got = co_await b.execute(lrange("l", 0, -1), asio::use_awaitable);
        },
        asio::detached);
    while (got.empty() && io.run_one() != 0) {
    }
    EXPECT_EQ(got, (strings_of{"a", "1.5", "b"}));
    async_cluster unused{io, "valkey://127.0.0.1:7000"};  // does not connect
}

TEST_F(guesses, configure) {
    const auto port = valkeyxx::testing::world<servers>().one.port();
    config settings;
    settings.seeds = {{"127.0.0.1", port}};
    settings.command_timeout = 2s;
    client configured{settings};
    EXPECT_EQ(configured.execute(ping()), "PONG");
    client in_place{{.seeds = {{"127.0.0.1", port}}}};
    EXPECT_EQ(in_place.execute(ping()), "PONG");

    client replicated{valkeyxx::testing::world<servers>().service.url()};
    EXPECT_TRUE(replicated.execute(set("k", "v")));
    sentinel watch{valkeyxx::testing::world<servers>().service.url()};
    EXPECT_EQ(watch.find_primary().host, "127.0.0.1");
}

}  // namespace
}  // namespace first_guesses_test
