// Commands that take effect exactly once, though their replies are lost.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/fakes/fake_node.hpp"
#include "integration/fixtures/servers/proxied_cluster.hpp"
#include "integration/fixtures/servers/reply_losing_proxy.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "testing/system/network.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/print.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::exactly_once_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct exactly_once : proxied_node_test {
    exactly_once() { settings.repeat = repeat_policy::exactly_once; }
};

TEST_F(exactly_once, counter_counts_once_and_returns_the_first_reply) {
    reply_losing_proxy network{proxy.port(), settings};
    cluster client{settings};
    client.execute(set(key, "5"));
    EXPECT_EQ(client.execute(incr(key)), 6);
    for (std::int64_t expected = 7; expected < 12; ++expected) {
        network.lose_next_reply();
        EXPECT_EQ(client.execute(incr(key)), expected);
        EXPECT_EQ(held(), std::to_string(expected));
    }
    EXPECT_EQ(client.statistics().found_done, 5U);
}

TEST_F(exactly_once, command_counts_once_towards_the_limits) {
    settings.max_in_flight = 1;
    settings.when_full = full_policy::fail;
    cluster client{settings};
    EXPECT_EQ(client.execute(incr(key)), 1);
}

TEST_F(exactly_once, holds_for_asynchronous_clients) {
    async_cluster client{settings};
    for (std::int64_t expected = 1; expected < 6; ++expected) {
        proxy.cut_next_reply();
        EXPECT_EQ(client.execute(incr(key), asio::use_future).get(), expected);
    }
    EXPECT_EQ(held(), "5");
}

TEST_F(exactly_once, holds_for_a_single_command_of_another_client) {
    settings.repeat = repeat_policy::at_most_once;
    reply_losing_proxy network{proxy.port(), settings};
    cluster client{settings};
    network.lose_next_reply();
    EXPECT_EQ(client.execute(incr(key).exactly_once()), 1);
    network.lose_next_reply();
    const auto lost = client.try_execute(incr(key));
    ASSERT_FALSE(lost);
    EXPECT_TRUE(lost.error().may_have_run());
}

/// Commands with replies of every type. Before each, the key is deleted and filled by `before`.
struct sample {
    std::vector<std::string_view> before;
    std::vector<std::string_view> command;
};
const std::vector<sample> samples{
    {{"SET", "", "7"}, {"INCRBY", "", "3"}},
    {{"SET", "", "9223372036854775800"}, {"INCR", ""}},
    {{"SET", "", "-9223372036854775800"}, {"DECRBY", "", "8"}},
    {{"HSET", "", "f", "9007199254740993"}, {"hincrby", "", "f", "2"}},
    {{"SET", "", "10.5"}, {"INCRBYFLOAT", "", "0.1"}},
    {{"SET", "", "old"}, {"GETSET", "", "new"}},
    {{"SET", "", "old"}, {"SET", "", "new", "NX"}},
    {{"SET", "", "old"}, {"SET", "", "new", "XX"}},
    {{}, {"GETDEL", ""}},
    {{"RPUSH", "", "a", "b", "c"}, {"LPOP", "", "2"}},
    {{"RPUSH", "", "a", "b", "c"}, {"RPUSH", "", std::string_view{"\0\r\n\xff", 4}}},
    {{"RPUSH", "", "a", "b", "c"}, {"LMPOP", "1", "", "LEFT", "COUNT", "2"}},
    {{}, {"LMPOP", "1", "", "LEFT"}},
    {{"SADD", "", "a"}, {"SPOP", "", "3"}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZADD", "", "INCR", "0.1", "a"}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZINCRBY", "", "inf", "a"}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZADD", "", "XX", "INCR", "1", "none"}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZPOPMIN", "", "2"}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZPOPMAX", ""}},
    {{"ZADD", "", "1", "a", "2.5", "b"}, {"ZMPOP", "1", "", "MIN"}},
    {{}, {"XADD", "", "7-1", "f", "v"}},
    {{"SET", "", "text"}, {"INCR", ""}},
    {{"SET", "", "text"}, {"LPUSH", "", "x"}},
    {{"SET", "", "text"}, {"EXPIRE", "", "100", "NX"}},
};

TEST_F(exactly_once, repeated_command_returns_what_a_plain_one_would) {
    for (const int protocol : {2, 3}) {
        settings.protocol = protocol;
        settings.repeat = repeat_policy::at_most_once;
        cluster plain{settings};
        settings.repeat = repeat_policy::exactly_once;
        cluster client{settings};
        for (const sample& s : samples) {
            if (s.command.front().ends_with("MPOP") && !server_has("LMPOP and ZMPOP")) continue;
            if (s.command.front() == "EXPIRE" && !server_has("conditions of EXPIRE")) continue;
            const auto run = [&](cluster& by, std::vector<std::string_view> words) {
                for (auto& word : words) {
                    if (word.data() != nullptr && word.empty()) word = key;
                }
                return by.try_execute(raw(words));
            };
            const auto prepare = [&] {
                plain.execute(del(key));
                if (s.before.empty()) return;
                ASSERT_TRUE(run(plain, s.before));
            };
            prepare();
            const auto expected = run(plain, s.command);
            prepare();
            proxy.cut_next_reply();
            const auto found = run(client, s.command);
            const std::string what = std::string{s.command.front()} + " with RESP" + std::to_string(protocol);
            ASSERT_EQ(found.has_value(), expected.has_value()) << what;
            if (expected) {
                EXPECT_EQ(*found, *expected) << what << ": " << found->view() << " instead of " << expected->view();
            } else {
                EXPECT_EQ(found.error().text(), expected.error().text()) << what;
            }
        }
    }
}

TEST_F(exactly_once, pipeline_returns_the_replies_of_one_run) {
    cluster client{settings};
    for (int round = 0; round < 3; ++round) {
        client.execute(set(key, "5"));
        client.execute(set(elsewhere, "50"));
        pipeline batch;
        const auto before = batch.add(get(key));
        const auto count = batch.add(incr(key));
        const auto other = batch.add(incr(elsewhere));
        const auto wrong = batch.add(lpush(key, "x"));
        const auto after = batch.add(get(key));
        const auto other_after = batch.add(get(elsewhere));
        proxy.cut_next_reply();
        const auto done = client.execute(batch);
        EXPECT_EQ(done[before].value(), "5");
        EXPECT_EQ(done[count].value(), 6);
        EXPECT_EQ(done[after].value(), "6");
        EXPECT_EQ(done[other].value(), 51);
        EXPECT_EQ(done[other_after].value(), "51");
        ASSERT_FALSE(done[wrong]);
        EXPECT_EQ(done[wrong].error().server_code(), "WRONGTYPE") << done[wrong].error().message();
        EXPECT_EQ(done[wrong].error().command(), "LPUSH");
    }
}

TEST_F(exactly_once, commands_beside_one_that_cannot_join_them_are_repeated_as_well) {
    const std::string other = "{" + key + "}other";
    const auto run = [&](cluster& client, const command<std::int64_t>& counts) {
        client.execute(set(key, "5"));
        pipeline batch;
        const auto before = batch.add(get(key));
        const auto count = batch.add(counts);
        const auto after = batch.add(get(key));
        batch.add(set(other, "x"));
        proxy.cut_next_reply();
        const auto done = client.execute(batch);
        ASSERT_TRUE(done.ok()) << done.failure(*done.first_failed()).message();
        EXPECT_EQ(done[before].value(), "5");
        EXPECT_EQ(done[count].value(), 6);
        EXPECT_EQ(done[after].value(), "6");
    };
    const std::string text = "return redis.call('INCR', KEYS[1])";
    cluster client{settings};
    run(client, script{text}.call<std::int64_t>({key}));
    run(client, eval<std::int64_t>(text, {key}));
    run(client, incr(key).exactly_once("order-1", 1h));
    settings.repeat = repeat_policy::at_most_once;
    cluster plain{settings};
    run(plain, eval<std::int64_t>(text, {key}).exactly_once());
    run(plain, incr(key).exactly_once("order-2", 1h));
}

TEST_F(exactly_once, large_integers_are_exact) {
    SKIP_WITHOUT("exactly-once transactions");
    const std::string bits = "{" + key + "}bits";
    const std::string large = "9007199254740993";  // 2^53 + 1, which a double cannot hold
    const auto stored = raw<std::vector<std::int64_t>>("BITFIELD_RO", bits, "GET", "i64", "0");
    for (const int protocol : {2, 3}) {
        settings.protocol = protocol;
        cluster client{settings};
        client.execute(set(key, large));
        client.execute(raw("BITFIELD", bits, "SET", "i64", "0", large));
        const auto run = [&](auto together, std::int64_t expected) {
            const auto count = together.add(incr(key));
            const auto down = together.add(decrby(key, 2));
            const auto read = together.add(stored);
            const auto done = client.execute(together);
            EXPECT_EQ(done[count].value(), expected + 1);
            EXPECT_EQ(done[down].value(), expected - 1);
            EXPECT_EQ(done[read].value(), std::vector<std::int64_t>{9007199254740993});
        };
        run(pipeline{}, 9007199254740993);
        run(transaction{}, 9007199254740992);
        transaction counts;
        const auto count = counts.add(incrby(key, 10));
        EXPECT_EQ(client.execute(counts)[count].value(), 9007199254741001);
    }
}

TEST_F(exactly_once, transaction_runs_once) {
    SKIP_WITHOUT("exactly-once transactions");
    cluster client{settings};
    client.execute(set(key, "100"));
    transaction t;
    const auto hits = t.add(get(key));
    t.add(set(key, "0"));
    proxy.cut_next_reply();
    const auto done = client.execute(t);
    EXPECT_EQ(done[hits].value(), "100");
    EXPECT_EQ(held(), "0");
}

TEST_F(exactly_once, refused_transaction_says_that_it_has_not_run) {
    SKIP_WITHOUT("exactly-once transactions");
    cluster client{settings};
    client.execute(set(key, "1"));
    transaction t;
    t.add(get(key));
    t.add(set(key, "2"));
    t.add(incr(key));
    node.admin()({"CONFIG", "SET", "maxmemory", "1"});
    const auto refused = client.try_execute(t);
    node.admin()({"CONFIG", "SET", "maxmemory", "0"});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().server_code(), "OOM") << refused.error().message();
    EXPECT_EQ(refused.error().executed(), executed::no);
    EXPECT_EQ(held(), "1");
    EXPECT_TRUE(client.try_execute(t));
    EXPECT_EQ(held(), "3");
}

TEST_F(exactly_once, transaction_waits_if_a_moving_slot_would_cut_it_in_two) {
    SKIP_WITHOUT("exactly-once transactions");
    async_cluster client{settings};
    client.execute(set(key, "5"), asio::use_future).get();
    transaction t;
    const auto gone = t.add(del(key));
    const auto count = t.add(incr(key));
    static_cast<void>(client.execute(t, asio::use_future).get());  // from now on there is a record
    const std::uint16_t slot = key_slot(key);
    valkey_server& target = nodes().node(1);
    nodes().begin_migration(slot, target);
    const auto before = client.statistics().retries;
    auto result = client.execute(t, asio::use_future);
    poll_until("client to wait", [&] { return client.statistics().retries > before; });
    nodes().migrate_keys(slot, target);
    nodes().finish_migration(slot, target);
    const auto done = result.get();
    EXPECT_EQ(done[gone].value(), 1);
    EXPECT_EQ(done[count].value(), 1);
}

TEST_F(exactly_once, cleared_transaction_forgets_that_it_was_asked_for) {
    settings.repeat = repeat_policy::at_most_once;
    cluster client{settings};
    transaction t;
    t.add(incr(key).exactly_once());
    t.clear();
    t.add(eval<std::int64_t>("return 1", {key}));  // which could not have it
    const auto done = client.try_execute(t);
    EXPECT_TRUE(done) << done.error().message();
}

TEST_F(exactly_once, script_runs_once) {
    cluster client{settings};
    const std::string text =
        "redis.call('INCRBY', KEYS[1], ARGV[1]) return {KEYS[1], ARGV[2], redis.call('GET', KEYS[1])}";
    const script adds{text};
    using texts = std::vector<std::string>;
    for (int round = 1; round < 4; ++round) {
        proxy.cut_next_reply();
        const auto sum = std::to_string(10 * round - 5);
        EXPECT_EQ(client.execute(adds.call<texts>({key}, {"5", "x"})), (texts{key, "x", sum}));
        proxy.cut_next_reply();
        EXPECT_EQ(client.execute(eval<texts>(text, {key}, {"5", "x"})), (texts{key, "x", std::to_string(10 * round)}));
    }
    const script fails{"redis.call('INCR', KEYS[1]) return redis.call('LPUSH', KEYS[1], 'x')"};
    proxy.cut_next_reply();
    const auto failed = client.try_execute(fails.call({key}));
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error().server_code(), "WRONGTYPE") << failed.error().message();
    EXPECT_EQ(held(), "31");
}

TEST_F(exactly_once, pipeline_keeps_its_order_though_the_server_forgets_a_script) {
    cluster client{settings};
    cluster other{settings};
    const auto appends = [](const std::string& text, const std::string& where) {
        return eval<std::int64_t>("return redis.call('APPEND', KEYS[1], '" + text + "')", {where});
    };
    const auto run = [&](auto second) {
        pipeline batch;
        batch.add(appends("a", key));
        batch.add(std::move(second));
        const auto done = client.execute(batch);
        EXPECT_TRUE(done.ok());
    };
    const auto forget_first = [&] {
        node.admin()({"SCRIPT", "FLUSH"});
        other.execute(appends("b", elsewhere));
    };
    run(appends("b", key));
    forget_first();
    run(appends("b", key));
    EXPECT_EQ(held(), "abab");
    forget_first();
    proxy.cut_next_reply();
    run(appends("b", key));
    EXPECT_EQ(held(), "ababab");
    forget_first();
    run(set(key, "x").within(5s).repeatable());  // it has no record
    EXPECT_EQ(held(), "x");
}

TEST_F(exactly_once, reads_that_the_server_answers_from_its_record_are_not_sent_again) {
    // The server has run all calls of the script, but its replies are lost. Then it cannot repeat the first one.
    int calls = 0;
    fake_node replies_lost{[&calls](const fake_node::request& r) -> answer {
        if (!is_command(r, "EVAL") && !is_command(r, "EVALSHA")) return resp::bulk("sent without its call");
        if (++calls < 3) return answer::silence();
        if (calls == 3) return answer::close();
        if (calls == 4) return resp::error("TRYAGAIN Multiple keys request during rehashing of slot");
        // Each call has its own pause, so the repeat of the first one may come before the others or after them.
        if (std::ranges::contains(r, "INCR")) return resp::array({resp::integer(1), resp::array({resp::integer(7)})});
        if (std::ranges::contains(r, "{t}k")) return resp::array({resp::integer(1), resp::bulk("ran")});
        return resp::array({resp::integer(1), resp::array({resp::bulk("first"), resp::bulk("second")})});
    }};
    settings.seeds = {{"127.0.0.1", static_cast<std::uint16_t>(replies_lost.port())}};
    cluster client{settings};
    pipeline batch;
    const auto count = batch.add(incr("{t}n"));
    const auto script = batch.add(eval<std::string>("return redis.call('SET', KEYS[1], 'x')", {"{t}k"}));
    const auto one = batch.add(get("{t}a"));
    const auto other = batch.add(get("{t}b"));
    const auto done = client.execute(batch);
    EXPECT_EQ(done[count].value(), 7);
    EXPECT_EQ(done[script].value(), "ran");
    EXPECT_EQ(done[one].value(), "first");
    EXPECT_EQ(done[other].value(), "second");
    EXPECT_EQ(replies_lost.count("GET"), 0);
}

TEST_F(exactly_once, named_command_runs_once_for_all_clients) {
    cluster client{settings};
    cluster other{settings};
    client.execute(set(key, "10"));
    proxy.cut_next_reply();
    EXPECT_EQ(client.execute(decrby(key, 2).exactly_once("order-1", 1h)), 8);
    EXPECT_EQ(other.execute(decrby(key, 2).exactly_once("order-1", 1h)), 8);
    EXPECT_EQ(other.execute(decrby(key, 2).exactly_once("order-2", 1h)), 6);
    EXPECT_EQ(held(), "6");

    const auto done = other.execute(find_outcome<std::int64_t>("order-1", key));
    ASSERT_TRUE(done);
    EXPECT_EQ(done->reply, 8);
    EXPECT_FALSE(other.execute(find_outcome<std::int64_t>("order-3", key)));
}

TEST_F(exactly_once, command_with_an_empty_name_is_refused) {
    cluster client{settings};
    const auto refused = client.try_execute(incr(key).exactly_once("", 1h));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error(), errc::invalid_argument) << refused.error().message();
    EXPECT_EQ(refused.error().executed(), executed::no);
    EXPECT_EQ(held(), "");
}

TEST_F(exactly_once, name_lives_as_long_as_the_most_patient_caller_wants) {
    cluster client{settings};
    const auto left = [&](const std::string& name) {
        const std::string record = node.admin()({"KEYS", "valkeyxx:once:*:name:" + name});
        return std::chrono::milliseconds{std::stoll(node.admin()({"PTTL", record}))};
    };
    EXPECT_EQ(client.execute(incr(key).exactly_once("order-1", 24h)), 1);
    EXPECT_EQ(client.execute(incr(key).exactly_once("order-1", 1h)), 1);
    EXPECT_GT(left("order-1"), 23h);
    EXPECT_EQ(client.execute(incr(key).exactly_once("order-2", 1h)), 2);
    EXPECT_EQ(client.execute(incr(key).exactly_once("order-2", 24h)), 2);
    EXPECT_GT(left("order-2"), 23h);
    EXPECT_EQ(client.execute(incr(key).exactly_once("order-3", std::chrono::milliseconds::max())), 3);
    EXPECT_GT(left("order-3"), 24h * 365);
}

TEST_F(exactly_once, warns_if_the_server_may_forget_what_has_run) {
    struct listener final : observer {
        void happened(const client_event& what) override {
            if (what.name == "once_records_evictable") reason = what.why->text();
        }
        std::string reason;
    };
    const auto warning = [&] {
        const auto seen_by = std::make_shared<listener>();
        settings.watcher = seen_by;
        cluster client{settings};
        client.execute(incr(key));
        client.execute(get(key));  // its reply comes after that of INFO
        return seen_by->reason;
    };
    EXPECT_EQ(warning(), "");
    node.admin()({"CONFIG", "SET", "maxmemory", "1gb"});
    node.admin()({"CONFIG", "SET", "maxmemory-policy", "volatile-ttl"});
    EXPECT_NE(warning().find("volatile-ttl"), std::string::npos);
    node.admin()({"CONFIG", "SET", "maxmemory", "0"});
    node.admin()({"CONFIG", "SET", "maxmemory-policy", "noeviction"});
}

TEST_F(exactly_once, command_that_cannot_have_it_is_refused_before_it_is_sent) {
    cluster client{settings};
    const auto refused = [&](auto c, std::string_view reason) {
        const auto done = client.try_execute(std::move(c).exactly_once());
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error(), errc::invalid_argument) << done.error().message();
        EXPECT_EQ(done.error().executed(), executed::no);
        EXPECT_NE(done.error().text().find(reason), std::string::npos) << done.error().text();
    };
    refused(publish("channel", "x"), "it has no key");
    refused(blpop({key}, 1s), "scripts cannot run it");
    refused(fcall("f", {key}), "scripts cannot run it");
    EXPECT_EQ(client.execute(publish("channel", "x")), 0);  // for the client's own setting, at most once is enough
}

TEST_F(exactly_once, result_of_commands_that_never_started_outlives_the_client) {
    pipeline batch;
    const auto count = batch.add(incr(key));
    pipeline_result done;
    {
        cluster closed{settings};
        closed.close();
        closed.execute(batch, done);
        EXPECT_EQ(done[count].error(), errc::client_closed);
    }
    cluster client{settings};
    client.execute(batch, done);
    EXPECT_EQ(done[count].value(), 1);
}

TEST_F(exactly_once, threads_can_fail_to_start_commands_at_the_same_time) {
    settings.seeds = {{"127.0.0.1", next_port()}};  // where nobody listens
    settings.command_timeout = 20ms;
    async_cluster client{settings};
    std::vector<std::thread> threads;
    for (int i = 0; i < 4; ++i) {
        threads.emplace_back([&client, name = "{same slot}" + std::to_string(i)] {
            for (int n = 0; n < 20; ++n) {
                const auto failed = client.try_execute(incr(name), asio::use_future).get();
                EXPECT_EQ(failed.error().executed(), executed::no);
            }
        });
    }
    for (auto& t : threads) t.join();
}

TEST_F(exactly_once, named_command_is_refused_if_its_target_names_nodes) {
    cluster client{settings};
    pipeline reads;
    for (int i = 0; i < 100; ++i) {
        const std::string name = "{" + key + "}" + std::to_string(i);
        client.execute(set(name, std::to_string(i)));
        reads.add(get(name));
    }
    const auto named = incr(key).exactly_once("order-1", 1h);
    const endpoint address{"127.0.0.1", nodes().client_port(node)};
    for (const target& to : {on_slot(key_slot(key)), on(address), on_all_primaries(), on_default_node()}) {
        const auto refused = client.try_execute(named, to);
        ASSERT_FALSE(refused);
        EXPECT_EQ(refused.error(), errc::invalid_argument) << refused.error().message();
        EXPECT_EQ(refused.error().executed(), executed::no);
        EXPECT_EQ(thrown_by([&] { return client.execute_each(named, to); }), errc::invalid_argument);
        pipeline batch;
        const auto counted = batch.add(named, to);
        const auto done = client.execute(batch);
        ASSERT_FALSE(done[counted]);
        EXPECT_EQ(done[counted].error(), errc::invalid_argument);
    }
    EXPECT_EQ(held(), "");
    const auto found = client.execute(reads);  // each must get its own reply
    for (std::size_t i = 0; i < found.size(); ++i) EXPECT_EQ(found.reply(i).text(), std::to_string(i));
}

}  // namespace
}  // namespace valkeyxx::testing::exactly_once_test
