// What repeat_policy::exactly_once must leave as it is: safeguards, rights, limits, and what observers see. And the
// cases in which a record is missing or does not count.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/command_stream.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_unchanged_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

// Runs an action before the client repeats a command for the first time.
struct listener final : observer {
    bool wants_commands() const override { return true; }
    bool wants_starts() const override { return true; }
    void command_ended(const ended_command& what) override {
        ended.push_back(std::string{what.name} + (what.why != nullptr ? " failed" : ""));
    }
    void command_repeated(const repeated_command& /*what*/) override {
        if (repeats++ == 0 && before_repeat) before_repeat();
    }
    void happened(const client_event& what) override {
        if (what.name == "once_unsupported") unsupported.push_back(what.why->text());
    }

    std::function<void()> before_repeat;
    std::vector<std::string> ended;
    std::vector<std::string> unsupported;
    int repeats = 0;
};

struct once_unchanged : ::testing::Test {
    once_unchanged() {
        node.wait();
        settings.repeat = repeat_policy::exactly_once;
        settings.watcher = seen;
        settings.suspect_after = std::chrono::hours{1};  // a cut could hit the reply to a probe
    }

    // The client has asked all that it asks before its first write.
    client connected() {
        client made{settings};
        static_cast<void>(made.try_execute(incr("first")));
        static_cast<void>(made.try_execute(get("first")));
        seen->ended.clear();
        return made;
    }
    std::string ask(const admin::request& words) const { return node.admin()(words); }
    // A user with these rights, and with those that the manual names.
    void log_in_with(admin::request rights) {
        rights.insert(rights.begin(), {"ACL", "SETUSER", "app", "on", ">secret", '~' + settings.once_prefix + '*',
                                       "+evalsha", "+eval", "+time", "+exists", "+get", "+set", "+pexpire"});
        ask(rights);
        settings.username = "app";
        settings.password = "secret";
    }
    void add_replica(valkey_server& replica) const {
        replica.wait();
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(node.port())});
        poll_until("the replica", [&] { return info_of(replica, "master_link_status") == "up"; });
    }
    std::size_t bytes_in_records() const {
        return std::stoul(ask({"EVAL",
                               "local n = 0 for _, k in ipairs(redis.call('KEYS', 'valkeyxx:once:*')) do "
                               "n = n + redis.call('STRLEN', k) end return n",
                               "0"}));
    }

    valkey_server node;
    fault_proxy proxy{node.port()};
    std::shared_ptr<listener> seen = std::make_shared<listener>();
    config settings = with_usual_timers(config_to(proxy.port()));
};

TEST_F(once_unchanged, record_of_a_demoted_primary_does_not_count) {
    SKIP_WITHOUT("CLIENT CAPA redirect");
    valkey_server next;
    next.wait();
    settings.command_timeout = stretched(20s);
    client c = connected();
    seen->before_repeat = [&] { ask({"REPLICAOF", "127.0.0.1", std::to_string(next.port())}); };
    proxy.cut_next_reply();
    EXPECT_EQ(c.execute(incr("orders")), 1);
    EXPECT_EQ(next.admin()({"GET", "orders"}), "1");
}

TEST_F(once_unchanged, refusal_after_a_lost_reply_leaves_the_outcome_open) {
    log_in_with({"~*", "+incr"});
    client c = connected();
    seen->before_repeat = [&] { ask({"ACL", "SETUSER", "app", "-eval", "-evalsha"}); };
    proxy.cut_next_reply();
    const auto refused = c.try_execute(incr("orders"));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error(), errc::access_denied);
    EXPECT_TRUE(refused.error().may_have_run());
    EXPECT_EQ(ask({"GET", "orders"}), "1");
}

TEST_F(once_unchanged, question_to_the_replicas_does_not_run_a_flushed_command_again) {
    valkey_server replica;
    add_replica(replica);
    settings.min_replicas_acknowledging = 1;
    client c = connected();
    pipeline batch;
    const auto count = batch.add(incr("orders"));
    batch.add(raw("FLUSHDB"));
    const auto done = c.execute(batch);
    EXPECT_TRUE(done[count] || done[count].error().may_have_run());
    EXPECT_EQ(ask({"EXISTS", "orders"}), "0");
}

TEST_F(once_unchanged, command_with_keys_of_several_slots_is_confirmed_by_replicas) {
    valkey_server replica;
    add_replica(replica);
    settings.min_replicas_acknowledging = 1;
    client c = connected();
    ask({"RPUSH", "from", "a", "b"});
    const auto move = raw<std::string>("LMOVE", "from", "to", "LEFT", "RIGHT");
    EXPECT_EQ(c.execute(move), "a");
    replica.pause();
    EXPECT_FALSE(c.try_execute(move.within(200ms)));
}

TEST_F(once_unchanged, full_server_refuses_what_needs_memory_and_records_the_rest) {
    client c = connected();
    ask({"RPUSH", "jobs", "a", "b", "c"});
    ask({"CONFIG", "SET", "maxmemory", "1"});
    proxy.cut_next_reply();
    EXPECT_EQ(c.execute(lpop("jobs")), "a");
    pipeline batch;
    const auto taken = batch.add(lpop("jobs"));
    const auto added = batch.add(rpush("jobs", "d"));
    const auto left = batch.add(llen("jobs"));
    const auto done = c.execute(batch);
    EXPECT_EQ(done[taken].value(), "b");
    ASSERT_FALSE(done[added]);
    EXPECT_EQ(done[added].error().server_code(), "OOM");
    EXPECT_EQ(done[left].value(), 1);
}

// The two writes have one record, and the first one has run.
TEST_F(once_unchanged, full_server_runs_deletions_beside_sets_that_it_refuses) {
    client c = connected();
    ask({"MSET", "a", "1", "b", "1", "c", "1", "d", "1"});
    ask({"CONFIG", "SET", "maxmemory", "1"});
    EXPECT_EQ(c.try_execute(set("a", "2")).error().server_code(), "OOM");
    EXPECT_EQ(c.execute(del("a")), 1);
    EXPECT_EQ(c.execute(del("a")), 0);
    const auto [written, removed] = c.try_execute(set("b", "2"), del("b"));
    EXPECT_EQ(written.error().server_code(), "OOM");
    EXPECT_EQ(removed.value(), 1);
    EXPECT_TRUE(c.execute(expire("c", 1h)));
    EXPECT_EQ(c.execute(del("c", "d")), 2);
    EXPECT_TRUE(c.try_execute(raw("FLUSHDB")));
}

TEST_F(once_unchanged, write_behind_a_removal_in_its_pipeline_does_not_wait_for_memory) {
    settings.retries = retry_on::everything;
    client c = connected();
    ask({"RPUSH", "jobs", "a", "b"});
    ask({"CONFIG", "SET", "maxmemory", "1"});
    pipeline batch;
    const auto taken = batch.add(lpop("jobs"));
    const auto added = batch.add(rpush("jobs", "c"));
    const auto done = c.execute(batch);
    EXPECT_EQ(done[taken].value(), "a");
    ASSERT_FALSE(done[added]);
    EXPECT_EQ(done[added].error().server_code(), "OOM");
    EXPECT_EQ(c.statistics().retries, 0U);
    EXPECT_EQ(ask({"LLEN", "jobs"}), "1");
}

TEST_F(once_unchanged, named_script_that_a_full_server_has_refused_runs_later) {
    client c = connected();
    const auto count = eval<std::int64_t>("return redis.call('INCR', KEYS[1])", {"n"}).exactly_once("order-1", 1h);
    ask({"CONFIG", "SET", "maxmemory", "1"});
    const auto refused = c.try_execute(count);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().server_code(), "OOM");
    ask({"CONFIG", "SET", "maxmemory", "0"});
    EXPECT_EQ(c.execute(count), 1);
}

TEST_F(once_unchanged, record_is_replicated_though_the_script_has_stopped_replication) {
    valkey_server replica;
    add_replica(replica);
    client c = connected();
    const std::string text = "redis.call('INCR', KEYS[1]) redis.set_repl(redis.REPL_NONE) return 1";
    c.execute(eval(text, {"n"}).exactly_once("order-1", 1h));
    poll_until("the replica to have the effect", [&] { return replica.admin()({"GET", "n"}) == "1"; });
    EXPECT_NE(replica.admin()({"KEYS", "*:name:order-1"}), "");
}

// This script is no sample of the differential test, since Valkey 8.0.1 crashes if it runs without the setting.
TEST_F(once_unchanged, script_that_raises_a_table_without_a_text_fails_and_runs_once) {
    client db = connected();
    proxy.cut_next_reply();
    const auto done = db.try_execute(raw<value>("EVAL", "redis.call('INCR', KEYS[1]) error({code = 1})", "1", "n"));
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().text(), "ERR unknown error");
    EXPECT_EQ(ask({"GET", "n"}), "1");
}

TEST_F(once_unchanged, script_that_has_only_read_can_be_killed) {
    SKIP_WITHOUT("redis.acl_check_cmd in scripts");
    ask({"CONFIG", "SET", "lua-time-limit", "10"});
    client c = connected();
    auto killer = node.admin();
    auto looping = std::async(std::launch::async, [&] { return c.try_execute(eval("while true do end", {"k"})); });
    poll_until("the script to be killed", [&] { return killer({"SCRIPT", "KILL"}) == "OK"; });
    EXPECT_FALSE(looping.get());
}

TEST_F(once_unchanged, reads_succeed_beside_refused_writes) {
    SKIP_WITHOUT("NOREPLICAS in scripts");
    settings.max_retries = 0;
    client c = connected();
    ask({"SET", "k", "5"});
    ask({"CONFIG", "SET", "min-replicas-to-write", "1"});
    const auto [read, write] = c.try_execute(get("k"), incr("k"));
    EXPECT_EQ(read.value(), "5");
    ASSERT_FALSE(write);
    EXPECT_FALSE(write.error().may_have_run());
}

TEST_F(once_unchanged, limits_hold_for_each_reply_of_a_pipeline) {
    settings.max_reply_bytes = 100'000;
    client c = connected();
    ask({"MSET", "{k}fits", std::string(60'000, 'x'), "{k}large", std::string(200'000, 'x')});
    const auto [one, count, large, other] =
        c.try_execute(get("{k}fits"), incr("{k}n"), get("{k}large"), get("{k}fits"));
    EXPECT_TRUE(one && other);
    EXPECT_EQ(count.value(), 1);
    ASSERT_FALSE(large);
    EXPECT_EQ(large.error(), errc::protocol_error);
}

TEST_F(once_unchanged, observer_and_statistics_count_each_command_once) {
    client c = connected();
    const auto before = c.statistics().commands;
    c.execute(incr("k"));
    proxy.cut_next_reply();
    static_cast<void>(c.try_execute(get("k"), incr("k"), lpush("k", "x")));
    EXPECT_EQ(seen->ended, (std::vector<std::string>{"INCR", "GET", "INCR", "LPUSH failed"}));
    EXPECT_GE(seen->repeats, 3);
    EXPECT_EQ(c.statistics().commands - before, 4U);
}

TEST_F(once_unchanged, log_names_each_unsupported_command_once) {
    client c = connected();
    for (int i = 0; i < 3; ++i) {
        c.execute(publish("news", "x"));
        c.execute(raw("BITFIELD", "bits", "INCRBY", "u8", "0", "1"));
    }
    ASSERT_EQ(seen->unsupported.size(), 2U);
    EXPECT_EQ(seen->unsupported[0], "PUBLISH runs at most once, not exactly once: it has no key");
}

TEST_F(once_unchanged, pipelines_that_cannot_be_repeated_plainly_get_a_record) {
    client c = connected();
    ask({"SET", "k", "old"});
    proxy.cut_next_reply();
    const auto [old, stored] = c.try_execute(get("k"), set("k", "new"));
    EXPECT_EQ(old.value(), "old");
    EXPECT_TRUE(stored);
    proxy.cut_next_reply();
    const auto [count, read] = c.try_execute(incr("n"), get("n").within(stretched(4s)));
    EXPECT_EQ(count.value(), 1);
    EXPECT_EQ(read.value(), "1");
}

TEST_F(once_unchanged, stream_of_reads_writes_nothing) {
    ask({"CONFIG", "SET", "min-replicas-to-write", "1"});
    client c{settings};
    const std::vector reads(2'500, get("k"));
    std::size_t succeeded = 0;
    execute_stream(c, reads, [&](std::size_t, const auto& r) { succeeded += r ? 1U : 0U; });
    EXPECT_EQ(succeeded, reads.size());
    EXPECT_EQ(ask({"DBSIZE"}), "0");
}

TEST_F(once_unchanged, large_reply_leaves_its_record_unless_it_has_a_name) {
    client c = connected();
    const std::string large(100'000, 'x');
    ask({"RPUSH", "jobs", large, large});
    EXPECT_EQ(c.execute(lpop("jobs")), large);
    poll_until("the reply to be dropped", [&] { return bytes_in_records() < 1'000; });
    EXPECT_EQ(c.execute(lpop("jobs").exactly_once("job-2", 1h)), large);
    EXPECT_EQ(c.execute(lpop("jobs").exactly_once("job-2", 1h)), large);
}

TEST_F(once_unchanged, command_needs_only_its_own_rights_to_its_keys) {
    SKIP_WITHOUT("ACL selectors and key permissions");
    log_in_with({"%W~{u}log", "%R~{u}name", "+rpush"});
    ask({"SET", "{u}name", "Ada"});
    client c = connected();
    const auto [name, secret, size] = c.try_execute(get("{u}name"), get("{u}secret"), rpush("{u}log", "x"));
    EXPECT_EQ(name.value(), "Ada");
    ASSERT_FALSE(secret);
    EXPECT_EQ(secret.error(), errc::access_denied);
    EXPECT_EQ(size.value(), 1);
}

template <class T>
void expect_inexact(const result<T>& done) {
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().executed(), executed::yes);
    EXPECT_TRUE(done.error().text().contains("would round")) << done.error().text();
}

TEST_F(once_unchanged, integer_that_lua_would_round_is_an_error) {
    SKIP_WITHOUT("EXPIRETIME");
    ask({"SET", "{u}far", "x", "PXAT", "9007199254740993"});
    ask({"SET", "{u}near", "x", "PXAT", "9007199254740991"});
    ask({"XADD", "{u}log", "1-1", "f", "v"});
    ask({"XGROUP", "CREATE", "{u}log", "group", "$", "ENTRIESREAD", "1"});
    ask({"XSETID", "{u}log", "1-1", "ENTRIESADDED", "9007199254740995"});
    ask({"XGROUP", "SETID", "{u}log", "group", "$", "ENTRIESREAD", "9007199254740993"});
    client c = connected();
    transaction together;
    const auto distant = together.add(raw("PEXPIRETIME", "{u}far"));
    const auto exact = together.add(raw<std::int64_t>("PEXPIRETIME", "{u}near"));
    const auto nested = together.add(raw("XINFO", "GROUPS", "{u}log"));
    const auto count = together.add(incr("{u}count"));
    const auto done = c.execute(together);
    expect_inexact(done[distant]);
    expect_inexact(done[nested]);
    EXPECT_EQ(done[exact].value(), 9007199254740991);
    EXPECT_EQ(done[count].value(), 1);
}

TEST_F(once_unchanged, large_counter_that_the_user_may_not_get_counts_once_and_is_an_error) {
    SKIP_WITHOUT("ACL selectors and key permissions");
    log_in_with({"(~large +incr +evalsha +eval)"});
    ask({"SET", "large", "9007199254740992"});
    client c{settings};
    expect_inexact(c.try_execute(incr("large")));
    EXPECT_EQ(ask({"GET", "large"}), "9007199254740993");
}

TEST_F(once_unchanged, user_needs_rights_only_for_the_records_with_its_prefix) {
    settings.once_prefix = "app:once:";
    log_in_with({"~orders", "+incr", server_has("EVAL_RO") ? "+eval_ro" : "+eval"});
    client c = connected();
    EXPECT_EQ(c.execute(incr("orders")), 1);
    EXPECT_EQ(c.execute(incr("orders").exactly_once("order-1", 1h)), 2);
    EXPECT_EQ(c.execute(find_outcome<std::int64_t>("order-1", "orders")).value().reply, 2);
    EXPECT_EQ(ask({"KEYS", "valkeyxx:*"}), "");
    EXPECT_FALSE(parse_url("valkey://127.0.0.1:1?once_prefix="));
}

}  // namespace
}  // namespace valkeyxx::testing::once_unchanged_test
