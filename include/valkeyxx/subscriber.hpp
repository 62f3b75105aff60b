// Pub/Sub for synchronous clients.
//
//   vk::subscriber feed = cluster.subscriber();
//   feed.subscribe("news", "weather");
//   feed.ssubscribe("orders:{eu}");
//   for (;;) {
//       vk::message m = feed.next();
//       if (m.is_message()) std::cout << m.channel << ": " << m.payload << '\n';
//   }
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/message.hpp>
#include <valkeyxx/result.hpp>
#include <valkeyxx/strings.hpp>
#include <valkeyxx/time_span.hpp>
#include <valkeyxx/value.hpp>

namespace valkeyxx {

class client;

namespace clients {
class subscriber_queue;
}

/// The interface that synchronous and asynchronous subscribers share. Thread-safe.
///
/// Functions that subscribe or unsubscribe only record the subscription and do not wait for a server. The client then
/// keeps it active on the right nodes for the lifetime of the subscriber: after lost connections and failovers, when
/// slots move, and when the user gets a missing permission. If messages may have been lost, the subscriber receives a
/// `message_kind::gap`.
///
/// All subscribers of a client share connections, and the client subscribes only once to a channel that several of them
/// want. Subscribing again, or unsubscribing without a subscription, has no effect.
class basic_subscriber {
  public:
    basic_subscriber(basic_subscriber&&) noexcept;
    basic_subscriber& operator=(basic_subscriber&&) noexcept;

    /// The node for channels and patterns; the client does not move them to another one. They get only the keyspace
    /// notifications of that node. Shard channels and subscribe_keyspace() are not affected. Without it, the client
    /// chooses a node, and another one if it fails.
    ///
    /// Call it before the first subscription; otherwise it throws `exception` with `invalid_argument`.
    void use_node(const endpoint& node);
    /// `handler` gets what other handlers throw, and the message as they have left it. Without it, the exception leaves
    /// next() of a `subscriber`, or io_context::run().
    ///
    /// Call it before the first subscription; otherwise it throws `exception` with `invalid_argument`.
    void on_exception(std::function<void(std::exception_ptr, const message&)> handler);
    /// `handler` gets the pushes of other kinds (RESP3) that arrive on the subscriber's connections, for example of a
    /// module. The view is valid only during the call. It runs while the client holds its lock: it must be quick and
    /// must not call the client. Exceptions that it throws are counted in `stats::exceptions`.
    ///
    /// Call it before the first subscription; otherwise it throws `exception` with `invalid_argument`.
    void on_push(std::function<void(const endpoint& node, reply_view push)> handler);

    /// Subscribes to channels. In a cluster, messages arrive no matter which node they were published to, and
    /// a channel of keyspace notifications ("__keyevent@0__:expired") gets those of all primaries.
    /// Source: https://valkey.io/commands/subscribe
    void subscribe(const strings& channels);
    template <std::convertible_to<std::string_view>... More>
    void subscribe(std::string_view channel, const More&... more) {
        subscribe(strings{channel, std::string_view{more}...});
    }
    /// The same with options, or with a handler for these channels. If there is such a subscription already, only its
    /// handler is replaced. Example: `feed.subscribe("news", [](vk::message& m) { ... })`
    void subscribe(const strings& channels, const subscription_options& options);
    void subscribe(const strings& channels, message_handler handler) {
        subscribe(channels, subscription_options{.handler = std::move(handler)});
    }
    /// Subscribes to the channels that match glob patterns. In a cluster, a pattern with "__", "keyspace" or
    /// "keyevent" in it gets the matching keyspace notifications of all primaries; others, such as "*", of one node.
    /// Source: https://valkey.io/commands/psubscribe
    void psubscribe(const strings& patterns);
    template <std::convertible_to<std::string_view>... More>
    void psubscribe(std::string_view pattern, const More&... more) {
        psubscribe(strings{pattern, std::string_view{more}...});
    }
    void psubscribe(const strings& patterns, const subscription_options& options);
    void psubscribe(const strings& patterns, message_handler handler) {
        psubscribe(patterns, subscription_options{.handler = std::move(handler)});
    }
    /// Subscribes to shard channels, of any slots. The client subscribes to each at the node that serves its slot.
    /// Source: https://valkey.io/commands/ssubscribe
    void ssubscribe(const strings& channels);
    template <std::convertible_to<std::string_view>... More>
    void ssubscribe(std::string_view channel, const More&... more) {
        ssubscribe(strings{channel, std::string_view{more}...});
    }
    void ssubscribe(const strings& channels, const subscription_options& options);
    void ssubscribe(const strings& channels, message_handler handler) {
        ssubscribe(channels, subscription_options{.handler = std::move(handler)});
    }

    /// End subscriptions; without arguments, all of that kind. No message for them enters the queue after the call, but
    /// next() still returns those that are in it. When the server has confirmed it, the subscriber receives
    /// `unsubscribed`. A handler of the subscription gets neither the queued messages nor that event.
    void unsubscribe(const strings& channels);
    template <std::convertible_to<std::string_view>... More>
    void unsubscribe(std::string_view channel, const More&... more) {
        unsubscribe(strings{channel, std::string_view{more}...});
    }
    void unsubscribe();
    void punsubscribe(const strings& patterns);
    template <std::convertible_to<std::string_view>... More>
    void punsubscribe(std::string_view pattern, const More&... more) {
        punsubscribe(strings{pattern, std::string_view{more}...});
    }
    void punsubscribe();
    void sunsubscribe(const strings& channels);
    template <std::convertible_to<std::string_view>... More>
    void sunsubscribe(std::string_view channel, const More&... more) {
        sunsubscribe(strings{channel, std::string_view{more}...});
    }
    void sunsubscribe();

    /// Subscribes to keyspace notifications of the whole cluster. A server reports only events of its own keys, so the
    /// client subscribes to the patterns at every primary, and follows changes of the topology.
    ///
    /// The patterns match channels: "__keyspace@0__:user:*" (`channel` has the key, `payload` the name of the event) or
    /// "__keyevent@0__:expired" (`channel` has the name of the event, `payload` the key). Servers send notifications
    /// only if `notify-keyspace-events` enables them.
    ///
    /// Throws `exception` with `invalid_argument`, and subscribes to nothing, if a pattern cannot match any
    /// notification.
    /// Source: https://valkey.io/topics/notifications
    void subscribe_keyspace(const strings& patterns);
    template <std::convertible_to<std::string_view>... More>
    void subscribe_keyspace(std::string_view pattern, const More&... more) {
        subscribe_keyspace(strings{pattern, std::string_view{more}...});
    }
    void subscribe_keyspace(const strings& patterns, const subscription_options& options);
    void subscribe_keyspace(const strings& patterns, message_handler handler) {
        subscribe_keyspace(patterns, subscription_options{.handler = std::move(handler)});
    }
    void unsubscribe_keyspace(const strings& patterns);
    template <std::convertible_to<std::string_view>... More>
    void unsubscribe_keyspace(std::string_view pattern, const More&... more) {
        unsubscribe_keyspace(strings{pattern, std::string_view{more}...});
    }
    void unsubscribe_keyspace();

    /// True if there are subscriptions, or unsubscriptions that the server has not confirmed yet.
    [[nodiscard]] bool subscribed() const;
    /// Of this subscriber, not of the others of its client.
    [[nodiscard]] subscriber_stats statistics() const;
    /// Ends all subscriptions; waiting calls fail with `client_closed`. No handler of messages runs after close() has
    /// returned: if one is running in another thread, close() waits for it, unless a callback or such a handler of the
    /// same client calls close(). May be called more than once.
    void close();

  protected:
    explicit basic_subscriber(std::shared_ptr<clients::subscriber_queue> state) noexcept;
    /// Calls close().
    ~basic_subscriber();

    detail::movable_state<std::shared_ptr<clients::subscriber_queue>> state_;
};

/// A synchronous subscriber, created by client::subscriber(). It reads messages while a thread is in next(), try_next()
/// or ready(), or in another call of the same client. Between calls, messages stay in the network's buffers. The client
/// does not mistake a long pause between calls for a dead connection.
///
/// Any number of threads can wait; each message goes to one of them. When the client is destroyed, waiting threads wake
/// up: messages that are still in the queue can be taken, and then all calls fail with `client_closed`. When the
/// subscriber is destroyed, waiting calls fail with `client_closed`.
///
/// Handlers of subscriptions run in next(), next_message() and their other forms, on the calling thread, which then
/// continues to wait. They may call the subscriber and its client, and destroy the subscriber.
class subscriber : public basic_subscriber {
  public:
    explicit subscriber(client& c) = delete;  // write c.subscriber()
    subscriber(subscriber&&) noexcept = default;
    subscriber& operator=(subscriber&&) noexcept = default;
    ~subscriber() = default;

    /// Waits for the next message or event. When no more can arrive, throws `exception` with `client_closed`, or with
    /// `queue_full` after `overflow::fail`.
    message next();
    /// Waits up to `timeout`; nullopt if nothing has arrived by then. Throws as next().
    [[nodiscard]] std::optional<message> next(time_span timeout);
    /// Returns a message that has already arrived, or nullopt. Does not wait. Throws as next().
    [[nodiscard]] std::optional<message> try_next();
    /// As next() and try_next(), but discard the events before the message. If the full queue has dropped messages,
    /// one call throws `exception` with `queue_full`, and the next one continues with later messages.
    message next_message();
    [[nodiscard]] std::optional<message> next_message(time_span timeout);
    [[nodiscard]] std::optional<message> try_next_message();

    /// Sends a PING on each connection that has subscriptions of this client, and returns how long the slowest answer
    /// took. Connections that are being made count as well. Errors: `timed_out`; `client_closed`; `queue_full`;
    /// `invalid_argument` if there is no subscription.
    result<std::chrono::microseconds> ping(time_span timeout = std::chrono::seconds{5});

    /// Waits up to `timeout` until the servers have confirmed all subscriptions. Errors: `timed_out`, with the last
    /// problem in its text (the client continues to retry); `server_error` if a server refuses a subscription;
    /// `client_closed`; `queue_full`.
    result<void> ready(time_span timeout = std::chrono::seconds{5});

  private:
    friend class client;
    using basic_subscriber::basic_subscriber;

    std::optional<message> take_until(std::chrono::steady_clock::time_point deadline, bool only_messages);
};

}  // namespace valkeyxx
