// JSON commands on a real server.
#include <gtest/gtest.h>

#include "module_servers.hpp"

#include <valkeyxx/codec.hpp>
#include <valkeyxx/modules/json.hpp>

namespace valkeyxx::testing::json_test {
namespace {

using namespace commands;
using texts = std::vector<std::string>;

struct json : module_test {
    void SetUp() override {
        VALKEYXX_NEEDS_COMMAND("JSON.SET");
        c.execute(json_set("k", R"({"a":[1,2],"b":true,"n":1,"o":{"p":null},"s":"x"})"));
    }
};
INSTANTIATE_TEST_SUITE_P(resp, json, ::testing::Values(2, 3));

TEST_P(json, values_are_set_read_and_removed) {
    EXPECT_EQ(c.execute(json_get("k", "$.*")), (texts{"[1,2]", "true", "1", R"({"p":null})", R"("x")"}));
    EXPECT_TRUE(c.execute(json_set("k", "$.n", false)));
    EXPECT_EQ(c.execute(json_type("k", "$.n")), texts{"boolean"});
    EXPECT_EQ(c.execute(json_objkeys("k", "$.o")).at(0), texts{"p"});
    EXPECT_EQ(c.execute(json_clear("k", "$.o")), 1);
    EXPECT_EQ(c.execute(json_objlen("k", "$.o")), json_counts{0});
    EXPECT_EQ(c.execute(json_del("k", "$.a")), 1);
    EXPECT_EQ(c.execute(json_get("k")), R"({"b":true,"n":false,"o":{},"s":"x"})");
    EXPECT_TRUE(c.execute(json_get("k", "$.a")).empty());
    EXPECT_TRUE(c.execute(json_get("missing", "$")).empty());
    EXPECT_EQ(c.execute(json_get("missing")), std::nullopt);
    EXPECT_EQ(c.try_execute(json_set("k", "no JSON")).error(), errc::server_error);
}

TEST_P(json, a_condition_can_prevent_a_write) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no NX and XX";
    EXPECT_FALSE(c.execute(json_set("k", "$.n", 2, set_if::does_not_exist)));
    EXPECT_TRUE(c.execute(json_set("k", "$.n", 2, set_if::exists)));
}

TEST_P(json, several_documents_are_one_command) {
    c.execute(json_mset({{"k", "$.n", "5"}, {"l", "$", R"({"n":6})"}}));
    EXPECT_EQ(c.execute(json_mget<int>({"k", "missing", "l"}, "$.n")), (std::vector<json_matches<int>>{{5}, {}, {6}}));
}

TEST_P(json, scalars_change_in_place) {
    EXPECT_EQ(c.execute(json_numincrby<int>("k", "$.n", 2)).at(0), 3);
    EXPECT_EQ(c.execute(json_nummultby("k", "$.n", 0.5)).at(0), 1.5);
    EXPECT_EQ(c.execute(json_numincrby("k", "$.s", 1)).at(0), std::nullopt);
    EXPECT_EQ(c.execute(json_toggle("k", "$.b")).at(0), false);
    EXPECT_EQ(c.execute(json_strappend("k", "$.s", json_quote("\""))), json_counts{2});
    EXPECT_EQ(c.execute(json_strlen("k", "$.*")), (json_counts{{}, {}, {}, {}, 2}));
}

TEST_P(json, arrays_change_in_place) {
    EXPECT_EQ(c.execute(json_arrappend("k", "$.a", {3, true})), json_counts{4});
    EXPECT_EQ(c.execute(json_arrinsert("k", "$.a", 0, {0})), json_counts{5});
    EXPECT_EQ(c.execute(json_arrindex("k", "$.a", 3)), json_counts{3});
    EXPECT_EQ(c.execute(json_arrpop<bool>("k", "$.a")).at(0), true);
    EXPECT_EQ(c.execute(json_arrtrim("k", "$.a", 1, 2)), json_counts{2});
    EXPECT_EQ(c.execute(json_arrlen("k", "$.a")), json_counts{2});
    EXPECT_EQ(c.execute(json_get<int>("k", "$.a[*]")), (std::vector{1, 2}));
}

TEST_P(json, types_with_a_codec_go_in_and_out) {
    using time = in_milliseconds<std::chrono::seconds>;
    c.execute(json_set("k", time{std::chrono::seconds{3}}));
    EXPECT_EQ(c.execute(json_get<time>("k")).value().value.count(), 3);
    EXPECT_EQ(c.execute(json_get<time>("k", "$")).at(0).value.count(), 3);
}

TEST_P(json, names_and_strings_of_users_stay_text) {
    for (const char sign : std::string_view{" !#$%&'()*+,-.0:;<=>?@[]^`{|}"}) {
        const std::string name(2, sign);
        const std::string text = name + "\"\\\n\x01é";
        c.execute(json_set("k", "{}"));
        c.execute(json_set("k", json_member("$", name), json_quote(text)));
        EXPECT_EQ(c.execute(json_objkeys("k", "$")).at(0), texts{name});
        EXPECT_EQ(json_unquote(c.execute(json_get("k", json_member("$", name))).at(0)).value(), text);
    }
}

TEST_P(json, a_compare_and_set_succeeds_once) {
    c.execute(json_set("k", R"({"items":[{"state":1}],"n":null})"));
    const char* const open = "$.items[?(@.state==1)].state";
    EXPECT_TRUE(c.execute(json_set_if_match("k", open, 2)));
    for (const char* nothing : {open, "$..none", "$.n[0]", "$.none", "$.none.a", "$.items[5]"}) {
        EXPECT_FALSE(c.execute(json_set_if_match("k", nothing, 3))) << nothing;
    }
    EXPECT_FALSE(c.execute(json_set_if_match("missing", "$", 3)));
    EXPECT_TRUE(c.execute(json_set_if_match("k", "$.n", 4)));
    EXPECT_EQ(c.execute(json_get("k")), R"({"items":[{"state":2}],"n":4})");
}

TEST_P(json, a_whole_document_is_replaced_only_in_the_expected_version) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no filter for an object itself";
    EXPECT_TRUE(c.execute(json_set_if_match("k", "$[?(@.n==1)]", R"({"n":2})")));
    EXPECT_FALSE(c.execute(json_set_if_match("k", "$[?(@.n==1)]", R"({"n":3})")));
    EXPECT_EQ(c.execute(json_get("k")), R"({"n":2})");
}

TEST_P(json, a_large_sum_is_exact_or_an_error_and_can_be_read) {
    using number = std::optional<std::int64_t>;
    for (const std::int64_t before : {9007199254740992, 9007199254740993, -9007199254740994, 100000000000000000}) {
        c.execute(json_set("k", "$.a[1]", before));
        EXPECT_EQ(c.execute(json_get<number>("k", "$.a[1]")).at(0), before);
        EXPECT_EQ(c.execute(json_mget<number>({"k"}, "$.a[1]")).at(0).at(0), before);
        if (on_kvrocks()) continue;  // which adds doubles
        const auto sum = c.try_execute(json_numincrby<std::int64_t>("k", "$.a[1]", 1));
        EXPECT_TRUE(sum ? sum->at(0) == before + 1 : sum.error().executed() == executed::yes) << before;
        transaction both;
        both.add(json_numincrby("k", "$.a[1]", 1));
        const auto exact = both.add(json_get<std::int64_t>("k", "$.a[1]"));
        EXPECT_EQ(c.execute(both)[exact].value().at(0), before + 2);
    }
}

TEST_P(json, two_updates_of_a_key_change_nothing_or_work_as_two_commands_do) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no paths that match as those of valkey-json";
    const texts paths{"$",
                      "$.",
                      "$.o",
                      "$['o'].p",
                      "$.o.p.q",
                      "$.o.*",
                      "$.*",
                      "$.*.p",
                      "$..p",
                      "$.o..q",
                      "$.o['p','v']",
                      "$.a",
                      "$.a[0]",
                      "$.a[-1].p",
                      "$.a[1].p.q",
                      "$.a[0:2]",
                      "$.a[0,1].p",
                      "$.a[*].v",
                      "$.a[?(@.v==1)]",
                      "$.a[?(@.v==1)].p.q",
                      "$.a[*][?(@.v==1)].p",
                      "$.o.v",
                      "$.o[?(@.v==1)]",
                      "$.o[?(@.v==1)].p",
                      "$.o[?(@.v==2)].x",
                      "$.a[?(@.v==2)].x",
                      "$.a[?(@.v==2)]",
                      "$.o[?(@.v==2)].x.y",
                      "$.a[?(@.v==$.o.v)].p"};
    const auto reset = json_set("k", R"({"a":[{"v":1,"p":{"q":1}},{"v":3,"p":{"q":1}}],"o":{"v":1,"p":{"q":1}}})");
    std::size_t compared = 0;
    const auto compare = [&](const json_update& first, const json_update& second) {
        SCOPED_TRACE(first.path + " = " + first.json + ", " + second.path);
        c.execute(reset);
        const auto before = c.execute(json_get("k"));
        if (const auto done = c.try_execute(json_mset({first, second})); !done) {
            ASSERT_EQ(done.error(), errc::server_error);
            EXPECT_EQ(c.execute(json_get("k")), before);
            return;
        }
        const auto together = c.execute(json_get("k"));
        c.execute(reset);
        const bool has_first = c.try_execute(json_set("k", first.path, first.json)).has_value();
        EXPECT_TRUE(has_first || second.path == "$");
        EXPECT_TRUE(c.try_execute(json_set("k", second.path, second.json)));
        EXPECT_EQ(c.execute(json_get("k")), together);
        ++compared;
    };
    for (const std::string& first : paths) {
        for (const std::string& second : paths) {
            for (const char* text : {"2", "{}", "[{}]", R"({"p":{}})"}) {
                ASSERT_NO_FATAL_FAILURE(compare({"k", first, text}, {"k", second, "7"}));
            }
        }
    }
    EXPECT_GT(compared, paths.size() * paths.size());
}

TEST_P(json, a_whole_document_and_then_its_parts_are_set) {
    for (const char* part : {"$.a[0].v", "$.a[*].v", "$.a[?(@.v==1)].v"}) {
        c.execute(json_mset({{"k", "$", R"({"a":[{"v":1}]})"}, {"k", part, "2"}}));
        EXPECT_EQ(c.execute(json_get("k")), R"({"a":[{"v":2}]})") << part;
    }
}

TEST_P(json, an_update_whose_path_was_removed_undoes_the_others) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no error for such a path";
    const std::string before = R"({"a":{"b":9007199254740993},"c":0.1})";
    c.execute(json_set("k", before));
    c.execute(raw("EXPIRE", "k", 3600));
    const auto done = c.try_execute(json_mset({{"new", "$", "1"}, {"k", "$.a", "1"}, {"k", "$.a.b", "2"}}));
    ASSERT_FALSE(done);
    EXPECT_NE(done.error().text().find("update 3"), std::string::npos);
    EXPECT_EQ(c.execute(json_get("k")), before);
    EXPECT_GT(c.execute(raw<int>("TTL", "k")), 0);
    EXPECT_FALSE(c.execute(json_get("new")));
}

TEST_P(json, clearing_also_resets_strings_and_booleans) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no clearing of strings and booleans";
    EXPECT_EQ(c.execute(json_clear("k", "$.*")), 5);
    EXPECT_EQ(c.execute(json_get("k")), R"({"a":[],"b":false,"n":0,"o":{},"s":""})");
}

}  // namespace
}  // namespace valkeyxx::testing::json_test
