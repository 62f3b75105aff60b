// Vector sets on a real server.
#include <gtest/gtest.h>

#include "module_servers.hpp"

#include <valkeyxx/modules/json.hpp>
#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::vector_sets_test {
namespace {

using namespace commands;
using point = std::vector<float>;

struct vector_sets : module_test {
    void SetUp() override {
        VALKEYXX_NEEDS_COMMAND("VADD");
        c.execute(vadd("k", "a", point{1, 0}, {.attributes = R"({"n":1,"t":"x","on":true})"}));
        c.execute(vadd("k", "b", point{1, 1}, {.attributes = R"({"n":200000,"t":"y","on":false})"}));
        c.execute(vadd("k", "c", point{-1, 0}));
    }

    std::string similar(const vsim_options& options) {
        std::string all;
        for (const similar_element& one : c.execute(vsim("k", point{1, 2}, options))) all += one.name;
        return all;
    }
};
INSTANTIATE_TEST_SUITE_P(resp, vector_sets, ::testing::Values(2, 3));

TEST_P(vector_sets, the_most_similar_come_first) {
    EXPECT_EQ(similar({}), "bac");
    EXPECT_EQ(similar({.count = 2, .ef = 50, .exact = true}), "ba");
    EXPECT_NEAR(c.execute(vsim_element("k", "a")).at(1).score, 0.85, 0.01);
    EXPECT_TRUE(c.execute(vsim("missing", point{1, 0})).empty());
    EXPECT_EQ(c.try_execute(vsim("k", point{1})).error(), errc::server_error);
}

TEST_P(vector_sets, values_in_filters_match_only_themselves) {
    EXPECT_EQ(similar({.filter = {".n > ? and .n < ?", {-1e-9, 1e5}}, .filter_ef = 100}), "a");
    EXPECT_EQ(similar({.filter = {".on == ?", {false}}}), "b");
    for (const char* text : {R"(x" or .t == "y)", "x' or .t == 'y", "?", "é"}) {
        EXPECT_TRUE(c.execute(vsetattr("k", "c", R"({"t":)" + json_quote(text) + "}")));
        EXPECT_EQ(similar({.filter = {".t == ?", {text}}}), "c") << text;
    }
}

TEST_P(vector_sets, elements_are_read_replaced_and_removed) {
    EXPECT_FALSE(c.execute(vadd("k", "c", point{0, 2}, {.attributes = "{}"})));
    EXPECT_NEAR(c.execute(vemb("k", "c")).value().at(1), 2, 0.02);
    EXPECT_EQ(c.execute(vgetattr("k", "c")), "{}");
    EXPECT_TRUE(c.execute(vrem("k", "c")));
    EXPECT_FALSE(c.execute(vismember("k", "c")));
    EXPECT_FALSE(c.execute(vemb("k", "c")));
    EXPECT_FALSE(c.execute(vgetattr("k", "c")));
    EXPECT_EQ(c.execute(vcard("k")), 2);
    EXPECT_EQ(c.execute(vrandmember("k", -5)).size(), 5U);
}

TEST_P(vector_sets, the_first_element_decides_the_format) {
    EXPECT_FALSE(c.execute(vinfo("l")));
    EXPECT_TRUE(c.execute(vadd("l", 1, point{1, 2, 3}, {"{}", vector_quantization::binary, 2, 8, 50, true})));
    const vector_set_info info = c.execute(vinfo("l")).value();
    EXPECT_EQ(std::tuple(info.quantization, info.size, info.with_attributes, info.m), std::tuple("bin", 1, 1, 8));
    EXPECT_EQ(c.execute(vdim("l")), 2);
}

}  // namespace
}  // namespace valkeyxx::testing::vector_sets_test
