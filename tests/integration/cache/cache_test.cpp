// Replies that the client keeps: when it gives them, how many, how long, and of which commands.
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/exposition_parser.hpp"
#include "support/features.hpp"
#include "support/server_report.hpp"
#include "support/thrown.hpp"

#include <valkeyxx/metrics.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;

class knows_not_tracked final : public observer {
  public:
    void not_tracked(const endpoint& /*node*/, const error& why) override {
        const std::lock_guard lock{mutex_};
        reasons_.push_back(why.text());
    }
    std::vector<std::string> reasons() {
        const std::lock_guard lock{mutex_};
        return reasons_;
    }

  private:
    std::mutex mutex_;
    std::vector<std::string> reasons_;
};

using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(cache_of, clients);

TYPED_TEST(cache_of, gives_a_reply_again_without_asking) {
    this->admin({"SET", "k", "v"});
    EXPECT_EQ(this->read("k"), "v");
    settle(this->client, "k");
    this->admin({"CONFIG", "RESETSTAT"});
    for (int i = 0; i < 100; ++i) EXPECT_EQ(this->read("k"), "v");
    EXPECT_EQ(gets(server()), 0);
    const cache_stats s = this->client.cache_statistics();
    EXPECT_GE(s.hits, 100U);
    EXPECT_GE(s.misses, 1U);
    EXPECT_EQ(s.entries, 1U);
    EXPECT_GT(s.bytes, 0U);
    // What does not say that it may be cached is not.
    EXPECT_EQ(execute(this->client, get("k")), "v");
    EXPECT_EQ(gets(server()), 1);
}

TYPED_TEST(cache_of, counts_each_read_as_one_command_of_the_node) {
    for (const std::string key : {"a", "b", "c"}) this->read(key);
    EXPECT_EQ(this->client.node_statistics().at(0).commands, 3U);
}

TYPED_TEST(cache_of, keeps_nothing_longer_than_it_was_told) {
    this->admin({"SET", "k", "v"});
    execute(this->client, get("k").cached(50ms));
    poll_until("the time to be over", [&] {
        execute(this->client, get("k").cached(50ms));
        return this->client.cache_statistics().expirations >= 1;
    });
}

TYPED_TEST(cache_of, is_bounded_by_bytes) {
    config c = caching();
    c.cache.max_bytes = 100'000;
    c.cache.max_entry_bytes = 20'000;
    TypeParam small{c};
    const std::string value(2'000, 'x');
    for (int i = 0; i < 200; ++i) {
        const auto key = "k" + std::to_string(i);
        this->admin({"SET", key, value});
        EXPECT_EQ(read_cached(small, key), value);
    }
    EXPECT_LE(small.cache_statistics().bytes, 100'000U);
    EXPECT_GE(small.cache_statistics().evictions, 100U);
    const std::string large(50'000, 'x');
    this->admin({"SET", "large", large});
    const auto stored = small.cache_statistics().stored;
    for (int i = 0; i < 3; ++i) EXPECT_EQ(read_cached(small, "large"), large);
    EXPECT_EQ(small.cache_statistics().stored, stored);
}

TYPED_TEST(cache_of, works_in_pipelines_which_keep_their_order) {
    for (int i = 0; i < 100; ++i) {
        pipeline batch;
        batch.add(set("k", std::to_string(i)));
        const auto first = batch.add(get("k").cached(60s));
        batch.add(set("k", std::to_string(i) + "b"));
        const auto second = batch.add(get("k").cached(60s));
        const auto done = execute(this->client, batch);
        EXPECT_EQ(done[first].value(), std::to_string(i));
        EXPECT_EQ(done[second].value(), std::to_string(i) + "b");
        EXPECT_EQ(settle(this->client, "k"), std::to_string(i) + "b");
        pipeline reads;
        std::vector<pipeline::handle<std::optional<std::string>>> handles;
        for (int n = 0; n < 10; ++n) handles.push_back(reads.add(get("k").cached(60s)));
        const auto before = this->client.cache_statistics().hits;
        const auto got = execute(this->client, reads);
        for (const auto h : handles) EXPECT_EQ(got[h].value(), std::to_string(i) + "b");
        EXPECT_EQ(this->client.cache_statistics().hits, before + 10);
    }
}

TYPED_TEST(cache_of, without_tracking_nothing_is_kept) {
    this->admin({"SET", "k", "v"});
    this->admin({"ACL", "SETUSER", "never", "on", ">secret", "~*", "+@all", "-client|tracking"});
    this->admin({"ACL", "SETUSER", "late", "on", ">secret", "~*", "+@all", "-client|caching"});
    for (const std::string how : {"protocol 2", "never", "late"}) {
        SCOPED_TRACE(how);
        config c = caching();
        if (how == "protocol 2") {
            c.protocol = 2;
        } else {
            c.username = how;
            c.password = "secret";
        }
        const auto watcher = std::make_shared<knows_not_tracked>();
        c.watcher = watcher;
        TypeParam other{c};
        for (int i = 0; i < 20; ++i) {
            const auto now = std::to_string(i);
            this->admin({"SET", "k", now});
            EXPECT_EQ(read_cached(other, "k"), now);
        }
        EXPECT_EQ(other.cache_statistics().stored, 0U);
        EXPECT_EQ(other.cache_statistics().hits, 0U);
        EXPECT_GE(other.cache_statistics().untracked, 19U);
        EXPECT_EQ(watcher->reasons().size(), 1U);
    }
    this->admin({"ACL", "DELUSER", "never", "late"});
}

TYPED_TEST(cache_of, a_user_who_may_not_ask_for_the_expiry_is_served) {
    this->admin({"SET", "k", "v"});
    this->admin({"ACL", "SETUSER", "some", "on", ">secret", "~*", "+@all", "-pttl", "-exists"});
    config c = caching();
    c.username = "some";
    c.password = "secret";
    c.cache.max_silence = stretched(100ms);
    TypeParam other{c};
    poll_until("replies that are kept for a short time, as nobody knows when the key expires", [&] {
        EXPECT_EQ(read_cached(other, "k"), "v");
        return other.cache_statistics().expirations >= 2 && other.cache_statistics().hits >= 10;
    });
    this->admin({"ACL", "DELUSER", "some"});
}

TEST(cache, is_counted_also_for_clients_that_have_gone) {
    SKIP_WITHOUT("client-side caching");
    const auto counted = std::make_shared<metrics>();
    const auto sums = [&counted] {
        const exposition_parser page{counted->prometheus_text()};
        std::vector<double> all;
        for (const char* name : {"hits_total", "misses_total", "entries"}) {
            all.push_back(page.sum(std::string{"valkeyxx_cache_"} + name));
        }
        EXPECT_EQ(page.sum("valkeyxx_cache_bytes") > 0, all.back() > 0);
        return all;
    };
    config c = caching();
    c.watcher = counted;
    server().admin()({"SET", "counted", "v"});
    {
        client first{c};
        for (int i = 0; i < 3; ++i) EXPECT_EQ(first.execute(get("counted").cached(10s)), "v");
        EXPECT_EQ(sums(), (std::vector<double>{2, 1, 1}));
        client second{c};
        EXPECT_EQ(second.execute(get("counted").cached(10s)), "v");
        EXPECT_EQ(sums(), (std::vector<double>{2, 2, 2}));
    }
    EXPECT_EQ(sums(), (std::vector<double>{2, 2, 0}));
}

TEST(cache, refuses_what_depends_on_more_than_keys) {
    server().admin()({"FLUSHALL"});
    client one{caching()};
    client none{config_to(server().port())};
    const auto refused = [&](const auto& c) {
        for (client* each : {&one, &none}) {
            const auto r = each->try_execute(c);
            ASSERT_FALSE(r);
            EXPECT_EQ(r.error().which(), errc::invalid_argument);
            EXPECT_EQ(r.error().executed(), executed::no);
            EXPECT_NE(r.error().text().find("cache"), std::string::npos) << r.error().text();
        }
    };
    refused(raw("TTL", "k").cached(1s));
    refused(raw("SRANDMEMBER", "k").cached(1s));
    refused(raw("SET", "k", "v").cached(1s));
    refused(raw("EVAL_RO", "return 1", "1", "k").cached(1s));
    refused(raw("PING").cached(1s));
    refused(raw("DBSIZE").cached(1s));
    refused(raw("SORT_RO", "k").cached(1s));
    refused(raw("XREAD", "STREAMS", "k", "$").cached(1s));
    refused(raw("NO.SUCH", "k").cached(1s));
    refused(get("k").cached(0s));
    EXPECT_EQ(one.statistics().connects, 0U);
    transaction t;
    EXPECT_EQ(thrown_by([&] { return t.add(raw("TTL", "k").cached(1s)); }), errc::invalid_argument);
    t.add(get("k").cached(1s));
    EXPECT_TRUE(one.execute(t).ok());
    auto s = one.new_session();
    EXPECT_EQ(s.execute(get("k").cached(1s)), std::nullopt);
    EXPECT_EQ(one.cache_statistics().misses, 0U);
    EXPECT_EQ(none.execute(get("k").cached(1s)), std::nullopt);
}

}  // namespace
}  // namespace valkeyxx::testing::cache_test
