// Commands of modules in a cluster: routing, lost replies, exactly_once() and cached().
#include <gtest/gtest.h>

#include "command_core/module_table.hpp"
#include "module_servers.hpp"

#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::module_cluster_test {
namespace {

using namespace commands;

struct module_cluster : ::testing::Test {
    void SetUp() override {
        if (on_kvrocks()) GTEST_SKIP() << "the tests start no cluster of Kvrocks";
    }

    static local_cluster& servers() {
        static local_cluster started{{.shards = 2, .arguments = module_arguments(), .automatic_failover = false}};
        return started;
    }

    static std::string fresh_url(const std::string& options = "") {
        servers().reset();
        return servers().url(patient + options);
    }

    // `changed` reads with cached(), and tells whether it sees the write.
    static void expect_invalidation(cluster& reader, const std::function<bool()>& changed, const command<void>& write) {
        poll_until("a hit", [&] { return !changed() && reader.cache_statistics().hits > 0; });
        cluster{servers().url(patient)}.execute(write);
        poll_until("the invalidation", changed);
    }
};

constexpr std::chrono::hours ttl{1};
constexpr std::array point{1.0F, 0.0F};

TEST_F(module_cluster, the_table_agrees_with_the_modules_that_are_loaded) {
    admin server{module_port()};
    int compared = 0;
    for (const module_command& ours : module_commands) {
        const auto theirs = server.call({"COMMAND", "INFO", std::string{ours.name}}).items.at(0).items;
        if (theirs.empty() || has(ours.flags, command_flags::module)) continue;
        SCOPED_TRACE(ours.name);
        ++compared;
        EXPECT_TRUE(theirs[1].text == "-1" || theirs[1].text == std::to_string(ours.arity));  // -1: not declared
        EXPECT_EQ(theirs[2].flat().find("write") != std::string::npos, has(ours.flags, command_flags::write));
        EXPECT_EQ(theirs[2].flat().find("denyoom") != std::string::npos, has(ours.flags, command_flags::denyoom));
        EXPECT_EQ(std::stoi(theirs[4].text), ours.keys.last < 0 ? ours.keys.last : 1);
        EXPECT_EQ(std::stoi(theirs[5].text), ours.keys.step);
    }
    if (compared == 0) GTEST_SKIP() << "needs a module";
}

TEST_F(module_cluster, json_follows_its_slot) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    cluster c{fresh_url()};
    c.execute(json_mset({{"a", "$", "1"}, {"{a}2", "$", "2"}}));
    servers().half_move_slot("a");
    EXPECT_EQ(c.execute(raw<int>("json.get", "a", ".")), 1);
    servers().move_slot("a");
    EXPECT_EQ(c.execute(json_mget<int>({"a", "{a}2"})).at(1).at(0), 2);
    EXPECT_EQ(c.try_execute(json_mget({"a", "b"})).error(), errc::cross_slot);
}

TEST_F(module_cluster, json_is_repeated_only_if_it_reads) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    cluster c{fresh_url()};
    for (const char* name : {"JSON.SET", "JSON.NUMINCRBY", "JSON.GET"}) servers().lose_next_reply(name);
    EXPECT_TRUE(c.try_execute(json_set("a", 1)).error().may_have_run());
    EXPECT_TRUE(c.try_execute(json_numincrby("a", "$", 1)).error().may_have_run());
    EXPECT_EQ(c.execute(json_get<int>("a")), 2);
    EXPECT_EQ(servers().lost_replies(), 3);
}

TEST_F(module_cluster, json_takes_effect_once_and_reaches_the_replica) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    for (const std::string protocol : {"2", "3"}) {
        cluster c{fresh_url("&repeat=exactly_once&protocol=" + protocol)};
        c.execute(json_set("a", "[0,[],true]"));
        servers().lose_next_reply("JSON.ARRAPPEND");
        EXPECT_EQ(c.execute(json_arrappend("a", "$[*]", {7})), (json_counts{{}, 1, {}}));
        EXPECT_FALSE(c.execute(json_set("a", "$", 1, set_if::does_not_exist)));
        transaction both;
        both.add(json_toggle("a", "$[2]"));
        const auto sum = both.add(json_numincrby("a", "$[0]", 1));
        servers().lose_next_reply("JSON.TOGGLE");
        EXPECT_EQ(c.execute(both)[sum].value().at(0), 1);
        EXPECT_EQ(servers().lost_replies(), 2);
        EXPECT_TRUE(c.execute(json_set_if_match("a", "$[1][?(@==7)]", 8).exactly_once()));
        servers().fail_over("a");
        EXPECT_EQ(c.execute(json_get("a")), "[1,[8],false]");
    }
}

TEST_F(module_cluster, json_is_cached_until_it_changes) {
    VALKEYXX_NEEDS_COMMAND("JSON.SET");
    cluster c{fresh_url("&cache=yes")};
    c.execute(json_set("a", 1));
    expect_invalidation(
        c, [&] { return c.execute(json_get<int>("a").cached(ttl)) == 2; }, json_set("a", 2));
    c.execute(json_numincrby("a", "$", 1));
    EXPECT_EQ(c.execute(json_get<int>("a").cached(ttl)), 3);
}

TEST_F(module_cluster, a_vector_is_added_once_and_reaches_the_replica) {
    VALKEYXX_NEEDS_COMMAND("VADD");
    cluster c{fresh_url()};
    servers().lose_next_reply("VADD");
    EXPECT_TRUE(c.try_execute(vadd("a", "x", point)).error().may_have_run());
    servers().lose_next_reply("VADD");
    EXPECT_TRUE(c.execute(vadd("a", "y", point, {.cas = true}).exactly_once()));
    transaction both;
    const auto added = both.add(vadd("a", "y", point));
    const auto similar = both.add(vsim("a", point));
    const auto done = cluster{servers().url(std::string{patient} + "&repeat=exactly_once")}.execute(both);
    EXPECT_FALSE(done[added].value());
    EXPECT_EQ(done[similar].value().size(), 2U);
    servers().fail_over("a");
    servers().lose_next_reply("VSIM");
    EXPECT_EQ(c.execute(vsim("a", point)).size(), 2U);
    EXPECT_EQ(servers().lost_replies(), 3);
}

TEST_F(module_cluster, similar_elements_are_cached_until_the_set_changes) {
    VALKEYXX_NEEDS_COMMAND("VADD");
    cluster c{fresh_url("&cache=yes")};
    c.execute(vadd("b", "x", point));
    expect_invalidation(
        c, [&] { return c.execute(vsim("b", point).cached(ttl)).size() == 2; }, vadd("b", "y", point).as<void>());
}

}  // namespace
}  // namespace valkeyxx::testing::module_cluster_test
