// What must hold with each supported server, although the older ones lack commands or answer in another form.
// `make servers` runs these tests against them.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "integration/fixtures/clients/client_world.hpp"
#include "testing/proxy/fault_proxy.hpp"
#include "testing/servers/server.hpp"

#include <valkeyxx/lock.hpp>
#include <valkeyxx/outcome.hpp>
#include <valkeyxx/scan.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::testing::every_server_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

struct every_server : ::testing::TestWithParam<int> {
    every_server() {
        node.wait();
        settings.protocol = GetParam();
    }

    valkey_server node;
    fault_proxy proxy{node.port()};
    config settings = config_to(proxy.port());
};

INSTANTIATE_TEST_SUITE_P(protocols, every_server, ::testing::Values(2, 3),
                         [](const auto& each) { return "resp" + std::to_string(each.param); });

// Runs the command in a transaction. The replies after it must not be shifted by a push.
void expect_own_replies(client& db, const command<value>& causes_push) {
    transaction t;
    t.add(causes_push);
    t.add(set("k", "mine"));
    const auto last = t.add(echo("last"));
    EXPECT_EQ(db.execute(t)[last].value(), "last");
    EXPECT_EQ(db.execute(get("k")), "mine");
}

TEST_P(every_server, invalidation_does_not_shift_replies) {
    if (GetParam() == 3) settings.cache.enabled = true;
    client db{settings};
    EXPECT_EQ(db.execute(get("k").cached(30s)), std::nullopt);
    expect_own_replies(db, raw("FLUSHDB"));
}

TEST_P(every_server, message_to_itself_does_not_shift_replies) {
    client db{settings};
    auto news = db.subscriber();
    news.subscribe("news");
    ASSERT_EQ(news.next(stretched(5s)).value().what, message_kind::subscribed);
    expect_own_replies(db, raw("PUBLISH", "news", "hello"));
    EXPECT_EQ(news.next(stretched(5s)).value().payload, "hello");
}

TEST_P(every_server, lock_excludes_others_and_survives_a_lost_reply) {
    settings = with_usual_timers(settings);
    client db{settings};
    lock mine{db, "report", 1h};
    lock other{db, "report"};
    ASSERT_TRUE(other.try_acquire());
    EXPECT_FALSE(mine.try_acquire());
    EXPECT_TRUE(other.release());
    proxy.cut_next_reply();
    EXPECT_TRUE(mine.try_acquire());
    EXPECT_GT(std::stoll(node.admin()({"TTL", "report"})), 3000);
    EXPECT_FALSE(other.try_acquire());
}

TEST_P(every_server, outcome_of_a_named_command_is_found) {
    client db{settings};
    EXPECT_FALSE(db.execute(find_outcome<std::int64_t>("order", "stock")));
    db.execute(incrby("stock", 7).exactly_once("order", 1h));
    EXPECT_EQ(db.execute(find_outcome<std::int64_t>("order", "stock")).value().reply, 7);
}

TEST_P(every_server, fields_of_a_hash_are_scanned_without_their_values) {
    client db{settings};
    std::set<std::string> fields;
    pipeline fill;
    for (int i = 0; i < 600; ++i) fill.add(hset("h", *fields.insert("f" + std::to_string(i)).first, "value"));
    static_cast<void>(db.execute(fill));
    std::set<std::string> found;
    for (const std::string& field : hscan_fields(db, "h", {.count = 100})) found.insert(field);
    EXPECT_EQ(found, fields);
}

TEST_P(every_server, entries_are_claimed_beside_a_deleted_one) {
    client db{settings};
    for (const char* const id : {"1-1", "2-1"}) db.execute(xadd("jobs", {{"job", id}}, {.id = id}));
    db.execute(xgroup_create("jobs", "workers", "0"));
    db.execute(xreadgroup("workers", "crashed", "jobs", ">"));
    db.execute(xdel("jobs", {"1-1"}));
    const auto claimed = db.execute(xclaim("jobs", "workers", "first", 0ms, {"1-1", "2-1"}));
    ASSERT_EQ(claimed.size(), 1U);
    EXPECT_EQ(claimed[0].id, "2-1");
    EXPECT_EQ(db.execute(xautoclaim("jobs", "workers", "second", 0ms, "0")).entries.size(), 1U);
}

TEST_P(every_server, patterns_of_a_user_have_the_form_of_rules) {
    client db{settings};
    db.execute(acl_setuser("ada", {"~a:*", "~b:*", "resetchannels", "&news"}));
    const acl_user ada = db.execute(acl_getuser("ada")).value();
    EXPECT_EQ(ada.keys, "~a:* ~b:*");
    EXPECT_EQ(ada.channels, "&news");
}

TEST_P(every_server, error_of_a_command_in_a_script_has_its_own_code) {
    client db{settings};
    db.execute(set("k", "text"));
    const script pushes{"return redis.call('LPUSH', KEYS[1], 'x')"};
    EXPECT_EQ(db.try_execute(pushes.call({"k"})).error().server_code(), "WRONGTYPE");
    EXPECT_EQ(db.try_execute(pushes.call({"k"}).exactly_once()).error().server_code(), "WRONGTYPE");
}

TEST_P(every_server, refusal_of_something_newer_names_the_version) {
    client db{settings};
    db.execute(set("k", "old"));
    const auto expect_note = [&](const result<value>& done, const std::string& note) {
        if (!done) {
            EXPECT_TRUE(done.error().text().ends_with(note)) << done.error();
        }
    };
    const auto compare = raw("SET", "k", "new", "IFEQ", "old");
    const std::string needs = "(IFEQ needs Valkey 8.1 or Redis 8.4)";
    expect_note(db.try_execute(compare), needs);
    expect_note(db.try_execute(compare.exactly_once()), needs);
    transaction t;
    t.add(ping());
    t.add(compare);
    expect_note(db.execute(t).get<value>(1), needs);
    expect_note(db.try_execute(raw("DELIFEQ", "k", "old")), "(DELIFEQ needs Valkey 9.0)");
}

}  // namespace
}  // namespace valkeyxx::testing::every_server_test
