// What a subscriber has not taken yet: messages and events in one order, and the room that they need.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "client/pubsub/message_queue.hpp"

namespace valkeyxx::clients::message_queue_test {
namespace {

void add(message_queue& q, const std::string& payload) {
    message& m = q.place();
    m.what = message_kind::message;
    m.channel = "c";
    m.pattern.clear();
    m.payload = payload;
    q.added(m);
}

void add_gap(message_queue& q, const std::string& channel) {
    q.add_event({.what = {.what = message_kind::gap, .channel = channel}});
}

std::vector<std::string> take_all(message_queue& q) {
    std::vector<std::string> all;
    message m;
    while (!q.empty()) {
        q.take(m);
        all.push_back(m.is_message() ? m.payload : "gap in " + m.channel);
    }
    return all;
}

using texts = std::vector<std::string>;

TEST(message_queue, keeps_messages_and_events_in_the_order_of_their_arrival) {
    message_queue q;
    add(q, "1");
    add_gap(q, "a");
    add(q, "2");
    add(q, "3");
    add_gap(q, "b");
    EXPECT_EQ(q.messages(), 3U);
    EXPECT_EQ(q.size_with_events(), 5U);
    EXPECT_EQ(take_all(q), (texts{"1", "gap in a", "2", "3", "gap in b"}));
}

TEST(message_queue, tells_which_handler_each_is_for) {
    const auto own = std::make_shared<channel_handler>(std::make_shared<const message_handler>());
    message_queue q;
    add(q, "1");
    message& m = q.place(own);
    m.what = message_kind::message;
    q.added(m);
    q.add_event({.what = {.what = message_kind::gap}, .receiver = own});
    add(q, "2");
    message taken;
    EXPECT_EQ(q.take(taken), nullptr);
    EXPECT_EQ(q.take(taken), own);
    EXPECT_EQ(q.take(taken), own);
    EXPECT_EQ(q.take(taken), nullptr);
    EXPECT_EQ(own.use_count(), 1) << "the places that are used again hold no handler";
}

TEST(message_queue, knows_how_much_room_its_messages_take) {
    message_queue q;
    add(q, "12345");
    add(q, "123");
    add_gap(q, "of no weight");
    EXPECT_EQ(q.bytes(), 10 + 2 * message_queue::overhead);
    q.drop_oldest();
    EXPECT_EQ(q.bytes(), 4 + message_queue::overhead);
    EXPECT_EQ(q.messages(), 1U);
    EXPECT_EQ(take_all(q), (texts{"123", "gap in of no weight"}));
    EXPECT_EQ(q.bytes(), 0U);
    EXPECT_EQ(q.messages(), 0U);
}

TEST(message_queue, knows_whether_its_oldest_message_came_before_that_of_another_queue) {
    message_queue a;
    message_queue b;
    const auto add_to = [](message_queue& q, const message_queue& other) {
        q.continue_after(other);
        add(q, "x");
    };
    for (int i = 0; i < 3; ++i) add_to(a, b);
    add_to(b, a);
    add_to(a, b);
    for (int i = 0; i < 3; ++i) {
        EXPECT_TRUE(a.is_behind(b));
        EXPECT_FALSE(b.is_behind(a));
        a.drop_oldest();
    }
    EXPECT_TRUE(b.is_behind(a));
}

TEST(message_queue, grows_while_its_oldest_message_is_anywhere) {
    message_queue q;
    texts expected;
    message taken;
    for (int i = 0; i < 100; ++i) {
        add(q, std::to_string(i));
        expected.push_back(std::to_string(i));
        if (i % 3 != 0) continue;
        q.take(taken);
        EXPECT_EQ(taken.payload, expected.front());
        expected.erase(expected.begin());
    }
    EXPECT_EQ(take_all(q), expected);
}

TEST(message_queue, keeps_no_memory_of_large_messages) {
    constexpr std::size_t places = 1024;
    const std::string large(100'000, 'x');
    const auto own = std::make_shared<channel_handler>(std::make_shared<const message_handler>());
    message_queue q;
    for (std::size_t i = 0; i < places; ++i) add(q, "small");
    while (q.messages() != 0) q.drop_oldest();
    message taken;
    for (std::size_t i = 0; i < places; ++i) {
        message& m = q.place(own);
        m.channel = m.pattern = m.payload = large;
        q.added(m);
        if (i % 2 == 0) {
            q.drop_oldest();
        } else {
            q.take(taken);  // gets this one, and leaves the one before in its place
        }
    }
    EXPECT_EQ(own.use_count(), 1);
    std::size_t kept = 0;
    for (std::size_t i = 0; i < places; ++i) {
        message& m = q.place();
        kept += m.channel.capacity() + m.pattern.capacity() + m.payload.capacity();
        q.added(m);
    }
    EXPECT_LE(kept, places * 3 * 4096);
}

TEST(message_queue, keeps_little_memory_in_the_places_of_a_long_queue) {
    constexpr std::size_t places = 32'768;
    message_queue q;
    for (std::size_t i = 0; i < places; ++i) add(q, std::string(1000, 'x'));
    std::size_t kept = 0;
    for (std::size_t i = 0; i < places; ++i) {
        q.drop_oldest();
        message& m = q.place();
        kept += m.payload.capacity();
        q.added(m);
    }
    EXPECT_LE(kept, 4U << 20U);
    EXPECT_EQ(take_all(q).size(), places);
    add(q, "after the ring was freed");
    EXPECT_EQ(take_all(q), texts{"after the ring was freed"});
}

TEST(message_queue, puts_an_event_in_the_place_of_a_dropped_message) {
    message_queue q;
    add(q, "1");
    const auto dropped = q.skip();
    add_gap(q, "later");
    add(q, "3");
    q.insert_event(dropped, {.what = {.what = message_kind::gap, .channel = "place"}});
    q.insert_event(std::nullopt, {.what = {.what = message_kind::gap, .channel = "front"}});
    EXPECT_EQ(take_all(q), (texts{"gap in front", "1", "gap in place", "gap in later", "3"}));
}

TEST(message_queue, gives_nothing_of_an_earlier_message_with_a_later_one) {
    message_queue q;
    message taken{.pattern = "old", .payload = std::string(100'000, 'x')};
    taken.from = taken.to = message::clock::time_point::max();  // as in a gap
    add(q, "a");
    q.take(taken);  // what it held is used for a later message
    EXPECT_EQ(taken.pattern, "");
    for (int i = 0; i < 16; ++i) add(q, "b");
    for (int i = 0; i < 16; ++i) {
        message later;
        q.take(later);
        EXPECT_EQ(later.payload, "b");
        EXPECT_EQ(later.from, message::clock::time_point{});
        EXPECT_EQ(later.to, message::clock::time_point{});
    }
}

}  // namespace
}  // namespace valkeyxx::clients::message_queue_test
