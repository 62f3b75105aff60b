// Calls of asynchronous clients and sessions for any C++20 coroutine type, without Asio.
//
//   auto name = co_await vk::co_execute(cluster, get("user:1"));        // throws vk::exception
//   auto n = co_await vk::co_try_execute(cluster, incr("hits"));        // a vk::result
//
// The call starts at the co_await. The coroutine continues where a callback would run, so it must not wait there. It
// must not be destroyed while it is suspended: close the client, which ends the call with `client_closed`.
//
// boost::asio::awaitable accepts only Asio's own operations. For that type, see <valkeyxx/asio.hpp>.
#pragma once

#include <coroutine>
#include <optional>
#include <tuple>
#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx {
namespace detail {

/// Exists while a thread starts the call of an awaiter. If the callback runs meanwhile on this thread, as it does in a
/// forked child, it must not resume the coroutine: the stack would grow with each call of a loop.
class awaiter_start {
  public:
    explicit awaiter_start(const void* awaiter) noexcept : awaiter_{awaiter}, outer_{std::exchange(latest, this)} {}
    awaiter_start(const awaiter_start&) = delete;
    awaiter_start& operator=(const awaiter_start&) = delete;
    ~awaiter_start() { latest = outer_; }

    /// Called by the callback. True: this thread is starting the call, and continues the coroutine afterwards.
    static bool takes_over(const void* awaiter) noexcept {
        if (latest == nullptr || latest->awaiter_ != awaiter) [[likely]]
            return false;
        latest->awaiter_ = nullptr;
        return true;
    }
    [[nodiscard]] bool has_taken_over() const noexcept { return awaiter_ == nullptr; }

  private:
    static inline thread_local constinit awaiter_start* latest = nullptr;

    const void* awaiter_;
    awaiter_start* outer_;
};

/// @tparam Outcome  what the callback of the call gets
/// @tparam Throws   the result of co_await is the value of the outcome
template <class Outcome, bool Throws, class Client, class... Sent>
class [[nodiscard]] awaiter {
  public:
    explicit awaiter(Client& client, Sent&&... sent) : client_{client}, sent_{std::move(sent)...} {}

    [[nodiscard]] bool await_ready() const noexcept { return false; }
    // Not inlined: a compiler might then keep `start` in the frame of the coroutine, which another thread may destroy.
    [[gnu::noinline]] bool await_suspend(std::coroutine_handle<> waiting) {
        const auto done = [this, waiting](Outcome&& outcome) {
            outcome_.emplace(std::move(outcome));
            if (!awaiter_start::takes_over(this)) waiting.resume();
        };
        awaiter_start start{this};
        std::apply([&](Sent&... sent) { client_.execute(std::move(sent)..., done); }, sent_);
        return !start.has_taken_over();  // another thread may have resumed the coroutine and destroyed this object
    }
    auto await_resume() {
        if constexpr (Throws) {
            return std::move(*outcome_).value();
        } else {
            return *std::move(outcome_);
        }
    }

  private:
    Client& client_;
    std::tuple<Sent...> sent_;
    std::optional<Outcome> outcome_;
};

}  // namespace detail

/// `co_await` returns the `R`, or throws `exception`.
template <class Client, class R>
auto co_execute(Client& client, command<R> c) {
    return detail::awaiter<result<R>, true, Client, command<R>>{client, std::move(c)};
}

/// Runs the command on the nodes that `to` selects, and combines their replies.
template <class Client, class R>
auto co_execute(Client& client, command<R> c, target to) {
    return detail::awaiter<result<R>, true, Client, command<R>, target>{client, std::move(c), std::move(to)};
}

/// `co_await` returns the `pipeline_result`, which has the errors of single commands.
template <class Client>
auto co_execute(Client& client, pipeline batch) {
    return detail::awaiter<pipeline_result, false, Client, pipeline>{client, std::move(batch)};
}

/// `co_await` returns the `pipeline_result`, or throws `exception`.
template <class Client>
auto co_execute(Client& client, transaction t) {
    return detail::awaiter<result<pipeline_result>, true, Client, transaction>{client, std::move(t)};
}

/// As co_execute(), but `co_await` returns a `result` and does not throw errors.
template <class Client, class R>
auto co_try_execute(Client& client, command<R> c) {
    return detail::awaiter<result<R>, false, Client, command<R>>{client, std::move(c)};
}

template <class Client, class R>
auto co_try_execute(Client& client, command<R> c, target to) {
    return detail::awaiter<result<R>, false, Client, command<R>, target>{client, std::move(c), std::move(to)};
}

template <class Client>
auto co_try_execute(Client& client, transaction t) {
    return detail::awaiter<result<pipeline_result>, false, Client, transaction>{client, std::move(t)};
}

}  // namespace valkeyxx
