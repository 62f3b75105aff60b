// Times in replies that do not fit into their types.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "support/wire.hpp"

#include <valkeyxx/commands/acl.hpp>
#include <valkeyxx/commands/time_to_live.hpp>

namespace valkeyxx::commands::reported_time_test {
namespace {

using testing::array;
using testing::bulk;
using testing::integer;
using testing::reply_from;

result<acl_log_entry> entry_aged(const std::string& seconds) {
    return decode<acl_log_entry>(reply_from(array({bulk("age-seconds"), bulk(seconds)})));
}

TEST(reported_time, in_seconds_is_rounded_to_milliseconds) {
    EXPECT_EQ(entry_aged("4.0959999999999").value().age.count(), 4096);
    EXPECT_EQ(entry_aged("-0.5").value().age.count(), -500);  // the server's clock was set back
    EXPECT_EQ(entry_aged("9e15").value().age.count(), 9'000'000'000'000'000'000);
}

TEST(reported_time, in_seconds_is_refused_if_milliseconds_cannot_hold_it) {
    for (const char* const seconds : {"9223372036854776", "-1e16", "1e308", "inf", "-inf", "nan"}) {
        const auto entry = entry_aged(seconds);
        ASSERT_FALSE(entry) << seconds;
        EXPECT_EQ(entry.error(), errc::unexpected_reply);
    }
}

TEST(reported_time, is_refused_if_a_narrow_duration_cannot_hold_it) {
    using narrow = std::chrono::duration<std::int16_t>;
    EXPECT_EQ(decode<time_to_live<narrow>>(reply_from(integer(32'767))).value().left, narrow::max());
    const auto too_long = reply_from(integer(32'768));
    EXPECT_FALSE(decode<narrow>(too_long));
    EXPECT_FALSE(decode<time_to_live<narrow>>(too_long));
    EXPECT_FALSE(decode<end_of_life<std::chrono::sys_time<narrow>>>(too_long));
}

}  // namespace
}  // namespace valkeyxx::commands::reported_time_test
