// JSON commands on a real server.
#include <gtest/gtest.h>

#include <optional>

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

// Paths of every kind, of which some select nothing in the sample.
const texts& sample_paths() {
    static const texts all{"$",
                           "$.o",
                           "$['o'].p",
                           "$.o.p.q",
                           "$.o.new",
                           "$.o.v.new",
                           "$.none.new",
                           "$.o.*",
                           "$.*.new",
                           "$..q",
                           "$..none",
                           "$.o['p','v']",
                           "$.o['x','y']",
                           "$.a",
                           "$.a[0]",
                           "$.a[0].new",
                           "$.a[5]",
                           "$.a[1].p.q",
                           "$.o[0]",
                           "$.o[0].new",
                           "$.a[-1].p",
                           "$.a[0:2]",
                           "$.a[4:6]",
                           "$.a[*].v",
                           "$.a[?(@.v==1)]",
                           "$.a[?(@.v==1)].v",
                           "$.a[?(@.v==1)].new",
                           "$.a[?(@.v==2)].v"};
    return all;
}

constexpr const char* sample = R"({"a":[{"v":1,"p":{"q":1}},{"v":3,"p":{"q":1}}],"o":{"v":1,"p":{"q":1}}})";

TEST_P(json, set_returns_true_exactly_if_it_has_written) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no NX and XX";
    for (const std::string& path : sample_paths()) {
        for (const set_if when : {set_if::always, set_if::exists, set_if::does_not_exist}) {
            c.execute(json_set("k", sample));
            const bool said = c.try_execute(json_set("k", path, 7, when)).value_or(false);
            EXPECT_EQ(said, c.execute(json_get("k")) != sample) << path << ' ' << static_cast<int>(when);
        }
    }
    c.execute(json_set("k", sample));
    EXPECT_TRUE(c.execute(json_set("k", "$.a[?(@.v==1)].new", 7)));
    EXPECT_FALSE(c.execute(json_set("k", "$.a[?(@.v==2)].v", 7)));
}

TEST_P(json, two_updates_of_a_key_are_both_written_or_neither) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no paths that match as those of valkey-json";
    int written = 0;
    for (const std::string& first : sample_paths()) {
        for (const std::string& last : sample_paths()) {
            SCOPED_TRACE(std::string{first}.append(" ").append(last));
            const std::vector<json_update> updates{{"k", first, "7"}, {"k", last, "8"}};
            c.execute(json_set("k", sample));
            try {
                c.execute(json_mset(updates));
            } catch (const exception&) {
                ASSERT_EQ(c.execute(json_get("k")), sample);
                continue;
            }
            const auto together = c.execute(json_get("k"));
            c.execute(json_set("k", sample));
            for (const json_update& update : updates) EXPECT_TRUE(c.execute(json_set("k", update.path, update.json)));
            EXPECT_EQ(c.execute(json_get("k")), together);
            ++written;
        }
    }
    EXPECT_GT(written, 40);
}

TEST_P(json, a_filter_that_selects_nothing_fails_all_updates) {
    c.execute(json_set("l", R"([{"v":1}])"));
    EXPECT_EQ(c.try_execute(json_mset({{"k", "$.n", "2"}, {"l", "$[?(@.v==2)].v", "3"}})).error(), errc::server_error);
    EXPECT_EQ(c.execute(json_get<int>("k", "$.n")).at(0), 1);
    c.execute(json_mset({{"k", "$.n", "2"}, {"l", "$[?(@.v==1)].v", "3"}}));
    EXPECT_EQ(c.execute(json_get<int>("k", "$.n")).at(0), 2);
    EXPECT_EQ(c.execute(json_get("l")), R"([{"v":3}])");
}

TEST_P(json, clearing_also_resets_strings_and_booleans) {
    if (on_kvrocks()) GTEST_SKIP() << "Kvrocks has no clearing of strings and booleans";
    EXPECT_EQ(c.execute(json_clear("k", "$.*")), 5);
    EXPECT_EQ(c.execute(json_get("k")), R"({"a":[],"b":false,"n":0,"o":{},"s":""})");
}

}  // namespace
}  // namespace valkeyxx::testing::json_test
