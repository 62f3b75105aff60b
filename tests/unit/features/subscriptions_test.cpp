// What is to be done about subscriptions, story by story. The random ones are in subscriptions_random_test.cpp.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "unit/features/subscriptions_story.hpp"

namespace valkeyxx::features::subscriptions_test {
namespace {

using namespace std::chrono_literals;

TEST_F(subscribing, channels_stay_at_the_node_that_was_named) {
    s_.stay_at({"h", 3});
    want(channel_kind::channel, "news");
    EXPECT_EQ(done(), lines{"open h:3"}) << "not the default node";
    ready(3);
    confirm(3, channel_kind::channel, "news");
    done();
    lost(3, false);
    pass(1s);
    for (const auto& line : done()) EXPECT_EQ(line.find("open h:1") + line.find("open h:2"), 2 * std::string::npos);
    routes_.adopt(map(1, 2, {}), routes_.tick());  // it has left
    s_.topology_changed();
    settle();
    done();
    pass(1s);
    for (const auto& line : done()) EXPECT_EQ(line, "refresh");
}

TEST_F(subscribing, channel_of_a_shard_is_subscribed_at_the_primary_of_its_slot) {
    const auto name = channel_of(true);
    const auto id = want(channel_kind::shard, name);
    EXPECT_EQ(done(), lines{"open h:2"});
    ready(2);
    EXPECT_EQ(done(), lines{"ssubscribe " + name + " at h:2"});
    EXPECT_FALSE(s_.takes(id, node(2)));
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_EQ(told(), lines{"subscribed " + name});
    EXPECT_TRUE(s_.takes(id, node(2)));
    EXPECT_FALSE(s_.takes(id, node(1)));
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_EQ(done(), lines{});
}

TEST_F(subscribing, channels_and_patterns_share_one_link_to_the_default_node) {
    live(2, channel_kind::channel, channel_of(true));
    const auto other = channel_of(false);
    want(channel_kind::channel, other);
    want(channel_kind::pattern, "p*");
    EXPECT_EQ(done(), (lines{"subscribe " + other + " at h:2", "psubscribe p* at h:2"}));
    EXPECT_EQ(s_.home(), node(2));
}

TEST_F(subscribing, one_command_holds_one_slot) {
    live(2, channel_kind::shard, channel_of(true));
    const auto a = s_.want(channel_kind::shard, "{" + channel_of(true, 1) + "}a", scope::one);
    const auto b = s_.want(channel_kind::shard, "{" + channel_of(true, 1) + "}b", scope::one);
    const auto c = s_.want(channel_kind::shard, "{" + channel_of(true, 2) + "}c", scope::one);
    settle();
    const auto said = done();
    ASSERT_EQ(said.size(), 2U);
    EXPECT_FALSE(contains(said, "ssubscribe " + s_.name(a) + " " + s_.name(b) + " at h:2").empty());
    EXPECT_FALSE(contains(said, "ssubscribe " + s_.name(c) + " at h:2").empty());
}

TEST_F(subscribing, what_two_want_is_subscribed_once_and_until_neither_does) {
    const auto name = channel_of(true);
    const auto id = live(2, channel_kind::channel, name);
    EXPECT_EQ(want(channel_kind::channel, name), id);
    EXPECT_EQ(done(), lines{});
    unwant(id);
    EXPECT_EQ(done(), lines{});
    EXPECT_TRUE(s_.takes(id, node(2)));
    unwant(id);
    EXPECT_EQ(done(), lines{"unsubscribe " + name + " at h:2"});
    EXPECT_FALSE(s_.takes(id, node(2)));
    EXPECT_TRUE(push(2, false, channel_kind::channel, name));
    EXPECT_EQ(told(), lines{});
    pong(2);
    EXPECT_EQ(told(), lines{"unsubscribed " + name});
    EXPECT_EQ(s_.find(channel_kind::channel, name), subscriptions::no_item);
}

TEST_F(subscribing, link_without_use_is_closed_after_a_while) {
    const auto id = live(2, channel_kind::channel, channel_of(true));
    unwant(id);
    push(2, false, channel_kind::channel, channel_of(true));
    pong(2);
    done();
    pass(900ms);
    EXPECT_EQ(done(), lines{});
    pass(200ms);
    EXPECT_EQ(done(), lines{"close h:2"});
    EXPECT_EQ(s_.due(), std::nullopt);
}

TEST_F(subscribing, what_is_wanted_again_while_it_ends_is_subscribed_anew) {
    const auto name = channel_of(true);
    const auto id = live(2, channel_kind::shard, name);
    unwant(id);
    done();
    want(channel_kind::shard, name);
    EXPECT_EQ(done(), lines{});
    push(2, false, channel_kind::shard, name);
    EXPECT_EQ(done(), lines{});
    pong(2);
    EXPECT_EQ(done(), lines{"ssubscribe " + name + " at h:2"});
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_EQ(told(), lines{"subscribed " + name});
}

TEST_F(subscribing, what_is_given_up_before_it_is_confirmed_is_ended_when_it_is) {
    const auto name = channel_of(true);
    const auto id = want(channel_kind::shard, name);
    ready(2);
    unwant(id);
    done();
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_FALSE(s_.takes(id, node(2)));
    EXPECT_EQ(done(), lines{"unssubscribe " + name + " at h:2"});
    EXPECT_EQ(told(), lines{});
}

TEST_F(subscribing, ended_connection_is_made_again_at_once_and_the_gap_is_told) {
    const auto name = channel_of(true);
    live(2, channel_kind::shard, name);
    lost(2, true);
    EXPECT_EQ(told(), lines{"gap_began " + name + " 0 ms ago"});
    EXPECT_EQ(done(), lines{"open h:2"});
    now_ += 5ms;
    ready(2);
    EXPECT_EQ(done(), lines{"ssubscribe " + name + " at h:2"});
    EXPECT_EQ(told(), lines{});
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_EQ(told(), lines{"gap " + name + " 5 to 0 ms ago"});
}

TEST_F(subscribing, gap_began_a_second_before_the_last_question_that_was_answered) {
    const auto name = channel_of(true);
    live(2, channel_kind::shard, name);
    now_ += 10s;
    s_.pinged(node(2), now_);
    now_ += 200ms;
    EXPECT_EQ(pong(2), verdict::over);
    now_ += 300ms;
    s_.pinged(node(2), now_);
    now_ += 100ms;
    done();
    lost(2, false);
    EXPECT_EQ(told(), lines{"gap_began " + name + " 1600 ms ago"});
    EXPECT_EQ(done(), (lines{"suspect h:2", "refresh"}));
    ASSERT_TRUE(s_.due());
    EXPECT_LE(*s_.due() - now_, 250ms);
    now_ = *s_.due();
    settle();
    EXPECT_EQ(done(), lines{"open h:2"});
}

TEST_F(subscribing, node_out_of_reach_is_tried_with_pauses_at_random_that_grow) {
    want(channel_kind::shard, channel_of(true));
    done();
    subscriptions::duration last = 10ms;
    subscriptions::duration longest{};
    for (int i = 0; i < 50; ++i) {
        lost(2, false);
        EXPECT_TRUE(contains(done(), "open h:2").empty());
        const auto pause = *s_.due() - now_;
        EXPECT_GE(pause, 10ms);
        EXPECT_LE(pause, std::min<subscriptions::duration>(3 * last, 250ms));
        last = pause;
        longest = std::max(longest, pause);
        now_ = *s_.due();
        settle();
        EXPECT_FALSE(contains(done(), "open h:2").empty());
    }
    EXPECT_GT(longest, 200ms);
}

TEST_F(subscribing, lost_link_is_missing_while_something_is_wanted_from_it) {
    const auto id = live(2, channel_kind::shard, channel_of(true));
    EXPECT_FALSE(s_.waits_for_link());
    lost(2, false);
    EXPECT_TRUE(s_.waits_for_link());
    unwant(id);
    EXPECT_FALSE(s_.waits_for_link());
}

TEST_F(subscribing, channels_without_a_slot_move_on_when_their_node_is_silent) {
    const auto name = channel_of(true);
    live(2, channel_kind::channel, name);
    now_ += 10ms;
    lost(2, false);
    EXPECT_EQ(done(), (lines{"suspect h:2", "open h:1", "refresh"}));
    ready(1);
    EXPECT_EQ(done(), lines{"subscribe " + name + " at h:1"});
    confirm(1, channel_kind::channel, name);
    EXPECT_EQ(told(), (lines{"gap_began " + name + " 10 ms ago", "gap " + name + " 10 to 0 ms ago"}));
    // And stay there.
    ready(2);
    EXPECT_EQ(done(), lines{});
}

TEST_F(subscribing, channels_without_a_slot_try_every_node_in_turn_when_none_answers) {
    want(channel_kind::channel, channel_of(true));
    std::vector<std::string> tried = done();
    for (int i = 0; i < 12; ++i) {
        const auto at = s_.home();
        s_.link_lost(at, false, now_);
        settle();
        for (bool opened = false; !opened;) {
            for (const auto& line : done()) {
                opened = opened || line.starts_with("open");
                tried.push_back(line);
            }
            if (opened) break;
            ASSERT_TRUE(s_.due());
            now_ = *s_.due();
            settle();
        }
    }
    for (const char* node : {"open h:1", "open h:2", "open h:3"}) EXPECT_FALSE(contains(tried, node).empty()) << node;
}

TEST_F(subscribing, refusal_is_told_once_and_tried_again) {
    const auto id = want(channel_kind::channel, channel_of(true));
    ready(2);
    for (int i = 0; i < 4; ++i) {
        EXPECT_EQ(reply(2, "NOPERM No permissions to access a channel"), verdict::refused);
        EXPECT_EQ(pong(2), verdict::over);
        ASSERT_TRUE(s_.due());
        EXPECT_LE(*s_.due() - now_, 1000ms);
        done();
        now_ = *s_.due();
        settle();
        EXPECT_EQ(done(), lines{"subscribe " + s_.name(id) + " at h:2"});
    }
    EXPECT_EQ(told(), lines{"refused " + s_.name(id) + ": NOPERM No permissions to access a channel"});
    EXPECT_TRUE(push(2, true, channel_kind::channel, s_.name(id)));
    EXPECT_EQ(told(), lines{"subscribed " + s_.name(id)});
}

TEST_F(subscribing, one_forbidden_channel_does_not_take_others_with_it) {
    live(2, channel_kind::channel, channel_of(true));
    s_.want(channel_kind::channel, "good", scope::one);
    s_.want(channel_kind::channel, "evil", scope::one);
    settle();
    EXPECT_EQ(done(), lines{"subscribe good evil at h:2"});
    reply(2, "NOPERM x");
    EXPECT_EQ(done(), (lines{"subscribe good at h:2", "subscribe evil at h:2"}));
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_TRUE(push(2, true, channel_kind::channel, "good"));
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_EQ(reply(2, "NOPERM x"), verdict::refused);
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_EQ(told(), (lines{"subscribed good", "refused evil: NOPERM x"}));
}

TEST_F(subscribing, passing_troubles_are_not_told) {
    const auto name = channel_of(true);
    want(channel_kind::shard, name);
    ready(2);
    done();
    for (const char* trouble : {"CLUSTERDOWN The cluster is down", "LOADING x", "MASTERDOWN x"}) {
        EXPECT_EQ(reply(2, trouble), verdict::refused);
        EXPECT_EQ(pong(2), verdict::over);
        ASSERT_TRUE(s_.due());
        EXPECT_LE(*s_.due() - now_, 250ms);
        done();
        now_ = *s_.due();
        settle();
        EXPECT_EQ(done(), lines{"ssubscribe " + name + " at h:2"}) << trouble;
    }
    EXPECT_EQ(told(), lines{});
}

TEST_F(subscribing, slot_without_an_owner_is_asked_about_until_there_is_one) {
    routes_.adopt(shard_map{{{.primary = {.address = {"h", 1}}, .slots = {{0, half - 1}}}}}, routes_.tick());
    const auto name = channel_of(true);
    want(channel_kind::shard, name);
    EXPECT_EQ(done(), lines{"refresh"});
    ASSERT_TRUE(s_.due());
    now_ = *s_.due();
    settle();
    EXPECT_EQ(done(), lines{"refresh"});
    routes_.adopt(map(1, 2, {}), routes_.tick());
    s_.topology_changed();
    pass(250ms);
    EXPECT_EQ(done(), lines{"open h:2"});
}

TEST_F(subscribing, everywhere_is_every_primary_and_follows_them) {
    const auto id = want(channel_kind::pattern, "__keyevent@*", scope::everywhere);
    EXPECT_EQ(done(), (lines{"open h:1", "open h:2"}));
    ready(1);
    confirm(1, channel_kind::pattern, "__keyevent@*");
    EXPECT_EQ(told(), lines{});
    ready(2);
    confirm(2, channel_kind::pattern, "__keyevent@*");
    EXPECT_EQ(told(), lines{"subscribed __keyevent@*"});
    EXPECT_TRUE(s_.takes(id, node(1)) && s_.takes(id, node(2)));
    done();
    // The replica takes over from the first.
    routes_.adopt(map(3, 2, {1}), routes_.tick());
    s_.topology_changed();
    settle();
    EXPECT_EQ(told(), lines{"gap_began __keyevent@* 0 ms ago"});
    EXPECT_EQ(done(), (lines{"open h:3", "unpsubscribe __keyevent@* at h:1"}));
    ready(3);
    confirm(3, channel_kind::pattern, "__keyevent@*");
    EXPECT_EQ(told(), lines{"gap __keyevent@* 0 to 0 ms ago"});
    EXPECT_TRUE(s_.takes(id, node(2)) && s_.takes(id, node(3)));
    EXPECT_FALSE(s_.takes(id, node(1)));
}

TEST_F(subscribing, a_channel_of_notifications_is_subscribed_at_every_primary_and_left_there) {
    const std::string name = "__keyevent@0__:set";
    const auto id = want(channel_kind::channel, name);
    EXPECT_EQ(done(), (lines{"open h:1", "open h:2"}));
    for (const auto port : {std::uint16_t{1}, std::uint16_t{2}}) {
        EXPECT_FALSE(s_.live(id));
        ready(port);
        confirm(port, channel_kind::channel, name);
        EXPECT_TRUE(s_.delivery_of(id, node(port), name, routes_).once);
    }
    EXPECT_EQ(told(), lines{"subscribed " + name});
    done();
    unwant(id);
    EXPECT_EQ(done(), (lines{"unsubscribe " + name + " at h:1", "unsubscribe " + name + " at h:2"}));
}

TEST_F(subscribing, a_pattern_takes_notifications_from_primaries_and_other_messages_from_home) {
    const auto id = want(channel_kind::pattern, "__*");
    confirm_everywhere("__*");
    const auto delivered = [&](std::uint16_t port, std::string_view channel) {
        return s_.takes(id, node(port)) && s_.delivery_of(id, node(port), channel, routes_).once;
    };
    EXPECT_TRUE(delivered(1, "__keyspace@0__:a") && delivered(2, "__keyspace@0__:a"));
    EXPECT_FALSE(delivered(1, "__news"));
    EXPECT_TRUE(delivered(2, "__news"));
    // Home becomes a replica of the first.
    routes_.adopt(map(1, 3, {2}), routes_.tick());
    settle();
    EXPECT_FALSE(delivered(2, "__keyspace@0__:a"));
    EXPECT_TRUE(delivered(2, "__news"));
}

TEST_F(subscribing, a_named_node_is_the_only_one_for_a_channel_of_notifications) {
    s_.stay_at({"h", 3});
    const auto id = want(channel_kind::channel, "__keyevent@0__:set");
    EXPECT_EQ(done(), lines{"open h:3"});
    EXPECT_TRUE(s_.delivery_of(id, node(3), "__keyevent@0__:set", routes_).once);
}

TEST_F(subscribing, everywhere_may_be_a_thousand_primaries) {
    constexpr std::uint16_t count = 1000;
    std::vector<shard_info> shards;
    for (std::uint16_t port = 1; port <= count; ++port) {
        shards.push_back({.primary = {.address = {"h", port}}, .slots = {{port, port}}});
    }
    routes_.adopt(shard_map{std::move(shards)}, routes_.tick());
    const auto first = want(channel_kind::pattern, "a*", scope::everywhere);
    const auto second = want(channel_kind::pattern, "b*", scope::everywhere);
    for (std::uint16_t port = count; port != 0; --port) {
        EXPECT_FALSE(s_.live(first) || s_.live(second));
        ready(port);
        EXPECT_TRUE(push(port, true, channel_kind::pattern, "a*"));
        confirm(port, channel_kind::pattern, "b*");
    }
    EXPECT_TRUE(s_.live(first) && s_.live(second));
    EXPECT_EQ(told(), (lines{"subscribed a*", "subscribed b*"}));
}

TEST_F(subscribing, gap_of_one_node_begins_before_an_earlier_gap_of_another_has_ended) {
    live_everywhere("__keyevent@*");
    lose_first_primary();
    ready(1);
    confirm(1, channel_kind::pattern, "__keyevent@*");
    EXPECT_EQ(told(), (lines{"gap_began __keyevent@* 1000 ms ago", "gap __keyevent@* 1000 to 0 ms ago"}));
    now_ += 50ms;
    lost(2, true);
    EXPECT_EQ(told(), lines{"gap_began __keyevent@* 1950 ms ago"});
}

TEST_F(subscribing, gap_includes_what_another_node_may_have_sent_that_is_lost_during_it) {
    live_everywhere("__keyevent@*");
    lose_first_primary();
    EXPECT_EQ(told(), lines{"gap_began __keyevent@* 1000 ms ago"});
    lost(2, true);
    confirm_everywhere("__keyevent@*");
    EXPECT_EQ(told(), lines{"gap __keyevent@* 1900 to 0 ms ago"});
}

TEST_F(subscribing, one_server_serves_every_slot_and_sends_nobody_elsewhere) {
    s_.set_one_server(true);
    const auto name = channel_of(true);
    want(channel_kind::shard, name);
    ready(2);
    reply(2, "MOVED 1 h:1");
    EXPECT_EQ(told(), lines{"refused " + name + ": MOVED 1 h:1"});
}

TEST_F(subscribing, channels_of_one_shard_follow_its_primary_which_alone_hears_of_all) {
    s_.set_one_server(true);
    routes_.adopt(service(1, 2), routes_.tick());
    live(1, channel_kind::channel, "news");
    routes_.adopt(service(2, 1), routes_.tick());
    s_.topology_changed();
    settle();
    EXPECT_EQ(done(), lines{"open h:2"});
    ready(2);
    confirm(2, channel_kind::channel, "news");
    EXPECT_EQ(done(), lines{"subscribe news at h:2"});
    now_ += 100ms;  // for the messages that the former primary still gets
    settle();
    EXPECT_EQ(done(), lines{"unsubscribe news at h:1"});
    // Nor is a replica a refuge from a primary that is silent.
    lost(2, false);
    EXPECT_TRUE(contains(done(), "open h:1").empty());
    EXPECT_EQ(s_.home(), node(2));
}

TEST_F(subscribing, shard_channels_of_one_server_follow_a_redirect_at_once) {
    s_.set_one_server(true);
    routes_.adopt(service(1, 2), routes_.tick());
    live(1, channel_kind::shard, "orders");
    routes_.replace_primary(node(2));
    settle();
    EXPECT_FALSE(contains(done(), "open h:2").empty());
}

// After a failover, the old primary ends all subscriptions to shard channels at once.
TEST_F(subscribing, very_many_subscriptions_can_end_at_the_same_time) {
    constexpr auto shard = channel_kind::shard;
    const routing::node_id at = node(2);
    const std::string slot = "{" + channel_of(true) + "}";
    std::vector<std::string> names;
    std::vector<subscriptions::item_id> ids;
    for (int i = 0; i < 300'000; ++i) {
        names.push_back(slot + std::to_string(i));
        ids.push_back(s_.want(shard, names.back(), scope::one));
    }
    std::vector<subscriptions::step> steps;
    const auto settle_unseen = [&] {
        steps.clear();
        do {
            s_.go_on();
            s_.settle(routes_, now_);
            for (auto& step : s_.take_steps()) steps.push_back(std::move(step));
            static_cast<void>(s_.take_notices());
        } while (s_.is_behind());
    };
    const auto confirm_steps = [&](bool subscribed) {
        for (const auto& step : steps) {
            ASSERT_LE(step.items.size(), subscriptions::most_at_once);
            for (const auto id : step.items) ASSERT_TRUE(s_.pushed(at, subscribed, shard, s_.name(id)));
            if (step.items.empty()) continue;
            ASSERT_EQ(s_.replied(at, std::nullopt, routes_, now_), verdict::over);
        }
    };
    settle_unseen();
    s_.link_ready(at, now_);
    settle_unseen();
    confirm_steps(true);
    settle_unseen();
    for (const auto& name : names) {
        ASSERT_TRUE(s_.pushed(at, false, shard, name));
        settle_unseen();  // subscribes again, with a command of its own
    }
    for (const auto& name : names) {
        ASSERT_TRUE(s_.pushed(at, true, shard, name));
        ASSERT_EQ(s_.replied(at, std::nullopt, routes_, now_), verdict::over);
    }
    settle_unseen();
    for (const auto id : ids) s_.unwant(id, scope::one);
    settle_unseen();
    confirm_steps(false);
    settle_unseen();
    EXPECT_EQ(s_.find(shard, names.front()), subscriptions::no_item);
    EXPECT_EQ(s_.find(shard, names.back()), subscriptions::no_item);
}

TEST_F(subscribing, words_that_fit_nothing_break_the_link) {
    const auto name = channel_of(true);
    live(2, channel_kind::channel, name);
    EXPECT_FALSE(push(2, true, channel_kind::channel, name)) << "confirmed twice";
    EXPECT_FALSE(push(2, true, channel_kind::channel, "unheard of"));
    EXPECT_EQ(pong(2), verdict::broken);
    want(channel_kind::channel, "other");
    EXPECT_EQ(pong(2), verdict::broken) << "neither confirmed nor refused";
}

TEST_F(subscribing, refusal_of_the_ping_ends_a_confirmed_unsubscription) {
    for (const char* const refusal : {"MISCONF x", "BUSY x", "LOADING x"}) {
        const auto name = channel_of(true);
        unwant(live(2, channel_kind::shard, name));
        EXPECT_TRUE(push(2, false, channel_kind::shard, name));
        EXPECT_EQ(reply(2, refusal), verdict::over) << refusal;
        done();
    }
}

TEST_F(subscribing, ping_may_be_refused_without_harm) {
    live(2, channel_kind::channel, channel_of(true));
    s_.pinged(node(2), now_);
    EXPECT_EQ(reply(2, "LOADING x"), verdict::over);
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_EQ(told(), lines{});
}

TEST_F(subscribing, a_pattern_for_all_channels_gets_the_notifications_of_its_node) {
    const auto id = want(channel_kind::pattern, "*");
    done();
    EXPECT_TRUE(s_.delivery_of(id, s_.home(), "__keyspace@0__:price", routes_).once);
}

}  // namespace
}  // namespace valkeyxx::features::subscriptions_test
