// What makes a kept reply outdated, and how soon the client knows.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include <boost/asio/use_future.hpp>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/faults/paused_node.hpp"
#include "integration/fixtures/servers/one_server.hpp"
#include "support/features.hpp"

#include <valkeyxx/asio.hpp>
#include <valkeyxx/testing/poll.hpp>

namespace valkeyxx::testing::cache_news_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(cache_of, clients);

TYPED_TEST(cache_of, learns_of_changes_by_others) {
    for (int i = 0; i < 20; ++i) {
        this->admin({"SET", "k", std::to_string(i)});
        wait_for_news(this->client, "k", std::to_string(i));
        EXPECT_EQ(settle(this->client, "k"), std::to_string(i));
    }
    this->admin({"DEL", "k"});
    wait_for_news(this->client, "k", std::nullopt);
    settle(this->client, "k");  // the absence of a key is kept, too
    this->admin({"SET", "k", "again"});
    wait_for_news(this->client, "k", "again");
    EXPECT_GE(this->client.cache_statistics().invalidations, 21U);
}

TYPED_TEST(cache_of, drops_every_command_on_a_key) {
    this->admin({"HSET", "h", "a", "1", "b", "1"});
    const auto field = [&](const char* name) { return execute(this->client, hget("h", name).cached(60s)); };
    poll_until("both to be kept", [&] {
        field("a");
        field("b");
        return this->client.cache_statistics().entries == 2;
    });
    this->admin({"HSET", "h", "a", "2", "b", "2"});
    poll_until("both to be dropped", [&] { return field("a") == "2" && field("b") == "2"; });
}

// Servers do not report these changes.
TYPED_TEST(cache_of, consumer_groups_are_never_outdated) {
    this->admin({"XADD", "s", "1-0", "f", "v"});
    this->admin({"XGROUP", "CREATE", "s", "g", "0"});
    const auto pending = [&] { return execute(this->client, xinfo_groups("s").cached(60s)).at(0).pending; };
    EXPECT_EQ(pending(), 0);
    EXPECT_EQ(pending(), 0);
    this->admin({"XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">"});
    EXPECT_EQ(pending(), 1);
    this->admin({"XACK", "s", "g", "1-0"});
    EXPECT_EQ(pending(), 0);
}

// It lives long enough to be read and kept.
TYPED_TEST(cache_of, a_key_that_expires_is_not_given_any_longer) {
    this->admin({"DEBUG", "SET-ACTIVE-EXPIRE", "0"});  // nobody will say that it has expired
    const auto life = stretched(1s);
    this->admin({"SET", "k", "v", "PX", std::to_string(life.count())});
    const auto set_at = std::chrono::steady_clock::now();
    poll_until("the key to expire", [&] {
        const auto asked = std::chrono::steady_clock::now();
        if (!this->read("k")) return true;
        EXPECT_LE(asked - set_at, life + 1ms);
        return false;
    });
    this->admin({"DEBUG", "SET-ACTIVE-EXPIRE", "1"});
    EXPECT_GE(this->client.cache_statistics().stored, 1U);
}

TYPED_TEST(cache_of, flushall_by_another_drops_all) {
    for (int i = 0; i < 50; ++i) {
        this->admin({"SET", "k" + std::to_string(i), "v"});
        settle(this->client, "k" + std::to_string(i));
    }
    this->admin({"FLUSHALL"});
    for (int i = 0; i < 50; ++i) wait_for_news(this->client, "k" + std::to_string(i), std::nullopt);
    EXPECT_GE(this->client.cache_statistics().flushes, 1U);
}

TYPED_TEST(cache_of, a_lost_connection_takes_all_with_it) {
    this->client = TypeParam{with_usual_timers(caching())};
    this->admin({"SET", "k", "v"});
    for (int i = 0; i < 5; ++i) {
        settle(this->client, "k");
        this->admin({"CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"});
        this->admin({"SET", "k", std::to_string(i)});
        wait_for_news(this->client, "k", std::to_string(i));
    }
    EXPECT_GE(this->client.cache_statistics().flushes, 5U);
}

TYPED_TEST(cache_of, a_server_that_forgets_keys_says_so) {
    this->admin({"CONFIG", "SET", "tracking-table-max-keys", "10"});
    for (int i = 0; i < 200; ++i) {
        const auto key = "k" + std::to_string(i);
        this->admin({"SET", key, key});
        EXPECT_EQ(this->read(key), key);
    }
    poll_until("the server to forget", [&] {
        this->read("k0");
        return this->client.cache_statistics().invalidations >= 100;
    });
    for (int i = 0; i < 200; ++i) this->admin({"SET", "k" + std::to_string(i), "new"});
    for (int i = 0; i < 200; ++i) wait_for_news(this->client, "k" + std::to_string(i), "new");
    this->admin({"CONFIG", "SET", "tracking-table-max-keys", "1000000"});
}

TYPED_TEST(cache_of, own_writes_are_seen_at_once) {
    const auto write = [&](const command<std::string>& c) { execute(this->client, c); };
    for (int i = 0; i < 300; ++i) {
        const auto now = std::to_string(i);
        write(raw<std::string>("SET", "k", now));
        EXPECT_EQ(this->read("k"), now);
        EXPECT_EQ(this->read("k"), now);
        write(raw<std::string>("MSET", "other", "x", "k", now + "m"));
        EXPECT_EQ(this->read("k"), now + "m");
        settle(this->client, "k");
        write(raw<std::string>("EVAL", "return redis.call('SET', KEYS[1], ARGV[1])", "1", "k", now + "s"));
        EXPECT_EQ(this->read("k"), now + "s");
    }
    write(raw<std::string>("FLUSHALL"));
    EXPECT_EQ(this->read("k"), std::nullopt);
}

TYPED_TEST(cache_of, a_silent_server_is_not_believed_for_long) {
    config c = with_usual_timers(caching());
    c.cache.max_silence = stretched(300ms);
    c.command_timeout = stretched(2s);
    TypeParam other{c};
    this->admin({"SET", "k", "v"});
    // While it answers, its entries live on, though nothing but hits is going on.
    const stopwatch begin;
    while (begin.elapsed() < 3 * c.cache.max_silence || other.cache_statistics().hits < 100) {
        EXPECT_EQ(read_cached(other, "k"), "v");
    }
    EXPECT_GE(other.cache_statistics().hits, 100U);
    EXPECT_LE(other.cache_statistics().stored, 20U);
    {
        const paused_node silent{server()};
        const stopwatch since;
        for (;;) {
            const auto asked = since.elapsed();
            const auto reply = try_execute(other, get("k").cached(60s));
            if (!reply) {
                EXPECT_NE(reply.error().message().find("no reply"), std::string::npos) << reply.error().message();
                break;
            }
            EXPECT_LE(asked, c.cache.max_silence) << "it has answered nothing since";
        }
    }
    poll_until("the server to answer", [&] { return read_cached(other, "k") == "v"; });
}

TYPED_TEST(cache_of, works_along_with_a_subscriber) {
    TypeParam other{caching()};
    auto feed = other.subscriber();
    feed.subscribe("news");
    if constexpr (std::is_same_v<TypeParam, async_client>) {
        feed.ready(asio::use_future).get();
    } else {
        EXPECT_TRUE(feed.ready());
    }
    for (int i = 0; i < 20; ++i) {
        this->admin({"SET", "k", std::to_string(i)});
        wait_for_news(other, "k", std::to_string(i));
    }
    EXPECT_GE(other.cache_statistics().invalidations, 1U);
}

TEST(cache, sees_what_was_written_by_other_connections_of_the_client) {
    SKIP_WITHOUT("client-side caching");
    client one{caching()};
    one.execute(raw("DEL", "k", "list"));
    const auto read = [&] { return one.execute(get("k").cached(60s)); };
    const auto length = [&] { return one.execute(llen("list").cached(60s)); };
    for (int i = 0; i < 200; ++i) {
        read();
        length();
        transaction t;
        t.add(set("k", std::to_string(i)));
        t.add(rpush("list", "x"));
        auto session = one.new_session();
        session.execute(raw("WATCH", "k"));
        static_cast<void>(session.execute(t));
        EXPECT_EQ(read(), std::to_string(i));
        EXPECT_EQ(length(), 1);
        one.execute(raw("BLPOP", "list", "1"));
        EXPECT_EQ(length(), 0);
        session.execute(raw("MULTI"));
        session.execute(raw("SET", "k", "multi" + std::to_string(i)));
        EXPECT_EQ(read(), std::to_string(i));
        session.execute(raw("EXEC"));
        EXPECT_EQ(read(), "multi" + std::to_string(i));
        session.execute(raw("SET", "k", "session"));
        EXPECT_EQ(read(), "session");
    }
}

// Each reader starts its next read when the last one is over, and all of them are answered from memory: the loop never
// has to wait for anything, and must hear of changes all the same. So for single commands, and for pipelines.
TEST(cache, the_loop_hears_of_changes_while_hits_follow_hits) {
    SKIP_WITHOUT("client-side caching");
    auto admin = server().admin();
    admin({"SET", "k", "old"});
    struct readers {
        async_client& client;
        std::atomic<bool> over{false};
        std::atomic<int> running{0};
        std::atomic<int> reads{0};
        std::atomic<int> news{0};

        void note(const std::optional<std::string>& value) {
            ++reads;
            if (value == "new") ++news;
        }
        void read() {
            client.execute(get("k").cached(60s), [this](const result<std::optional<std::string>>& got) {
                note(got ? *got : std::nullopt);
                over ? static_cast<void>(--running) : read();
            });
        }
        void read_many() {
            pipeline batch;
            const auto first = batch.add(get("k").cached(60s));
            batch.add(get("k").cached(60s));
            client.execute(batch, [this, first](const pipeline_result& got) {
                note(got[first].value());
                over ? static_cast<void>(--running) : read_many();
            });
        }
    };
    config settings = caching();
    settings.cache.max_silence = 60s;  // the news it is that counts
    async_client client{settings};
    readers all{client};
    struct ending {
        readers& of;
        ~ending() {
            of.over = true;
            poll_until("the readers to end", [this] { return of.running == 0; });
        }
    } at_the_end{all};
    for (int i = 0; i < 3; ++i) {
        all.running += 2;
        all.read();
        all.read_many();
    }
    poll_until("hits that follow hits", [&] { return client.cache_statistics().hits > 10'000; });
    admin({"SET", "k", "new"});
    poll_until("the news to arrive", [&] { return all.news > 100; });
    const int before = all.reads;
    poll_until("more of it", [&] { return all.reads > before + 1000; });
}

TEST(cache, keys_of_several_slots_on_one_server) {
    SKIP_WITHOUT("client-side caching");
    client one{caching()};
    auto admin = server().admin();
    admin({"MSET", "a", "1", "b", "2"});
    using all = std::vector<std::optional<std::string>>;
    const auto read = [&] { return one.execute(raw<all>("MGET", "a", "b").cached(60s)); };
    EXPECT_EQ(read(), (all{"1", "2"}));
    const auto hits = one.cache_statistics().hits;
    EXPECT_EQ(read(), (all{"1", "2"}));
    EXPECT_EQ(one.cache_statistics().hits, hits + 1);
    admin({"SET", "b", "3"});
    poll_until("the news to arrive", [&] { return read() == all{"1", "3"}; });
}

}  // namespace
}  // namespace valkeyxx::testing::cache_news_test
