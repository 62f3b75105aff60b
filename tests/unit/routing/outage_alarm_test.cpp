// When a primary that is down is reported.
#include "routing/nodes/outage_alarm.hpp"

#include <gtest/gtest.h>

namespace valkeyxx::routing::outage_alarm_test {
namespace {

using namespace std::chrono_literals;

TEST(outage_alarm, is_given_once_for_each_outage_that_lasts) {
    outage_alarm alarm;
    for (const auto began : {outage_alarm::time_point{1h}, outage_alarm::time_point{2h}}) {
        EXPECT_FALSE(alarm.found_down(began));
        EXPECT_FALSE(alarm.found_down(began + outage_alarm::patience));
        EXPECT_TRUE(alarm.found_down(began + outage_alarm::patience + 1ms));
        EXPECT_FALSE(alarm.found_down(began + 1min));
        alarm.end();
    }
}

}  // namespace
}  // namespace valkeyxx::routing::outage_alarm_test
