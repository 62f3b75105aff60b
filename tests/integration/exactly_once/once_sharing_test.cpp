// Writes that start together share a script call and a record, and each keeps its own result. The calls of a
// test start before its event loop runs, so they start in one turn.
#include <gtest/gtest.h>

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/clients/client_world.hpp"
#include "integration/fixtures/replicas/replication_world.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::once_sharing_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using texts = std::vector<std::string>;

config as_store(config c) {
    c.repeat = repeat_policy::exactly_once;
    c.confirmed_by = 1;
    return c;
}

int script_calls(const valkey_server& node) {
    return calls_of(node, "eval") + calls_of(node, "evalsha");
}

// Starts calls, and collects their results in the order of their starts.
class caller {
  public:
    template <class Client>
    caller(std::in_place_type_t<Client> /*kind*/, const config& settings) : client_{Client{loop_, settings}} {}

    /// Returns what cancels the call.
    boost::asio::cancellation_signal& start(const command<value>& what) {
        std::optional<std::string>& into = results_.emplace_back();
        const auto note = [&into](const result<value>& r) { into = text_of(r); };
        client_.execute(what, boost::asio::bind_cancellation_slot(signals_.emplace_back().slot(), note));
        return signals_.back();
    }
    void run_until(const std::function<bool()>& holds) {
        const stopwatch time;
        while (!holds() && time.elapsed() < stretched(30s)) loop_.run_one_for(10ms);
    }
    texts finish() {
        texts all;
        for (const auto& each : results_) {
            run_until([&each] { return each.has_value(); });
            all.push_back(each.value_or("no result"));
        }
        results_.clear();
        return all;
    }
    texts run(const std::vector<command<value>>& all) {
        for (const auto& each : all) start(each);
        return finish();
    }
    [[nodiscard]] stats statistics() const { return client_.statistics(); }

  private:
    static std::string text_of(const result<value>& r) {
        if (r) return r->view().is_null() ? "null" : std::string{r->view().text()};
        const error& why = r.error();
        if (!why.server_code().empty()) return std::string{why.server_code()} + " for " + std::string{why.command()};
        return std::string{to_string(why.which())} + (why.may_have_run() ? ", may have run" : ", not run");
    }

    boost::asio::io_context loop_;
    std::deque<std::optional<std::string>> results_;
    std::deque<boost::asio::cancellation_signal> signals_;
    async_client client_;
};

struct once_sharing : ::testing::Test {
    once_sharing() {
        node.wait();
        replica.wait();
        replica.admin()({"REPLICAOF", "127.0.0.1", std::to_string(node.port())});
    }
    std::string ask(const admin::request& words) const { return node.admin()(words); }

    // It has its connections, and the replica confirms.
    std::unique_ptr<caller> connected() {
        EXPECT_TRUE(client{as_store(config_to(node.port()))}.try_execute(set("k:ready", "1").within(stretched(30s))));
        auto made = std::make_unique<caller>(std::in_place_type<async_client>, settings);
        EXPECT_EQ(made->run({raw("GET", "k:ready")}), texts{"1"});
        ask({"CONFIG", "RESETSTAT"});
        return made;
    }
    void restrict_user(const admin::request& rules) {
        admin::request words{"ACL", "SETUSER", "app", "on", ">secret", "+@all"};
        words.insert(words.end(), rules.begin(), rules.end());
        ask(words);
        settings.username = "app";
        settings.password = "secret";
    }

    valkey_server node;
    valkey_server replica;
    fault_proxy proxy{node.port()};
    config settings = as_store(config_to(proxy.port()));
};

TEST_F(once_sharing, each_call_gets_its_own_reply_or_error) {
    for (const int protocol : {2, 3}) {
        ask({"FLUSHALL"});
        settings.protocol = protocol;
        const auto c = connected();
        const auto before = c->statistics().commands;
        EXPECT_EQ(c->run({raw("INCR", "a"), raw("SET", "b", "x"), raw("INCR", "b"), raw("HSET", "c", "f", "v"),
                          raw("INCRBY", "a", "9007199254740994"), raw("GETDEL", "none"), raw("GETDEL", "b")}),
                  (texts{"1", "OK", "ERR for INCR", "1", "9007199254740995", "null", "x"}));
        EXPECT_EQ(script_calls(node), 1);
        EXPECT_EQ(c->statistics().commands - before, 7U);
        EXPECT_EQ(c->statistics().under_way, 0U);
        EXPECT_EQ(replica.admin()({"HGET", "c", "f"}), "v");
    }
}

TEST_F(once_sharing, writes_that_wait_for_no_replica_share_a_call_too) {
    settings.confirmed_by = 0;
    const auto c = connected();
    EXPECT_EQ(c->run({raw("INCR", "a"), raw("RPUSH", "b", "x"), raw("INCR", "b"), raw("SET", "a", "5"),
                      raw("INCR", "a"), raw("INCR", "c"), raw("GET", "a")}),
              (texts{"1", "1", "WRONGTYPE for INCR", "OK", "6", "1", "6"}));
    EXPECT_EQ(script_calls(node), 1);
    ask({"SCRIPT", "FLUSH"});
    EXPECT_EQ(c->run({raw("INCR", "a"), raw("INCR", "c"), raw("SET", "a", "0").repeatable(), raw("GET", "c")}),
              (texts{"NOSCRIPT for INCR", "2", "OK", "2"}));
}

TEST_F(once_sharing, other_options_names_and_large_commands_have_their_own_calls_in_order) {
    const auto c = connected();
    const std::string large(5000, 'x');
    EXPECT_EQ(c->run({raw("APPEND", "k", "a"), raw("APPEND", "k", "b"), raw("APPEND", "k", "c").within(1min),
                      raw("APPEND", "k", "d").exactly_once("order 1", 1h), raw("APPEND", "k", large),
                      raw("APPEND", "k", "e"), raw("APPEND", "k", "f")}),
              (texts{"1", "2", "3", "4", "5004", "5005", "5006"}));
    EXPECT_EQ(script_calls(node), 5);
}

TEST_F(once_sharing, reads_see_the_writes_before_them_and_no_later_one) {
    const auto c = connected();
    EXPECT_EQ(c->run({raw("INCR", "a"), raw("GET", "b"), raw("INCR", "b"), raw("GET", "a"), raw("INCR", "a"),
                      raw("INCR", "b"), raw("GET", "b")}),
              (texts{"1", "null", "1", "1", "2", "2", "2"}));
    EXPECT_EQ(script_calls(node), 2);
}

TEST_F(once_sharing, many_writes_are_divided_and_use_few_records) {
    constexpr int rounds = 20;
    constexpr int at_once = 1000;
    const auto c = connected();
    for (int round = 0; round < rounds; ++round) {
        for (int i = 0; i < at_once; ++i) c->start(raw("INCR", "k" + std::to_string(round * at_once + i)));
        ASSERT_EQ(c->finish(), texts(at_once, "1"));
        ASSERT_EQ(c->run({raw("INCR", "alone" + std::to_string(round))}), texts{"1"});
    }
    constexpr int groups = 8;
    EXPECT_EQ(script_calls(node), rounds * (groups + 1));
    const int others = rounds * (at_once + 1) + 2;  // with "k:ready", and the record of its client
    EXPECT_EQ(std::stoi(ask({"DBSIZE"})) - others, groups);
}

TEST_F(once_sharing, each_write_counts_once_if_the_reply_is_lost) {
    const auto c = connected();
    EXPECT_EQ(c->run({raw("INCR", "a")}), texts{"1"});  // It opens the connection for writes.
    proxy.cut_next_reply();
    EXPECT_EQ(c->run({raw("INCR", "a"), raw("INCR", "b"), raw("INCR", "a")}), (texts{"2", "1", "3"}));
    EXPECT_EQ(c->statistics().found_done, 3U);
    EXPECT_EQ(ask({"GET", "a"}), "3");
}

TEST_F(once_sharing, write_that_is_cancelled_before_or_between_attempts_does_not_run) {
    SKIP_WITHOUT("NOREPLICAS in scripts");
    settings.max_retries = 1000;
    const auto c = connected();
    ask({"CONFIG", "SET", "min-replicas-to-write", "5"});
    auto& first = c->start(raw("APPEND", "k", "a"));
    auto& unsent = c->start(raw("APPEND", "k", "b"));
    c->start(raw("APPEND", "k", "c"));
    auto& with_resp2 = c->start(raw("SPOP", "s"));
    c->start(raw("APPEND", "k", "e"));
    auto& last = c->start(raw("APPEND", "k", "f"));
    unsent.emit(boost::asio::cancellation_type::terminal);
    c->run_until([&] { return c->statistics().retries != 0; });
    for (auto* const each : {&with_resp2, &first, &last}) each->emit(boost::asio::cancellation_type::terminal);
    ask({"CONFIG", "SET", "min-replicas-to-write", "0"});
    const texts results = c->finish();
    for (const std::size_t cancelled : {0U, 1U, 3U, 5U}) EXPECT_TRUE(results[cancelled].starts_with("cancelled"));
    EXPECT_EQ(results[1], "cancelled, not run");
    EXPECT_EQ(results[4], "2");
    EXPECT_EQ(ask({"GET", "k"}), "ce");
}

TEST_F(once_sharing, key_without_permission_fails_only_its_own_call) {
    restrict_user({"~k*", "~valkeyxx:once:*"});
    EXPECT_EQ(connected()->run({raw("INCR", "k"), raw("INCR", "secret"), raw("INCR", "k")}),
              (texts{"1", "NOPERM for INCR", "2"}));
}

TEST_F(once_sharing, without_the_right_to_records_no_write_runs) {
    restrict_user({"~k*"});
    EXPECT_EQ(connected()->run({raw("SET", "k", "1"), raw("INCR", "k2"), raw("SET", "k", "2"), raw("EXISTS", "k")}),
              (texts{"NOPERM for SET", "NOPERM for INCR", "NOPERM for SET", "0"}));
}

TEST_F(once_sharing, full_server_refuses_only_the_writes_that_need_memory) {
    const auto c = connected();
    ask({"CONFIG", "SET", "maxmemory", "1"});
    EXPECT_EQ(c->run({raw("INCR", "a"), raw("DEL", "k:ready"), raw("INCR", "b")}),
              (texts{"OOM for INCR", "1", "OOM for INCR"}));
}

TEST_F(once_sharing, writes_that_wait_for_memory_do_not_hold_up_the_one_that_makes_room) {
    settings.retries = retry_on::everything;
    settings.max_retries = 1000;
    const auto c = connected();
    ask({"CONFIG", "SET", "maxmemory", "1"});
    c->start(raw("INCR", "a"));
    c->start(raw("INCR", "b"));
    c->run_until([&] { return c->statistics().retries != 0; });
    c->start(raw("DEL", "k:ready"));
    c->run_until([&] { return ask({"EXISTS", "k:ready"}) == "0"; });
    ask({"CONFIG", "SET", "maxmemory", "0"});
    EXPECT_EQ(c->finish(), (texts{"1", "1", "1"}));
}

TEST_F(once_sharing, write_that_fails_at_the_server_does_not_wait_for_replicas) {
    settings.confirmed_by = 2;
    settings.command_timeout = stretched(30s);
    const auto c = connected();
    ask({"SET", "text", "x"});
    c->start(raw("INCR", "text"));
    auto& unconfirmed = c->start(raw("INCR", "a"));
    c->start(raw("INCR", "text"));
    c->run_until([&] { return ask({"GET", "a"}) == "1" && c->statistics().under_way == 1; });
    unconfirmed.emit(boost::asio::cancellation_type::terminal);
    EXPECT_EQ(c->finish(), (texts{"ERR for INCR", "cancelled, may have run", "ERR for INCR"}));
    EXPECT_EQ(c->run({raw("INCR", "text"), raw("INCR", "text")}), texts(2, "ERR for INCR"));
}

TEST_F(once_sharing, write_whose_reply_would_be_rounded_waits_for_replicas) {
    settings.confirmed_by = 2;
    settings.command_timeout = stretched(500ms);
    const auto c = connected();
    const auto write = raw("BITFIELD", "bits", "INCRBY", "i64", "0", "9007199254740993");
    for (const std::size_t together : {1U, 2U}) {
        for (const std::string& ending : c->run(std::vector(together, write)))
            EXPECT_TRUE(ending.starts_with("timed_out")) << ending;
    }
}

TEST_F(once_sharing, request_that_is_larger_than_the_limit_runs_when_nothing_else_does) {
    settings.max_bytes_in_flight = 600;
    settings.when_full = full_policy::wait;
    const std::vector writes(12, raw("SADD", "k", "x"));
    EXPECT_EQ(connected()->run(writes).back(), "0");
}

TEST_F(once_sharing, threads_count_each_write_once) {
    connected();
    client c{settings};
    constexpr int each = 200;
    std::vector<std::thread> threads;
    threads.reserve(16);
    for (int t = 0; t < 16; ++t) {
        threads.emplace_back([&c, key = "k" + std::to_string(t)] {
            for (int i = 1; i <= each; ++i) ASSERT_EQ(c.try_execute(incr(key)).value_or(0), i);
        });
    }
    for (std::thread& t : threads) t.join();
    EXPECT_EQ(replica.admin()({"GET", "k15"}), std::to_string(each));
}

struct once_sharing_in_cluster : replication_test {
    std::vector<command<value>> writes() const {
        return {raw("INCR", first), raw("INCR", key), raw("INCR", first + "2"), raw("INCR", first), raw("GET", first)};
    }
    const std::string first = '{' + key_served_by(nodes(), home, "tag") + '}';
    const texts expected{"1", "1", "1", "2", "2"};
};

TEST_F(once_sharing_in_cluster, only_writes_for_one_slot_share_a_call) {
    caller c{std::in_place_type<async_cluster>, as_store(settings)};
    c.run({raw("GET", key)});
    forget_counts(nodes());
    EXPECT_EQ(c.run(writes()), expected);
    EXPECT_EQ(script_calls(home), 2);
}

// In RESP2, the client does not learn that the server has cluster mode.
TEST_F(once_sharing_in_cluster, node_that_is_used_as_a_single_server_gets_records_in_the_right_slots) {
    for (const int protocol : {2, 3}) {
        for (const bool begins_alone : {false, true}) {
            nodes().flush_all();
            config one = as_store(config_to(home.port()));
            one.protocol = protocol;
            caller c{std::in_place_type<async_client>, one};
            c.run({raw("GET", key)});
            if (begins_alone) {
                EXPECT_EQ(c.run({raw("INCR", first + "alone")}), texts{"1"});
            }
            EXPECT_EQ(c.run(writes()), expected) << protocol;
        }
    }
}

TEST_F(once_sharing_in_cluster, later_write_does_not_overtake_a_call_that_is_refused_for_its_slots) {
    config one = config_to(home.port());
    one.repeat = repeat_policy::exactly_once;
    one.protocol = 2;
    caller c{std::in_place_type<async_client>, one};
    c.run({raw("GET", key)});
    EXPECT_EQ(c.run({raw("INCR", first), raw("INCR", key), raw("SET", first, "5"), raw("GET", first)}),
              (texts{"1", "1", "OK", "5"}));
}

}  // namespace
}  // namespace valkeyxx::testing::once_sharing_test
