// config::read_own_writes: a client does not read from a replica that lacks its write, also if that has failed.
#include "scenarios/support/scenario.hpp"

namespace valkeyxx::scenarios::own_writes_test {
namespace {

// Of the first shard.
const std::vector<std::string> keys = [] {
    std::vector<std::string> all{"b"};
    for (int i = 0; all.size() < 24; ++i) {
        if (key_slot(std::to_string(i)) < slot_count / 3) all.push_back(std::to_string(i));
    }
    return all;
}();
constexpr const char* untouched = "bar";

struct replicated {
    explicit replicated(const layout& kind) : servers{kind} {
        primary.run({"SET", untouched, "old"});
        if (kind.shards + kind.sentinels == 0) settings.replicas = {replica.address()};
    }

    void read_until_replica_answers(either_client& c, const std::string& key, const std::string& expected) {
        replica.forget_commands();
        pass_until("the replica to answer", [&] {
            EXPECT_EQ(call(c, get(key)).value(), expected);
            return replica.count_of("GET") != 0;
        });
    }
    /// A client that reads from the replica, which gets no writes from then on.
    either_client client_of_stalled_replica(client_kind kind) {
        replica.resume_replication();
        for (const auto& key : keys) primary.run({"SET", key, "old"});
        either_client c{kind, settings};
        for (const auto& key : keys) read_until_replica_answers(c, key, "old");
        read_until_replica_answers(c, untouched, "old");
        replica.stall_replication();
        return c;
    }

    deployment servers;
    server& primary = servers.primary();
    server& replica = servers.replica();
    config settings = servers.settings("read_from=prefer_replica&read_own_writes=yes");
};

struct own_writes {};

SCENARIO_FOR(own_writes, are_missed_without_the_option, const layout& servers, one_server_with_replica, three_shards,
             three_sentinels) {
    replicated shard{servers};
    shard.settings.read_own_writes = false;
    auto c = shard.client_of_stalled_replica(synchronous);
    call(c, set("b", "new")).value();
    EXPECT_EQ(call(c, get("b")).value(), "old");
}

SCENARIO_FOR(own_writes, include_those_that_have_no_reply_yet, const layout& servers, one_server_with_replica,
             three_shards, three_sentinels) {
    replicated shard{servers};
    auto c = shard.client_of_stalled_replica(asynchronous);
    std::vector<pending_text> reads;
    for (const auto& key : keys) {
        start(c, set(key, "new"));
        reads.push_back(start(c, get(key)));
    }
    for (const auto& each : reads) EXPECT_EQ(each.get().value(), "new");
    shard.read_until_replica_answers(c, untouched, "old");
}

SCENARIO_FOR(own_writes, include_one_that_is_not_confirmed, const layout& servers, one_server_with_replica,
             three_shards, three_sentinels) {
    replicated shard{servers};
    for (const client_kind kind : {synchronous, asynchronous}) {
        SCOPED_TRACE(kind);
        auto c = shard.client_of_stalled_replica(kind);
        const auto done = call(c, set("b", "new").confirmed_by(1).within(50ms));
        ASSERT_FALSE(done);
        EXPECT_EQ(done.error().executed(), executed::yes);
        EXPECT_EQ(call(c, get("b")).value(), "new");
        shard.read_until_replica_answers(c, untouched, "old");
        EXPECT_EQ(call(c, get("b")).value(), "new");
        EXPECT_EQ(call(c, get("b").at_most_stale(1h)).value(), "new");
        EXPECT_EQ(call(c, across_slots(mget(untouched, "b"))).value().at(1), "new");
        if (servers.shards == 0) {
            EXPECT_EQ(call(c, mget(untouched, "b")).value().at(1), "new");
        }
        EXPECT_GT(statistics_of(c).reads.own_write, 0U);
        shard.replica.resume_replication();
        shard.read_until_replica_answers(c, "b", "new");
    }
}

SCENARIO_FOR(own_writes, are_not_hidden_by_the_cache, const layout& servers, one_server_with_replica, three_shards,
             three_sentinels) {
    replicated shard{servers};
    shard.settings.cache.enabled = true;
    for (const client_kind kind : {synchronous, asynchronous}) {
        SCOPED_TRACE(kind);
        auto c = shard.client_of_stalled_replica(kind);
        EXPECT_EQ(call(c, get("b").cached(1h)).value(), "old");
        call(c, set("b", "new")).value();
        for (int i = 0; i < 3; ++i) EXPECT_EQ(call(c, get("b").cached(1h)).value(), "new");
    }
}

SCENARIO_FOR(own_writes, include_one_that_runs_after_it_has_timed_out, const layout& servers, one_server_with_replica,
             three_shards, three_sentinels) {
    replicated shard{servers};
    auto c = shard.client_of_stalled_replica(asynchronous);
    shard.primary.pause_writes(300ms);
    EXPECT_EQ(ending_of(call(c, set("b", "new").within(200ms))), "timed_out, may have run");
    pass_until("the write to run", [&] { return shard.primary.value_of("b") == "new"; });
    for (int i = 0; i < 300; ++i, pass(10ms)) ASSERT_EQ(call(c, get("b")).value(), "new");
}

}  // namespace
}  // namespace valkeyxx::scenarios::own_writes_test
