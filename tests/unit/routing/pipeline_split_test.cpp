// What each lane gets of a pipeline, and how the results come together again.
#include "routing/lanes/pipeline_split.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <valkeyxx/commands.hpp>
#include <valkeyxx/slot.hpp>

namespace valkeyxx::pipeline_split_test {
namespace {

using namespace commands;
using detail::pipeline_split;
using detail::result_writer;
using routing::lane_rule;

const lane_rule two_lanes{2, true};

std::string key_in_lane(std::size_t lane, int which = 0) {
    for (int i = 0;; ++i) {
        std::string key = "k" + std::to_string(i);
        if (two_lanes.of(key_slot(key)) == lane && which-- == 0) return key;
    }
}

error refusal(const std::string& text) {
    return error{{.code = errc::server_error, .text = text, .command = "DEL", .executed = executed::yes}};
}

/// Stands for the lanes: each answers its commands with what is given here.
struct answers {
    explicit answers(const pipeline_split& split) : results(split.of_lane().size()) {
        for (std::size_t i = 0; i < results.size(); ++i) {
            writers.emplace_back(results[i], split.of_lane()[i].size());
            views.push_back(&results[i]);
        }
    }
    void number(std::size_t lane, std::size_t index, std::int64_t n) {
        const std::string text = std::to_string(n);
        const resp::node node{
            .at = 0, .size = static_cast<std::uint32_t>(text.size()), .span = 1, .kind = value_kind::integer};
        writers[lane].store(index, reply_view{text.data(), &node});
    }

    std::vector<pipeline_result> results;
    std::vector<result_writer> writers{};
    std::vector<const pipeline_result*> views{};
};

pipeline_result joined(const pipeline_split& split, const answers& all) {
    pipeline_result whole;
    result_writer into{whole, split.size()};
    split.join(all.views, into);
    return whole;
}

TEST(pipeline_split, results_have_the_order_of_the_commands) {
    pipeline whole;
    whole.add(incr(key_in_lane(1)));
    whole.add(incr(key_in_lane(0)));
    whole.add(incr(key_in_lane(1, 1)));
    EXPECT_EQ(pipeline_split::lane_for_all(whole, two_lanes), std::nullopt);
    pipeline_split split{two_lanes};
    split.add(whole);
    ASSERT_EQ(split.of_lane()[0].size(), 1U);
    ASSERT_EQ(split.of_lane()[1].size(), 2U);

    answers all{split};
    all.number(1, 0, 10);
    all.number(0, 0, 20);
    all.writers[1].store(1, refusal("ERR no"));
    const pipeline_result done = joined(split, all);
    ASSERT_EQ(done.size(), 3U);
    EXPECT_EQ(done.get<std::int64_t>(0).value(), 10);
    EXPECT_EQ(done.get<std::int64_t>(1).value(), 20);
    EXPECT_EQ(done.first_failed(), 2U);
    EXPECT_EQ(done.get<std::int64_t>(2).error().text(), "ERR no");
}

TEST(pipeline_split, command_with_keys_of_both_lanes_has_one_result) {
    pipeline_split split{two_lanes};
    const auto deletion = del(key_in_lane(0), key_in_lane(1), key_in_lane(1, 1));
    split.add(detail::command_view::of(deletion.encoded()), nullptr);
    EXPECT_EQ(split.only_lane(), std::nullopt);
    EXPECT_FALSE(split.only_reads());
    ASSERT_EQ(split.of_lane()[0].size(), 1U);
    ASSERT_EQ(split.of_lane()[1].size(), 2U) << "one part for each slot";

    answers all{split};
    all.number(0, 0, 1);
    all.number(1, 0, 1);
    all.number(1, 1, 0);
    EXPECT_EQ(joined(split, all).get<std::int64_t>(0).value(), 2);

    all.writers[1].store(1, refusal("ERR no"));
    const pipeline_result done = joined(split, all);
    ASSERT_TRUE(done.failed(0));
    EXPECT_EQ(done.failure(0), errc::partly_failed);
    EXPECT_EQ(done.failure(0).causes().size(), 1U);
    EXPECT_NE(done.failure(0).text().find("1 of its 3 parts failed"), std::string::npos) << done.failure(0).text();
}

TEST(pipeline_split, pipeline_for_one_lane_is_not_split) {
    pipeline whole;
    EXPECT_EQ(pipeline_split::lane_for_all(whole, two_lanes), lane_rule::first);
    whole.add(incr(key_in_lane(1)));
    whole.add(incr(key_in_lane(1, 1)));
    EXPECT_EQ(pipeline_split::lane_for_all(whole, two_lanes), 1U);
    whole.add(ping());
    EXPECT_EQ(pipeline_split::lane_for_all(whole, two_lanes), std::nullopt);
}

// A single server runs MSET for all keys at once. The commands for each key have to be in the same lane.
TEST(pipeline_split, single_server_gets_a_pipeline_with_keys_of_both_lanes_from_one_lane) {
    const lane_rule server{2, false};
    pipeline whole;
    whole.add(incr(key_in_lane(1)));
    whole.add(incr(key_in_lane(0)));
    EXPECT_EQ(pipeline_split::lane_for_all(whole, server), std::nullopt);
    whole.add(mset({{key_in_lane(0), "1"}, {key_in_lane(1), "1"}}));
    EXPECT_EQ(pipeline_split::lane_for_all(whole, server), 1U);
}

TEST(pipeline_split, single_server_gets_a_pipeline_from_one_lane_if_a_command_can_reach_any_key) {
    const lane_rule server{2, false};
    const auto lane_with = [&](const command<value>& last) {
        pipeline whole;
        whole.add(incr(key_in_lane(1)));
        whole.add(incr(key_in_lane(0)));
        whole.add(last);
        return pipeline_split::lane_for_all(whole, server);
    };
    EXPECT_EQ(lane_with(raw("FLUSHALL")), 1U);
    EXPECT_EQ(lane_with(raw("EVAL", "return 1", "0")), 1U);
    EXPECT_EQ(lane_with(raw("MODULE.COPY", "a", "b")), 1U);
    EXPECT_EQ(lane_with(raw("PING")), std::nullopt);
}

}  // namespace
}  // namespace valkeyxx::pipeline_split_test
