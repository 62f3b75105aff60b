// config::read_own_writes: however a client has written, it does not read from a replica that lacks the write.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/replicas/freshness_world.hpp"
#include "support/features.hpp"
#include "support/stalled_replica.hpp"

namespace valkeyxx::testing::own_writes_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;
using text = std::optional<std::string>;

// Each changes the key from "old" to "new". `other` is a key of the same primary in another slot.
struct way_to_write {
    std::string name;
    std::function<void(const any_client&, const std::string& key, const std::string& other)> write;
    bool names_its_keys = true;  // so that the client can tell which slots it leaves alone
};

std::vector<way_to_write> ways_to_write(deployment_kind deployed) {
    using key_name = const std::string&;
    std::vector<way_to_write> all{
        {"SET", [](const any_client& c, key_name key, key_name) { c.execute(set(key, "new")); }},
        {"raw", [](const any_client& c, key_name key, key_name) { c.execute(raw("SETRANGE", key, "0", "new")); }},
        {"apart", [](const any_client& c, key_name key, key_name) { c.execute(set(key, "new").apart()); }},
        {"pipeline",
         [](const any_client& c, key_name key, key_name) {
             pipeline batch;
             batch.add(set(key, "new"));
             const auto read = batch.add(get(key));
             EXPECT_EQ(c.execute_all(batch)[read].value(), "new");
         }},
        {"transaction",
         [](const any_client& c, key_name key, key_name) {
             transaction t;
             t.add(set(key, "new"));
             static_cast<void>(c.execute_all(t));
         },
         false},
        {"across slots",
         [](const any_client& c, key_name key, key_name other) {
             c.execute(across_slots(mset({{other, "new"}, {key, "new"}})));
         },
         false},
        {"across slots in a pipeline",
         [](const any_client& c, key_name key, key_name other) {
             pipeline batch;
             batch.add(across_slots(mset({{other, "new"}, {key, "new"}})));
             const auto read = batch.add(get(key));
             EXPECT_EQ(c.execute_all(batch)[read].value(), "new");
         },
         false},
        {"with a target",
         [](const any_client& c, key_name key, key_name) {
             pipeline batch;
             batch.add(set(key, "new"), on_slot(key_slot(key)));
             c.execute_all(batch).throw_first_error();
         },
         false},
        {"transaction in a session",
         [](const any_client& c, key_name key, key_name) {
             transaction t;
             t.add(set(key, "new"));
             if (c.waiting) {
                 session own = c.waiting->new_session();
                 own.execute(raw("WATCH", key));
                 static_cast<void>(own.execute(t));
             } else {
                 async_session own = c.async->new_session();
                 own.execute(raw("WATCH", key), asio::use_future).get();
                 static_cast<void>(own.execute(t, asio::use_future).get());
             }
         },
         false},
        {"exactly once in a pipeline",
         [](const any_client& c, key_name key, key_name) {
             pipeline batch;
             batch.add(raw("SETRANGE", key, "0", "new").exactly_once());
             const auto read = batch.add(get(key));
             EXPECT_EQ(c.execute_all(batch)[read].value(), "new");
         },
         false},
        {"session", [](const any_client& c, key_name key, key_name) { c.in_session(set(key, "new")); }, false},
        {"exactly once",
         [](const any_client& c, key_name key, key_name) {
             c.execute(raw("SETRANGE", key, "0", "new").exactly_once());
         },
         false},
        {"script",
         [](const any_client& c, key_name key, key_name) {
             c.execute(script{"redis.call('SET', KEYS[1], 'new')"}.call({key}));
         },
         false},
        {"script that fails after its write",
         [](const any_client& c, key_name key, key_name) {
             EXPECT_FALSE(c.try_execute(script{"redis.call('SET', KEYS[1], 'new') error('late')"}.call({key})));
         },
         false},
        {"script with an undeclared key",
         [](const any_client& c, key_name key, key_name other) {
             c.execute(script{"redis.call('SET', ARGV[1], 'new')"}.call({other}, {key}));
         },
         false},
    };
    if (deployed == deployment_kind::cluster) return all;
    all.insert(all.end(), {{"MSET",
                            [](const any_client& c, key_name key, key_name other) {
                                c.execute(mset({{other, "new"}, {key, "new"}}));
                            },
                            false},
                           {"RENAME",
                            [](const any_client& c, key_name key, key_name other) {
                                c.execute(set(other, "new"));
                                c.execute(raw("RENAME", other, key));
                            },
                            false},
                           {"COPY",
                            [](const any_client& c, key_name key, key_name other) {
                                c.execute(set(other, "new"));
                                c.execute(raw("COPY", other, key, "REPLACE"));
                            },
                            false},
                           {"transaction with two slots",
                            [](const any_client& c, key_name key, key_name other) {
                                transaction t;
                                t.add(set(other, "new"));
                                t.add(set(key, "new"));
                                static_cast<void>(c.execute_all(t));
                            },
                            false},
                           {"script without keys",
                            [](const any_client& c, key_name key, key_name) {
                                c.execute(script{"redis.call('SET', ARGV[1], 'new')"}.call({}, {key}));
                            },
                            false}});
    return all;
}

struct own_writes : deployment_test {
    own_writes() { settings.read_own_writes = true; }

    const std::string untouched = old_key();
};
INSTANTIATE_TEST_SUITE_P(in, own_writes, deployment_test::all(), deployment_test::name);

// A client for each way, so that none depends on what another one has written.
TEST_P(own_writes, are_read_from_the_primary_until_the_replica_has_them) {
    struct writer {
        way_to_write way;
        any_client client;
        std::string key;
    };
    std::vector<writer> writers;
    for (const calls kind : {calls::waiting, calls::async}) {
        for (auto way : ways_to_write(deployed)) {
            way.name += ", " + name_of(kind);
            writers.push_back({way, client_with(kind), old_key()});
        }
    }
    for (const auto& each : writers) each.client.execute(get(each.key));
    for (const auto& each : writers) each.client.read_until_replica_answers(get(each.key), "old");

    stalled_replica stalled{*replica};
    for (const auto& [way, c, key] : writers) {
        SCOPED_TRACE(way.name);
        way.write(c, key, unused_key());
        EXPECT_EQ(c.execute(get(key)), "new");
    }
    for (const auto& [way, c, key] : writers) {
        SCOPED_TRACE(way.name);
        if (way.names_its_keys) c.read_until_replica_answers(get(untouched), "old");
        EXPECT_EQ(c.execute(get(key)), "new");
        EXPECT_EQ(c.execute(get(key).at_most_stale(1h)), "new");
        EXPECT_EQ(c.execute(across_slots(mget(untouched, key))).at(1), "new");
        if (deployed != deployment_kind::cluster) EXPECT_EQ(c.execute(mget(untouched, key)).at(1), "new");
        if (server_has("EVAL_RO")) {
            EXPECT_EQ(c.execute(script{"return redis.call('GET', KEYS[1])"}.call_ro<text>({key})), "new");
        }
        EXPECT_GT(c.reads().own_write, 0U);
    }

    stalled.resume();
    for (const auto& each : writers) each.client.execute(get(each.key));
    for (const auto& [way, c, key] : writers) {
        SCOPED_TRACE(way.name);
        c.read_until_replica_answers(get(key), "new");
    }
}

TEST_P(own_writes, include_undeclared_keys_of_scripts_and_writes_of_sessions) {
    std::vector<std::string> keys(12);
    for (auto& key : keys) key = old_key();
    const auto by_script = client_with(calls::async);
    const auto by_session = client_with(calls::async);
    for (const auto* c : {&by_script, &by_session}) {
        for (const auto& key : keys) c->execute(get(key));
        for (const auto& key : keys) c->read_until_replica_answers(get(key), "old");
    }
    const stalled_replica stalled{*replica};
    by_script.execute(
        script{"for _, key in ipairs(ARGV) do redis.call('SET', key, 'new') end"}.call({untouched}, keys));
    for (const auto& key : keys) EXPECT_EQ(by_script.execute(get(key)), "new");
    for (const auto& key : keys) {
        by_session.in_session(set(key, "newer"));
        EXPECT_EQ(by_session.execute(get(key)), "newer");
    }
}

TEST_P(own_writes, include_those_of_commands_that_block) {
    for (const calls kind : {calls::waiting, calls::async}) {
        SCOPED_TRACE(name_of(kind));
        const auto list = unused_key();
        const auto first = raw<text>("LINDEX", list, "0");
        primary->admin()({"RPUSH", list, "a", "b", "c"});
        wait_caught_up(*replica, *primary);
        const auto c = client_with(kind);
        const auto by_second_key = client_with(kind);
        c.read_until_replica_answers(first, "a");
        by_second_key.read_until_replica_answers(first, "a");
        const stalled_replica stalled{*replica};
        c.execute(raw("BLPOP", list, "0"));
        EXPECT_EQ(c.execute(first), "b");
        if (deployed == deployment_kind::cluster) continue;
        by_second_key.execute(raw("BLPOP", unused_key(), list, "0"));
        EXPECT_EQ(by_second_key.execute(first), "c");
    }
}

TEST_P(own_writes, include_flushall) {
    for (const calls kind : {calls::waiting, calls::async}) {
        SCOPED_TRACE(name_of(kind));
        const auto c = client_with(kind);
        std::vector<std::string> keys(8);
        for (auto& key : keys) key = old_key();
        for (const auto& key : keys) c.execute(get(key));
        for (const auto& key : keys) c.read_until_replica_answers(get(key), "old");
        const stalled_replica stalled{*replica};
        c.execute(raw("FLUSHALL"));
        for (const auto& key : keys) EXPECT_EQ(c.execute(get(key)), std::nullopt);
    }
}

TEST_P(own_writes, are_seen_by_reads_without_keys) {
    for (const calls kind : {calls::waiting, calls::async}) {
        SCOPED_TRACE(name_of(kind));
        const auto c = client_with(kind);
        c.read_until_replica_answers(get(untouched), "old");
        const stalled_replica stalled{*replica};
        for (int i = 0; i < 4; ++i) {
            const auto key = unused_key();
            c.execute(set(key, "new"));
            EXPECT_EQ(c.execute(raw<std::vector<std::string>>("KEYS", key)), std::vector{key});
        }
    }
}

}  // namespace
}  // namespace valkeyxx::testing::own_writes_test
