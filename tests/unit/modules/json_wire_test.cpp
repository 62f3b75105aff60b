// Requests and replies of JSON commands.
#include <gtest/gtest.h>

#include <random>

#include "exchange.hpp"

#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/outcome.hpp>

namespace valkeyxx::testing::json_wire_test {
namespace {

using namespace commands;
using texts = std::vector<std::string>;

TEST(json_wire, commands_have_the_documented_syntax) {
    EXPECT_EQ(json_get("k").encoded().bytes(), request({"JSON.GET", "k"}));
    EXPECT_EQ(json_numincrby("k", "$.n", 2).encoded().bytes(), request({"JSON.NUMINCRBY", "k", "$.n", "2"}));
    EXPECT_EQ(sent(json_set("k", "{}")), "JSON.SET k $ {}");
    EXPECT_EQ(sent(json_set("k", "$.a", true, set_if::exists)), "JSON.SET k $.a true XX");
    EXPECT_EQ(sent(json_set("k", "$.a", 1.5, set_if::does_not_exist)), "JSON.SET k $.a 1.5 NX");
    EXPECT_EQ(sent(json_mset({{"a", "$", "1"}, {"b", "$.c", "2"}})), "JSON.MSET a $ 1 b $.c 2");
    EXPECT_EQ(sent(json_get("k", "$.a")), "JSON.GET k $.a");
    EXPECT_EQ(sent(json_mget({"a", "b"})), "JSON.MGET a b $");
    EXPECT_EQ(sent(json_del("k", "$")), "JSON.DEL k $");
    EXPECT_EQ(sent(json_clear("k", "$")), "JSON.CLEAR k $");
    EXPECT_EQ(sent(json_type("k", "$")), "JSON.TYPE k $");
    EXPECT_EQ(sent(json_nummultby("k", "$", 0.5)), "JSON.NUMMULTBY k $ 0.5");
    EXPECT_EQ(sent(json_toggle("k", "$")), "JSON.TOGGLE k $");
    EXPECT_EQ(sent(json_strappend("k", "$", json_quote("x"))), R"(JSON.STRAPPEND k $ "x")");
    EXPECT_EQ(sent(json_strlen("k", "$")), "JSON.STRLEN k $");
    EXPECT_EQ(sent(json_arrappend("k", "$", {1, false, "null"})), "JSON.ARRAPPEND k $ 1 false null");
    EXPECT_EQ(sent(json_arrinsert("k", "$", -1, {"[]", "{}"})), "JSON.ARRINSERT k $ -1 [] {}");
    EXPECT_EQ(sent(json_arrindex("k", "$", 7)), "JSON.ARRINDEX k $ 7");
    EXPECT_EQ(sent(json_arrlen("k", "$")), "JSON.ARRLEN k $");
    EXPECT_EQ(sent(json_arrpop("k", "$")), "JSON.ARRPOP k $ -1");
    EXPECT_EQ(sent(json_arrtrim("k", "$", 1, 2)), "JSON.ARRTRIM k $ 1 2");
    EXPECT_EQ(sent(json_objkeys("k", "$")), "JSON.OBJKEYS k $");
    EXPECT_EQ(sent(json_objlen("k", "$")), "JSON.OBJLEN k $");
}

TEST(json_wire, paths_that_a_server_would_misread_are_refused) {
    VALKEYXX_EXPECT_REFUSED(json_get("k", ".a"));
    VALKEYXX_EXPECT_REFUSED(json_del("k", ""));
    VALKEYXX_EXPECT_REFUSED(json_del("k", std::string_view{"$\0.a", 4}));
    for (const char* name : {"a\"", "a\\", "a/b", "~", "\n"}) VALKEYXX_EXPECT_REFUSED(json_member("$", name));
    EXPECT_EQ(json_member("$.a", "*.b"), R"($.a["*.b"])");
}

TEST(json_wire, matches_in_json_text_are_decoded_one_by_one) {
    EXPECT_EQ(answered(json_get("k", "$"), bulk(R"([ {"a":[1,2]}, "],\"\\" ,null ])")).value(),
              (texts{R"({"a":[1,2]})", R"("],\"\\")", "null"}));
    EXPECT_EQ(answered(json_get<bool>("k", "$"), bulk("[true,false]")).value(), (std::vector{true, false}));
    EXPECT_EQ(answered(json_numincrby<std::int64_t>("k", "$", 1), bulk("[null,9007199254740993]")).value(),
              (json_counts{std::nullopt, 9007199254740993}));
    EXPECT_TRUE(answered(json_get("k", "$"), bulk("[]")).value().empty());
    EXPECT_FALSE(answered(json_get<bool>("k", "$"), bulk("[null]")));
    EXPECT_FALSE(answered(json_get<int>("k", "$"), bulk(R"(["1"])")));
}

TEST(json_wire, nulls_of_both_protocols_are_missing_keys_and_wrong_types) {
    for (const std::string& nil : {nil(), std::string{"_\r\n"}}) {
        EXPECT_EQ(answered(json_get("k"), nil).value(), std::nullopt);
        EXPECT_FALSE(answered(json_set("k", "$", 1), nil).value());
        EXPECT_EQ(answered(json_arrlen("k", "$"), array({nil, integer(3)})).value(), (json_counts{std::nullopt, 3}));
        EXPECT_EQ(answered(json_mget<int>({"a", "b"}), array({nil, bulk("[1,2]")})).value(),
                  (std::vector<json_matches<int>>{{}, {1, 2}}));
        EXPECT_EQ(answered(json_objkeys("k", "$"), array({nil, array({bulk("null")})})).value().at(1), texts{"null"});
    }
}

TEST(json_wire, broken_arrays_are_errors) {
    for (const char* text : {"", "1", "[", "[1", "[1,]", "[,1]", "[1}", "[1]2", "[\"]", "[\"\\", "[[1]", "{}"}) {
        EXPECT_EQ(answered(json_get("k", "$"), bulk(text)).error(), errc::unexpected_reply) << text;
    }
}

TEST(json_wire, only_valid_strings_are_unquoted) {
    EXPECT_EQ(json_unquote(R"("\u0041\u00e9\u20AC\ud83d\ude00\/\b")").value(), "Aé€😀/\b");
    for (const char* json :
         {"", "1", "\"", R"("a"b")", R"("\")", "\"\\", R"("\x")", R"("\u12")", R"("\ud83d")", R"("\ude00\ude00")"}) {
        EXPECT_FALSE(json_unquote(json)) << json;
    }
    VALKEYXX_EXPECT_REFUSED(json_quote("\xFF"));
}

TEST(json_wire, any_text_returns_from_an_array_as_it_was_quoted) {
    const texts pieces{"\"", "\\", "[",         "]", "{", "}", ",", " ", "u", "\n", std::string(1, '\0'),
                       "é",  "😀", "\U000E0001"};
    for (unsigned seed = 0; seed < 500; ++seed) {
        std::mt19937 dice{seed};
        std::string text;
        for (auto left = dice() % 8; left > 0; --left) text += pieces[dice() % pieces.size()];
        const auto both = answered(json_get("k", "$"), bulk("[[" + json_quote(text) + "]," + json_quote(text) + "]"));
        EXPECT_EQ(json_unquote(both.value().at(1)).value(), text) << seed;
    }
}

TEST(json_wire, a_sum_that_may_be_rounded_is_no_integer) {
    for (const char* text : {"[9007199254740992]", "[1,null,-9007199254740996]", "[1e+17]", "[9007199254740992.0]"}) {
        const auto sum = answered(json_numincrby<std::int64_t>("k", "$", 1), bulk(text));
        ASSERT_FALSE(sum) << text;
        EXPECT_NE(sum.error().text().find("json_get()"), std::string::npos) << text;
        EXPECT_FALSE(answered(json_nummultby<std::uint64_t>("k", "$", 1), bulk(text))) << text;
        EXPECT_TRUE(answered(json_numincrby("k", "$", 1), bulk(text))) << text;
    }
    for (const std::string& exact :
         {bulk("[9007199254740991,9007199254740994,100000000000000000]"), array({":9007199254740992\r\n"})}) {
        EXPECT_TRUE(answered(json_numincrby<std::int64_t>("k", "$", 1), exact)) << exact;
    }
}

TEST(json_wire, only_the_command_decides_whether_a_number_may_be_rounded) {
    const std::string large = bulk("[9007199254740996]");
    EXPECT_FALSE(answered(raw<json_matches<std::int64_t>>("json.numincrby", "k", "$", 1), large));
    EXPECT_FALSE(answered(json_nummultby("k", "$", 1).as<std::optional<json_counts>>(), large));
    const auto read = json_get<std::optional<std::int64_t>>("k", "$");
    EXPECT_EQ(sent(read), "JSON.GET k $");
    EXPECT_EQ(answered(read, large).value().at(0), 9007199254740996);
    EXPECT_EQ(answered(raw<json_counts>("EVAL", "...", 0), large).value().at(0), 9007199254740996);
    const auto recorded = answered(find_outcome<json_counts>("script", "k"), array({large})).value();
    EXPECT_EQ(recorded.value().reply.at(0), 9007199254740996);
}

TEST(json_wire, types_are_read_with_and_without_an_array_around_them) {
    const std::string two = array({bulk("integer"), bulk("string")});
    for (const std::string& reply : {two, array({two})})
        EXPECT_EQ(answered(json_type("k", "$.*"), reply).value(), (texts{"integer", "string"}));
    for (const std::string& reply : {nil(), array({}), array({"_\r\n"}), array({array({})})})
        EXPECT_TRUE(answered(json_type("k", "$.*"), reply).value().empty()) << reply;
    EXPECT_EQ(answered(json_type("k", "$"), array({bulk("null")})).value(), texts{"null"});
    EXPECT_EQ(answered(json_objkeys("k", "$"), array({two})).value().size(), 1U);
}

TEST(json_wire, only_a_path_of_names_is_set_without_a_script) {
    for (const char* path : {"$", "$.a", "$.a-b.é", R"($["*.[0]"]['"'].c)", R"($["a/b"].c)"}) {
        EXPECT_TRUE(sent(json_set("k", path, 1)).starts_with("JSON.SET")) << path;
        EXPECT_TRUE(sent(json_mset({{"k", path, "1"}})).starts_with("JSON.MSET")) << path;
    }
    for (const char* path : {"$.", "$.*", "$..a", "$.a[0]", "$[-1]", "$[0:1]", "$['a','b']", "$[?(@.u=='a/b')].c", "$[",
                             "$['", "$['a'", "$[]", "$]", "$a", R"($["a\"]"])"}) {
        EXPECT_TRUE(sent(json_set("k", path, 1)).starts_with("EVALSHA")) << path;
        EXPECT_TRUE(sent(json_mset({{"k", path, "1"}})).starts_with("EVALSHA")) << path;
    }
    for (const char* path : {"$.a/b", "$[0]['a~b']", R"($["a/.b"])"}) {
        VALKEYXX_EXPECT_REFUSED(json_set("k", path, 1)) << path;
        VALKEYXX_EXPECT_REFUSED(json_mset({{"k", path, "1"}})) << path;
    }
}

using two_paths = std::pair<const char*, const char*>;

TEST(json_wire, updates_of_one_key_are_refused_if_one_may_remove_the_path_of_another) {
    for (const auto& [first, second] : std::vector<two_paths>{{"$", "$"},
                                                              {"$", "$.a"},
                                                              {"$.a", "$"},
                                                              {"$.a", "$.a.b"},
                                                              {"$['a']", R"($["a"][1])"},
                                                              {"$.a[1]", "$['a'][01].b"},
                                                              {"$.a[-1]", "$.a[0].b"},
                                                              {"$.a[0:2]", "$.a[1].b"},
                                                              {"$.*", "$.a.b"},
                                                              {"$.b", "$..a"},
                                                              {"$.a[?(@.v==1)]", "$.a[5].x"}}) {
        VALKEYXX_EXPECT_REFUSED(json_mset({{"k", first, "1"}, {"l", "$", "1"}, {"k", second, "2"}}))
            << first << ' ' << second;
        EXPECT_NO_THROW(static_cast<void>(json_mset({{"k", first, "1"}, {"l", second, "2"}})));
    }
}

TEST(json_wire, other_updates_of_one_key_are_sent) {
    for (const auto& [first, second] : std::vector<two_paths>{
             {"$.a", "$.ab.c"}, {"$.a", "$.a"}, {"$.a.b", "$.a"}, {"$.a", "$['a.b']"}, {"$.a[1]", "$.a[10].b"}}) {
        EXPECT_TRUE(sent(json_mset({{"k", first, "1"}, {"k", second, "2"}})).ends_with(std::string{second} + " 2"));
    }
}

TEST(json_wire, many_updates_of_one_key_are_all_checked) {
    std::vector<json_update> all;
    for (int i = 0; i < 20'000; ++i) all.push_back({"k", "$.a.m" + std::to_string(i), "1"});
    EXPECT_EQ(routing::words_of(json_mset(all).encoded().bytes()).size(), 1 + 3 * all.size());
    all.push_back({"k", "$.a.m7.x", "1"});
    VALKEYXX_EXPECT_REFUSED(json_mset(all));
}

}  // namespace
}  // namespace valkeyxx::testing::json_wire_test
