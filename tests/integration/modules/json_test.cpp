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

}  // namespace
}  // namespace valkeyxx::testing::json_test
