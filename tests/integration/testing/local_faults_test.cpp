// Faults of connections, memory and slots, and what reset() undoes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <stdexcept>
#include <string>

#include "deployments.hpp"
#include "testing/servers/admin.hpp"

namespace valkeyxx::testing::local_faults_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using ::testing::HasSubstr;
using ::testing::StartsWith;

struct local_faults : ::testing::Test {
    local_cluster& servers = fresh<local_cluster>();
    cluster c{servers.url(patient)};
};

TEST_F(local_faults, only_the_reply_that_matches_is_lost_and_its_command_has_run) {
    servers.lose_next_reply("INCR {k}b");
    pipeline both;
    const auto a = both.add(incr("{k}a"));
    const auto b = both.add(incr("{k}b"));
    const auto results = c.execute(both);
    EXPECT_EQ(results[a].value(), 1);
    EXPECT_EQ(results[b].error(), errc::connection_lost);
    EXPECT_EQ(c.execute(incr("{k}b")), 2);
    EXPECT_EQ(servers.lost_replies(), 1);
}

TEST_F(local_faults, a_redirect_does_not_use_up_a_lost_reply) {
    c.execute(get("k"));
    servers.move_slot("k");
    servers.lose_next_reply(incr("k"));
    EXPECT_EQ(c.try_execute(incr("k")).error(), errc::connection_lost);
    EXPECT_EQ(c.execute(get("k")), "1");
}

TEST_F(local_faults, replies_are_lost_for_transactions_and_scripts) {
    transaction t;
    t.add(incr("k"));
    servers.lose_next_reply(incr("k"));
    EXPECT_EQ(c.try_execute(t).error(), errc::connection_lost);

    const script count{"return redis.call('INCR', KEYS[1])"};
    EXPECT_EQ(c.execute(count.call<int>({"k"})), 2);
    servers.lose_next_reply(count.call({"k"}));  // it is sent by its digest now
    EXPECT_EQ(c.try_execute(count.call({"k"})).error(), errc::connection_lost);
    for (const int wanted : {4, 5}) {
        servers.lose_next_reply(count.call({"k"}));
        EXPECT_EQ(c.execute(count.call<int>({"k"}).exactly_once()), wanted);
    }
    EXPECT_EQ(servers.lost_replies(), 4);
}

TEST_F(local_faults, a_slot_moves_in_two_steps) {
    c.execute(mset({{"{k}a", "1"}, {"{k}b", "2"}}));
    const endpoint source = servers.primary_of("k");
    servers.half_move_slot("{k}a");
    EXPECT_THAT(admin{source.port}.call({"GET", "{k}a"}).text, StartsWith("ASK "));
    EXPECT_EQ(admin{source.port}({"GET", "{k}b"}), "2");
    const endpoint target = servers.move_slot("k");
    EXPECT_THAT(admin{source.port}.call({"GET", "{k}b"}).text, HasSubstr(target.text()));
    EXPECT_EQ(admin{target.port}({"MGET", "{k}a", "{k}b"}), "1 2");
}

TEST_F(local_faults, healing_completes_a_move_after_a_failover) {
    c.execute(mset({{"{k}a", "1"}, {"{k}b", "2"}}));
    servers.half_move_slot("{k}a");
    servers.kill_primary("k");
    servers.heal();
    EXPECT_EQ(admin{servers.primary_of("k").port}({"MGET", "{k}a", "{k}b"}), "1 2");
}

TEST_F(local_faults, a_delay_and_a_cut_only_hit_the_clients_of_one_node) {
    const endpoint node = servers.primary_of("a");
    admin hit{node.port};
    admin other{servers.primary_of("b").port};
    c.execute(set("a", "1"));
    servers.delay(node, 1h);
    hit.send({"GET", "a"});
    EXPECT_EQ(c.try_execute(get("a").within(100ms)).error(), errc::timed_out);
    EXPECT_EQ(other({"GET", "b"}), "");
    servers.delay(node, 0ms);
    EXPECT_EQ(hit.read().text, "1");

    const auto replica_link = [&] { return admin{node.port}({"CLIENT", "LIST", "TYPE", "replica"}).substr(0, 30); };
    const std::string before = replica_link();
    servers.cut_connections(node);
    EXPECT_TRUE(hit.is_closed_by_server());
    EXPECT_EQ(other({"PING"}), "PONG");
    EXPECT_EQ(replica_link(), before);
    servers.cut_connections();
    EXPECT_TRUE(other.is_closed_by_server());
}

TEST_F(local_faults, reset_undoes_them_all_at_once) {
    const endpoint first = servers.primary_of("a");
    const script cached{"return 1"};
    c.execute(cached.call({"a"}));
    for (const char* key : {"a", "b", "c"}) c.execute(set(key, "41"));
    EXPECT_EQ(servers.keys(), (command_words{"a", "b", "c"}));
    servers.move_slot("a");
    servers.half_move_slot("a");
    servers.fill_memory("b");
    servers.stall_replication("b");
    servers.hang_primary("b");
    servers.kill_primary("c");
    servers.delay(first, 1h);
    servers.lose_next_reply("*");
    servers.kill_before_reply("*");

    servers.reset();
    EXPECT_EQ(admin{first.port}({"SCRIPT", "EXISTS", cached.digest()}), "0");
    EXPECT_EQ(admin{first.port}({"GET", "a"}), "");
    cluster next{servers.url(patient)};
    for (const char* key : {"a", "b", "c"}) EXPECT_EQ(next.execute(incr(key).confirmed_by(1)), 1);
}

TEST_F(local_faults, what_cannot_be_done_is_refused_with_the_reason) {
    const auto refusal = what_is_thrown<std::logic_error>;
    servers.stall_replication("k");
    EXPECT_THAT(refusal([&] { servers.move_slot("k"); }), HasSubstr("resume_replication()"));
    EXPECT_THAT(refusal([&] { servers.kill({"127.0.0.1", 1}); }), HasSubstr("there is no node 127.0.0.1:1"));
    EXPECT_THAT(refusal([&] { servers.delay(servers.primary_of("k"), -1ms); }), HasSubstr("must be from 0"));
    EXPECT_THAT(refusal([] { const local_cluster none{{.shards = 0}}; }), HasSubstr("shards is 0"));
    local_server one;
    EXPECT_THAT(refusal([&] { one.fail_over("k"); }), HasSubstr("has no replica"));
    EXPECT_THAT(refusal([&] { one.stall_replication("k"); }), HasSubstr("has no replica"));
    EXPECT_THAT(refusal([&] { one.move_slot("k"); }), HasSubstr("takes a cluster"));
    one.kill_primary("k");
    EXPECT_THAT(refusal([&] { one.fill_memory("k"); }), HasSubstr("is down"));
}

TEST(local_cluster, restarts_a_primary_that_has_missed_two_failovers) {
    local_cluster own{{.shards = 1, .replicas = 2}};
    const int before = own.nodes().front().process_id;
    own.hang_primary("k");
    own.fail_over("k");
    const endpoint last = own.fail_over("k");
    own.heal();
    EXPECT_NE(own.nodes().front().process_id, before);
    EXPECT_EQ(own.primary_of("k"), last);
}

TEST(local_server, with_full_memory_evicts_nothing_and_gets_its_settings_back) {
    local_server one{{.arguments = {"--maxmemory", "100000000", "--maxmemory-policy", "allkeys-lru"}}};
    client c{one.url(patient)};
    c.execute(set("k", "v"));
    one.fill_memory("k");
    one.fill_memory("k");
    EXPECT_EQ(c.try_execute(set("k", "w")).error().server_code(), "OOM");
    EXPECT_EQ(c.execute(get("k")), "v");
    one.free_memory("k");
    admin settings{one.primary_of("k").port};
    EXPECT_EQ(settings({"CONFIG", "GET", "maxmemory"}), "maxmemory 100000000");
    EXPECT_EQ(settings({"CONFIG", "GET", "maxmemory-policy"}), "maxmemory-policy allkeys-lru");
}

TEST(local_server, keeps_its_data_when_it_hangs_and_loses_it_when_killed) {
    local_server one;
    client c{one.url(patient)};
    c.execute(set("k", "v"));
    one.revive(one.hang_primary("k"));
    EXPECT_EQ(c.execute(get("k")), "v");
    one.revive(one.kill_primary("k"));
    EXPECT_EQ(c.execute(get("k")), std::nullopt);
}

TEST(local_server, runs_no_request_of_the_last_test_after_reset) {
    local_server one;
    const endpoint node = one.primary_of("k");
    for (const bool hangs : {false, true}) {
        admin late{node.port};
        late({"GET", "k"});
        if (hangs) one.hang(node);
        if (!hangs) one.delay(node, 1h);
        late.send({"SET", "k", std::string(1'000'000, 'x')});
        one.reset();
        EXPECT_TRUE(late.is_closed_by_server());
        EXPECT_EQ(one.keys(), command_words{});
    }
}

TEST(local_server, is_freed_from_an_endless_script_by_reset) {
    local_server one{{.arguments = {"--lua-time-limit", "10"}}};
    const endpoint node = one.primary_of("k");
    admin caller{node.port};
    caller.send({"EVAL", "redis.call('SET', KEYS[1], 41) while true do end", "1", "k"});
    poll_until("the script to run", [&] { return admin{node.port}.call({"PING"}).is_error(); });
    one.reset();
    EXPECT_EQ(client{one.url(patient)}.execute(incr("k")), 1);
    EXPECT_EQ(one.executed_commands(), 1U);
}

TEST(local_server, demands_tls_and_its_password_and_still_loses_replies) {
    local_server one{{.tls = true, .password = "secret"}};
    client c{one.url(patient)};
    const std::string large(3'000'000, 'x');
    c.execute(set("large", large));
    EXPECT_TRUE(c.execute(get("large")) == large);
    one.lose_next_reply(incr("k"));
    EXPECT_EQ(c.try_execute(incr("k")).error(), errc::connection_lost);
    EXPECT_EQ(c.execute(get("k")), "1");

    const endpoint node = one.primary_of("k");
    EXPECT_THROW(admin(node.port, {.password = "secret"})({"GET", "k"}), std::system_error);
    client stranger{"valkeys://" + node.text() + "?tls_ca=" + one.ca_file() + '&' + patient};
    EXPECT_EQ(stranger.try_execute(get("k")).error(), errc::authentication_failed);
}

}  // namespace
}  // namespace valkeyxx::testing::local_faults_test
