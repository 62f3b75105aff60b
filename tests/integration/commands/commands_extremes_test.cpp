// Real servers understand what commands send for the longest and the negative durations, and for large numbers.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "integration/commands/commands_world.hpp"

#include <valkeyxx/codec.hpp>

namespace valkeyxx::testing::commands_extremes_test {
namespace {

using namespace valkeyxx::commands;
using namespace std::chrono_literals;
using texts = std::vector<std::string>;

constexpr auto for_ever = std::chrono::seconds::max();
constexpr std::size_t all = std::numeric_limits<std::size_t>::max();

TEST_P(commands, the_longest_expiry_keeps_a_key) {
    run(set("a", "v"));
    EXPECT_TRUE(run(expire("a", for_ever)));
    run(set("b", "v", std::chrono::milliseconds::max()));
    run(setex("c", std::chrono::hours::max(), "v"));
    run(set("d", "v"));
    run(getex("d", for_ever));
    run(restore("e", run(dump("a")).value(), {.expiry = for_ever}));
    for (const char* key : {"a", "b", "c", "d", "e"}) EXPECT_GT(run(ttl(key)).left, std::chrono::years{900}) << key;
}

TEST_P(commands, a_negative_time_does_not_block) {
    run(xgroup_create("s", "g", "$", {.create_stream = true}));
    for (const auto late : {-1ns, std::chrono::nanoseconds{-1ms}, std::chrono::nanoseconds::min()}) {
        EXPECT_EQ(run(blpop("l", late)), std::nullopt);
        EXPECT_EQ(run(bzpopmin("z", late)), std::nullopt);
        EXPECT_EQ(run(blmove("{l}1", "{l}2", list_end::left, list_end::left, late)), std::nullopt);
        EXPECT_TRUE(run(xread({{"s", "$"}}, {.block = late})).empty());
        EXPECT_TRUE(run(xreadgroup("g", "c", {{"s", ">"}}, {.block = late})).empty());
    }
    run(rpush("l", "job"));
    EXPECT_EQ(run(blpop("l", -1s)), (popped_element{"l", "job"}));
}

// A server would take some of these for 0, and block for ever.
TEST_P(commands, a_raw_pop_ends_however_its_time_is_spelt) {
    for (const char* time : {"-0.001", "-1e-3", "-0.0001", "-5", "0.0001", "1e-3", "1e-400", "0x0.04", "+.01"}) {
        EXPECT_TRUE(run(raw("BLPOP", "l", time).within(1min)).view().is_null()) << time;
    }
    EXPECT_EQ(refusal(raw("BLPOP", "l", "soon")), "ERR");
}

TEST_P(commands, the_longest_time_to_block_is_accepted_in_a_transaction) {
    run(rpush("l", "job"));
    transaction both;
    const auto popped = both.add(blpop("l", for_ever));
    const auto late = both.add(blpop("l", -1s));
    const auto replies = client().execute(both);
    EXPECT_EQ(replies[popped].value(), (popped_element{"l", "job"}));
    EXPECT_EQ(replies[late].value(), std::nullopt);
}

TEST_P(commands, the_longest_idle_time_does_not_become_zero) {
    const std::string id = run(xadd("s", {{"f", "v"}}));
    run(xgroup_create("s", "g", "0"));
    run(xreadgroup("g", "c", {{"s", ">"}}));
    EXPECT_TRUE(run(xclaim("s", "g", "d", for_ever, {id})).empty());
    run(xclaim("s", "g", "d", 0s, {id}, {.idle = for_ever}));
    EXPECT_GT(run(xpending("s", "g", "-", "+", all)).at(0).idle, std::chrono::years{40});
}

TEST_P(commands, the_greatest_size_means_no_limit) {
    run(rpush("l", "1", "2", "3"));
    run(zadd("z", {{"a", 1}, {"b", 2}}));
    run(xadd("s", {{"f", "v"}}));
    EXPECT_EQ(run(lrange("l", 1, std::string::npos)), (texts{"2", "3"}));
    EXPECT_EQ(run(sort("l", {.offset = 1, .count = all})), (texts{"2", "3"}));
    EXPECT_EQ(run(zrangebyscore("z", {0, std::numeric_limits<std::int64_t>::max()}, range_limit{1, all})), texts{"b"});
    EXPECT_EQ(run(xrange("s", "-", "+", {.count = all})).size(), 1U);
    EXPECT_EQ(run(xtrim("s", {.max_length = all})), 0);
    EXPECT_EQ(run(lpop("l", all)), (texts{"1", "2", "3"}));
}

TEST_P(commands, every_large_score_is_read_as_it_was_written) {
    for (const double score : {0x1p53 + 2, 0x1p60 + 256, 0x1p62 + 1024, 1.2345678901234567e19, -9.87654321e18, 1e22}) {
        run(zadd("z", score, "m"));
        EXPECT_EQ(run(zscore("z", "m")), score);
        run(set("k", score));
        EXPECT_EQ(run(get("k").as<double>()), score);
    }
}

TEST_P(commands, a_stored_number_is_read_exactly_or_not_at_all) {
    run(set("k", 100'000.0));
    EXPECT_EQ(run(get("k").as<int>()), 100'000);
    run(set("k", (std::int64_t{1} << 53U) + 1));
    EXPECT_EQ(attempt(get("k").as<double>()).error().code(), errc::unexpected_reply);
    run(set("k", (1U << 24U) + 1));
    EXPECT_EQ(attempt(get("k").as<float>()).error().code(), errc::unexpected_reply);
    run(set("k", in_milliseconds{10s}));
    EXPECT_TRUE(attempt(get("k").as<std::chrono::seconds>()).error().text().contains("in_milliseconds"));
}

}  // namespace
}  // namespace valkeyxx::testing::commands_extremes_test
