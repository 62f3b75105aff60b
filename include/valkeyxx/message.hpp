// Pub/Sub messages and events, which a subscriber receives.
//
//   vk::message m = feed.next();
//   if (m.is_message()) use(m.channel, m.payload);
//   else if (m.what == vk::message_kind::gap) log("messages may be missing in " + m.channel);
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <valkeyxx/endpoint.hpp>

namespace valkeyxx {

/// Kinds of subscriptions.
enum class channel_kind : std::uint8_t {
    channel,  ///< SUBSCRIBE: messages that any client publishes to the channel
    pattern,  ///< PSUBSCRIBE: the same for all channels that match a glob pattern
    shard,    ///< SSUBSCRIBE: a shard channel, which belongs to a slot as a key does
};

/// The meaning of a `message`.
enum class message_kind : std::uint8_t {
    message,       ///< a published message
    subscribed,    ///< the server has confirmed the subscription. Sent once for each subscription; after an
                   ///< interruption, `gap` is sent instead
    unsubscribed,  ///< the server has confirmed the end of the subscription
    refused,       ///< the server rejects the subscription; `payload` has the reason. The client retries
    gap_began,     ///< the subscription was interrupted at `from`; the client is restoring it
    gap,           ///< the subscription is active again: messages published between `from` and `to` may be missing
    ended,         ///< no more messages will arrive: the client was closed, or the queue was full (overflow::fail)
};

std::string_view to_string(channel_kind kind) noexcept;
std::string_view to_string(message_kind kind) noexcept;

/// A message or event. Owns its strings. Only one thread may use it at a time.
struct message {
    using clock = std::chrono::steady_clock;

    message_kind what = message_kind::message;
    channel_kind kind = channel_kind::channel;  ///< the kind of the subscription
    std::string channel = {};  ///< the channel of the message; for events, the channel or pattern of the subscription
    std::string pattern = {};  ///< for pattern subscriptions: the pattern that the channel matches
    std::string payload = {};  ///< the message, which may contain any bytes; for `refused` and `ended`, the reason
    endpoint node = {};        ///< the node that sent it; the host is empty if no node is involved
    /// For gap and gap_began: the start of the time in which messages may be missing. It can be some seconds before the
    /// subscription was lost: see docs/pubsub.md#notice-missed-messages.
    clock::time_point from{};
    clock::time_point to{};  ///< gap: when the subscription was confirmed again, or the last message dropped
    /// For gap and gap_began: the subscription was not interrupted, but the subscriber's queue has dropped messages.
    bool queue_was_full = false;

    /// False for events, such as `subscribed` or `gap`.
    [[nodiscard]] bool is_message() const noexcept { return what == message_kind::message; }
};

/// What happens if messages arrive faster than a subscriber takes them and its queue is full. Before it applies the
/// policy, the client stops reading for a short time, so a subscriber that does nothing else loses no messages: see
/// docs/pubsub.md#handle-a-slow-subscriber.
enum class overflow : std::uint8_t {
    drop_oldest,  ///< keep the newest messages, and report a gap
    drop_newest,  ///< keep the oldest messages, and report a gap
    /// Drop no messages: the client stops reading until there is room. The server buffers messages up to its
    /// client-output-buffer-limit and then closes the connection, which leads to a gap. A subscriber with this policy
    /// has connections of its own, so that others do not wait.
    wait,
    fail,  ///< end the subscriber: queued messages can still be taken, then comes `ended`
};

/// Handles messages and events. It may move from the message.
using message_handler = std::function<void(message&)>;

/// Options of a call that subscribes.
struct subscription_options {
    /// Gets the messages and events of these subscriptions, which the subscriber then does not return or pass to other
    /// handlers. After unsubscribing, no further call of it begins.
    message_handler handler = {};
    /// Receive `subscribed` and `unsubscribed` for these subscriptions. There is no `unsubscribed` if they have a
    /// handler.
    bool confirmations = true;
};

/// Options of a subscriber. `config` has those of its connections.
struct subscriber_options {
    /// The maximum number of queued messages, at least 1. By default, only `max_bytes` limits the queue. Events (gap,
    /// subscribed ...) count for neither.
    std::size_t max_messages = SIZE_MAX;
    /// The maximum size of the queued messages, in bytes. Each counts with its channel, its pattern, its payload and
    /// 256 bytes. A single message may exceed the limit.
    std::size_t max_bytes = 64U << 20U;
    overflow when_full = overflow::drop_oldest;
    /// Receive events about subscriptions, rejections and interruptions. Two events arrive in any case: `ended`, and a
    /// `gap` with `queue_was_full`. To get nothing but messages, call next_message().
    bool events = true;
};

/// Counters since the subscriber was created.
struct subscriber_stats {
    std::uint64_t messages = 0;     ///< messages that arrived, including dropped ones
    std::uint64_t dropped = 0;      ///< messages and old confirmations that a full queue has dropped
    std::uint64_t gaps = 0;         ///< interruptions that have begun, for each channel or pattern; not full queues
    std::size_t queued = 0;         ///< messages in the queue
    std::size_t subscriptions = 0;  ///< requested channels and patterns
    std::size_t live = 0;           ///< subscriptions that the servers have confirmed and that are active
};

}  // namespace valkeyxx
