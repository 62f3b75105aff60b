// What is kept, for how long, and what takes it away; one rule at a time.
#include "protocol/client_cache.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "command_core/table.hpp"
#include "features/caching/slot_status.hpp"
#include "support/wire.hpp"

#include <valkeyxx/command.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::protocol::client_cache_test {
namespace {

using namespace std::chrono_literals;
using testing::array;
using testing::bulk;
using testing::integer;
using testing::nil;
using testing::reply_from;

class cache : public ::testing::Test {
  protected:
    static constexpr client_cache::source node = 3;

    client_cache::ticket ask(const std::string& request, std::vector<std::string_view> keys,
                             client_cache::source by = node) {
        return kept.begin({.request = request, .keys = keys, .ttl = 10s, .by = by}, now);
    }
    void answer(client_cache::ticket t, const std::string& wire, std::vector<int> pttls = {-1}) {
        const value reply = reply_from(wire);
        kept.answered(t, reply);
        for (const int left : pttls) kept.expires(t, reply_from(integer(left)));
        kept.confirmed(node, now);
    }
    void store(const std::string& request, std::vector<std::string_view> keys, const std::string& wire,
               std::vector<int> pttls = {-1}) {
        answer(ask(request, keys), wire, pttls);
    }
    std::string find(const std::string& request, std::chrono::milliseconds ttl = 10s) {
        const auto hit = kept.find(request, ttl, now);
        if (!hit) {
            kept.missed(request, now);
            return "miss";
        }
        if (const auto number = hit->reply->view().as_integer()) return std::to_string(*number);
        return hit->reply->view().is_null() ? "null" : std::string{hit->reply->text()};
    }
    // Time in which the connection answers.
    void pass(std::chrono::milliseconds time) {
        now += time;
        kept.confirmed(node, now);
    }

    client_cache::time_point now{std::chrono::hours{1}};
    client_cache kept{{.enabled = true, .max_bytes = 100'000, .max_entry_bytes = 50'000, .max_silence = 1000ms}, true};
};

TEST_F(cache, gives_what_was_answered_once_all_replies_are_there) {
    EXPECT_EQ(find("GET a"), "miss");
    const auto t = ask("GET a", {"a"});
    ASSERT_NE(t, 0U);
    EXPECT_EQ(find("GET a"), "miss");
    kept.answered(t, reply_from(bulk("v")));
    EXPECT_EQ(find("GET a"), "miss");
    kept.expires(t, reply_from(integer(-1)));
    EXPECT_EQ(find("GET a"), "miss");  // its connection has not been heard of
    kept.confirmed(node, now);
    EXPECT_EQ(find("GET a"), "v");
    EXPECT_EQ(find("STRLEN a"), "miss");
    EXPECT_EQ(kept.statistics().hits, 1U);
    EXPECT_EQ(kept.statistics().misses, 5U);
    EXPECT_EQ(kept.statistics().entries, 1U);
}

TEST_F(cache, forgets_what_the_user_removes_and_what_is_on_its_way) {
    const auto fill = [&] {
        store("GET a", {"a"}, bulk("v"));
        store("STRLEN a", {"a"}, integer(1));
        store("GET b", {"b"}, bulk("w"));
    };
    fill();
    kept.forget_request("GET a");
    EXPECT_EQ(find("GET a"), "miss");
    EXPECT_EQ(find("STRLEN a"), "1");
    kept.forget_request("GET none");
    kept.forget_key("a");
    EXPECT_EQ(find("STRLEN a"), "miss");
    EXPECT_EQ(find("GET b"), "w");
    const auto late = ask("GET a", {"a"});
    kept.clear();
    EXPECT_EQ(find("GET b"), "miss");
    answer(late, bulk("old"));
    EXPECT_EQ(find("GET a"), "miss");
    EXPECT_EQ(kept.statistics().removed, 3U);
    EXPECT_EQ(kept.statistics().raced, 1U);
    EXPECT_EQ(kept.statistics().entries, 0U);
}

TEST(eviction, by_frequency_keeps_what_is_used_often) {
    const auto survivors = [](cache_eviction how) {
        client_cache::time_point now{std::chrono::hours{1}};
        client_cache kept{{.max_bytes = 10'000, .max_entry_bytes = 5000, .eviction = how}, false};
        const auto store = [&](const std::string& key) {
            const std::string request = "GET " + key;
            const std::vector<std::string_view> keys{key};
            const auto t = kept.begin({.request = request, .keys = keys, .ttl = 10s, .by = 1}, now);
            kept.answered(t, reply_from(bulk(std::string(1000, 'x'))));
            kept.expires(t, reply_from(integer(-1)));
            kept.confirmed(1, now);
        };
        store("often");
        for (int i = 0; i < 100; ++i) EXPECT_TRUE(kept.find("GET often", 10s, now));
        for (int i = 0; i < 30; ++i) store(std::to_string(i));
        EXPECT_GT(kept.statistics().evictions, 20U);
        EXPECT_TRUE(kept.find("GET 29", 10s, now)) << "the newest one stays in any case";
        return kept.find("GET often", 10s, now).has_value();
    };
    EXPECT_FALSE(survivors(cache_eviction::least_recently_used));
    EXPECT_TRUE(survivors(cache_eviction::least_frequently_used));
}

TEST(eviction, by_frequency_lets_old_favourites_go) {
    client_cache::time_point now{std::chrono::hours{1}};
    client_cache kept{{.max_bytes = 10'000, .max_entry_bytes = 5000, .eviction = cache_eviction::least_frequently_used},
                      false};
    int stored = 0;
    const auto store = [&](const std::string& key) {
        const std::string request = "GET " + key;
        const std::vector<std::string_view> keys{key};
        const auto t = kept.begin({.request = request, .keys = keys, .ttl = 1h, .by = 1}, now);
        kept.answered(t, reply_from(bulk(std::string(1000, 'x'))));
        kept.expires(t, reply_from(integer(-1)));
        kept.confirmed(1, now);
        ++stored;
    };
    store("once popular");
    for (int i = 0; i < 100'000; ++i) static_cast<void>(kept.find("GET once popular", 1h, now));
    while (stored < 2000) store(std::to_string(stored));
    EXPECT_FALSE(kept.find("GET once popular", 1h, now));
}

TEST(shared, sources_of_other_clients_are_left_alone) {
    constexpr auto mine = client_cache::source{1} << 32U | 3U;
    constexpr auto other = client_cache::source{2} << 32U | 3U;
    client_cache::time_point now{std::chrono::hours{1}};
    client_cache kept{{.max_silence = 1000ms}, true};
    const auto store = [&](const std::string& key, client_cache::source by) {
        const std::string request = "GET " + key;
        const std::vector<std::string_view> keys{key};
        const auto t = kept.begin({.request = request, .keys = keys, .ttl = 1h, .by = by}, now);
        kept.answered(t, reply_from(bulk("v")));
        kept.expires(t, reply_from(integer(-1)));
        kept.confirmed(by, now);
    };
    store("a", mine);
    store("b", other);
    now += 600ms;
    EXPECT_FALSE(kept.find("GET b", 1h, now, mine)->ask) << "it has no connection to ask on";
    EXPECT_TRUE(kept.find("GET b", 1h, now, other)->ask);
    EXPECT_TRUE(kept.find("GET a", 1h, now, mine)->ask);
    // For the client 1 all slots have moved.
    kept.owners_changed([](std::uint16_t) { return client_cache::source{1} << 32U | 4U; });
    EXPECT_FALSE(kept.find("GET a", 1h, now, mine));
    EXPECT_TRUE(kept.find("GET b", 1h, now, mine));
    now += 600ms;
    EXPECT_FALSE(kept.find("GET b", 1h, now, mine)) << "its client is silent";
    store("b", mine);
    EXPECT_TRUE(kept.find("GET b", 1h, now, other));
}

TEST_F(cache, a_second_reader_of_what_is_missing_gets_no_ticket) {
    const auto first = ask("GET a", {"a"});
    EXPECT_EQ(ask("GET a", {"a"}), 0U);
    EXPECT_NE(ask("STRLEN a", {"a"}), 0U);
    kept.invalidate("a");
    const auto second = ask("GET a", {"a"});  // the first will not be kept
    ASSERT_NE(second, 0U);
    answer(second, bulk("new"));
    answer(first, bulk("old"));
    EXPECT_EQ(find("GET a"), "new");
    EXPECT_EQ(kept.statistics().raced, 2U);
}

TEST_F(cache, news_before_the_last_reply_keeps_it_out) {
    const auto each = [&](auto news) {
        for (int when = 0; when < 3; ++when) {
            const auto t = ask("MGET {a}1 {a}2", {"{a}1", "{a}2"});
            if (when == 0) news();
            kept.answered(t, reply_from(array({bulk("1"), bulk("2")})));
            if (when == 1) news();
            kept.expires(t, reply_from(integer(-1)));
            if (when == 2) news();
            kept.expires(t, reply_from(integer(-1)));
            kept.confirmed(node, now);
            EXPECT_EQ(find("MGET {a}1 {a}2"), "miss");
            EXPECT_EQ(kept.statistics().bytes, 0U);
        }
    };
    each([&] { kept.invalidate("{a}1"); });
    each([&] { kept.invalidate("{a}2"); });
    each([&] { kept.flush(node); });
    each([&] { kept.lost(node); });
    each([&] { kept.overwrite("{a}2"); });
    each([&] { kept.overwrite_slot(key_slot("a")); });
    each([&] { kept.overwrite_all(); });
    each([&] { kept.owners_changed([](std::uint16_t) { return node + 1; }); });
    EXPECT_EQ(kept.statistics().stored, 0U);
}

TEST_F(cache, what_is_said_of_other_keys_nodes_and_slots_leaves_it) {
    store("GET a", {"a"}, bulk("v"));
    kept.invalidate("b");
    kept.flush(node + 1);
    kept.lost(node + 1);
    kept.overwrite("b");
    kept.overwrite_slot(key_slot("b"));
    kept.owners_changed([](std::uint16_t slot) { return slot == key_slot("a") ? node : node + 1; });
    EXPECT_EQ(find("GET a"), "v");
    EXPECT_TRUE(kept.knows(key_slot("a")));
    EXPECT_FALSE(kept.knows(key_slot("b")));
}

TEST_F(cache, ends_with_the_time_it_was_given_and_with_that_of_its_key) {
    store("GET a", {"a"}, bulk("v"));
    store("GET b", {"b"}, bulk("v"), {300});
    store("MGET {a}1 {a}2", {"{a}1", "{a}2"}, array({bulk("1"), bulk("2")}), {-1, 500});
    pass(299ms);
    EXPECT_EQ(find("GET b"), "v");
    pass(1ms);
    EXPECT_EQ(find("GET b"), "miss");
    pass(199ms);
    EXPECT_NE(find("MGET {a}1 {a}2"), "miss");
    pass(1ms);
    EXPECT_EQ(find("MGET {a}1 {a}2"), "miss");
    pass(9499ms);
    EXPECT_EQ(find("GET a"), "v");
    pass(1ms);
    EXPECT_EQ(find("GET a"), "miss");
    EXPECT_EQ(kept.statistics().expirations, 3U);
    EXPECT_EQ(kept.statistics().entries, 0U);
}

TEST_F(cache, gives_each_reader_what_is_new_enough_for_it) {
    store("GET a", {"a"}, bulk("old"));
    pass(1s);
    EXPECT_EQ(find("GET a", 1001ms), "old");
    EXPECT_EQ(find("GET a", 1000ms), "miss");
    EXPECT_EQ(find("GET a"), "old") << "others may still have it";
    EXPECT_EQ(find("GET a", 500ms), "miss");
    store("GET a", {"a"}, bulk("new"));
    EXPECT_EQ(find("GET a", 500ms), "new");
}

TEST_F(cache, absence_and_what_nobody_knows_the_end_of_are_believed_for_the_silence_only) {
    store("GET a", {"a"}, nil(), {-2});
    const auto t = ask("GET b", {"b"});
    kept.answered(t, reply_from(bulk("v")));
    kept.expires(t, reply_from("-NOPERM no\r\n"));
    store("MGET {c}1 {c}2", {"{c}1", "{c}2"}, array({bulk("1"), nil()}), {-1, -2});
    pass(999ms);
    EXPECT_EQ(find("GET a"), "null");
    EXPECT_EQ(find("GET b"), "v");
    EXPECT_NE(find("MGET {c}1 {c}2"), "miss");
    pass(1ms);
    EXPECT_EQ(find("GET a"), "miss");
    EXPECT_EQ(find("GET b"), "miss");
    EXPECT_EQ(find("MGET {c}1 {c}2"), "miss");

    client_cache one_server{{.enabled = true}, false};  // which says when it comes about
    const std::vector<std::string_view> keys{"a"};
    const auto u = one_server.begin({.request = "GET a", .keys = keys, .ttl = 10s, .by = node}, now);
    one_server.answered(u, reply_from(nil()));
    one_server.expires(u, reply_from(integer(-2)));
    one_server.confirmed(node, now + 9s);
    EXPECT_TRUE(one_server.find("GET a", 10s, now + 9s));
}

TEST_F(cache, readers_without_the_lock_need_a_recent_check_and_a_connection_that_answers) {
    store("GET a", {"a"}, bulk("v"));
    store("GET brief", {"brief"}, bulk("v"), {100});
    EXPECT_FALSE(kept.find_checked("GET a", 10s, now));
    kept.checked(node, now + 2ms);
    EXPECT_TRUE(kept.find_checked("GET a", 10s, now + 1ms));
    EXPECT_FALSE(kept.find_checked("GET a", 1ms, now + 1ms));
    EXPECT_FALSE(kept.find_checked("GET a", 10s, now + 2ms));
    kept.checked(node, now + 1h);
    EXPECT_TRUE(kept.find_checked("GET brief", 10s, now + 99ms));
    EXPECT_FALSE(kept.find_checked("GET brief", 10s, now + 100ms));
    EXPECT_TRUE(kept.find_checked("GET a", 10s, now + 499ms));
    EXPECT_FALSE(kept.find_checked("GET a", 10s, now + 500ms));
    EXPECT_TRUE(kept.needs_check(node, now + 500ms));
}

TEST_F(cache, keeps_what_readers_without_the_lock_use) {
    store("GET used", {"used"}, bulk("v"));
    store("GET unused", {"unused"}, bulk("v"));
    kept.checked(node, now + 1h);
    for (int i = 0; i < 100; ++i) {
        ASSERT_TRUE(kept.find_checked("GET used", 10s, now)) << i;
        const std::string key = std::to_string(i);
        store("GET " + key, {key}, bulk(std::string(10'000, 'x')));
    }
    EXPECT_EQ(find("GET unused"), "miss");
}

TEST_F(cache, a_silent_connection_is_asked_once_and_then_not_believed) {
    store("GET a", {"a"}, bulk("v"));
    const auto asked = [&] {
        const auto hit = kept.find("GET a", 10s, now);
        return hit && hit->ask && hit->key == "a";
    };
    now += 499ms;
    EXPECT_FALSE(asked());
    now += 1ms;
    EXPECT_TRUE(asked());
    EXPECT_FALSE(asked());
    const auto probed = now;
    now += 500ms;
    EXPECT_EQ(find("GET a"), "v");
    now += 1ms;
    EXPECT_EQ(find("GET a"), "miss");
    kept.confirmed(node, probed);  // late, and of then
    EXPECT_TRUE(asked());
    EXPECT_EQ(find("GET a"), "v");
    EXPECT_EQ(kept.find("GET a", 10s, now)->from, node);
    now = probed + 1001ms;
    EXPECT_EQ(find("GET a"), "miss");
    const auto t = ask("GET a", {"a"});  // takes the place of what is there
    answer(t, bulk("w"));
    EXPECT_EQ(find("GET a"), "w");
}

TEST_F(cache, errors_and_what_is_too_large_are_not_kept) {
    const auto t = ask("GET a", {"a"});
    answer(t, "-WRONGTYPE no\r\n");
    EXPECT_EQ(find("GET a"), "miss");
    store("GET b", {"b"}, bulk(std::string(50'000, 'x')));
    EXPECT_EQ(find("GET b"), "miss");
    EXPECT_EQ(ask("GET " + std::string(50'000, 'x'), {std::string(50'000, 'x')}), 0U);
    kept.give_up(ask("GET c", {"c"}));
    EXPECT_EQ(kept.statistics().bytes, 0U);
    EXPECT_EQ(kept.statistics().stored, 0U);
}

TEST_F(cache, makes_room_for_what_is_used) {
    store("GET hot", {"hot"}, bulk("v"));
    for (int i = 0; i < 1000; ++i) {
        const auto key = "k" + std::to_string(i);
        store("GET " + key, {key}, bulk(std::string(1000, 'x')));
        EXPECT_EQ(find("GET hot"), "v");
        EXPECT_LE(kept.statistics().bytes, 100'000U);
    }
    EXPECT_EQ(find("GET k0"), "miss");
    EXPECT_NE(find("GET k999"), "miss");
    EXPECT_EQ(kept.statistics().evictions + kept.statistics().entries, 1001U);
    kept.overwrite_all();
    EXPECT_EQ(kept.statistics().bytes, 0U);
}

TEST_F(cache, awaited_replies_take_no_room_from_kept_ones) {
    store("GET a", {"a"}, bulk("v"));
    const std::size_t before = kept.statistics().bytes;
    std::vector<client_cache::ticket> awaited;
    for (int i = 0; i < 1000; ++i) {
        const auto key = "k" + std::to_string(i);
        if (const auto t = ask("GET " + key, {key}); t != 0) awaited.push_back(t);
    }
    EXPECT_GT(awaited.size(), 10U);
    EXPECT_LT(awaited.size(), 500U) << "they have a limit of their own";
    EXPECT_EQ(kept.statistics().bytes, before);
    for (const auto t : awaited) answer(t, bulk("w"));
    EXPECT_EQ(find("GET a"), "v");
    EXPECT_EQ(find("GET k0"), "w");
    EXPECT_EQ(kept.statistics().evictions, 0U);
    EXPECT_NE(ask("GET b", {"b"}), 0U);
    kept.clear();
    EXPECT_EQ(kept.statistics().bytes, 0U);
    EXPECT_NE(ask("GET b", {"b"}), 0U);
}

TEST(eviction, makes_no_room_for_a_reply_that_is_larger_than_the_cache) {
    const client_cache::time_point now{std::chrono::hours{1}};
    client_cache kept{{.max_bytes = 10'000, .max_entry_bytes = 50'000}, false};
    for (const std::size_t size : {100U, 20'000U}) {
        const std::string request = "GET " + std::to_string(size);
        const std::vector<std::string_view> keys{"k"};
        const auto t = kept.begin({.request = request, .keys = keys, .ttl = 10s, .by = 1}, now);
        kept.answered(t, reply_from(bulk(std::string(size, 'x'))));
        kept.expires(t, reply_from(integer(-1)));
        kept.confirmed(1, now);
    }
    EXPECT_TRUE(kept.find("GET 100", 10s, now));
    EXPECT_FALSE(kept.find("GET 20000", 10s, now));
    EXPECT_EQ(kept.statistics().evictions, 0U);
}

TEST_F(cache, a_key_that_stands_twice_is_one) {
    store("MGET a a", {"a", "a"}, array({bulk("1"), bulk("1")}), {-1, -1});
    EXPECT_NE(find("MGET a a"), "miss");
    kept.invalidate("a");
    EXPECT_EQ(find("MGET a a"), "miss");
    EXPECT_EQ(kept.statistics().invalidations, 1U);
    EXPECT_EQ(kept.statistics().bytes, 0U);
}

TEST(cacheable, is_what_only_reads_its_keys) {
    const auto handled = [](const auto& c) { return c.encoded().facts().how; };
    EXPECT_EQ(handled(raw("GET", "k").cached(1s)), handling::cached);
    EXPECT_EQ(handled(raw("GET", "k").cached(1s).cached(2s)), handling::cached);
    for (std::chrono::milliseconds t = 1ms; t < 876'000h; t = t * 5 / 4 + 1ms) {
        const auto kept = static_cast<std::chrono::milliseconds>(raw("GET", "k").cached(t).encoded().facts().kept_for);
        EXPECT_LE(kept, t);
        EXPECT_GE(kept, t < 4s ? t : t - t / 1000);
    }
    EXPECT_EQ(handled(raw("MGET", "a", "b").cached(1s)), handling::cached);
    EXPECT_EQ(handled(raw("ZUNION", "2", "a", "b").cached(1s)), handling::cached);
    for (const auto& c : {raw("SET", "k", "v"), raw("TTL", "k"), raw("HTTL", "k", "FIELDS", "1", "f"), raw("PING"),
                          raw("SSCAN", "k", "0"), raw("EVAL_RO", "return 1", "1", "k"), raw("BLPOP", "k", "0"),
                          raw("SORT_RO", "k"), raw("TOUCH", "k"), raw("X.Y", "k"), raw("SUBSCRIBE", "k")}) {
        EXPECT_EQ(handled(c.cached(1s)), handling::uncacheable) << c.encoded().name();
    }
    EXPECT_EQ(handled(raw("GET", "k").cached(0s)), handling::uncacheable);
}

TEST(cacheable, is_decided_by_the_last_time) {
    const auto handled = [](const auto& c) { return c.encoded().facts().how; };
    EXPECT_EQ(handled(raw("GET", "k").cached(0s).cached(1s)), handling::cached);
    EXPECT_EQ(handled(raw("GET", "k").cached(1s).cached(0s)), handling::uncacheable);
    EXPECT_EQ(handled(raw("XINFO", "GROUPS", "s").cached(0s).cached(1s)), handling::ordinary);
    EXPECT_EQ(handled(raw("SET", "k", "v").cached(0s).cached(1s)), handling::uncacheable);
}

TEST(cacheable, is_not_what_changes_without_notice) {
    for (const auto& c : {raw("XINFO", "GROUPS", "s"), raw("XINFO", "STREAM", "s"), raw("xinfo", "stream", "s", "FULL"),
                          raw("MEMORY", "USAGE", "s")}) {
        EXPECT_EQ(c.cached(1s).encoded().facts().how, handling::ordinary) << c.encoded().name();
        EXPECT_EQ(c.cached(1s).cached(1s).encoded().facts().how, handling::ordinary) << c.encoded().name();
        EXPECT_EQ(c.cached(0s).encoded().facts().how, handling::uncacheable) << c.encoded().name();
    }
    EXPECT_EQ(raw("XLEN", "s").cached(1s).encoded().facts().how, handling::cached);
}

TEST(slot_status, of_a_node_is_told_by_its_refusals) {
    using features::slot_status;
    const auto of = [](std::string_view wire) { return features::slot_status_of(reply_from(wire)); };
    EXPECT_EQ(of(":0\r\n"), slot_status::serves);
    EXPECT_EQ(of("-NOPERM no\r\n"), slot_status::serves);
    EXPECT_EQ(of("-MOVED 1 a:1\r\n"), slot_status::slot_leaves);
    EXPECT_EQ(of("-ASK 1 a:1\r\n"), slot_status::slot_leaves);
    EXPECT_EQ(of("-TRYAGAIN x\r\n"), slot_status::slot_leaves);
    EXPECT_EQ(of("-CLUSTERDOWN x\r\n"), slot_status::cut_off);
    EXPECT_EQ(of("-LOADING x\r\n"), slot_status::cut_off);
}

}  // namespace
}  // namespace valkeyxx::protocol::client_cache_test
