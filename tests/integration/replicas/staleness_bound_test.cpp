// at_most_stale() and config::max_staleness: a replica answers only while it is known to be within the bound.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "integration/fixtures/replicas/freshness_world.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"

namespace valkeyxx::testing::staleness_bound_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using clock = std::chrono::steady_clock;
using text = std::optional<std::string>;

struct staleness_bound : deployment_test {
    const std::chrono::milliseconds bound = stretched(300ms);
};
INSTANTIATE_TEST_SUITE_P(in, staleness_bound, deployment_test::all(), deployment_test::name);

// A key that counts up, and when the primary has acknowledged each value.
struct counter {
    explicit counter(const valkey_server& primary) : writer{primary.admin()} { step(); }

    void step() {
        writer({"INCR", key});
        acknowledged.push_back(clock::now());
    }
    std::size_t value_at(clock::time_point time) const {
        std::size_t value = acknowledged.size();
        while (value > 0 && acknowledged[value - 1] > time) --value;
        return value;
    }

    admin writer;
    std::string key = unused_key();
    std::vector<clock::time_point> acknowledged;
};

struct bounded_reader {
    std::string name;
    any_client client;
    std::function<text(const any_client&)> read;
    bool is_cached;  // such reads always go to the primary
};

// Each way to ask for the bound, with a client of its own.
std::vector<bounded_reader> readers_of(const replicated_pair& pair, const std::string& key,
                                       std::chrono::milliseconds bound) {
    config plain = pair.settings;
    plain.reads = read_from::primary;
    config bounded = pair.settings;
    bounded.max_staleness = bound;
    config loose = pair.settings;
    loose.max_staleness = 1h;
    config caching = pair.settings;
    caching.cache.enabled = true;
    config bounded_caching = bounded;
    bounded_caching.cache.enabled = true;

    const auto run = [](const command<text>& read) { return [read](const any_client& c) { return c.execute(read); }; };
    const auto in_pipeline = [](const command<text>& read) {
        return [read](const any_client& c) {
            pipeline batch;
            batch.add(read);
            const auto second = batch.add(read);
            return c.execute_all(batch)[second].value();
        };
    };
    const auto split = [read = across_slots(mget(unused_key(1), key)).at_most_stale(bound)](const any_client& c) {
        return c.execute(read).at(1);
    };

    std::vector<bounded_reader> all;
    for (const calls kind : {calls::waiting, calls::async}) {
        const auto add = [&](const std::string& name, const config& settings,
                             const std::function<text(const any_client&)>& read) {
            all.push_back({name_of(kind) + ", " + name, {pair.deployed, kind, settings}, read, settings.cache.enabled});
        };
        add("of the command", plain, run(get(key).at_most_stale(bound)));
        add("of the client", bounded, run(get(key)));
        add("of the command, not the client", loose, run(get(key).at_most_stale(bound)));
        add("of a command in a pipeline", plain, in_pipeline(get(key).at_most_stale(bound)));
        add("of the client in a pipeline", bounded, in_pipeline(get(key)));
        add("across slots", plain, split);
        add("of a cached command", caching, run(get(key).cached(1h).at_most_stale(bound)));
        add("of a command that is cached afterwards", caching, run(get(key).at_most_stale(bound).cached(1h)));
        add("of the client with a cached command", bounded_caching, run(get(key).cached(1h)));
    }
    return all;
}

TEST_P(staleness_bound, holds_while_replication_stalls_and_the_replica_answers_before_and_after) {
    counter count{*primary};
    wait_caught_up(*replica, *primary);
    const auto readers = readers_of(*this, count.key, bound);
    std::set<std::string> broken;
    const auto read = [&](const bounded_reader& by) {
        const auto least = count.value_at(clock::now() - bound);
        const auto found = std::stoul(by.read(by.client).value_or("0"));
        if (found < least && broken.insert(by.name).second) {
            ADD_FAILURE() << by.name << ": read " << found << ", at least " << least << " was due";
        }
    };
    const auto write_and_read = [&] {
        count.step();
        for (const auto& each : readers) read(each);
    };
    // One client at a time: a synchronous one learns nothing while the others are called, which may exceed the bound.
    const auto go_on_until_replica_answers = [&] {
        write_and_read();
        for (const auto& each : readers) {
            const auto before = each.client.about(replica->port()).reads;
            poll_until("the replica to answer: " + each.name, [&] {
                count.step();
                for (int i = 0; i < 3; ++i) read(each);
                return each.is_cached || each.client.about(replica->port()).reads > before;
            });
        }
    };

    go_on_until_replica_answers();
    stalled_replica stalled{*replica};
    for (const auto end = clock::now() + bound + 100ms; clock::now() < end;) write_and_read();
    const int answered = gets(*replica) + calls_of(*replica, "mget");
    for (int i = 0; i < 5; ++i) write_and_read();
    EXPECT_EQ(gets(*replica) + calls_of(*replica, "mget"), answered);
    for (const auto& each : readers) EXPECT_EQ(each.client.reads().staleness > 0, !each.is_cached) << each.name;
    stalled.resume();
    go_on_until_replica_answers();
}

TEST_P(staleness_bound, of_a_command_may_be_longer_than_that_of_the_client_or_zero) {
    settings.max_staleness = 1ms;
    for (const calls kind : {calls::waiting, calls::async}) {
        SCOPED_TRACE(name_of(kind));
        const auto key = old_key();
        const auto c = client_with(kind);
        c.read_until_replica_answers(get(key).at_most_stale(1min), "old");
        const int answered = gets(*replica);
        EXPECT_EQ(c.execute(get(key).at_most_stale(0ms)), "old");
        EXPECT_EQ(c.execute(get(key).at_most_stale(-1s)), "old");
        EXPECT_EQ(gets(*replica), answered);

        const stalled_replica stalled{*replica};
        EXPECT_TRUE(c.execute(set(key, "new").at_most_stale(1min)));
        EXPECT_EQ(c.execute(get(key).at_most_stale(0ms)), "new");
        EXPECT_EQ(c.execute(get(key).at_most_stale(1min).read(read_from::primary)), "new");
        poll_until("the replica to answer", [&] { return c.execute(get(key).at_most_stale(1min)) == "old"; });
    }
}

TEST_P(staleness_bound, limits_how_long_a_reply_is_cached) {
    SKIP_WITHOUT("client-side caching");
    const auto key = old_key();
    settings.cache.enabled = true;
    settings.cache.max_silence = 1h;
    for (const auto& read : {get(key).cached(1h).at_most_stale(50ms), get(key).at_most_stale(50ms).cached(1h),
                             get(key).cached(50ms).at_most_stale(1h)}) {
        const auto c = client_with(calls::async);
        const int before = gets(*primary);
        poll_until("the reply to be fetched again", [&] {
            EXPECT_EQ(c.execute(read), "old");
            EXPECT_EQ(c.execute(read), "old");
            return c.async->cache_statistics().hits > 0 && gets(*primary) > before + 1;
        });
    }
}

TEST_P(staleness_bound, holds_for_a_synchronous_client_that_has_paused) {
    const auto key = old_key();
    settings.max_staleness = bound;
    const auto c = client_with(calls::waiting);
    c.read_until_replica_answers(get(key), "old");
    stalled_replica stalled{*replica};
    primary->admin()({"SET", key, "new"});
    std::this_thread::sleep_for(bound + 1ms);  // the pause; replies to the client's last questions arrive meanwhile
    for (int i = 0; i < 20; ++i) EXPECT_EQ(c.execute(get(key)), "new");
    stalled.resume();
    c.read_until_replica_answers(get(key), "new");
}

TEST_P(staleness_bound, leads_reads_on_connections_of_their_own_to_the_primary) {
    const auto key = old_key();
    const auto stream = unused_key();
    for (const bool own_writes : {false, true}) {
        settings.read_own_writes = own_writes;
        settings.max_staleness = own_writes ? 0min : 1min;
        for (const calls kind : {calls::waiting, calls::async}) {
            SCOPED_TRACE(name_of(kind) + (own_writes ? ", own writes" : ", bound"));
            const auto c = client_with(kind);
            c.read_until_replica_answers(get(key), "old");
            const int answered = gets(*replica);
            const auto preferred = c.reads().preference;
            EXPECT_EQ(c.execute(get(key).apart()), "old");
            EXPECT_EQ(c.reads().preference, preferred + 1);
            EXPECT_EQ(c.in_session(get(key)), "old");
            pipeline batch;
            batch.apart();
            const auto read = batch.add(get(key));
            EXPECT_EQ(c.execute_all(batch)[read].value(), "old");
            c.execute(raw("XREAD", "BLOCK", "1", "STREAMS", stream, "0"));
            EXPECT_EQ(gets(*replica), answered);
            EXPECT_EQ(calls_of(*replica, "xread"), 0);
        }
    }
}

TEST_P(staleness_bound, leads_to_the_primary_if_the_user_may_not_ask_for_offsets) {
    const auto key = old_key();
    settings.username = "limited";
    settings.password = "secret";
    const int answered = gets(*replica);
    for (const bool role : {true, false}) {
        if (!role && deployed == deployment_kind::sentinel) continue;  // such a client needs ROLE to accept a primary
        for (const auto* server : servers) {
            server->admin()(
                {"ACL", "SETUSER", "limited", "on", ">secret", "~*", "&*", "+@all", "-info", role ? "+role" : "-role"});
        }
        for (const calls kind : {calls::waiting, calls::async}) {
            SCOPED_TRACE(name_of(kind) + (role ? ", with ROLE" : ", without ROLE"));
            settings.read_own_writes = kind == calls::async;
            settings.max_staleness = kind == calls::async ? 0min : 1min;
            const auto refusals = [&] {
                return count_of(*primary, "info").refused + count_of(*replica, "info").refused;
            };
            const int before = refusals();
            const auto c = client_with(kind);
            EXPECT_TRUE(c.execute(set(key, "old")));
            poll_until("INFO to be refused", [&] {
                EXPECT_EQ(c.execute(get(key)), "old");
                return refusals() > before && c.reads().unknown > 0;
            });
            const auto unknown = c.reads().unknown;
            for (int i = 0; i < 200; ++i) EXPECT_EQ(c.execute(get(key)), "old");
            EXPECT_GT(c.reads().unknown, unknown);
            EXPECT_EQ(c.reads().replica, 0U);
            EXPECT_LT(refusals() - before, 50) << "it asks again with each read";
        }
    }
    EXPECT_EQ(gets(*replica), answered);
}

TEST_P(staleness_bound, statistics_agree_with_the_servers) {
    const auto key = old_key();
    settings.max_staleness = 1min;
    for (const calls kind : {calls::waiting, calls::async}) {
        SCOPED_TRACE(name_of(kind));
        const int at_primary = gets(*primary);
        const int at_replica = gets(*replica);
        const auto c = client_with(kind);
        c.read_until_replica_answers(get(key), "old");
        for (int i = 0; i < 10; ++i) {
            c.execute(get(key));
            c.execute(get(key).at_most_stale(0ms));
        }
        const read_stats r = c.reads();
        EXPECT_EQ(r.replica, gets(*replica) - at_replica);
        EXPECT_EQ(r.preference + r.no_replica + r.staleness + r.own_write + r.unknown + r.retry,
                  gets(*primary) - at_primary);
        EXPECT_EQ(c.about(replica->port()).reads, r.replica);
        EXPECT_EQ(c.about(primary->port()).reads, gets(*primary) - at_primary);
        EXPECT_TRUE(c.about(replica->port()).lag);
        EXPECT_FALSE(c.about(primary->port()).lag);
    }
}

}  // namespace
}  // namespace valkeyxx::testing::staleness_bound_test
