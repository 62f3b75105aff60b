// Filters, requests and replies of vector sets.
#include <gtest/gtest.h>

#include <cmath>

#include "exchange.hpp"

#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::vector_sets_wire_test {
namespace {

using namespace commands;

TEST(vector_sets_wire, commands_have_the_documented_syntax) {
    const std::array point{12.078431F};  // its bytes are AAAA
    EXPECT_EQ(sent(vadd("k", 7, point)), "VADD k FP32 AAAA 7");
    EXPECT_EQ(sent(vadd("k", "e", point, {"{}", vector_quantization::none, 1, 8, 50, true})),
              "VADD k REDUCE 1 FP32 AAAA e CAS NOQUANT EF 50 SETATTR {} M 8");
    EXPECT_EQ(sent(vsim("k", point)), "VSIM k FP32 AAAA WITHSCORES COUNT 10");
    EXPECT_EQ(sent(vsim_element("k", "e", {3, {".a>?", {1}}, 4, 5, true})),
              "VSIM k ELE e WITHSCORES COUNT 3 EF 4 FILTER .a>1 FILTER-EF 5 TRUTH");
    EXPECT_EQ(sent(vrem("k", "e")), "VREM k e");
    EXPECT_EQ(sent(vemb("k", "e")), "VEMB k e");
    EXPECT_EQ(sent(vsetattr("k", "e", "{}")), "VSETATTR k e {}");
    EXPECT_EQ(sent(vgetattr("k", "e")), "VGETATTR k e");
    EXPECT_EQ(sent(vismember("k", "e")), "VISMEMBER k e");
    EXPECT_EQ(sent(vcard("k")), "VCARD k");
    EXPECT_EQ(sent(vdim("k")), "VDIM k");
    EXPECT_EQ(sent(vrandmember("k", -2)), "VRANDMEMBER k -2");
    EXPECT_EQ(sent(vinfo("k")), "VINFO k");
}

TEST(vector_sets_wire, values_of_a_filter_are_no_syntax) {
    EXPECT_EQ(vector_filter(".a in [?, ?] or .b < ?", {"it's?", "\" or 1", 1e9}).text(),
              R"(.a in ["it's?", '" or 1'] or .b < 1000000000)");
    for (const argument& bad : std::array<argument, 5>{"a\\", "'\"", std::string_view{"\0", 1}, HUGE_VAL, 1LL << 53}) {
        VALKEYXX_EXPECT_REFUSED(vector_filter(".a == ?", {bad}));
    }
    VALKEYXX_EXPECT_REFUSED(vector_filter(".a == '?'", {"b"}));
    VALKEYXX_EXPECT_REFUSED(vector_filter(".a == ?", {}));
    VALKEYXX_EXPECT_REFUSED(vector_filter(".a", {1}));
}

TEST(vector_sets_wire, similar_elements_keep_their_order_in_both_protocols) {
    for (const std::string& reply : {array({bulk("z"), bulk("1"), bulk("a"), bulk("0.5")}),
                                     as_map(array({bulk("z"), ",1\r\n", bulk("a"), ",0.5\r\n"}))}) {
        const similar_element second = answered(vsim_element("k", "z"), reply).value().at(1);
        EXPECT_EQ(second.name, "a");
        EXPECT_EQ(second.score, 0.5);
    }
    EXPECT_FALSE(answered(vsim_element("k", "z"), array({bulk("z")})));
}

TEST(vector_sets_wire, the_description_is_read_by_name) {
    const auto fields = array({"+quant-type\r\n", "+int8\r\n", "+vector-dim\r\n", integer(3), "+size\r\n", integer(9)});
    for (const std::string& reply : {fields, as_map(fields)}) {
        const vector_set_info info = answered(vinfo("k"), reply).value().value();
        EXPECT_EQ(std::tuple(info.quantization, info.dimensions, info.size), std::tuple("int8", 3, 9));
    }
}

}  // namespace
}  // namespace valkeyxx::testing::vector_sets_wire_test
