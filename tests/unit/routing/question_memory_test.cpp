// Which questions are sent alone, and which are not sent at all.
#include "routing/question_memory.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::question_memory_test {
namespace {

using namespace std::chrono_literals;

constexpr question_memory::time_point start{1000s};
constexpr command_id info = command_id::info;

TEST(question_memory, sends_a_question_alone_until_it_has_a_reply) {
    question_memory m;
    EXPECT_TRUE(m.goes_alone(info, true));
    EXPECT_FALSE(m.goes_alone(info, false));
    m.hung_up(info, start, start + 1s);
    EXPECT_TRUE(m.goes_alone(info, false));
    m.replied(info);
    EXPECT_FALSE(m.goes_alone(info, true));
    EXPECT_TRUE(m.goes_alone(command_id::role, true));
}

TEST(question_memory, withholds_a_question_for_a_minute_after_it_has_ended_two_connections) {
    question_memory m;
    m.hung_up(info, start, start + 1s);
    EXPECT_FALSE(m.withholds(info, start + 1s));
    m.hung_up(info, start + 2s, start + 3s);
    EXPECT_TRUE(m.withholds(info, start + 62s));
    EXPECT_FALSE(m.withholds(command_id::role, start + 3s));
    EXPECT_FALSE(m.withholds(info, start + 63s));
    m.hung_up(info, start + 2s, start + 64s);  // an old connection proves nothing
    m.hung_up(info, start + 65s, start + 66s);
    EXPECT_TRUE(m.withholds(info, start + 67s));
}

TEST(question_memory, learns_nothing_from_an_outage) {
    question_memory m;
    for (int i = 0; i < 5; ++i) m.hung_up(command_id::role, start, start + 1s);  // all its connections end together
    EXPECT_FALSE(m.withholds(command_id::role, start + 1s));
    m.hung_up(command_id::role, start + 1h, start + 2h);  // another outage
    EXPECT_FALSE(m.withholds(command_id::role, start + 2h));
    m.replied(info);
    for (auto now = start; now < start + 10s; now += 1s) m.hung_up(info, now, now);
    EXPECT_FALSE(m.withholds(info, start + 10s));
}

TEST(question_memory, leaves_alone_what_the_client_cannot_do_without) {
    question_memory m;
    for (auto now = start; now < start + 10s; now += 1s) m.hung_up(command_id::cluster_slots, now, now);
    EXPECT_FALSE(m.withholds(command_id::cluster_slots, start + 10s));
    EXPECT_FALSE(m.goes_alone(command_id::cluster_slots, true));
}

}  // namespace
}  // namespace valkeyxx::routing::question_memory_test
