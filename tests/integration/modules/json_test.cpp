// JSON commands on a real server.
#include <gtest/gtest.h>

#include <optional>
#include <random>

#include "module_servers.hpp"
#include "routing/request_text.hpp"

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
        EXPECT_EQ(c.execute(raw<json_counts>("json.get", "k", "$.a[1]")).at(0), before);
        EXPECT_EQ(c.execute(raw("JSON.GET", "k", "$.a[1]").as<std::optional<json_counts>>())->at(0), before);
        EXPECT_EQ(c.execute(json_get<number>("k", "$.a[1]").as<std::string>()), '[' + std::to_string(before) + ']');
        if (on_kvrocks()) continue;  // which adds doubles
        const auto sum = c.try_execute(json_numincrby<std::int64_t>("k", "$.a[1]", 1));
        EXPECT_TRUE(sum ? sum->at(0) == before + 1 : sum.error().executed() == executed::yes) << before;
        transaction both;
        both.add(json_numincrby("k", "$.a[1]", 1));
        const auto exact = both.add(json_get<std::int64_t>("k", "$.a[1]"));
        EXPECT_EQ(c.execute(both)[exact].value().at(0), before + 2);
    }
}

TEST_P(json, a_rounded_sum_is_also_refused_when_it_comes_from_a_record) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no exact sums";
    c.execute(json_set("k", "$.n", 9007199254740994));
    const auto add = json_numincrby<std::int64_t>("k", "$.n", 1).exactly_once("sum", std::chrono::hours{1});
    for (int run = 0; run < 2; ++run) EXPECT_EQ(c.try_execute(add).error(), errc::unexpected_reply);
    EXPECT_EQ(c.execute(json_get<std::int64_t>("k", "$.n")).at(0), 9007199254740995);
}

TEST_P(json, valid_updates_of_a_key_work_as_single_commands_do) {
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
    const auto works = [&](const json_update& u) { return c.try_execute(json_set("k", u.path, u.json)).has_value(); };
    const auto compare = [&](const std::vector<json_update>& updates) {
        std::string trace;
        bool is_valid = true;  // for a plain JSON.MSET: each works on the stored document, and in its turn
        for (const json_update& update : updates) {
            trace += update.path + " = " + update.json + "; ";
            c.execute(reset);
            is_valid &= works(update);
        }
        SCOPED_TRACE(trace);
        c.execute(reset);
        for (const json_update& update : updates) is_valid &= works(update);
        if (!is_valid) return;  // version 1.0.2 may crash
        const auto in_turn = c.execute(json_get("k"));
        const auto together = json_mset(updates);
        const auto words = routing::words_of(together.encoded().bytes());
        if (words.at(2) == "$" && words.size() > 4) return;  // here, too
        c.execute(reset);
        c.execute(together);
        ASSERT_EQ(c.execute(json_get("k")), in_turn);
        ++compared;
    };
    const texts values{
        "2", "{}", "[]", "[{}]", R"({"p":{}})", R"({"v":2})", R"({"a":[{"v":2},{"v":1,"p":{}}],"o":{"v":1,"p":{}}})"};
    std::mt19937 dice{static_cast<unsigned>(GetParam())};
    for (const std::string& first : paths) {
        for (const std::string& last : paths) {
            for (const std::string& text : values) {
                const json_update between{"k", paths[dice() % paths.size()], values[dice() % values.size()]};
                ASSERT_NO_FATAL_FAILURE(compare({{"k", first, text}, {"k", last, "7"}}));
                ASSERT_NO_FATAL_FAILURE(compare({{"k", first, text}, between, {"k", last, "7"}}));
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

TEST_P(json, a_missing_path_after_a_filter_fails_all_updates) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no error for such a path";
    c.execute(json_set("k", R"([{"v":1}])"));
    EXPECT_FALSE(c.try_execute(json_mset({{"k", "$[?(@.v==1)]", "null"}, {"k", "$[5].b", "3"}})));
    EXPECT_EQ(c.execute(json_get("k")), R"([{"v":1}])");
}

TEST_P(json, clearing_also_resets_strings_and_booleans) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no clearing of strings and booleans";
    EXPECT_EQ(c.execute(json_clear("k", "$.*")), 5);
    EXPECT_EQ(c.execute(json_get("k")), R"({"a":[],"b":false,"n":0,"o":{},"s":""})");
}

}  // namespace
}  // namespace valkeyxx::testing::json_test
