// Subscriptions whose slot moves, and nodes that disagree about where it is.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "unit/features/subscriptions_story.hpp"

namespace valkeyxx::features::subscriptions_move_test {
namespace {

using namespace std::chrono_literals;

TEST_F(subscribing, moved_leads_straight_to_the_owner) {
    const auto name = channel_of(true);
    want(channel_kind::shard, name);
    ready(2);
    done();
    const auto slot = std::to_string(key_slot(name));
    EXPECT_EQ(reply(2, "MOVED " + slot + " h:1"), verdict::refused);
    EXPECT_EQ(done(), (lines{"open h:1", "refresh h:1"}));
    EXPECT_EQ(pong(2), verdict::over);
    ready(1);
    EXPECT_EQ(done(), lines{"ssubscribe " + name + " at h:1"});
    EXPECT_EQ(told(), lines{});
}

TEST_F(subscribing, node_that_ends_a_subscription_says_itself_where_the_slot_is) {
    const auto name = channel_of(true);
    live(2, channel_kind::shard, name);
    EXPECT_TRUE(push(2, false, channel_kind::shard, name));
    EXPECT_EQ(told(), lines{"gap_began " + name + " 0 ms ago"});
    EXPECT_EQ(done(), (lines{"ssubscribe " + name + " at h:2", "refresh h:2"}));
    reply(2, "MOVED " + std::to_string(key_slot(name)) + " h:1");
    EXPECT_EQ(done(), (lines{"open h:1", "refresh h:1"}));
    pong(2);
    ready(1);
    confirm(1, channel_kind::shard, name);
    EXPECT_EQ(told(), lines{"gap " + name + " 0 to 0 ms ago"});
}

TEST_F(subscribing, slot_may_have_moved_a_while_before_that_is_told) {
    const auto name = channel_of(true);
    live(2, channel_kind::shard, name);
    now_ += 300ms;
    push(2, false, channel_kind::shard, name);
    EXPECT_EQ(told(), lines{"gap_began " + name + " 300 ms ago"}) << "but not before it was confirmed";
    now_ += 10ms;
    confirm(2, channel_kind::shard, name);
    EXPECT_EQ(told(), lines{"gap " + name + " 310 to 0 ms ago"});
    now_ += 10s;
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    now_ += 50ms;
    push(2, false, channel_kind::shard, name);
    EXPECT_EQ(told(), lines{"gap_began " + name + " 1050 ms ago"});
}

TEST_F(subscribing, nodes_that_disagree_are_given_time) {
    const auto name = channel_of(true);
    const auto slot = std::to_string(key_slot(name));
    want(channel_kind::shard, name);
    ready(2);
    ready(1);
    int asked = 0;
    for (std::uint16_t at = 2; !contains(done(), "ssubscribe " + name + " at h:" + std::to_string(at)).empty();) {
        ASSERT_LT(asked++, 10);
        const auto other = static_cast<std::uint16_t>(3 - at);
        reply(at, "MOVED " + slot + " h:" + std::to_string(other));
        pong(at);
        at = other;
    }
    EXPECT_EQ(asked, 5);
    EXPECT_LE(*s_.due() - now_, 30ms);
    now_ = *s_.due();
    settle();
    EXPECT_FALSE(contains(done(), "ssubscribe " + name + " at h:2").empty());
    reply(2, "MOVED " + slot + " h:1");
    pong(2);
    EXPECT_FALSE(contains(done(), "ssubscribe " + name + " at h:1").empty()) << "redirects count again";
}

TEST_F(subscribing, new_topology_moves_subscriptions_and_takes_nothing_from_the_old_node) {
    const auto name = channel_of(true);
    const auto id = live(2, channel_kind::shard, name);
    live(1, channel_kind::shard, channel_of(false));
    routes_.adopt(map(1, 2, {3}, slot_count - 1), routes_.tick());
    s_.topology_changed();
    settle();
    EXPECT_EQ(done(), (lines{"ssubscribe " + name + " at h:1", "unssubscribe " + name + " at h:2"}));
    EXPECT_EQ(told(), lines{"gap_began " + name + " 0 ms ago"});
    EXPECT_FALSE(s_.takes(id, node(2)));
    confirm(1, channel_kind::shard, name);
    EXPECT_TRUE(s_.takes(id, node(1)));
    EXPECT_EQ(told(), lines{"gap " + name + " 0 to 0 ms ago"});
    // The old node says that the slot has moved, and then refuses to end what it has ended.
    EXPECT_TRUE(push(2, false, channel_kind::shard, name));
    EXPECT_EQ(reply(2, "MOVED " + std::to_string(key_slot(name)) + " h:1"), verdict::refused);
    EXPECT_EQ(pong(2), verdict::over);
    EXPECT_EQ(told(), lines{});
    EXPECT_TRUE(s_.live(id));
}

TEST_F(subscribing, farewell_after_the_confirmation_is_news_though_its_ping_is_unanswered) {
    const auto name = channel_of(true);
    const auto id = want(channel_kind::shard, name);
    ready(2);
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_TRUE(push(2, false, channel_kind::shard, name));
    EXPECT_FALSE(s_.live(id));
    EXPECT_EQ(told(), (lines{"subscribed " + name, "gap_began " + name + " 0 ms ago"}));
}

TEST_F(subscribing, stale_farewell_says_nothing_of_the_subscription_that_is_on_its_way) {
    const auto name = channel_of(true);
    const auto id = live(2, channel_kind::shard, name);
    EXPECT_TRUE(push(2, false, channel_kind::shard, name));
    EXPECT_TRUE(push(2, false, channel_kind::shard, name));
    EXPECT_TRUE(push(2, true, channel_kind::shard, name));
    EXPECT_TRUE(s_.live(id));
}

TEST_F(subscribing, node_is_checked_now_and_then_while_somebody_listens) {
    const auto id = live(2, channel_kind::channel, "news");
    for (int i = 0; i < 3; ++i) {
        const auto before = now_;
        ASSERT_TRUE(s_.due());
        now_ = *s_.due();
        EXPECT_GE(now_ - before, 5s);
        EXPECT_LE(now_ - before, 7500ms);
        settle();
        EXPECT_EQ(done(), lines{"check h:2"}) << "nobody reports planned changes";
    }
    now_ += 4s;
    routes_.adopt(map(1, 2, {3}), routes_.tick());
    settle();
    ASSERT_TRUE(s_.due());
    EXPECT_LE(*s_.due() - now_, 3500ms) << "a topology does not show that the node is cut off";
    unwant(id);
    EXPECT_TRUE(push(2, false, channel_kind::channel, "news"));
    pong(2);
    done();
    pass(10s);
    EXPECT_EQ(done(), lines{"close h:2"});
    EXPECT_EQ(s_.due(), std::nullopt);
}

TEST_F(subscribing, gap_of_a_planned_change_begins_at_the_topology_before_it) {
    want(channel_kind::pattern, "__keyevent@*", scope::everywhere);
    for (const auto port : {std::uint16_t{1}, std::uint16_t{2}}) {
        ready(port);
        confirm(port, channel_kind::pattern, "__keyevent@*");
    }
    now_ += 20s;
    routes_.adopt(map(1, 2, {3}), routes_.tick());
    settle();
    told();
    now_ += 4s;
    for (const auto port : {std::uint16_t{1}, std::uint16_t{2}}) {
        s_.pinged(node(port), now_);
        EXPECT_EQ(pong(port), verdict::over);
    }
    // The slots of the first shard are at a node now that had none. The old one still answers.
    routes_.adopt(map(4, 2, {}), routes_.tick());
    settle();
    EXPECT_EQ(told(), lines{"gap_began __keyevent@* 6000 ms ago"});
    ready(4);
    confirm(4, channel_kind::pattern, "__keyevent@*");
    EXPECT_EQ(told(), lines{"gap __keyevent@* 6000 to 0 ms ago"});
}

TEST_F(subscribing, shard_channel_may_have_had_messages_elsewhere_since_the_last_topology) {
    const auto name = channel_of(true);
    live(2, channel_kind::shard, name);
    now_ += 20s;
    routes_.adopt(map(1, 2, {3}), routes_.tick());
    settle();
    now_ += 7s;
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    // The node was cut off from the others: it answers, and has ended no subscription.
    routes_.adopt(map(1, 4, {3}), routes_.tick());
    settle();
    EXPECT_EQ(told(), lines{"gap_began " + name + " 9000 ms ago"});
    ready(4);
    confirm(4, channel_kind::shard, name);
    EXPECT_EQ(told(), lines{"gap " + name + " 9000 to 0 ms ago"});
}

TEST_F(subscribing, primary_that_was_replaced_may_have_ended_a_subscription_late) {
    struct move {
        std::uint16_t from;
        std::uint16_t to;
        const char* gap;
    };
    const auto name = channel_of(false);
    live(1, channel_kind::shard, name);
    // First its replica takes over, then the slot migrates.
    for (const move& m : {move{1, 3, " 6000 to 0 ms ago"}, move{3, 2, " 1000 to 0 ms ago"}}) {
        now_ += 20s;
        routes_.adopt(routes_.snapshot(), routes_.tick());
        settle();
        now_ += 4s;
        s_.pinged(node(m.from), now_);
        EXPECT_EQ(pong(m.from), verdict::over);
        EXPECT_TRUE(push(m.from, false, channel_kind::shard, name));
        EXPECT_EQ(told(), lines{"gap_began " + name + " 1000 ms ago"});
        reply(m.from, "MOVED " + std::to_string(key_slot(name)) + " h:" + std::to_string(m.to));
        EXPECT_EQ(pong(m.from), verdict::over);
        ready(m.to);
        confirm(m.to, channel_kind::shard, name);
        EXPECT_EQ(told(), lines{"gap " + name + m.gap});
    }
}

TEST_F(subscribing, gap_does_not_begin_at_a_topology_that_only_the_old_node_has_reported) {
    live(2, channel_kind::channel, "news");
    for (const std::uint16_t by : {std::uint16_t{1}, std::uint16_t{2}}) {
        now_ += 5s;
        routes_.adopt(map(1, 2, {3}), routes_.tick(), node(by));
        settle();
    }
    now_ += 3s;
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    routes_.adopt(map(1, 4, {3}), routes_.tick(), node(1));  // the others have forgotten it, and it does not know
    settle();
    EXPECT_EQ(told(), lines{"gap_began news 10000 ms ago"});
}

// The client and the old primary may have been cut off from the sentinels.
TEST_F(subscribing, gap_of_a_service_begins_when_its_sentinels_last_confirmed_the_old_primary) {
    s_.set_one_server(true);
    routes_.adopt(service(1, 2), routes_.tick());
    live(1, channel_kind::channel, "news");
    now_ += 20s;
    routes_.set_confirmed_at(now_);
    now_ += 30s;
    answer_ping(1);
    routes_.adopt(service(2, 1), routes_.tick());
    s_.topology_changed();
    settle();
    EXPECT_EQ(told(), lines{"gap_began news 32000 ms ago"});
    routes_.set_confirmed_at(now_);
    ready(2);
    confirm(2, channel_kind::channel, "news");
    EXPECT_EQ(told(), lines{"gap news 32000 to 0 ms ago"});
}

TEST_F(subscribing, pattern_that_is_wanted_from_more_nodes_has_no_longer_gap) {
    live(2, channel_kind::pattern, "p*");
    now_ += 20s;
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    want(channel_kind::pattern, "p*", scope::everywhere);
    EXPECT_EQ(told(), lines{"gap_began p* 1000 ms ago"});
}

TEST_F(subscribing, gap_includes_what_happened_before_the_old_node_was_closed) {
    live(2, channel_kind::channel, "news");
    now_ += 20s;
    routes_.adopt(map(1, 2, {3}), routes_.tick());
    settle();
    now_ += 3s;
    s_.pinged(node(2), now_);
    EXPECT_EQ(pong(2), verdict::over);
    lost(2, false);  // it may have left the cluster seconds ago
    ready(1);
    confirm(1, channel_kind::channel, "news");
    EXPECT_EQ(told(), (lines{"gap_began news 1000 ms ago", "gap news 5000 to 0 ms ago"}));
}

}  // namespace
}  // namespace valkeyxx::features::subscriptions_move_test
