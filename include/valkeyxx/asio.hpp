// Asio support: completion tokens for asynchronous clients, and clients that use your io_context.
//
//   vk::async_cluster cluster{co_await asio::this_coro::executor, config};
//   auto name = co_await cluster.execute(get("user:1"), asio::use_awaitable);        // throws vk::exception
//   auto n = co_await cluster.try_execute(incr("hits"), asio::use_awaitable);        // a vk::result
//   auto value = cluster.execute(get("k"), asio::use_future).get();
//
// A call with the signature `void(std::exception_ptr, T)` also takes a handler for a `result<T>`. A generic handler
// fits both. It gets the exception and the value if you pass it to an `asio::deferred` operation. It also does in other
// calls than execute(), such as next() of a scan, if it has the member type `executor_type` or
// `cancellation_slot_type`. Otherwise it gets a `result<T>`.
#pragma once

#if !defined(__cpp_exceptions)
#    error \
        "<valkeyxx/asio.hpp> needs exceptions: without them, pass callbacks, which need only <valkeyxx/async_cluster.hpp>"
#endif

#include <concepts>
#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/associated_allocator.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/query.hpp>
#include <boost/asio/strand.hpp>

#include <valkeyxx/asio/cancellation.hpp>
#include <valkeyxx/asio/frame_hints.hpp>
#include <valkeyxx/asio/hand_over.hpp>
#include <valkeyxx/asio/initiation.hpp>
#include <valkeyxx/asio/subscriber.hpp>
#include <valkeyxx/async_client.hpp>
#include <valkeyxx/async_cluster.hpp>
#include <valkeyxx/async_scan.hpp>
#include <valkeyxx/async_session.hpp>
#include <valkeyxx/detail/after_fork.hpp>
#include <valkeyxx/detail/listener.hpp>

namespace valkeyxx::detail {

/// The io_context behind an executor whose type leads to one, such as a strand.
template <class Executor>
boost::asio::io_context* loop_of(const Executor& executor) {
    auto& context = boost::asio::query(executor, boost::asio::execution::context);
    if constexpr (std::convertible_to<decltype(context), boost::asio::io_context&>) {
        return &context;
    } else {
        return nullptr;
    }
}

/// An any_io_executor only gives an execution_context, whose type cannot be queried. So this function tries all
/// executor types that may be behind it.
inline boost::asio::io_context* loop_of(const boost::asio::any_io_executor& erased) {
    using plain = boost::asio::io_context::executor_type;
    if (const auto* found = erased.target<plain>()) return loop_of(*found);
    if (const auto* found = erased.target<tracked_executor>()) return loop_of(*found);
    if (const auto* found = erased.target<boost::asio::strand<plain>>()) return loop_of(*found);
    if (const auto* found = erased.target<boost::asio::strand<boost::asio::any_io_executor>>()) {
        return loop_of(found->get_inner_executor());
    }
    return nullptr;
}

inline boost::asio::io_context* loop_of(const boost::asio::strand<boost::asio::any_io_executor>& strand) {
    return loop_of(strand.get_inner_executor());
}

template <class Executor>
boost::asio::io_context& context_of(const Executor& executor) {
    auto* const loop = loop_of(executor);
    if (loop == nullptr) {
        throw exception{
            error{errc::invalid_argument, "the executor is not known to be one of a boost::asio::io_context"}};
    }
    return *loop;
}

/// Has the executor throw the current exception.
template <class Executor>
void post_exception(const Executor& executor) {
    boost::asio::post(executor, [why = std::current_exception()] { std::rethrow_exception(why); });
}

/// Passes a result to the handler's executor. Keeps the executor from running out of work until then.
template <class Handler>
class asio_handler {
  public:
    asio_handler(Handler&& handler, boost::asio::io_context& loop)
        : handler_{std::move(handler)}, loop_{&loop}, work_{executor()}, ticket_{ticket_for(handler_)} {}

    [[nodiscard]] cancel_ticket* ticket() const noexcept { return ticket_.get(); }
    [[nodiscard]] allocator_for<Handler> allocator() const noexcept { return detail::allocator_of(handler_); }

    /// Calls the handler on its executor. It may take the arguments, which must be rvalues.
    template <class... Args>
    void complete(Args&&... args) {
        complete_by([](Handler& handler, Args&... outcome) { std::move(handler)(std::move(outcome)...); },
                    std::forward<Args>(args)...);
    }
    /// Runs `finish(handler, args...)` on the handler's executor. It must call the handler.
    template <class Finish, class... Args>
        requires(!std::is_reference_v<Args> && ...)
    void complete_by(Finish finish, Args&&... args) {
        const bool cancellable = ticket_ != nullptr;
        if (const auto* const here = work_.executor_running_here(); here != nullptr && !refuses_here()) {
            Handler handler = std::move(handler_);
            finish_on(*here, cancellable, finish, handler, args...);
        } else {
            const executor_type to = executor();
            const auto memory = allocator();
            auto call = [to, cancellable, last = std::move(finish), handler = std::move(handler_),
                         ... outcome = std::forward<Args>(args)]() mutable {
                finish_on(to, cancellable, last, handler, outcome...);
            };
            if (refuses_here()) [[unlikely]] {
                detail::pass_later(to, *loop_, memory, std::move(call));
            } else {
                detail::pass(to, memory, std::move(call));
            }
        }
        work_.reset();
    }

  private:
    using executor_type = boost::asio::associated_executor_t<Handler, boost::asio::io_context::executor_type>;

    [[nodiscard]] executor_type executor() const noexcept {
        return boost::asio::get_associated_executor(handler_, loop_->get_executor());
    }

    template <class Executor, class Finish, class... Args>
    static void finish_on([[maybe_unused]] const Executor& on, bool cancellable, Finish& finish, Handler& handler,
                          Args&... args) {
        if (cancellable) boost::asio::get_associated_cancellation_slot(handler).clear();
        if constexpr (takes_posts<Executor>) {
            try {
                finish(handler, args...);
            } catch (...) {
                // An exception here would interrupt the client's own work. As with any handler, it leaves
                // io_context::run().
                detail::post_exception(on);
            }
        } else {
            finish(handler, args...);  // if the client has called this, it treats an exception as that of a callback
        }
    }

    Handler handler_;
    boost::asio::io_context* loop_;
    handler_work<executor_type> work_;
    ticket_owner ticket_;  // nullptr: the handler's cancellation slot is not connected
};

/// A callback that completes with the value or an exception.
template <class R, class Handler>
struct throwing_callback {
    using allocator_type = allocator_for<Handler>;

    frame_hints awaiting_frames;
    asio_handler<Handler> done;

    [[nodiscard]] cancel_ticket* ticket() const noexcept { return done.ticket(); }
    [[nodiscard]] allocator_type get_allocator() const noexcept { return done.allocator(); }
    void operator()(result<R>&& r) {
        auto why = r ? std::exception_ptr{} : std::make_exception_ptr(exception{r.error()});
        if constexpr (std::is_void_v<R>) {
            done.complete(std::move(why));
        } else if (r) {
            done.complete(std::move(why), *std::move(r));
        } else {
            done.complete(std::move(why), R{});
        }
    }
};

template <class R, class Handler>
throwing_callback<R, Handler> value_or_throw(asio_handler<Handler>&& done) {
    return {{}, std::move(done)};
}

/// A callback that completes with the result itself.
template <class Outcome, class Handler>
struct plain_callback {
    using allocator_type = allocator_for<Handler>;

    frame_hints awaiting_frames;
    asio_handler<Handler> done;

    [[nodiscard]] cancel_ticket* ticket() const noexcept { return done.ticket(); }
    [[nodiscard]] allocator_type get_allocator() const noexcept { return done.allocator(); }
    void operator()(Outcome&& r) { done.complete(std::move(r)); }
};

template <class Outcome, class Handler>
plain_callback<Outcome, Handler> as_it_is(asio_handler<Handler>&& done) {
    return {{}, std::move(done)};
}

/// execute() of a command or a transaction: the value or an exception. `to`: nothing, or a target.
template <class R>
struct send_or_throw {
    template <class Client, class Sent, class T, class... To>
    static auto execute(Client& client, Sent&& sent, T&& token, To... to) {
        return detail::start_operation<typename signature_or_throw<R>::type>(
            client.context(),
            [&client, caller = address_number(&sent)](auto handler, auto&& started, To... where) {
                const frame_hints frames{detail::entry_frame_of(handler), address_number(&started), caller};
                client.execute(std::forward<decltype(started)>(started), std::move(where)...,
                               throwing_callback<R, decltype(handler)>{frames, {std::move(handler), client.context()}});
            },
            std::forward<T>(token), std::forward<Sent>(sent), std::move(to)...);
    }
};

/// try_execute(): the result itself.
template <class R>
struct send_as_it_is {
    template <class Client, class Sent, class T, class... To>
    static auto execute(Client& client, Sent&& sent, T&& token, To... to) {
        return detail::start_operation<void(result<R>)>(
            client.context(),
            [&client, caller = address_number(&sent)](auto handler, auto&& started, To... where) {
                const frame_hints frames{detail::entry_frame_of(handler), address_number(&started), caller};
                client.try_execute(
                    std::forward<decltype(started)>(started), std::move(where)...,
                    plain_callback<result<R>, decltype(handler)>{frames, {std::move(handler), client.context()}});
            },
            std::forward<T>(token), std::forward<Sent>(sent), std::move(to)...);
    }
};

template <class R, class Token>
struct asio_call : send_or_throw<R> {};
template <class R, class Token>
struct asio_call<result<R>, Token> : send_as_it_is<R> {};
template <class Token>
struct asio_call<transaction_or_throw, Token> : send_or_throw<pipeline_result> {};
template <class Token>
struct asio_call<transaction_outcome, Token> : send_as_it_is<pipeline_result> {};

/// execute_each().
template <class R, class Token>
struct asio_call<result<std::vector<node_result<R>>>, Token> {
    template <class T>
    static auto execute(async_client& client, command<R> c, T&& token, target to) {
        using outcome = result<std::vector<node_result<R>>>;
        return detail::start_operation<void(outcome)>(
            client.context(),
            [&client](auto handler, command<R> started, target where) {
                asio_handler<decltype(handler)> done{std::move(handler), client.context()};
                client.execute_each(std::move(started), std::move(where), as_it_is<outcome>(std::move(done)));
            },
            std::forward<T>(token), std::move(c), std::move(to));
    }
};

/// execute() of several commands, with the outcome that a callback would get.
template <class Outcome>
struct send_batch {
    template <class Sent, class T>
    static auto execute(async_client& client, Sent batch, T&& token) {
        return detail::start_operation<void(Outcome)>(
            client.context(),
            [&client](auto handler, Sent started) {
                asio_handler<decltype(handler)> done{std::move(handler), client.context()};
                client.execute(std::move(started), as_it_is<Outcome>(std::move(done)));
            },
            std::forward<T>(token), std::move(batch));
    }
};

template <class Token>
struct asio_call<pipeline_result, Token> : send_batch<pipeline_result> {};
template <class... R, class Token>
struct asio_call<several_commands<true, R...>, Token> : send_batch<std::tuple<result<R>...>> {};

template <class Values, class Token>
using send_for_values =
    std::conditional_t<takes_result<Token, Values>, send_batch<result<Values>>, send_or_throw<Values>>;
template <class... R, class Token>
struct asio_call<several_commands<false, R...>, Token> : send_for_values<std::tuple<tuple_part<R>...>, Token> {};

/// A call that is started by a function, which gets a listener for the result: the value or an exception.
template <class T, class Token>
struct asio_call<started_call<T>, Token> {
    template <class Start, class Tok>
    static auto execute(boost::asio::io_context& loop, Start start, Tok&& token) {
        if constexpr (prefers_result<Token, T>) {  // a callback that is bound to an executor or a cancellation slot
            return detail::start_operation<void(result<T>)>(
                loop,
                [&loop](auto handler, const Start& begin) {
                    asio_handler<decltype(handler)> done{std::move(handler), loop};
                    begin(listener_for<result<T>>(as_it_is<result<T>>(std::move(done))));
                },
                std::forward<Tok>(token), std::move(start));
        } else {
            return detail::start_operation<void(std::exception_ptr, T)>(
                loop,
                [&loop](auto handler, const Start& begin) {
                    asio_handler<decltype(handler)> done{std::move(handler), loop};
                    begin(listener_for<result<T>>(value_or_throw<T>(std::move(done))));
                },
                std::forward<Tok>(token), std::move(start));
        }
    }
};

/// A callback for a step of a scan. It takes the items on the handler's executor, just before it calls the handler. So
/// if the step is cancelled before that, they stay in the scan for the next one.
/// @tparam Throws  the handler gets the value or an exception, not the result
template <class T, bool Throws, class Handler>
struct scan_callback {
    using allocator_type = allocator_for<Handler>;

    asio_handler<Handler> done;

    [[nodiscard]] cancel_ticket* ticket() const noexcept { return done.ticket(); }
    [[nodiscard]] allocator_type get_allocator() const noexcept { return done.allocator(); }
    /// @param take  returns the result; its argument is whether the step was cancelled
    template <class Take>
    void complete_late(Take take) {
        done.complete_by([take = std::move(take), cancelled = ticket_owner{ticket()}](Handler& handler) mutable {
            result<T> r = take(cancelled != nullptr && cancelled->requested());
            if constexpr (!Throws) {
                std::move(handler)(std::move(r));
            } else if (r) {
                std::move(handler)(std::exception_ptr{}, *std::move(r));
            } else {
                std::move(handler)(std::make_exception_ptr(exception{r.error()}), T{});
            }
        });
    }
};

/// next() and next_page() of a scan: the value or an exception.
template <class T, class Token>
struct asio_call<scan_outcome<T>, Token> {
    template <class Scan, class State, class Tok, class Take>
    static auto execute(Scan& /*of*/, const std::shared_ptr<State>& state, Tok&& token, Take take) {
        return detail::start_operation<void(std::exception_ptr, T)>(
            state->run.context(),
            [state, take](auto handler) {
                asio_handler<decltype(handler)> done{std::move(handler), state->run.context()};
                Scan::template begin<T>(state, scan_callback<T, true, decltype(handler)>{std::move(done)}, take);
            },
            std::forward<Tok>(token));
    }
};

/// try_next() and try_next_page(): the result itself.
template <class T, class Token>
struct asio_call<scan_outcome<result<T>>, Token> {
    template <class Scan, class State, class Tok, class Take>
    static auto execute(Scan& /*of*/, const std::shared_ptr<State>& state, Tok&& token, Take take) {
        return detail::start_operation<void(result<T>)>(
            state->run.context(),
            [state, take](auto handler) {
                asio_handler<decltype(handler)> done{std::move(handler), state->run.context()};
                Scan::template begin<T>(state, scan_callback<T, false, decltype(handler)>{std::move(done)}, take);
            },
            std::forward<Tok>(token));
    }
};

}  // namespace valkeyxx::detail
