// Commands that take effect once: their request, their records, and which of a pipeline go together.
#include "features/exactly_once/once_dialogue.hpp"
#include "features/exactly_once/once_groups.hpp"
#include "features/exactly_once/once_records.hpp"
#include "features/exactly_once/once_request.hpp"
#include "features/exactly_once/once_script.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "routing/request_text.hpp"
#include "support/wire.hpp"

#include <array>
#include <valkeyxx/slot.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::features::once_test {
namespace {

using namespace std::chrono_literals;
using namespace commands;
using words = std::vector<std::string_view>;

once_member member(const encoded_command& c) {
    return member_of_pipeline(c.bytes(), c.facts(), c.options(), false);
}

std::string attempt_of(const once_request& r, const once_head& how) {
    std::string room;
    return std::string{r.head(how, the_once_script(), room)}.append(r.tail());
}

TEST(once_request, contains_the_keys_and_the_commands) {
    const auto first = incr("{a}1").encoded();
    const auto second = raw("MSET", "{a}2", "x\r\n", "{a}3", "").encoded();
    const std::vector<once_member> both{member(first), member(second)};
    once_request r{once_form::several, {.name = "record", .number = 12, .kept_for = 1min}, both, 500};
    r.set_terms(1700000000123ms, 3);
    const words expected{"EVALSHA",
                         the_once_script().digest,
                         "4",
                         "{a}1",
                         "{a}2",
                         "{a}3",
                         "record",
                         "0000000000000012",
                         "0001700000000123",
                         "3",
                         "60000",
                         "n",
                         "500",
                         "20002",
                         "INCR",
                         "{a}1",
                         "20005",
                         "MSET",
                         "{a}2",
                         "x\r\n",
                         "{a}3",
                         ""};
    EXPECT_EQ(routing::words_of(r.bytes()), expected);
    r.set_terms(5ms, 2);
    EXPECT_EQ(routing::words_of(r.bytes())[8], "0000000000000005");
    EXPECT_EQ(routing::words_of(r.bytes())[9], "2");

    const std::string all = attempt_of(r, {.is_whole = true});
    EXPECT_EQ(routing::request_size(all), all.size());
    auto changed = expected;
    changed[0] = "EVAL";
    changed[1] = the_once_script().text;
    changed[8] = "0000000000000005";
    changed[9] = "2";
    EXPECT_EQ(routing::words_of(all), changed);
}

TEST(once_request, names_the_requests_before_it_and_its_mark) {
    const auto command = incr("{a}1").encoded();
    const std::vector<once_member> one{member(command)};
    const once_record first{.name = "record 1", .number = 12};
    const once_record second{.name = "r2", .number = 3};
    const once_record mark{.name = "mark", .number = 7};
    once_request third{once_form::one, {.name = "third", .number = 45, .kept_for = 1min}, one};
    third.set_terms(1700000000123ms, 3);
    EXPECT_EQ(attempt_of(third, {}), third.bytes());
    const std::array earlier{&first, &second};
    const std::string found = attempt_of(third, {.earlier = earlier, .mark = &mark});
    const words expected{"EVALSHA",
                         the_once_script().digest,
                         "5",
                         "{a}1",
                         "record 1",
                         "r2",
                         "mark",
                         "third",
                         "0000000000000045000000000000001200000000000000030000000000000007+",
                         "0001700000000123",
                         "3",
                         "60000",
                         "1",
                         "20002",
                         "INCR",
                         "{a}1"};
    EXPECT_EQ(routing::words_of(found), expected);
    EXPECT_EQ(routing::request_size(found), found.size());
}

TEST(once_request, name_of_the_user_follows_the_command) {
    const auto c = decrby("stock", 2).exactly_once("order 1\r\n", 24h).encoded();
    EXPECT_EQ(without_once_name(c.bytes()), decrby("stock", 2).encoded().bytes());
    EXPECT_EQ(read_once_name(c.bytes()).text, "order 1\r\n");
    EXPECT_EQ(read_once_name(c.bytes()).kept_for, 24h);
}

TEST(once_request, name_is_kept_for_a_time_that_servers_accept) {
    const auto c = incr("orders").exactly_once("order 1", std::chrono::milliseconds::max()).encoded();
    const std::chrono::milliseconds kept_for = read_once_name(c.bytes()).kept_for;
    EXPECT_GT(kept_for, 24h * 365);
    EXPECT_LT(kept_for, std::chrono::milliseconds::max() / 2);  // it is added to the time since 1970
}

TEST(once_request, last_name_of_the_user_counts) {
    const auto c = decrby("stock", 2).exactly_once("order 1", 24h).exactly_once("order 2", 1h).encoded();
    EXPECT_EQ(without_once_name(c.bytes()), decrby("stock", 2).encoded().bytes());
    EXPECT_EQ(read_once_name(c.bytes()).text, "order 2");
    EXPECT_EQ(read_once_name(c.bytes()).kept_for, 1h);
}

TEST(once_request, obstacles) {
    const auto obstacle = [](const encoded_command& c) {
        const char* const why = once_obstacle(member(c), false);
        return std::string{why != nullptr ? why : "none"};
    };
    EXPECT_EQ(obstacle(incr("k").encoded()), "none");
    EXPECT_EQ(obstacle(del("{k}1", "{k}2").encoded()), "none");
    EXPECT_EQ(obstacle(raw("XADD", "k", "*", "f", "v").encoded()), "none");
    EXPECT_EQ(obstacle(del("a", "b").encoded()), "it has keys of several slots");
    EXPECT_EQ(once_obstacle(member(del("a", "b").encoded()), true), nullptr);
    EXPECT_EQ(obstacle(raw("XREADGROUP", "GROUP", "BLOCK", "c", "STREAMS", "k", ">").encoded()), "none");
    EXPECT_EQ(obstacle(raw("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "k", ">").encoded()),
              "scripts cannot run it");
    EXPECT_EQ(obstacle(publish("c", "m").encoded()), "it has no key");
    EXPECT_EQ(obstacle(blpop("k", 1s).encoded()), "scripts cannot run it");
    EXPECT_EQ(obstacle(eval("return 1", {"k"}).encoded()), "none");
    EXPECT_EQ(obstacle(eval("#!lua flags=no-writes\nreturn 1", {"k"}).encoded()), "its script has flags (#!)");
    EXPECT_EQ(obstacle(fcall("f", {"k"}).encoded()), "scripts cannot run it");
    EXPECT_EQ(obstacle(raw("TS.ADD", "k", "$", "1").encoded()), "the client does not know the command");
    EXPECT_EQ(obstacle(raw("INCR", "k", "2").encoded()), "it has more arguments than the client knows");
    EXPECT_EQ(obstacle(raw("INCRBY", "k").encoded()), "it has too few arguments");
    EXPECT_EQ(obstacle(raw("BITFIELD", "k", "GET", "i64", "0").encoded()),
              "scripts cannot return its integers exactly");
    EXPECT_EQ(obstacle(raw("BITFIELD_RO", "k", "GET", "i64", "0").encoded()),
              "scripts cannot return its integers exactly");
    std::vector<std::string_view> many(8000, "x");
    many[0] = "RPUSH";
    EXPECT_EQ(obstacle(encoded_command{many}), "scripts cannot run commands with so many arguments");
}

TEST(once_request, without_keys_has_only_the_records) {
    const auto command = raw("RPOPLPUSH", "{a}1", "{a}2").encoded();
    const std::vector<once_member> one{member(command)};
    const once_record first{.name = "r1", .number = 12};
    const std::array earlier{&first};
    const once_request second{once_form::one, {.name = "r2", .number = 3, .kept_for = 1min}, one};
    const std::string whole = attempt_of(second, {.earlier = earlier});
    const std::string keyless = attempt_of(second, {.earlier = earlier, .has_keys = false});
    words expected = routing::words_of(whole);
    expected[2] = "2";
    expected.erase(expected.begin() + 3, expected.begin() + 5);
    EXPECT_EQ(routing::words_of(keyless), expected);
    EXPECT_EQ(routing::request_size(keyless), keyless.size());

    const std::string trimming = second.trimming(false);
    EXPECT_EQ(routing::words_of(trimming),
              (words{"EVAL", the_trimming_script(), "1", "r2", "0000000000000003", "60000"}));
    const std::string behind_proxy = second.trimming(true);
    EXPECT_EQ(routing::words_of(behind_proxy),
              (words{"EVAL", the_trimming_script(), "2", "{a}1", "r2", "0000000000000003", "60000"}));
}

TEST(once_request, follows_its_first_key_only_if_it_has_no_other) {
    const auto made = [](const std::vector<encoded_command>& commands) {
        std::vector<once_member> all;
        all.reserve(commands.size());
        for (const auto& c : commands) all.push_back(member(c));
        return once_request{once_form::several, {.name = "r", .number = 1, .kept_for = 1min}, all};
    };
    const once_request one_key = made({incr("a").encoded(), del("a", "a").encoded()});
    EXPECT_TRUE(one_key.follows_first_key());
    EXPECT_FALSE(made({incr("{a}1").encoded(), incr("{a}2").encoded()}).follows_first_key());
    EXPECT_FALSE(made({del("{a}1", "{a}2").encoded()}).follows_first_key());
}

struct once_attempts : ::testing::Test {
    // Whether the server may run this attempt if it has no record.
    bool may_run(routing::node_id node, std::chrono::milliseconds latest, bool in_doubt) {
        dialogue.begin_attempt({.node = node, .latest = latest, .protocol = 3, .in_doubt = in_doubt});
        const words all = routing::words_of(dialogue.request().bytes());
        return all[all.size() - 6] == "3";
    }

    const encoded_command command = incr("k").encoded();
    once_dialogue dialogue{
        {once_form::one, {.name = "r", .number = 1, .kept_for = 10min}, std::vector{member(command)}}, nullptr, false};
};

TEST_F(once_attempts, node_that_has_answered_does_not_run_it_again) {
    EXPECT_TRUE(may_run(1, 1h, false));
    dialogue.answered(1);
    EXPECT_FALSE(may_run(1, 1h, false));
    EXPECT_TRUE(may_run(2, 1h, false));
}

TEST_F(once_attempts, after_a_lost_reply_it_does_not_run_if_the_clock_has_jumped) {
    EXPECT_TRUE(may_run(1, 1h, false));
    EXPECT_TRUE(may_run(1, 1h, true));
    EXPECT_FALSE(dialogue.refused("ONCECLOCK 7200000"));
    EXPECT_FALSE(may_run(1, 2h, true));
    EXPECT_FALSE(may_run(1, 1h, true));  // the clock has been set back, but the record is gone
}

TEST_F(once_attempts, clock_may_differ_by_any_time_while_it_has_not_run) {
    EXPECT_TRUE(may_run(1, 1h, false));
    EXPECT_FALSE(dialogue.refused("ONCECLOCK 7200000"));
    EXPECT_TRUE(may_run(1, 2h, false));
    EXPECT_TRUE(may_run(1, 2h, true));
}

TEST_F(once_attempts, refusal_that_is_read_late_does_not_lower_the_estimate_of_the_clock) {
    EXPECT_TRUE(may_run(1, 1h, false));
    EXPECT_EQ(dialogue.corrected_estimate(0s, 1h + 1s, 1h + 9s), 0s) << "it was read 8 s later";
    EXPECT_EQ(dialogue.corrected_estimate(0s, 2h, 1h), 1h) << "the server's clock is ahead";
    EXPECT_EQ(dialogue.corrected_estimate(0s, 10min, 1h), -50min) << "it is behind";
}

TEST_F(once_attempts, denied_key_is_left_out_once) {
    EXPECT_FALSE(dialogue.refused("NOPERM User app has no permissions to run the 'evalsha' command"));
    EXPECT_TRUE(dialogue.refused("NOPERM No permissions to access a key"));
    EXPECT_FALSE(dialogue.passes_keys());
    EXPECT_FALSE(dialogue.refused("NOPERM No permissions to access a key"));
}

TEST(once_script, integer_or_string_is_the_reply_of_a_command_that_has_run) {
    for (const char* const wire : {":3\r\n", "+OK\r\n", "$1\r\n1\r\n"}) {
        const value bare = testing::reply_from(wire);
        EXPECT_EQ(status_of(bare), once_status::ran) << wire;
        EXPECT_EQ(value{reply_in(bare)}, bare) << wire;
    }
    for (const char* const wire : {"_\r\n", "-ERR x\r\n", "*0\r\n"}) EXPECT_FALSE(status_of(testing::reply_from(wire)));
}

TEST(once_script, its_clock_error_tells_the_time) {
    EXPECT_EQ(read_clock_error("ONCECLOCK 1700000000123"), 1700000000123ms);
    EXPECT_FALSE(read_clock_error("ONCECLOCK "));
    EXPECT_FALSE(read_clock_error("ONCECLOCK -9223372036854775808"));
    EXPECT_FALSE(read_clock_error("ONCECLOCK 9223372036854775807"));
    EXPECT_FALSE(read_clock_error("ERR unknown command"));
}

TEST(once_records, record_serves_one_request_at_a_time_and_its_numbers_grow) {
    once_records records{0x0123'4567'89ab'cdefU, "app:"};
    const auto a = records.take(7);
    const auto b = records.take(7);
    const auto elsewhere = records.take(8);
    EXPECT_EQ(a.number, 1U);
    EXPECT_EQ(b.number, 1U);
    EXPECT_EQ((std::set{records.name_of(a), records.name_of(b), records.name_of(elsewhere)}).size(), 3U);
    EXPECT_EQ(key_slot(records.name_of(a)), 7);
    EXPECT_EQ(key_slot(records.name_of(elsewhere)), 8);
    EXPECT_EQ(key_slot(named_record("app}:", 9, "any {name} }{")), 9);
    EXPECT_TRUE(records.name_of(a).starts_with("app:{"));
    const std::string name = records.name_of(b);
    records.give_back(b);
    const auto next = records.take(7);
    EXPECT_EQ(records.name_of(next), name);
    EXPECT_EQ(next.number, 2U);
}

TEST(once_records, have_the_names_that_stored_records_have) {
    once_records records{0x0123'4567'89ab'cdefU, "app:"};
    const std::uint16_t slot = key_slot("0");
    const auto first = records.take(slot);
    EXPECT_EQ(records.take(slot_count - 1).index, 0U);
    EXPECT_EQ(records.name_of(records.take(slot)), "app:{0}:0123456789abcdef:1");
    EXPECT_EQ(records.name_of(first), "app:{0}:0123456789abcdef:0");
    EXPECT_EQ(named_record("app:", slot, "order"), "app:{0}:name:order");
}

TEST(once_records, record_is_not_reused_while_later_requests_name_it) {
    once_records records{1, "app:"};
    const auto named = records.take(7);
    records.keep(named);
    records.keep(named);
    for (int users = 3; users > 0; --users) {
        EXPECT_NE(records.take(7).index, named.index) << users;
        records.give_back(named);
    }
    const auto next = records.take(7);
    EXPECT_EQ(next.index, named.index);
    EXPECT_EQ(next.number, 2U);
}

std::vector<std::vector<std::uint32_t>> grouped(const std::vector<encoded_command>& commands, once_scope which,
                                                bool one_server = false, key_places places = key_places::by_slot) {
    std::vector<once_member> all;
    for (const auto& c : commands) all.push_back(member(c));
    std::vector<std::vector<std::uint32_t>> found;
    for (const auto& group : group_once(all, which, one_server, places)) found.push_back(group.commands);
    return found;
}

TEST(once_groups, have_only_keys_that_are_on_one_server) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    std::string twin = "0";  // has the slot of "a"
    for (int i = 1; key_slot(twin) != key_slot("a"); ++i) twin = std::to_string(i);
    const std::vector<encoded_command> commands{incr("a").encoded(), incr("a").encoded(), incr("{a}1").encoded(),
                                                incr(twin).encoded()};
    EXPECT_EQ(grouped(commands, once_scope::writes, true), (groups{{0, 1, 2, 3}}));
    EXPECT_EQ(grouped(commands, once_scope::writes, true, key_places::unknown), (groups{{0, 1, 2}, {3}}));
    EXPECT_EQ(grouped(commands, once_scope::writes, true, key_places::by_proxy), (groups{{0, 1}, {2}, {3}}));
    const std::vector<encoded_command> spanning{incr("a").encoded(), del("a", "b").encoded(), incr("b").encoded()};
    EXPECT_EQ(grouped(spanning, once_scope::writes, true, key_places::by_proxy), (groups{{0}, {2}}));
}

using index_lists = std::vector<std::vector<std::uint32_t>>;

index_lists commands_of(const std::vector<once_group>& groups) {
    index_lists found;
    found.reserve(groups.size());
    for (const once_group& each : groups) found.push_back(each.commands);
    std::ranges::sort(found);
    return found;
}

std::vector<once_member> of_store(const std::vector<encoded_command>& commands) {
    std::vector<once_member> all;
    for (const auto& c : commands) {
        all.push_back(member_of_pipeline(c.bytes(), c.facts(), c.options(), false));
        all.back().is_confirmed = !c.facts().info->has(command_flags::readonly) && !c.options().unconfirmed();
    }
    return all;
}

std::vector<once_group> joined(const std::vector<encoded_command>& commands) {
    const auto all = of_store(commands);
    return join_slots(all, group_once(all, once_scope::writes, true));
}

TEST(once_groups, confirmed_writes_of_different_slots_are_joined) {
    const auto a = set("a", "1").encoded();
    const auto b = set("b", "1").encoded();
    EXPECT_EQ(commands_of(joined({a, incr("c").encoded(), get("a").encoded(), b, get("c").encoded()})),
              (index_lists{{0, 1, 2, 3, 4}}));
    EXPECT_EQ(commands_of(joined({a, get("b").encoded()})), (index_lists{{0}}));
    EXPECT_EQ(commands_of(joined({incr("a").confirmed_by(0).encoded(), b})), (index_lists{{0}, {1}}));
}

TEST(once_groups, joined_write_passes_no_command_that_it_has_to_follow) {
    const auto a = set("a", "1").encoded();
    const auto b = set("b", "1").encoded();
    const auto c = set("c", "1").encoded();
    const auto d = set("d", "1").encoded();
    for (const auto& between : {set("c", "0").within(1s).encoded(), set("c", "0").repeatable().encoded(),
                                raw("PUBLISH", "news", "x").encoded(), raw("FLUSHDB").encoded()}) {
        const index_lists found = commands_of(joined({a, b, between, c, d}));
        EXPECT_EQ((index_lists{found.front(), found.back()}), (index_lists{{0, 1}, {3, 4}})) << between.bytes();
    }
}

TEST(once_groups, joined_groups_are_limited_in_size_and_few_are_small) {
    std::vector<encoded_command> commands;
    commands.reserve(2100);
    for (int i = 0; i < 2100; ++i) commands.push_back(set("k" + std::to_string(i), "1").encoded());
    EXPECT_EQ(joined(commands).size(), 3U);
    for (std::size_t i = 2; i < commands.size(); i += 3) commands[i] = ping().encoded();
    EXPECT_EQ(std::ranges::count_if(joined(commands), [](const once_group& g) { return g.spans_slots; }), 4);
}

TEST(once_groups, refused_group_is_divided_into_its_parts_or_by_key) {
    const std::vector commands{incr("a").encoded(), set("b", "1").encoded(), incr("a").encoded(),
                               incr("{a}1").encoded()};
    const auto all = of_store(commands);
    const once_group whole = joined(commands).at(0);
    EXPECT_EQ(commands_of(divide(whole, all, key_places::by_slot)), (index_lists{{0, 2, 3}, {1}}));
    const auto by_key = divide(whole, all, key_places::by_proxy);
    EXPECT_EQ(commands_of(by_key), (index_lists{{0, 2}, {1}, {3}}));
}

TEST(once_groups, slot_with_a_harmful_command_goes_together) {
    const std::vector<encoded_command> commands{get("a").encoded(), get("b").encoded(), incr("a").encoded(),
                                                set("b", "1").encoded(), get("a").encoded()};
    using groups = std::vector<std::vector<std::uint32_t>>;
    EXPECT_EQ(grouped(commands, once_scope::writes), (groups{{0, 2, 4}, {1, 3}}));
    EXPECT_EQ(grouped(commands, once_scope::marked), groups{});
}

TEST(once_groups, each_write_gets_a_record_and_reads_alone_get_none) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    const auto read = get("a").encoded();
    const auto write = set("a", "1").encoded();
    EXPECT_EQ(grouped({read, read, read}, once_scope::writes), groups{});
    EXPECT_EQ(grouped({write, read, read}, once_scope::writes), (groups{{0, 1, 2}}));
    EXPECT_EQ(grouped({set("a", "1").exactly_once().encoded(), read}, once_scope::marked), (groups{{0, 1}}));
    EXPECT_EQ(grouped({write, expire("a", 1min).encoded()}, once_scope::writes), (groups{{0, 1}}));
}

TEST(once_groups, command_with_keys_of_several_slots_joins_all_on_one_server) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    const std::vector<encoded_command> commands{incr("a").encoded(), raw("RPOPLPUSH", "a", "b").encoded(),
                                                get("b").encoded()};
    EXPECT_EQ(grouped(commands, once_scope::writes, true), (groups{{0, 1, 2}}));
    EXPECT_EQ(grouped(commands, once_scope::writes, false), (groups{{0}}));
}

TEST(once_groups, command_that_cannot_join_keeps_its_place) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    const std::vector<encoded_command> commands{incr("a").encoded(),     eval("return 1", {"a"}).encoded(),
                                                incr("a").encoded(),     get("a").encoded(),
                                                del("a", "b").encoded(), incr("a").encoded()};
    EXPECT_EQ(grouped(commands, once_scope::writes), (groups{{0}, {2, 3}, {5}}));
}

TEST(once_groups, only_marked_slots_if_the_client_does_not_ask_for_more) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    const std::vector<encoded_command> commands{incr("a").exactly_once().encoded(), incr("b").encoded(),
                                                get("a").encoded()};
    EXPECT_EQ(grouped(commands, once_scope::marked), (groups{{0, 2}}));
}

TEST(once_groups, command_that_takes_effect_once_by_itself_needs_others_to_do_so) {
    using groups = std::vector<std::vector<std::uint32_t>>;
    const groups around{{0}, {2}};
    const auto beside = [](const encoded_command& c, once_scope which) {
        return grouped({get("a").encoded(), c, set("a", "1").encoded(), get("b").encoded()}, which);
    };
    EXPECT_EQ(beside(eval("return 1", {"a"}).encoded(), once_scope::writes), around);
    EXPECT_EQ(beside(script{"return 1"}.call({"a"}).encoded(), once_scope::writes), around);
    EXPECT_EQ(beside(eval("return 1", {"a"}).exactly_once().encoded(), once_scope::marked), around);
    for (const auto which : {once_scope::marked, once_scope::writes}) {
        EXPECT_EQ(beside(incr("a").exactly_once("name", 1h).encoded(), which), around);
        EXPECT_EQ(beside(set("a", "2").exactly_once("name", 1h).encoded(), which), around);
    }
    // These run at most once, or may be repeated.
    EXPECT_EQ(beside(eval("#!lua\nreturn 1", {"a"}).exactly_once().encoded(), once_scope::marked), groups{});
    EXPECT_EQ(beside(fcall("f", {"a"}).exactly_once().encoded(), once_scope::marked), groups{});
    EXPECT_EQ(beside(script{"return 1"}.call_ro({"a"}).exactly_once().encoded(), once_scope::marked), groups{});
    EXPECT_EQ(beside(eval("return 1", {"a"}).encoded(), once_scope::marked), groups{});
}

TEST(once_groups, write_speaks_for_its_group) {
    const auto speaker = [](const std::vector<encoded_command>& commands) {
        std::vector<once_member> all;
        for (const auto& c : commands) all.push_back(member(c));
        return group_once(all, once_scope::writes, false).at(0).harmful;
    };
    const auto read = get("a").encoded();
    const auto write = set("a", "1").encoded();
    EXPECT_EQ(speaker({read, write, write}), 1U);
    EXPECT_EQ(speaker({read, read, write, incr("a").encoded()}), 2U);
}

TEST(once_groups, commands_without_a_slot_are_cheap_among_those_for_many_slots) {
    std::vector<encoded_command> commands;
    for (int i = 0; i < 200'000; ++i) {
        commands.push_back(incr(std::to_string(i)).encoded());
        commands.push_back(publish("news", "x").encoded());
    }
    EXPECT_EQ(grouped(commands, once_scope::writes).size(), 200'000U);
}

TEST(once_groups, long_ones_are_split) {
    const std::vector<encoded_command> commands(2500, incr("a").encoded());
    const auto found = grouped(commands, once_scope::writes);
    ASSERT_EQ(found.size(), 3U);
    EXPECT_EQ(found[0].size(), 1000U);
    EXPECT_EQ(found[2].front(), 2000U);
    EXPECT_EQ(found[2].back(), 2499U);
}

}  // namespace
}  // namespace valkeyxx::features::once_test
