// Parses what a server sends to a subscriber: messages, and the beginning and end of subscriptions.
//
//   read_subscription_push(["pmessage", "news.*", "news.art", "hello"])   // a message for the pattern news.*
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include <valkeyxx/message.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx::features {

/// The views point into the push.
struct subscription_push {
    enum class meaning : std::uint8_t {
        other,    ///< it is not about subscriptions
        unclear,  ///< it is, but has an unknown form
        message,
        subscribed,
        unsubscribed,
    };
    meaning what = meaning::other;
    channel_kind kind = channel_kind::channel;
    std::string_view name = {};     ///< of the subscription: a channel or a pattern
    std::string_view channel = {};  ///< of a message
    std::string_view payload = {};
};

/// Inline, since each message passes through it. Source: https://valkey.io/topics/pubsub
inline subscription_push read_subscription_push(reply_view push) noexcept {
    using namespace std::string_view_literals;
    using meaning = subscription_push::meaning;
    if (push.size() < 2) return {};
    auto part = push.begin();
    const std::string_view word = (*part).text();
    const bool is_message = word.ends_with("message");
    if (!is_message && !word.ends_with("subscribe")) return {};
    if (push.size() < 3) return {meaning::unclear};
    const std::string_view name = (*++part).text();
    if (is_message) {
        const std::string_view third = (*++part).text();
        if (word.size() == 7) return {meaning::message, channel_kind::channel, name, name, third};
        if (word.front() == 's') return {meaning::message, channel_kind::shard, name, name, third};
        if (word.front() != 'p' || push.size() != 4) return {meaning::unclear};
        return {meaning::message, channel_kind::pattern, name, third, (*++part).text()};
    }
    constexpr std::array kinds{channel_kind::channel, channel_kind::pattern, channel_kind::shard};
    constexpr std::array beginnings{"subscribe"sv, "psubscribe"sv, "ssubscribe"sv};
    constexpr std::array ends{"unsubscribe"sv, "punsubscribe"sv, "sunsubscribe"sv};
    for (std::size_t i = 0; i < kinds.size(); ++i) {
        if (word == beginnings[i]) return {meaning::subscribed, kinds[i], name};
        if (word == ends[i]) return {meaning::unsubscribed, kinds[i], name};
    }
    return {meaning::unclear};
}

}  // namespace valkeyxx::features
