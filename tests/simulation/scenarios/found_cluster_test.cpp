// A client for a single server, whose server turns out to be a node of a cluster.
#include <gmock/gmock.h>

#include <array>
#include <deque>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::found_cluster_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

struct found_cluster {
    // The seed has the key "b".
    static config plain(deployment& servers, const std::string& options = {}) {
        config settings = servers.settings(options);
        settings.seeds = {servers.primary().address()};
        settings.cluster = false;
        return settings;
    }
    static void fill(deployment& servers) {
        cluster c{servers.settings()};
        for (const char* const key : {"a", "b", "c"}) c.execute(set(key, "1"));
    }
};

SCENARIO_FOR(found_cluster, runs_its_first_call_on_all_shards, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    fill(servers);
    // Nothing fails when the client changes over, so it needs no retry.
    const auto first_call = [&](const auto& what, const auto&... to) {
        either_client c{kind, plain(servers, "max_retries=0")};
        return call(c, what, to...);
    };
    EXPECT_EQ(first_call(get("a")).value(), "1");
    EXPECT_EQ(first_call(get("a").retry(retry_on::nothing)).value(), "1");
    EXPECT_EQ(first_call(dbsize()).value(), 3);
    EXPECT_EQ(first_call(dbsize().apart()).value(), 3);
    EXPECT_EQ(first_call(dbsize(), on_all_primaries()).value(), 3);
    EXPECT_EQ(first_call(dbsize(), on(servers.primary().address())).value(), 1);
    EXPECT_EQ(first_call(exists("a", "b", "c")).value(), 3);
    EXPECT_EQ(first_call(incr("c").exactly_once().confirmed_by(1)).value(), 2);
    EXPECT_EQ(ending_of(first_call(raw("BLPOP", "{a}jobs", 1))), "ok");
    EXPECT_EQ(ending_of(first_call(mget("a", "b"))), "cross_slot, not run");
}

SCENARIO_FOR(found_cluster, keeps_the_order_of_ten_thousand_open_calls, bool is_down_at_first, false, true) {
    deployment servers{three_shards};
    if (is_down_at_first) servers.primary().crash();
    async_client c{plain(servers, "command_timeout=60s&max_in_flight=100000")};
    const std::array keys{"a", "b", "c"};
    std::deque<pending_number> counts;
    std::deque<pending_number> removals;
    for (int round = 0; round < 1000; ++round) {
        for (std::size_t i = 0; i < 9; ++i) counts.push_back(start(c, incr(keys.at(i % 3))));
        removals.push_back(start(c, del("a", "b", "c")));
    }
    pass(1s);
    if (is_down_at_first) servers.primary().restart();
    for (std::size_t i = 0; i < counts.size(); ++i) ASSERT_EQ(counts[i].get().value(), (i % 9 / 3) + 1) << i;
    for (const pending_number& each : removals) ASSERT_EQ(each.get().value(), 3);
}

SCENARIO_FOR(found_cluster, follows_the_first_redirect_without_hello, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    either_client c{kind, plain(servers, "protocol=2")};
    EXPECT_EQ(call(c, incr("b")).value(), 1);
    pipeline batch;
    std::vector<pipeline::handle<std::int64_t>> counts;
    for (int i = 0; i < 30; ++i) counts.push_back(batch.add(incr(i % 2 == 0 ? "a" : "c")));
    const pipeline_result done = call(c, batch);
    for (std::size_t i = 0; i < counts.size(); ++i) EXPECT_EQ(done[counts[i]].value(), (i / 2) + 1);
    EXPECT_EQ(call(c, dbsize()).value(), 3);
}

SCENARIO_FOR(found_cluster, divides_exactly_once_writes_by_slot, client_kind kind, synchronous, asynchronous) {
    deployment servers{three_shards};
    const config store = plain(servers, "repeat=exactly_once&confirmed_by=1");
    pipeline batch;
    for (const char* const key : {"a", "b", "a", "c"}) batch.add(incr(key));
    const auto last = batch.add(get("a"));
    either_client first{kind, store};
    const pipeline_result done = call(first, batch);
    done.throw_first_error();
    EXPECT_EQ(done[last].value(), "2");

    either_client second{kind, store};
    EXPECT_EQ(call(second, del("a", "b", "c")).value(), 3);
}

SCENARIO_FOR(found_cluster, runs_a_first_pipeline_with_commands_for_several_slots, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{three_shards};
    pipeline batch;
    for (const char* const key : {"a", "b", "a", "c"}) batch.add(incr(key).exactly_once());
    const auto found = batch.add(exists("a", "b", "c"));
    const auto counted = batch.add(get("a"));
    const auto removed = batch.add(del("a", "b", "c"));
    const auto again = batch.add(incr("a").exactly_once());
    batch.add(del("a"));
    for (const char* const options : {"", "repeat=exactly_once", "repeat=exactly_once&confirmed_by=1"}) {
        SCOPED_TRACE(options);
        either_client c{kind, plain(servers, options)};
        const pipeline_result done = call(c, batch);
        done.throw_first_error();
        EXPECT_EQ(done[found].value(), 3);
        EXPECT_EQ(done[counted].value(), "2");
        EXPECT_EQ(done[removed].value(), 3);
        EXPECT_EQ(done[again].value(), 1);
    }
}

SCENARIO_FOR(found_cluster, leaves_a_known_single_server_one_script_call_for_all_slots, const std::string& options,
             "repeat=exactly_once", "repeat=exactly_once&cluster=no") {
    deployment servers{one_server};
    client c{plain(servers, options)};
    if (!options.contains("cluster=no")) c.connect();
    pipeline batch;
    for (const char* const key : {"a", "b", "c"}) batch.add(incr(key));
    const auto removed = batch.add(del("a", "b", "c"));
    EXPECT_EQ(c.execute(batch)[removed].value(), 3);
    EXPECT_EQ(servers.count_of("EVAL") + servers.count_of("EVALSHA"), 1);
}

SCENARIO(found_cluster, connects_although_another_shard_is_down) {
    deployment servers{three_shards};
    servers.primary(2).crash();
    client c{plain(servers)};
    EXPECT_NO_THROW(c.connect());
}

SCENARIO(found_cluster, serves_more_blocking_calls_than_it_has_connections) {
    deployment servers{three_shards};
    async_client c{plain(servers, "max_exclusive_connections=2")};
    std::deque<pending<result<value>>> workers;
    for (int i = 0; i < 6; ++i) workers.push_back(start(c, raw("BLPOP", i % 2 == 0 ? "a" : "b", 3)));
    pass(100ms);
    for (int i = 0; i < 6; ++i) EXPECT_EQ(ending_of(call(c, rpush(i < 3 ? "a" : "b", "job"))), "ok");
    for (const auto& each : workers) EXPECT_FALSE(each.get().value().view().is_null());
}

SCENARIO(found_cluster, answers_equal_cached_reads_that_have_waited_together) {
    deployment servers{three_shards};
    fill(servers);
    async_client c{plain(servers, "cache=yes")};
    const auto several = exists("a", "b", "c").cached(1min);
    const std::array counts{start(c, several), start(c, several)};
    const std::array values{start(c, get("a").cached(1min)), start(c, get("a").cached(1min))};
    for (const auto& each : counts) EXPECT_EQ(each.get().value(), 3);
    for (const auto& each : values) EXPECT_EQ(each.get().value(), "1");
    servers.primary(2).run({"SET", "a", "2"});
    pass(10ms);
    EXPECT_EQ(call(c, get("a").cached(1min)).value(), "2");
}

SCENARIO(found_cluster, subscribes_at_the_shard_of_a_channel) {
    deployment servers{three_shards};
    client c{plain(servers)};
    subscriber feed = c.subscriber();
    feed.ssubscribe("a");
    feed.ready().value();
    EXPECT_EQ(c.execute(spublish("a", "news")), 1);
}

SCENARIO(found_cluster, refuses_a_transaction_for_several_shards) {
    deployment servers{three_shards};
    client c{plain(servers)};
    transaction both;
    both.add(incr("b"));
    both.add(dbsize());
    EXPECT_EQ(c.try_execute(both).error().executed(), executed::no);
    EXPECT_EQ(servers.count_of("INCR"), 0);
}

SCENARIO_FOR(found_cluster, names_the_option_for_a_node_that_it_has_never_reached, client_kind kind, synchronous,
             asynchronous) {
    deployment servers{three_shards};
    servers.primary(2).cut_off();
    either_client c{kind, plain(servers)};
    EXPECT_THAT(call(c, incr("a")).error().text(), HasSubstr("cluster=no"));
    EXPECT_THAT(call(c, dbsize()).error().text(), HasSubstr("cluster=no"));
    client listener{plain(servers)};
    subscriber feed = listener.subscriber();
    feed.ssubscribe("a");
    EXPECT_THAT(feed.ready().error().text(), HasSubstr("cluster=no"));
    EXPECT_EQ(call(c, incr("c")).value(), 1);
    servers.primary(1).crash();
    pass(10ms);
    EXPECT_THAT(call(c, incr("c")).error().text(), Not(HasSubstr("cluster=no")));
}

SCENARIO_FOR(found_cluster, stays_at_its_node_on_request, const std::string& options, "cluster=no",
             "cluster=no&protocol=2") {
    deployment servers{three_shards};
    fill(servers);
    client c{plain(servers, options)};
    EXPECT_EQ(c.try_execute(get("a")).error().server_code(), "MOVED");
    EXPECT_EQ(c.execute(dbsize()), 1);
}

SCENARIO(found_cluster, is_not_sought_at_a_single_server) {
    deployment servers{one_server};
    client c{plain(servers)};
    EXPECT_EQ(c.execute(dbsize()), 0);
    EXPECT_EQ(servers.primary().connections.accepted(), 1);
    EXPECT_EQ(servers.count_of("CLUSTER"), 0);
}

}  // namespace
}  // namespace valkeyxx::scenarios::found_cluster_test
