// With `valkey+cluster://` and one host, the first call of each kind works for a cluster and for a single server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "support/features.hpp"
#include "testing/scripted/fake_server.hpp"

namespace valkeyxx::testing::one_host_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;
using ::testing::HasSubstr;

std::string url_of(const endpoint& host, const std::string& options = {}) {
    return "valkey+cluster://" + host.text() + "?" + patient + options;
}

template <class R>
result<R> result_of(async_client& c, const command<R>& what) {
    std::promise<result<R>> done;
    c.execute(what, [&done](result<R> r) { done.set_value(std::move(r)); });
    return done.get_future().get();
}

// The parameter: whether the host is a node of a cluster.
struct one_host : ::testing::TestWithParam<bool> {
    static constexpr std::size_t keys = 30;

    [[nodiscard]] std::string url(const std::string& options = {}) const {
        return url_of(servers.primary_of("a"), options);
    }
    void fill() {
        for (std::size_t i = 0; i < keys; ++i) other.execute(set("k" + std::to_string(i), i));
    }

    const bool is_cluster = GetParam();
    deployment& servers = is_cluster ? static_cast<deployment&>(fresh<local_cluster>()) : fresh<local_server>();
    client other{settings_for(servers)};
};
INSTANTIATE_TEST_SUITE_P(in_cluster, one_host, ::testing::Bool());

TEST_P(one_host, scan_finds_all_keys) {
    fill();
    for (const char* options : {"", "&protocol=2"}) {
        client c{url(options)};
        std::set<std::string> found;
        for (const auto& key : scan(c)) found.emplace(key);
        EXPECT_EQ(found.size(), keys);
        EXPECT_EQ(c.topology()->shards().size(), is_cluster ? 3U : 1U);
    }
}

TEST_P(one_host, scan_goes_on_from_a_stored_cursor) {
    fill();
    std::set<std::string> found;
    auto first = scan(other, {.count = 1});
    const auto page = first.next_page().value();
    found.insert(page.begin(), page.end());
    const std::string cursor = first.cursor();

    client c{url()};
    auto rest = scan(c, {.cursor = cursor});
    EXPECT_EQ(rest.cursor(), cursor);
    for (const auto& key : rest) found.emplace(key);
    EXPECT_EQ(found.size(), keys);
    client unused{url()};
    EXPECT_THROW(static_cast<void>(scan(unused, {.cursor = "not a cursor"})), exception);
}

TEST_P(one_host, keys_of_several_slots_follow_the_rules_of_the_servers) {
    EXPECT_EQ(client{url()}.try_execute(mset({{"a", 1}, {"b", 2}})).has_value(), !is_cluster);
    transaction both;
    both.add(incr("a"));
    both.add(incr("b"));
    const auto done = client{url()}.try_execute(both);
    EXPECT_TRUE(is_cluster ? done.error() == errc::cross_slot : done.has_value());
    EXPECT_EQ(other.execute(exists("a", "b")), is_cluster ? 0 : 2);

    transaction everywhere;
    everywhere.add(dbsize());
    EXPECT_EQ(client{url()}.try_execute(everywhere).has_value(), !is_cluster);
}

TEST_P(one_host, pipeline_takes_effect_once) {
    pipeline batch;
    for (const char* key : {"a", "b", "c", "a", "b", "c"}) batch.add(incr(key));
    servers.lose_next_reply("INCR b");
    client{url("&repeat=exactly_once")}.execute(batch).throw_first_error();
    EXPECT_EQ(servers.lost_replies(), 1);
    EXPECT_EQ(other.execute(get("b")), "2");

    batch.add(set("a", 1));
    batch.add(incr("a"));
    batch.add(del("a", "b"));
    servers.lose_next_reply("SET a");
    client{url("&repeat=exactly_once")}.execute(batch).throw_first_error();
    EXPECT_EQ(other.execute(exists("a", "b")), 0);
    EXPECT_EQ(other.execute(get("c")), "4");
}

TEST_P(one_host, asynchronous_calls_keep_their_order) {
    constexpr int calls = 10'000;
    async_client c{url()};
    std::vector<std::string> expected;
    for (int i = 0; i < calls; ++i) {
        expected.push_back(std::to_string(i));
        c.execute(rpush("b", i), [](const auto& r) { EXPECT_TRUE(r); });
    }
    std::promise<std::vector<std::string>> list;
    c.execute(lrange("b", 0, -1), [&](const auto& r) { list.set_value(r.value_or(std::vector<std::string>{})); });
    EXPECT_EQ(list.get_future().get(), expected);
}

TEST_P(one_host, threads_make_their_first_calls_at_once) {
    client c{url()};
    std::vector<std::thread> threads(8);
    for (std::thread& one : threads) {
        one = std::thread{[&] {
            for (const char* key : {"a", "b", "c"}) EXPECT_TRUE(c.try_execute(incr(key)));
        }};
    }
    for (std::thread& one : threads) one.join();
    EXPECT_EQ(c.execute(get("b")), "8");
}

TEST_P(one_host, subscriber_gets_messages_and_notifications_of_all_shards) {
    SKIP_WITHOUT("sharded Pub/Sub");
    other.execute(config_set("notify-keyspace-events", "E$"));
    client c{url()};
    subscriber feed = c.subscriber({.events = false});
    feed.ssubscribe("b");
    feed.subscribe("__keyevent@0__:set");
    feed.ready().value();
    other.execute(spublish("b", "hello"));
    EXPECT_EQ(feed.next().payload, "hello");
    for (const char* key : {"a", "b", "c"}) {
        other.execute(set(key, 1));
        EXPECT_EQ(feed.next().payload, key);
    }
    other.execute(config_set("notify-keyspace-events", ""));
}

TEST_P(one_host, shares_a_cache_with_a_client_that_knows_its_servers) {
    SKIP_WITHOUT("client-side caching");
    config known = parse_url(url(is_cluster ? "&cluster=yes" : "&cluster=no")).value();
    config asking = parse_url(url()).value();
    known.cache.shared = asking.cache.shared = std::make_shared<shared_cache>(cache_options{.max_silence = 60s});
    client second{asking};
    client first{known};
    other.execute(set("b", 1));
    EXPECT_EQ(first.execute(get("b").cached(60s)), "1");
    second.execute(get("b"));
    EXPECT_EQ(second.execute(get("b").cached(60s)), "1");
    EXPECT_EQ(second.cache_statistics().hits, 1U);
}

TEST_P(one_host, session_and_confirmed_write_can_be_the_first_call) {
    client c{url()};
    EXPECT_EQ(optimistic(c, {"b"}, [](session& /*s*/, transaction& t) { t.add(incr("b")); }).size(), 1U);
    EXPECT_EQ(client{url(is_cluster ? "&confirmed_by=1" : "&cache=yes")}.execute(incr("b")), 2);
}

TEST_P(one_host, is_asked_again_after_an_outage) {
    const endpoint host = servers.primary_of("a");
    client c{url("&when_down=fail")};
    servers.kill(host);
    EXPECT_EQ(c.try_execute(get("b")).error(), errc::cannot_connect);
    servers.heal();
    poll_until("a call to succeed", [&] { return c.try_execute(incr("b")).has_value(); });
    EXPECT_EQ(c.topology()->shards().size(), is_cluster ? 3U : 1U);
}

TEST_P(one_host, has_a_topology_and_a_cache_after_its_first_call) {
    SKIP_WITHOUT("client-side caching");
    async_client c{url("&cache=yes&protocol=3")};
    EXPECT_EQ(result_of(c, get("a").cached(1min)).value(), std::nullopt);
    EXPECT_EQ(c.topology()->shards().size(), is_cluster ? 3U : 1U);
    poll_until("the reply to be cached", [&] { return c.cache_statistics().entries == 1; });
    c.clear_cache();
    EXPECT_EQ(c.cache_statistics().entries, 0U);
}

TEST(one_host_of_a_proxy, that_cannot_answer_the_question_is_a_single_server) {
    for (const answer& instead : {answer::close(), answer::reset(), answer{"garbage\r\n"}, answer{"+OK\r\n"}}) {
        fake_server proxy{fake_server::handler{[&](const fake_server::request& words) {
            if (words.front() == "CLUSTER") return instead;
            return answer_greeting(words).value_or(answer{":7\r\n"});
        }}};
        for (const std::string protocol : {"2", "3"}) {
            client c{url_of({"127.0.0.1", proxy.port()}, "&when_down=fail&protocol=" + protocol)};
            EXPECT_EQ(c.execute(del("a", "b")), 7);
        }
    }
}

TEST(one_host_of_a_cluster, may_be_a_replica_or_have_reads_from_replicas) {
    const local_cluster& servers = fresh<local_cluster>();
    EXPECT_EQ(client{url_of(servers.replicas_of("a").front())}.execute(incr("b")), 1);
    EXPECT_TRUE(client{url_of(servers.primary_of("a"), "&read_from=prefer_replica")}.try_execute(get("b")));
}

TEST(one_host_of_a_cluster, needs_an_option_for_a_user_who_may_not_ask) {
    const local_cluster servers{{.shards = 2, .replicas = 0}};
    cluster{servers.url(patient)}.execute("ACL", "SETUSER", "app", "on", ">pw", "~*", "+@read", "+@write");
    client c{url_of(servers.primary_of("a"), "&username=app&password=pw")};
    EXPECT_THAT(c.try_execute(incr("a")).error().message(), HasSubstr("cluster=no"));
    client alone{url_of(servers.primary_of("a"), "&username=app&password=pw&cluster=no")};
    EXPECT_EQ(alone.execute(incr("a")), 1);
}

TEST(one_host_of_a_cluster, is_reached_with_tls_and_a_password) {
    const local_cluster servers{{.shards = 2, .replicas = 0, .tls = true, .password = "hush"}};
    const std::string rest = "@" + servers.primary_of("a").text() + "?tls_ca=" + servers.ca_file() + "&" + patient;
    EXPECT_EQ(client{"valkeys+cluster://:hush" + rest}.execute(incr("b")), 1);
    EXPECT_EQ(client{"valkeys+cluster://:wrong" + rest}.try_execute(incr("b")).error(), errc::authentication_failed);
    EXPECT_EQ(client{"valkeys+cluster://:" + rest + "&protocol=2"}.try_execute(incr("b")).error(),
              errc::authentication_failed);
}

}  // namespace
}  // namespace valkeyxx::testing::one_host_test
