// The forms of messages and confirmations that a subscriber gets.
#include "features/pubsub/subscription_push.hpp"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>

#include "support/wire.hpp"

namespace valkeyxx::features::subscription_push_test {
namespace {

using meaning = subscription_push::meaning;

value push_of(std::initializer_list<std::string_view> parts) {
    std::string wire = ">" + std::to_string(parts.size()) + "\r\n";
    for (const std::string_view part : parts) wire += testing::bulk(part);
    return testing::reply_from(wire);
}

void expect_push(std::initializer_list<std::string_view> parts, const subscription_push& expected) {
    const value reply = push_of(parts);
    SCOPED_TRACE(to_cli_text(reply));
    const subscription_push read = read_subscription_push(reply);
    EXPECT_TRUE(read.what == expected.what && read.kind == expected.kind);
    EXPECT_EQ(read.name, expected.name);
    EXPECT_EQ(read.channel, expected.channel);
    EXPECT_EQ(read.payload, expected.payload);
}

TEST(subscription_push, a_message_has_its_subscription_channel_and_payload) {
    expect_push({"message", "a", "hi"}, {meaning::message, channel_kind::channel, "a", "a", "hi"});
    expect_push({"smessage", "a", "hi"}, {meaning::message, channel_kind::shard, "a", "a", "hi"});
    expect_push({"pmessage", "a*", "ab", "hi"}, {meaning::message, channel_kind::pattern, "a*", "ab", "hi"});
}

TEST(subscription_push, a_confirmation_names_its_subscription) {
    expect_push({"subscribe", "a", "1"}, {meaning::subscribed, channel_kind::channel, "a"});
    expect_push({"psubscribe", "a*", "1"}, {meaning::subscribed, channel_kind::pattern, "a*"});
    expect_push({"sunsubscribe", "a", "0"}, {meaning::unsubscribed, channel_kind::shard, "a"});
}

TEST(subscription_push, unknown_forms_are_told_from_pushes_about_other_things) {
    expect_push({"message", "a"}, {meaning::unclear});
    expect_push({"pmessage", "a*", "hi"}, {meaning::unclear});
    expect_push({"xsubscribe", "a", "1"}, {meaning::unclear});
    expect_push({"invalidate", "a"}, {meaning::other});
    expect_push({}, {meaning::other});
}

}  // namespace
}  // namespace valkeyxx::features::subscription_push_test
