// Pub/Sub for asynchronous clients.
//
//   vk::async_subscriber feed = cluster.subscriber();
//   feed.ssubscribe("orders:{eu}");
//   feed.listen([](vk::message& m) { ... });                                    // all messages, or one by one:
//   feed.next([](vk::result<vk::message> m) { ... });
//
// With <valkeyxx/asio.hpp>, calls take any Asio completion token:
//
//   vk::message m = co_await feed.next(asio::use_awaitable);
#pragma once

#include <chrono>
#include <memory>
#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/detail/subscriber_wait.hpp>
#include <valkeyxx/subscriber.hpp>

namespace valkeyxx {

class async_subscriber;

namespace detail {

/// Starts a call for a handler that is no plain callback; defined in <valkeyxx/asio.hpp>.
template <class Question, class Token>
struct asio_subscriber_call;

/// Gives calls in progress access to the queue of an async_subscriber.
class subscriber_access {
  public:
    explicit subscriber_access(std::shared_ptr<clients::subscriber_queue> state) noexcept : state_{std::move(state)} {}

    /// Takes a message or an error; nullopt if there is none yet.
    /// @param only_messages  as for async_subscriber::next_message()
    [[nodiscard]] std::optional<result<message>> take(bool only_messages) const;
    /// Whether all subscriptions are confirmed; nullopt: not yet.
    [[nodiscard]] std::optional<result<void>> readiness() const;
    /// Sends a PING on each connection. Returns the time before it.
    [[nodiscard]] std::chrono::steady_clock::time_point ping() const;
    /// How long the answers to ping() have taken; nullopt: some are to come.
    [[nodiscard]] std::optional<result<std::chrono::microseconds>> pong(
        std::chrono::steady_clock::time_point since) const;
    /// Wakes `w` once, when there may be a result; not if this throws std::bad_alloc.
    /// @param unless_ready  if there is a result already: return false and do not wake `w`
    bool wait(subscriber_wait& w, const subscriber_interest& what, bool unless_ready = false) const;
    /// Returns false if the wait has ended or is about to end.
    [[nodiscard]] bool stop_waiting(subscriber_wait& w) const;
    /// Call this if a wait for take() has ended but its message was not taken.
    void pass_on() const;
    /// In a handler for an exception that a callback has thrown: the event loop throws it from run().
    void leave_to_loop() const noexcept;

  private:
    std::shared_ptr<clients::subscriber_queue> state_;
};

/// What calls of an async_subscriber ask for. answer() returns nullopt as long as there is nothing.
struct next_question {
    using value_type = message;
    bool only_messages = false;
    [[nodiscard]] subscriber_interest interest() const noexcept { return {}; }
    [[nodiscard]] std::optional<result<message>> answer(const subscriber_access& from) const {
        return from.take(only_messages);
    }
};
struct ready_question {
    using value_type = void;
    [[nodiscard]] subscriber_interest interest() const noexcept {
        return {.what = subscriber_interest::kind::readiness};
    }
    [[nodiscard]] std::optional<result<void>> answer(const subscriber_access& from) const { return from.readiness(); }
};
struct ping_question {
    using value_type = std::chrono::microseconds;
    std::chrono::steady_clock::time_point sent = {};
    [[nodiscard]] subscriber_interest interest() const noexcept {
        return {.what = subscriber_interest::kind::pong, .since = sent};
    }
    [[nodiscard]] std::optional<result<std::chrono::microseconds>> answer(const subscriber_access& from) const {
        return from.pong(sent);
    }
};

/// Called when a call starts, which a lazy token does later or never. Returns what the call waits for.
template <class Question>
Question begin_asking(const Question& what, const subscriber_access& /*from*/) noexcept {
    return what;
}
inline ping_question begin_asking(const ping_question& /*what*/, const subscriber_access& from) {
    return {.sent = from.ping()};
}

/// Asks for an answer. If there is no memory for it, that is the answer.
template <class Question>
std::optional<result<typename Question::value_type>> answer_safely(const Question& what,
                                                                   const subscriber_access& from) noexcept {
    VALKEYXX_TRY {
        return what.answer(from);
    }
    VALKEYXX_CATCH(const std::bad_alloc&) {
        return result<typename Question::value_type>{error{{.code = errc::out_of_memory}}};
    }
}

/// A call in progress with a callback. It deletes itself after it has called the handler.
template <class Question, class Handler>
class subscriber_call final : public subscriber_wait {
  public:
    template <class H>
    subscriber_call(subscriber_access from, const Question& what, H&& h)
        : from_{std::move(from)}, what_{what}, handler_{std::forward<H>(h)} {}

    [[nodiscard]] Handler& handler() noexcept { return handler_; }
    void start() { from_.wait(*this, what_.interest()); }
    void wake() noexcept override {
        auto answer = answer_safely(what_, from_);
        if (!answer) {  // another call has taken it, or it was for others
            VALKEYXX_TRY {
                start();
                return;
            }
            VALKEYXX_CATCH(const std::bad_alloc&) {
                answer.emplace(error{{.code = errc::out_of_memory}});
            }
        }
        if constexpr (has_allocator<Handler>) {
            const subscriber_access from = std::move(from_);
            auto done = detail::release_call(this);
            call_back(done, *std::move(answer), from);
        } else {
            const std::unique_ptr<subscriber_call> self{this};
            call_back(handler_, *std::move(answer), from_);
        }
    }

  private:
    static void call_back(Handler& done, result<typename Question::value_type>&& answer,
                          const subscriber_access& from) noexcept {
        VALKEYXX_TRY {
            done(std::move(answer));
        }
        VALKEYXX_CATCH(...) {
            from.leave_to_loop();
        }
    }

    subscriber_access from_;
    Question what_;
    Handler handler_;
};

}  // namespace detail

/// An asynchronous subscriber, created by async_client::subscriber(). Any thread may use it. Callbacks and the handler
/// of listen() run on a thread that runs the event loop and must not block it; the handler of an Asio token runs on its
/// associated executor, which is the place for long work. Messages that arrive in the meantime stay in the queue (see
/// subscriber_options).
///
/// The subscriber may outlive its client. Messages that are still in the queue can then be taken; after that, calls
/// fail with `client_closed`, and callbacks run before the call returns.
class async_subscriber : public basic_subscriber {
  public:
    async_subscriber(async_subscriber&&) noexcept = default;
    async_subscriber& operator=(async_subscriber&&) noexcept = default;
    ~async_subscriber() = default;

    /// Waits for the next message or event. The handler is a callback that takes a `result<message>`, or an Asio token
    /// with the signature `void(std::exception_ptr, message)`. Errors: `client_closed`; `queue_full` after
    /// `overflow::fail`. Several calls are served in their order. A call with a token can be cancelled (`cancelled`);
    /// it then takes no message from the queue.
    template <class Handler>
    auto next(Handler&& handler) {
        return ask(detail::next_question{}, std::forward<Handler>(handler));
    }
    /// As next(), but discards the events before the message. If the full queue has dropped messages, one call fails
    /// with `queue_full`, and the next one continues with later messages.
    template <class Handler>
    auto next_message(Handler&& handler) {
        return ask(detail::next_question{.only_messages = true}, std::forward<Handler>(handler));
    }
    /// Returns a message that has already arrived, or nullopt. Throws as subscriber::next(). Use it after next() to
    /// take further messages without a turn of the event loop for each.
    [[nodiscard]] std::optional<message> try_next();
    /// As try_next(), but discards the events before the message. Throws as subscriber::next_message().
    [[nodiscard]] std::optional<message> try_next_message();

    /// Waits until the servers have confirmed all subscriptions, without a time limit. The handler is a callback that
    /// takes a `result<void>`, or an Asio token with the signature `void(std::exception_ptr)`. Errors: `server_error`
    /// if a server refuses a subscription; `client_closed`; `queue_full`.
    template <class Handler>
    auto ready(Handler&& handler) {
        return ask(detail::ready_question{}, std::forward<Handler>(handler));
    }

    /// Sends a PING on each connection that has subscriptions of this client, and waits for the answers, without a time
    /// limit. The handler is a callback that takes a `result<std::chrono::microseconds>`, or an Asio token with the
    /// signature `void(std::exception_ptr, std::chrono::microseconds)`: how long the slowest answer took. Connections
    /// that are being made count as well. Errors: `client_closed`; `queue_full`; `invalid_argument` if there is no
    /// subscription.
    template <class Handler>
    auto ping(Handler&& handler) {
        return ask(detail::ping_question{}, std::forward<Handler>(handler));
    }

    /// Calls `handler` for every message and event of subscriptions without a handler of their own, one after the
    /// other, on a thread that runs the event loop. This is the fastest way to receive messages. The last event is
    /// `ended`, unless close() was called. May be called only once, and not together with next(). A second call throws
    /// `exception` with `invalid_argument`. For exceptions that `handler` throws, see on_exception().
    void listen(message_handler handler);

  private:
    friend class async_client;
    friend class async_command_monitor;

    async_subscriber(std::shared_ptr<clients::subscriber_queue> state,
                     std::shared_ptr<boost::asio::io_context> loop) noexcept
        : basic_subscriber{std::move(state)}, loop_{std::move(loop)} {}

    template <class Question, class Handler>
    auto ask(const Question& what, Handler&& handler) {
        using handler_type = std::decay_t<Handler>;
        using outcome = result<typename Question::value_type>;
        if constexpr (detail::callback<handler_type, outcome>) {
            if (!state_) {
                std::forward<Handler>(handler)(outcome{detail::moved_from()});
                return;
            }
            using owned = detail::subscriber_call<Question, handler_type>;
            detail::subscriber_access from{state_.pointer()};
            const Question asked = detail::begin_asking(what, from);
            detail::call_owner<owned> started{
                detail::new_call<owned>(std::forward<Handler>(handler), std::move(from), asked)};
            started->start();
            static_cast<void>(started.release());  // deletes itself after it has called the handler
        } else {
            return detail::call_or_advice<detail::asio_subscriber_call<Question, handler_type>, outcome,
                                          handler_type>::execute(detail::subscriber_access{state_.pointer()}, loop_,
                                                                 what, std::forward<Handler>(handler));
        }
    }

    std::shared_ptr<boost::asio::io_context> loop_;  // does not own the user's io_context
};

}  // namespace valkeyxx
