// What programs do with the cache besides reading: removing replies, choosing what is kept, and sharing one.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "integration/fixtures/clients/cache_world.hpp"
#include "integration/fixtures/fakes/fake_node.hpp"
#include "support/features.hpp"
#include "support/thrown.hpp"
#include "support/world.hpp"

#include <valkeyxx/command_stream.hpp>

namespace valkeyxx::testing::shared_cache_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
namespace asio = boost::asio;

struct servers {
    valkey_cluster nodes{{.shards = 2, .replicas = 0}};
    void wait() { nodes.wait(); }
};
const auto registered = use_world<servers>();

// Whether the reply comes from the cache.
template <class Client>
bool hits(Client& c, const std::string& key) {
    const auto before = c.cache_statistics().hits;
    read_cached(c, key);
    return c.cache_statistics().hits != before;
}

// Has no room for 150 replies.
config with_small_cache(cache_eviction policy) {
    config settings = caching();
    settings.cache.max_bytes = 20'000;
    settings.cache.eviction = policy;
    return settings;
}

template <class Client>
class cache_control : public ::testing::Test {
    void SetUp() override { SKIP_WITHOUT("client-side caching"); }
};
using clients = ::testing::Types<client, async_client>;
TYPED_TEST_SUITE(cache_control, clients);

TYPED_TEST(cache_control, replies_are_removed_on_request) {
    TypeParam c{caching()};
    for (const char* key : {"a", "b"}) settle(c, key);
    c.forget_cached("a");
    EXPECT_FALSE(hits(c, "a"));
    EXPECT_TRUE(hits(c, "b"));
    settle(c, "a");
    c.forget_cached(get("b"));
    EXPECT_TRUE(hits(c, "a"));
    EXPECT_FALSE(hits(c, "b"));
    settle(c, "b");
    c.clear_cache();
    EXPECT_EQ(c.cache_statistics().entries, 0U);
    EXPECT_FALSE(hits(c, "a"));
    EXPECT_GE(c.cache_statistics().removed, 4U);
}

TYPED_TEST(cache_control, replies_that_are_used_often_can_survive_a_run_over_many_keys) {
    for (const auto policy : {cache_eviction::least_recently_used, cache_eviction::least_frequently_used}) {
        TypeParam c{with_small_cache(policy)};
        settle(c, "often");
        for (int i = 0; i < 500; ++i) read_cached(c, "often");
        for (int i = 0; i < 150; ++i) read_cached(c, "once:" + std::to_string(i));
        EXPECT_GT(c.cache_statistics().evictions, 0U);
        EXPECT_EQ(hits(c, "often"), policy == cache_eviction::least_frequently_used);
    }
}

TYPED_TEST(cache_control, replies_that_are_used_often_survive_a_pipeline_over_many_keys) {
    for (const auto policy : {cache_eviction::least_recently_used, cache_eviction::least_frequently_used}) {
        const config settings = with_small_cache(policy);
        TypeParam c{settings};
        settle(c, "often");
        pipeline reads;
        for (int i = 0; i < 150; ++i) reads.add(get("once:" + std::to_string(i)).cached(60s));
        EXPECT_TRUE(execute(c, reads).ok());
        EXPECT_TRUE(hits(c, "often"));
        EXPECT_LE(c.cache_statistics().bytes, settings.cache.max_bytes);
    }
}

TYPED_TEST(cache_control, what_is_excluded_is_read_each_time) {
    config settings = caching();
    settings.cache.excluded_key_prefixes = {"live:"};
    settings.cache.commands = {"GET"};
    TypeParam c{settings};
    settle(c, "a");
    for (int i = 0; i < 5; ++i) EXPECT_FALSE(hits(c, "live:a"));
    EXPECT_EQ(c.cache_statistics().entries, 1U);
    settings.cache.commands = {"SET"};
    EXPECT_EQ(thrown_by([&] { return TypeParam{settings}; }), errc::invalid_argument);
}

TEST(cache_control, parts_of_a_command_for_several_slots_are_removed_with_it) {
    SKIP_WITHOUT("client-side caching");
    cluster c{caching(config_for(world<servers>().nodes))};
    const auto all = across_slots(mget("a", "b", "c", "d"));
    poll_until("the replies to be kept", [&] {
        c.execute(all.cached(60s));
        return c.cache_statistics().entries == 4;
    });
    c.forget_cached(all);
    EXPECT_EQ(c.cache_statistics().entries, 0U);
}

TEST(shared_cache, has_what_any_of_its_clients_has_read) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching();
    settings.cache.shared = std::make_shared<shared_cache>(cache_options{.max_bytes = 1'000'000});
    client one{settings};
    client another{settings};
    async_client third{settings};
    one.execute(set("k", "v"));
    settle(one, "k");
    EXPECT_TRUE(hits(another, "k"));
    EXPECT_TRUE(hits(third, "k"));
    EXPECT_EQ(read_cached(third, "k"), "v");
    another.execute(set("k", "w"));
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(read_cached(one, "k"), "w") << "a write by one is seen by all, at once";
        EXPECT_EQ(read_cached(third, "k"), "w");
    }
    const auto all = settings.cache.shared->statistics();
    EXPECT_EQ(all.hits, one.cache_statistics().hits + another.cache_statistics().hits + third.cache_statistics().hits);
    EXPECT_EQ(all.entries,
              one.cache_statistics().entries + another.cache_statistics().entries + third.cache_statistics().entries);
}

TEST(shared_cache, forgets_what_scripts_with_a_target_change) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching();
    settings.cache.shared = std::make_shared<shared_cache>(cache_options{.max_bytes = 1'000'000});
    client idle{settings};  // it hears of no change before it is used again
    client writer{settings};
    const script write{"return redis.call('SET', KEYS[1], ARGV[1])"};
    const auto expect_new = [&](const std::string& key, const target& to) {
        idle.execute(set(key, "old"));
        settle(idle, key);
        writer.execute(write.call({key}, {"new"}), to);
        EXPECT_EQ(read_cached(writer, key), "new") << key;
    };
    expect_new("by slot", on_slot(key_slot("by slot")));
    expect_new("by node", on(endpoint{"127.0.0.1", server().port()}));
    expect_new("by default", on_default_node());
}

// Servers send no invalidation for SWAPDB.
TEST(cache_control, replies_do_not_outlive_a_script_that_swaps_databases) {
    SKIP_WITHOUT("client-side caching");
    client db{caching()};
    const script swap{"redis.call('SwapDB', 0, 1) return 1"};
    const auto expect_gone = [&](const std::string& key, const auto&... call) {
        db.execute(set(key, "old"));
        settle(db, key);
        std::ignore = db.execute(call...);
        EXPECT_EQ(read_cached(db, key), std::nullopt) << key;
        server().admin()({"FLUSHALL"});
    };
    expect_gone("first call", swap.call({"other"}, {}));
    expect_gone("later call", swap.call({"other"}, {}));
    expect_gone("with a target", swap.call({"other"}, {}), on_default_node());
    expect_gone("exactly once", swap.call({"other"}, {}).exactly_once());
    pipeline piped;
    piped.add(swap.call({"other"}, {}));
    expect_gone("in a pipeline", piped);
    transaction queued;
    queued.add(swap.call({"other"}, {}));
    expect_gone("in a transaction", queued);
}

// The node reports no changes, so only the client's own writes remove a reply.
TEST(cache_control, replies_do_not_outlive_a_write_with_a_target) {
    SKIP_WITHOUT("client-side caching");
    fake_node node{[](const fake_node::request& r) {
        if (is_command(r, "PTTL")) return answer{resp::integer(-1)};
        return is_command(r, "GET") ? answer{resp::bulk("v")} : answer{resp::status("OK")};
    }};
    const endpoint there{"127.0.0.1", static_cast<std::uint16_t>(node.port())};
    cluster c{caching(config_to(there.port))};
    const script program{"return redis.call('SET', KEYS[1], ARGV[1])"};
    const auto expect_removed_by = [&](const command<value>& write) {
        for (const target& to : {on_slot(key_slot("k")), on(there), on_default_node()}) {
            settle(c, "k");
            c.execute(write, to);
            EXPECT_FALSE(hits(c, "k")) << write.encoded().name();
        }
    };
    expect_removed_by(program.call({"k"}, {"w"}));
    expect_removed_by(raw("EVAL", program.text(), "1", "k", "w"));
    expect_removed_by(raw("SET", "k", "w"));
    expect_removed_by(raw("MODULE.SET", "k", "w"));
    settle(c, "k");
    c.execute(program.call(), on_slot(key_slot("k")));
    EXPECT_TRUE(hits(c, "k")) << "a script without keys changes none";
}

TEST(shared_cache, forgets_what_commands_change_that_take_effect_once) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching(config_for(world<servers>().nodes));
    settings.cache.shared = std::make_shared<shared_cache>(cache_options{.max_bytes = 1'000'000});
    cluster idle{settings};  // it hears of no change before it is used again
    settings.repeat = repeat_policy::exactly_once;
    cluster writer{settings};
    idle.execute(set("{t}y", "5"));
    settle(idle, "{t}y");
    pipeline batch;
    batch.add(incr("{t}x"));
    batch.add(incr("{t}y"));
    EXPECT_TRUE(writer.execute(batch).ok());
    EXPECT_EQ(read_cached(writer, "{t}y"), "6");
    settle(idle, "{t}y");
    // In a stream, a read is grouped with a later write, too.
    const std::vector<command<value>> reads_first{get("{t}x").as<value>(), set("{t}y", "7").as<value>()};
    execute_stream(writer, reads_first, [](std::size_t, const result<value>& r) { EXPECT_TRUE(r); });
    EXPECT_EQ(read_cached(writer, "{t}y"), "7");
}

TEST(shared_cache, hears_of_changes_by_others_within_the_bound) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching();
    settings.cache.max_silence = 2ms;  // means nothing: the cache has limits of its own
    settings.cache.shared = std::make_shared<shared_cache>(cache_options{.max_silence = stretched(300ms)});
    client idle{settings};
    client busy{settings};
    settle(idle, "changed");
    server().admin()({"SET", "changed", "new"});
    const stopwatch since;
    poll_until("the new value", [&] { return read_cached(busy, "changed") == "new"; });
    EXPECT_LT(since.elapsed(), stretched(10s));
    settle(busy, "changed");
}

TEST(shared_cache, has_limits_that_can_be_right) {
    EXPECT_EQ(thrown_by([] { return std::make_shared<shared_cache>(cache_options{.max_silence = 1ms}); }),
              errc::invalid_argument);
}

TEST(shared_cache, keeps_nothing_of_a_client_that_has_gone) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching();
    settings.cache.shared = std::make_shared<shared_cache>();
    {
        client gone{settings};
        settle(gone, "k");
    }
    EXPECT_EQ(settings.cache.shared->statistics().entries, 0U);
    client next{settings};
    settle(next, "k");
}

struct events final : observer {
    void happened(const client_event& what) override { names.emplace_back(what.name); }
    std::vector<std::string> names;
};

TEST(shared_cache, is_not_used_by_clients_of_another_cluster) {
    SKIP_WITHOUT("client-side caching");
    fake_node other{[](const fake_node::request& r) {
        if (is_command(r, "PTTL")) return answer{resp::integer(-1)};
        return is_command(r, "GET") ? answer{resp::bulk("theirs")} : answer{resp::status("OK")};
    }};
    config settings = caching(config_for(world<servers>().nodes));
    settings.cache.shared = std::make_shared<shared_cache>(settings.cache);
    const auto seen = std::make_shared<events>();
    settings.watcher = seen;
    cluster ours{settings};
    ours.execute(set("k", "ours"));
    config with_one_seed = settings;
    with_one_seed.seeds.resize(1);
    cluster another{with_one_seed};
    another.execute(ping());
    settle(ours, "k");
    EXPECT_TRUE(hits(another, "k"));
    EXPECT_TRUE(seen->names.empty());
    settings.seeds = {{"127.0.0.1", static_cast<std::uint16_t>(other.port())}};
    cluster theirs{settings};
    EXPECT_EQ(read_cached(theirs, "k"), "theirs");
    EXPECT_EQ(settle(theirs, "k"), "theirs") << "it has a cache of its own";
    EXPECT_EQ(read_cached(ours, "k"), "ours");
    EXPECT_EQ(seen->names, std::vector<std::string>{"cache_not_shared"});
}

TEST(shared_cache, is_for_clients_of_the_same_servers) {
    SKIP_WITHOUT("client-side caching");
    config settings = caching();
    settings.cache.enabled = false;  // the shared cache is enough
    settings.cache.shared = std::make_shared<shared_cache>();
    client first{settings};
    settle(first, "k");
    config other = settings;
    other.database = 1;
    EXPECT_EQ(thrown_by([&] { return client{other}; }), errc::invalid_argument);
    other = settings;
    other.username = "ada";
    other.password = "pw";
    EXPECT_EQ(thrown_by([&] { return async_client{other}; }), errc::invalid_argument);
    EXPECT_EQ(thrown_by([&] { return cluster{settings}; }), errc::invalid_argument);
}

}  // namespace
}  // namespace valkeyxx::testing::shared_cache_test
