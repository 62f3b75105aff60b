// A pool of threads that share a synchronous client, while one of three shards is down.
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::dead_shard_test {
namespace {

constexpr auto timeout = 5s;

// "ok", or how the call has ended.
using way = std::function<std::string(client&, const std::string& key)>;
const std::map<std::string, way> ways{
    {"read", [](client& c, const std::string& key) { return ending_of(c.try_execute(get(key))); }},
    {"write", [](client& c, const std::string& key) { return ending_of(c.try_execute(incr(key))); }},
    {"apart", [](client& c, const std::string& key) { return ending_of(c.try_execute(incr(key).apart())); }},
    {"cached", [](client& c, const std::string& key) { return ending_of(c.try_execute(get(key).cached(1ms))); }},
    {"once", [](client& c, const std::string& key) { return ending_of(c.try_execute(incr(key).exactly_once())); }},
    {"confirmed",
     [](client& c, const std::string& key) { return ending_of(c.try_execute(incr(key).confirmed_by(1))); }},
    {"split", [](client& c, const std::string& key) { return ending_of(c.try_execute(raw("MGET", key, "b"))); }},
    {"transaction",
     [](client& c, const std::string& key) {
         transaction all;
         all.add(incr(key));
         return ending_of(c.try_execute(all));
     }},
    {"pipeline",
     [](client& c, const std::string& key) {
         pipeline all;
         all.add(get(key));
         const auto last = all.add(incr(key));
         return ending_of(c.execute(all)[last]);
     }},
};

struct dead_shard {
    // Each thread calls all shards in turn.
    void start_pool(client& c, const way& use, int threads = 8) {
        for (int i = 0; i < threads; ++i) {
            pool.push_back(in_thread([this, &c, use, i] {
                for (int n = i; !is_over; ++n, pass(20ms)) {
                    const bool is_for_victim = n % 3 == 0;
                    const std::string ending = use(c, is_for_victim ? "a" : n % 3 == 1 ? "b" : "c");
                    served += !is_for_victim && ending == "ok" ? 1 : 0;
                    endings.insert(ending);
                }
                return true;
            }));
        }
    }
    void end_pool() {
        is_over = true;
        pool.clear();
    }
    int served_in(virtual_time time) {
        served = 0;
        endings.clear();
        pass(time);
        return served;
    }
    void expect_one_waiting_thread(const char* name, const std::function<void()>& fault) {
        client c{servers.settings(std::string_view{name} == "cached" ? "cache=yes" : "")};
        start_pool(c, ways.at(name));
        pass(1s);
        const int usual = served_in(1s);
        fault();
        pass(timeout + 2s);
        for (int second = 0; second < 20; ++second) EXPECT_GE(served_in(1s), usual * 3 / 4) << second;
        end_pool();
    }

    deployment servers{{.shards = 3, .replicas = 1, .node_timeout = 60s}};
    server& victim = servers.primary(2);
    std::set<std::string> endings;
    int served = 0;  // by the other shards
    bool is_over = false;
    std::vector<pending<bool>> pool;
};

SCENARIO_FOR(dead_shard, that_has_crashed_keeps_one_thread, const char* name, "read", "write", "apart", "cached",
             "once", "confirmed", "split", "transaction", "pipeline") {
    expect_one_waiting_thread(name, [this] { victim.crash(); });
}

SCENARIO_FOR(dead_shard, that_hangs_keeps_one_thread, const char* name, "read", "write", "apart", "once", "confirmed",
             "split", "transaction", "pipeline") {
    expect_one_waiting_thread(name, [this] { victim.stop(); });
}

SCENARIO_FOR(dead_shard, that_is_cut_off_keeps_one_thread, const char* name, "read", "write", "apart", "confirmed") {
    expect_one_waiting_thread(name, [this] { victim.cut_off(); });
}

SCENARIO(dead_shard, fails_calls_that_have_not_run_and_serves_again_after_a_failover) {
    client c{servers.settings()};
    start_pool(c, ways.at("write"));
    pass(1s);
    victim.crash();
    pass(timeout + 1s);
    served_in(10s);
    EXPECT_EQ(endings, (std::set<std::string>{"ok", "cannot_connect, not run", "timed_out, not run"}));
    servers.replica(2).take_over();
    pass(1s);
    served_in(1s);
    EXPECT_EQ(endings, std::set<std::string>{"ok"});
    end_pool();
}

SCENARIO(dead_shard, is_invisible_in_outages_that_are_shorter_than_the_timeout) {
    client c{servers.settings()};
    start_pool(c, ways.at("read"));
    for (int i = 0; i < 6; ++i) {
        pass(2s);
        i % 2 == 0 ? victim.cut_off() : victim.stop();
        pass(3s);
        i % 2 == 0 ? victim.end_cut() : victim.resume();
    }
    end_pool();
    EXPECT_EQ(endings, std::set<std::string>{"ok"});
}

SCENARIO(dead_shard, is_awaited_by_each_call_of_a_single_thread) {
    client c{servers.settings()};
    c.connect();
    victim.crash();
    pass(10ms);
    start_pool(c, ways.at("pipeline"), 1);
    served_in(30s);
    end_pool();
    EXPECT_EQ(endings, (std::set<std::string>{"ok", "timed_out, not run"}));
}

SCENARIO(dead_shard, is_awaited_by_calls_with_more_time) {
    client c{servers.settings()};
    start_pool(c, ways.at("read"));
    pass(1s);
    victim.cut_off();
    pass(2 * timeout);
    const auto first = start(c, incr("a").within(30s));
    const auto second = start(c, incr("a").within(30s));
    pass(10s);
    victim.end_cut();
    EXPECT_EQ(ending_of(first.get()), "ok");
    EXPECT_EQ(ending_of(second.get()), "ok");
    end_pool();
}

SCENARIO(dead_shard, is_awaited_by_commands_that_block_for_longer) {
    client c{servers.settings()};
    c.connect();
    victim.crash();
    pass(10ms);
    const auto first = start(c, raw("BLPOP", "a", 30));
    const auto second = start(c, raw("BLPOP", "a", 30));
    EXPECT_GE(first.took(), 30s);
    EXPECT_GE(second.took(), 30s);
}

SCENARIO(dead_shard, is_awaited_by_all_threads_if_no_other_shard_serves) {
    client c{servers.settings()};
    start_pool(c, ways.at("read"));
    pass(1s);
    for (server& each : servers.all()) each.crash();
    pass(1s);
    served_in(20s);
    EXPECT_EQ(endings, std::set<std::string>{"timed_out, not run"});
    end_pool();
}

SCENARIO(dead_shard, fails_no_call_if_it_has_returned_while_the_client_was_not_used) {
    client c{servers.settings()};
    start_pool(c, ways.at("read"));
    pass(1s);
    victim.crash();
    pass(2 * timeout);
    end_pool();
    victim.restart();
    pass(10s);
    is_over = false;
    start_pool(c, ways.at("read"));
    served_in(3s);
    EXPECT_EQ(endings, std::set<std::string>{"ok"});
    end_pool();
}

SCENARIO(dead_shard, is_awaited_by_all_calls_of_an_asynchronous_client) {
    async_client c{servers.settings()};
    call(c, get("a")).value();
    victim.crash();
    pass(10ms);
    std::vector<pending_number> writes;
    for (int i = 0; i < 20; ++i, pass(1s)) writes.push_back(start(c, incr("a")));
    for (const auto& each : writes) EXPECT_EQ(each.took(), timeout);
}

}  // namespace
}  // namespace valkeyxx::scenarios::dead_shard_test
