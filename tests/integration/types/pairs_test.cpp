// Only replies that have pairs are read as pairs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "integration/testing/deployments.hpp"
#include "integration/types/both_protocols.hpp"

#include <valkeyxx/modules/vector_sets.hpp>

namespace valkeyxx::testing::pairs_test {
namespace {

using namespace commands;
using ::testing::HasSubstr;
using words = std::vector<std::string_view>;
using text_pairs = std::vector<std::pair<std::string, std::string>>;
using scores = std::vector<std::pair<std::string, double>>;
using text_map = std::map<std::string, std::string>;

template <class T>
std::string refusal_of(const words& all) {
    return what_is_thrown<exception>([&] { static_cast<void>(raw<T>(all)); });
}
constexpr auto accepted = "nothing is thrown";

TEST(unpaired_reply, is_refused_with_the_name_of_the_right_call) {
    const std::vector<std::pair<words, std::string>> all{
        {{"ZREVRANGE", "k", "0", "-1"}, "zrevrange_with_scores()"},
        {{"zrange", "withscores", "0", "-1", "REV"}, "zrange_with_scores()"},
        {{"ZRANGEBYSCORE", "k", "0", "9", "LIMIT", "0", "2"}, "zrangebyscore_with_scores()"},
        {{"ZUNION", "2", "a", "b"}, "zunion_with_scores()"},
        {{"ZRANDMEMBER", "k", "4"}, "zrandmember_with_scores()"},
        {{"ZUNION", "2", "a", "withscores:b"}, "zunion_with_scores()"},
        {{"ZRANGE", "k", "-", "+", "BYLEX"}, "zmscore()"},
        {{"ZRANGEBYLEX", "k", "-", "+"}, "zmscore()"},
        {{"HRANDFIELD", "k", "4"}, "hrandfield_with_values()"},
        {{"HKEYS", "k"}, "hgetall()"},
        {{"HVALS", "k"}, "hgetall()"},
        {{"SMEMBERS", "k"}, "std::set"},
        {{"KEYS", "*"}, "mget()"},
        {{"PUBSUB", "CHANNELS"}, "pubsub_numsub()"},
        {{"GEOSEARCH", "k", "FROMMEMBER", "a", "BYRADIUS", "1", "km"}, "geosearch_details()"},
        {{"VSIM", "k", "ELE", "a"}, "WITHSCORES"}};
    for (const auto& [command, remedy] : all) {
        EXPECT_THAT(refusal_of<text_pairs>(command), HasSubstr(remedy));
        EXPECT_THAT(refusal_of<text_map>(command), HasSubstr(remedy));
        EXPECT_THAT((refusal_of<std::optional<std::unordered_map<std::string, double>>>(command)), HasSubstr(remedy));
        EXPECT_EQ(refusal_of<std::vector<std::string>>(command), accepted);
    }
    EXPECT_EQ(what_is_thrown<exception>([] { static_cast<void>(zrevrange("k", 0, -1).as<scores>()); }),
              "ZREVRANGE returns members without their scores, which cannot be read as pairs: use "
              "zrevrange_with_scores(), or add WITHSCORES");
}

TEST(unpaired_reply, is_refused_for_other_types_with_a_score) {
    const words best_two{"ZREVRANGE", "k", "0", "1"};
    EXPECT_THAT((refusal_of<std::pair<std::string, double>>(best_two)), HasSubstr("without their scores"));
    EXPECT_THAT(refusal_of<std::optional<scored_member>>(best_two), HasSubstr("without their scores"));
    EXPECT_THAT(refusal_of<std::vector<similar_element>>({"VSIM", "k", "ELE", "1"}), HasSubstr("without their scores"));
    EXPECT_EQ((refusal_of<std::pair<std::string, std::string>>(best_two)), accepted);
}

TEST(unpaired_reply, of_a_scan_is_refused_too) {
    using step = scan_step<std::pair<std::string, std::string>>;
    EXPECT_THAT(refusal_of<step>({"SSCAN", "k", "0"}), HasSubstr("members in no order"));
    EXPECT_THAT(refusal_of<step>({"HSCAN", "k", "0", "NOVALUES"}), HasSubstr("hscan()"));
    EXPECT_THAT((refusal_of<std::pair<std::string, text_map>>({"SCAN", "0"})), HasSubstr("keys without"));
    EXPECT_EQ(refusal_of<step>({"HSCAN", "k", "0"}), accepted);
    EXPECT_EQ(refusal_of<step>({"ZSCAN", "noscores", "0", "MATCH", "noscores"}), accepted);
}

TEST(answers_in_the_order_of_the_arguments, are_refused_only_as_a_map) {
    for (const words& command : {words{"HMGET", "k", "a", "b"}, words{"ZMSCORE", "k", "a", "b"},
                                 words{"HGETDEL", "k", "FIELDS", "2", "a", "b"}}) {
        EXPECT_THAT(refusal_of<text_map>(command), HasSubstr("cannot be read as names and values"));
        EXPECT_EQ(refusal_of<text_pairs>(command), accepted);
    }
}

using pairs = in_both_protocols;
INSTANTIATE_TEST_SUITE_P(resp, pairs, ::testing::Values(2, 3));

TEST_P(pairs, are_read_where_the_reply_has_them) {
    const scores stored{{"1001", 50}, {"1002", 40}};
    c.execute(zadd("k", stored));
    EXPECT_EQ(c.execute(zrevrange_with_scores("k", 0, -1).as<scores>()), stored);
    EXPECT_EQ(c.execute(raw<scores>("zrange", "k", 0, -1, "withscores", "rev")), stored);
    EXPECT_EQ(c.execute(raw<scores>("ZPOPMAX", "k", 2)), stored);
}

TEST_P(pairs, that_are_missing_are_an_error_of_try_execute) {
    EXPECT_EQ(c.try_execute<scores>(zrevrange("k", 0, -1)).error(), errc::invalid_argument);
    EXPECT_EQ(c.try_execute<text_map>("HMGET", "k", "a", "b").error(), errc::invalid_argument);
    EXPECT_EQ(c.new_session().try_execute<text_map>(hvals("k")).error(), errc::invalid_argument);
}

TEST_P(pairs, are_read_where_the_user_decides_on_the_order) {
    const text_map one{{"ada", "London"}};
    c.execute(rpush("k", "ada", "London"));
    EXPECT_EQ(c.execute(lrange("k", 0, -1).as<text_map>()), one);
    EXPECT_EQ(c.execute(raw<text_map>("EVAL", "return {'ada', 'London'}", 0)), one);
    c.execute(mset({{"{k}name", "ada"}, {"{k}city", "London"}}));
    EXPECT_EQ(c.execute(mget("{k}name", "{k}city").as<text_map>()), one);
    EXPECT_EQ(refusal_of<text_map>({"MODULE.NEW", "k"}), accepted);
}

}  // namespace
}  // namespace valkeyxx::testing::pairs_test
