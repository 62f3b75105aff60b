// What was sent together and has no reply runs again only if nobody can tell.
#include "routing/retry/repeat_rule.hpp"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <valkeyxx/commands.hpp>

namespace valkeyxx::routing::repeat_rule_test {
namespace {

using namespace commands;
using namespace std::chrono_literals;

template <class... Rs>
bool may_repeat(bool atomic, const command<Rs>&... all) {
    repeat_rule rule{atomic};
    (rule.add(second_run_of(all.encoded().facts())), ...);
    return rule.may_repeat();
}

constexpr bool pipeline = false;
constexpr bool transaction = true;

TEST(repeat_rule, one_write_and_then_reads) {
    EXPECT_TRUE(may_repeat(pipeline, get("k"), get("k"), ttl("k")));
    EXPECT_TRUE(may_repeat(pipeline, set("k", "1"), get("k"), get("j")));
    EXPECT_TRUE(may_repeat(pipeline, expire("k", 3600s), get("k")));
    EXPECT_FALSE(may_repeat(pipeline, get("hits"), set("hits", "0")));
    EXPECT_FALSE(may_repeat(pipeline, get("n"), incr("n")));
    EXPECT_FALSE(may_repeat(pipeline, set("m", "draft"), rename("m", "final")));
    EXPECT_FALSE(may_repeat(pipeline, set("k", "1"), set("k", "2")));
    EXPECT_FALSE(may_repeat(pipeline, set("k", "1"), get("k"), expire("k", 3600s)));
}

TEST(repeat_rule, transaction_may_overwrite_several_times) {
    EXPECT_TRUE(may_repeat(transaction, set("a", "1"), set("b", "2"), mset({{"a", "3"}}), get("a")));
    EXPECT_TRUE(may_repeat(transaction, set("a", "1"), expire("a", 3600s), get("a")));
    EXPECT_FALSE(may_repeat(transaction, expire("a", 3600s), set("a", "1")));
    EXPECT_FALSE(may_repeat(transaction, lrange("q", 0, -1), expire("q", 0s)));
    EXPECT_FALSE(may_repeat(transaction, get("hits"), set("hits", "0")));
}

// What EXPIRE answers tells of a second run if the key is gone by then.
TEST(repeat_rule, short_times_are_not_repeated) {
    EXPECT_EQ(second_run_of(expire("k", 0s).encoded().facts()), second_run::shows);
    EXPECT_EQ(second_run_of(expire("k", 1s).encoded().facts()), second_run::shows);
    EXPECT_EQ(second_run_of(expire("k", 3600s).encoded().facts()), second_run::same);
    EXPECT_EQ(second_run_of(set("k", "v").encoded().facts()), second_run::overwrites);
}

std::string decided(std::vector<unanswered> all) {
    decide_repeats(all);
    std::string text;
    for (const auto& c : all) text += c.may_repeat ? 'y' : 'n';
    return text;
}

TEST(decide_repeats, each_caller_and_slot_is_looked_at_by_itself) {
    const int a = 0;
    const int b = 0;
    using enum second_run;
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 2, overwrites}, {&b, 1, overwrites}}), "yyy");
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 2, reads}, {&a, 1, overwrites}}), "nyn");
    // Each was sent by itself: nobody was promised an order.
    EXPECT_EQ(decided({{nullptr, 1, reads}, {nullptr, 1, overwrites}, {nullptr, 1, shows}}), "yyn");
    // RENAME on a server without slots.
    EXPECT_EQ(decided({{&a, 1, overwrites}, {&a, every_slot, shows}, {&b, 1, overwrites}}), "nny");
}

TEST(decide_repeats, commands_after_one_with_a_record_are_decided_as_without_it) {
    const int a = 0;
    using enum second_run;
    EXPECT_EQ(decided({{&a, 1, skipped}, {&a, 1, skipped}, {&a, 1, reads}}), "yyy");
    EXPECT_EQ(decided({{&a, 1, skipped}, {&a, 1, shows}}), "yn");
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 1, skipped}}), "ny");
    EXPECT_EQ(decided({{&a, 1, overwrites}, {&a, 1, skipped}}), "ny");
}

TEST(decide_repeats, read_is_repeated_if_it_follows_all_writes_and_these_have_records) {
    const int a = 0;
    using enum second_run;
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 1, skipped}, {&a, 1, reads}}), "nyy");
    EXPECT_EQ(decided({{&a, 1, skipped}, {&a, 1, reads}, {&a, 1, skipped}, {&a, 1, reads}}), "ynyy");
    EXPECT_EQ(decided({{&a, 1, overwrites}, {&a, 1, skipped}, {&a, 1, reads}}), "nyn");
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 1, skipped}, {&a, 1, reads}, {&a, 1, shows}}), "nynn");
}

TEST(decide_repeats, script_that_only_reads_keeps_nothing_from_being_repeated) {
    const int a = 0;
    using enum second_run;
    const unanswered reading_script{.caller = &a, .slot = 1, .again = skipped, .writes = false};
    EXPECT_EQ(decided({{&a, 1, skipped}, {&a, 1, reads}, reading_script}), "yyy");
    EXPECT_EQ(decided({{&a, 1, reads}, reading_script, {&a, 1, skipped}}), "nyy");
    EXPECT_EQ(decided({{&a, 1, shows}, reading_script}), "ny");
}

TEST(decide_repeats, caller_may_allow_a_second_run) {
    const int a = 0;
    using enum second_run;
    constexpr bool allowed = true;
    EXPECT_EQ(decided({{&a, 1, reads}, {&a, 1, same, allowed}, {&a, 1, same, allowed}}), "nyy");
    EXPECT_EQ(decided({{&a, 1, same, allowed}, {&a, 1, reads}}), "yy");
}

// --- against a model -------------------------------------------------------------------------------------------------

using data = std::map<char, int>;

constexpr std::array kinds{second_run::reads, second_run::overwrites, second_run::same, second_run::shows};

struct toy_command {
    second_run what;
    char key;
    int value;

    // The reply.
    int run(data& d) const {
        switch (what) {
            case second_run::reads:
                return d[key];
            case second_run::overwrites:
                d[key] = value;
                return 0;
            case second_run::same: {  // like SETRANGE: it sets a bit, and answers what comes out
                return d[key] |= value;
            }
            case second_run::skipped:  // not in these stories
            case second_run::shows:
                return ++d[key];
        }
        return 0;
    }
};

// Whoever was told that it may be repeated: the first run may have got to any command, and neither the replies of the
// second one nor the data tell of that.
TEST(repeat_rule, second_run_of_a_transaction_cannot_be_told) {
    std::mt19937 random{1};
    int repeated = 0;
    for (int story = 0; story < 20'000; ++story) {
        std::vector<toy_command> all(1 + random() % 4);
        repeat_rule rule{transaction};
        for (toy_command& c : all) {
            c = {kinds[random() % 4], "abc"[random() % 3], 1 << random() % 4};
            rule.add(c.what);
        }
        if (!rule.may_repeat()) continue;
        ++repeated;
        data once{{'a', static_cast<int>(random() % 3)}};
        data twice = once;
        for (const toy_command& c : all) c.run(twice);
        for (const toy_command& c : all) ASSERT_EQ(c.run(twice), c.run(once)) << story;
        ASSERT_EQ(once, twice) << story;
    }
    EXPECT_GT(repeated, 1000);
}

// Others read between any two commands of a pipeline: the values that they see are those of a single run.
TEST(repeat_rule, nobody_sees_an_earlier_value_again_in_a_pipeline) {
    std::mt19937 random{2};
    int repeated = 0;
    for (int story = 0; story < 20'000; ++story) {
        std::vector<toy_command> all(1 + random() % 4);
        repeat_rule rule{pipeline};
        for (toy_command& c : all) {
            c = {kinds[random() % 4], "abc"[random() % 3], 1 << random() % 4};
            rule.add(c.what);
        }
        if (!rule.may_repeat()) continue;
        ++repeated;
        const data before{{'a', 1}, {'b', 2}, {'c', 4}};
        data now = before;
        std::vector<data> seen{now};
        const auto run_first = [&](std::size_t count) {
            for (std::size_t i = 0; i < count; ++i) {
                all[i].run(now);
                if (now != seen.back()) seen.push_back(now);
            }
        };
        run_first(random() % (all.size() + 1));
        run_first(all.size());
        now = before;
        std::vector<data> of_one_run{now};
        for (const toy_command& c : all) {
            c.run(now);
            if (now != of_one_run.back()) of_one_run.push_back(now);
        }
        ASSERT_EQ(seen, of_one_run) << story;
    }
    EXPECT_GT(repeated, 1000);
}

}  // namespace
}  // namespace valkeyxx::routing::repeat_rule_test
