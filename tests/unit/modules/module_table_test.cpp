// What the client concludes from the table for commands of modules.
#include <gtest/gtest.h>

#include "command_core/module_table.hpp"
#include "features/exactly_once/once_member.hpp"
#include "features/exactly_once/once_replies.hpp"
#include "routing/reads/key_reach.hpp"
#include "routing/retry/order_key.hpp"

#include <valkeyxx/modules/bloom.hpp>
#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/search.hpp>
#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::module_table_test {
namespace {

using namespace commands;

template <class R>
command_facts facts(const command<R>& c) {
    return c.encoded().facts();
}

TEST(module_table, only_keys_decide_the_slot) {
    for (const auto& f : {facts(json_mget({"{a}1", "{a}2"})), facts(json_mset({{"a", "$", "1"}, {"{a}2", "$", "2"}})),
                          facts(raw("json.get", "a", "INDENT", " ", ".")), facts(ft_search("films{a}", {}))}) {
        EXPECT_EQ(f.route, key_route::slot) << f.info->name;
        EXPECT_EQ(f.slot, key_slot("a")) << f.info->name;
    }
    EXPECT_EQ(facts(json_mget({"a", "b"})).route, key_route::cross_slot);
    EXPECT_EQ(facts(json_mset({{"a", "$", "1"}, {"b", "$", "2"}})).route, key_route::cross_slot);
}

TEST(module_table, raw_calls_use_it_except_for_search) {
    for (const module_command& c : module_commands) {
        EXPECT_EQ(facts(raw(c.name)).route == key_route::unlisted, c.name.starts_with("FT.")) << c.name;
    }
}

TEST(module_table, only_reads_are_repeated) {
    for (const auto& f : {facts(json_get("k")), facts(raw("JSON.MGET", "k", "$")), facts(ft_search("i", {}))}) {
        EXPECT_TRUE(f.repeatable) << f.info->name;
    }
    for (const auto& f : {facts(json_set("k", "{}")), facts(vsetattr("k", "e", "{}")), facts(json_del("k", "$[0]")),
                          facts(bf_add("k", 1)), facts(vrem("k", "e")), facts(ft_dropindex("i"))}) {
        EXPECT_FALSE(f.repeatable) << f.info->name;
    }
}

TEST(module_table, only_reads_of_named_keys_can_be_cached) {
    const std::chrono::seconds ttl{1};
    EXPECT_EQ(facts(json_get("k").cached(ttl)).how, handling::cached);
    EXPECT_EQ(facts(bf_exists("k", 1).cached(ttl)).how, handling::cached);
    EXPECT_EQ(facts(bf_add("k", 1).cached(ttl)).how, handling::uncacheable);
    EXPECT_EQ(facts(json_mget({"{a}1", "{a}2"}).cached(ttl)).how, handling::uncacheable);
    EXPECT_EQ(facts(vrandmember("k", 1).cached(ttl)).how, handling::uncacheable);
    EXPECT_EQ(facts(ft_search("i", {}).cached(ttl)).how, handling::uncacheable);
}

TEST(module_table, only_writes_to_named_keys_can_take_effect_once) {
    const auto obstacle = [](const encoded_command& c) {
        return features::once_obstacle({c.bytes(), &c.facts()}, false);
    };
    EXPECT_EQ(obstacle(bf_add("k", 1).encoded()), nullptr);
    EXPECT_STREQ(obstacle(ft_dropindex("i").encoded()), "it has no key");
    EXPECT_TRUE(features::runs_with_resp2(module_id("JSON.ARRAPPEND"))) << "Lua ends an array at a null of RESP3";
}

TEST(module_table, a_search_depends_on_the_writes_to_all_keys) {
    EXPECT_TRUE(routing::spans_slots(facts(ft_search("i", {}))));
    EXPECT_EQ(routing::reach_of_read(facts(ft_search("i", {}))), routing::key_reach::everything);
    EXPECT_EQ(routing::reach_of_read(facts(json_get("k"))), routing::key_reach::slot);
}

}  // namespace
}  // namespace valkeyxx::testing::module_table_test
