// MONITOR for asynchronous clients.
//
//   vk::async_command_monitor feed = cluster.command_monitor();
//   feed.listen([](vk::monitored_command& c) { ... });                          // all commands, or one by one:
//   feed.next([](vk::result<vk::monitored_command> c) { ... });
//
// With <valkeyxx/asio.hpp>, calls take any Asio completion token:
//
//   vk::monitored_command c = co_await feed.next(asio::use_awaitable);
#pragma once

#include <functional>
#include <optional>
#include <type_traits>
#include <utility>

#include <valkeyxx/async_subscriber.hpp>
#include <valkeyxx/command_monitor.hpp>

namespace valkeyxx {

namespace detail {
struct monitored_question {
    using value_type = monitored_command;
    [[nodiscard]] subscriber_interest interest() const noexcept { return {}; }
    [[nodiscard]] std::optional<result<monitored_command>> answer(const subscriber_access& from) const {
        auto received = from.take(false);
        if (!received) return std::nullopt;
        if (!*received) return result<monitored_command>{received->error()};
        return result<monitored_command>{read_monitored(**std::move(received))};
    }
};
}  // namespace detail

/// A stream of the commands that servers run, created by async_client::command_monitor(). See command_monitor for what
/// arrives, and async_subscriber for the threads that callbacks run on, and for what happens when the client ends.
class async_command_monitor {
  public:
    async_command_monitor(async_command_monitor&&) noexcept = default;
    async_command_monitor& operator=(async_command_monitor&&) noexcept = default;
    ~async_command_monitor() = default;

    /// Waits for the next command or event. The handler is a callback that takes a `result<monitored_command>`, or an
    /// Asio token with the signature `void(std::exception_ptr, monitored_command)`. Otherwise as
    /// async_subscriber::next().
    template <class Handler>
    auto next(Handler&& handler) {
        return feed_.ask(detail::monitored_question{}, std::forward<Handler>(handler));
    }
    /// Returns what has already arrived, or nullopt. Throws as subscriber::next().
    [[nodiscard]] std::optional<monitored_command> try_next() {
        auto received = feed_.try_next();
        if (!received) return std::nullopt;
        return detail::read_monitored(*std::move(received));
    }

    /// Waits until all selected nodes report their commands, without a time limit. The handler is as for
    /// async_subscriber::ready(); the errors are those of command_monitor::ready().
    template <class Handler>
    auto ready(Handler&& handler) {
        return feed_.ready(std::forward<Handler>(handler));
    }

    /// Calls `handler` for every command and event, one after the other, as async_subscriber::listen() does.
    void listen(std::function<void(monitored_command&)> handler) {
        feed_.listen([handler = std::move(handler)](message& m) {
            monitored_command c = detail::read_monitored(std::move(m));
            handler(c);
        });
    }

    /// `messages` counts commands; `subscriptions` and `live` count nodes.
    [[nodiscard]] subscriber_stats statistics() const { return feed_.statistics(); }
    /// As async_subscriber::close().
    void close() { feed_.close(); }

  private:
    friend class async_client;
    explicit async_command_monitor(async_subscriber feed) noexcept : feed_{std::move(feed)} {}

    async_subscriber feed_;
};

}  // namespace valkeyxx
