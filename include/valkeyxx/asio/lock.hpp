// The asynchronous form of lock.hpp.
//
//   vk::async_lock lock{cluster, "reports"};
//   if (co_await lock.acquire(5s)) {
//       ...
//       co_await lock.release();
//   }
#pragma once

#include <chrono>
#include <concepts>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/lock.hpp>
#include <valkeyxx/patterns/asio.hpp>
#include <valkeyxx/patterns/detail/lock_operations.hpp>
#include <valkeyxx/time_span.hpp>

namespace valkeyxx {

/// As `lock`, but its destructor does not release it: call release(), or the lock is held until its lease ends. The
/// destructor stops the renewal, and ends a call in progress with `client_closed`. Copies are the same owner. Only one
/// call may be in progress at a time.
class async_lock : public detail::lock_operations {
  public:
    async_lock(async_client& c, std::string name, lock_options options = {})
        : lock_operations{c, std::move(name), options} {}
    template <std::convertible_to<time_span> Duration>
    async_lock(async_client& c, std::string name, const Duration& lease)
        : async_lock{c, std::move(name), lock_options{.lease = lease}} {}

    /// The functions of `lock`. `handler` is a callback that takes a `result`, or an Asio token. Its signature is
    /// `void(result<void>)` for release(), extend() and prolong(), and `void(std::exception_ptr, bool)` for the others.
    template <class Handler>
    auto try_acquire(Handler&& handler) {
        return detail::start_pattern<bool>(loop(), acquiring(std::nullopt), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto acquire(time_span patience, Handler&& handler) {
        return detail::start_pattern<bool>(loop(), acquiring(patience), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto release(Handler&& handler) {
        return detail::start_pattern<void, false>(loop(), releasing(), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto extend(time_span lease, Handler&& handler) {
        return detail::start_pattern<void, false>(loop(), extending(lease), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto prolong(time_span more, Handler&& handler) {
        return detail::start_pattern<void, false>(loop(), prolonging(more), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto owned(Handler&& handler) {
        return detail::start_pattern<bool>(loop(), asking_if_owned(), std::forward<Handler>(handler));
    }
    template <class Handler>
    auto locked(Handler&& handler) {
        return detail::start_pattern<bool>(loop(), asking_if_locked(), std::forward<Handler>(handler));
    }

    /// The same for coroutines.
    [[nodiscard]] boost::asio::awaitable<bool> try_acquire() { return try_acquire(boost::asio::use_awaitable); }
    [[nodiscard]] boost::asio::awaitable<bool> acquire(time_span patience) {
        return acquire(patience, boost::asio::use_awaitable);
    }
    [[nodiscard]] boost::asio::awaitable<result<void>> release() { return release(boost::asio::use_awaitable); }
    [[nodiscard]] boost::asio::awaitable<result<void>> extend(time_span lease) {
        return extend(lease, boost::asio::use_awaitable);
    }
    [[nodiscard]] boost::asio::awaitable<result<void>> prolong(time_span more) {
        return prolong(more, boost::asio::use_awaitable);
    }
    [[nodiscard]] boost::asio::awaitable<bool> owned() { return owned(boost::asio::use_awaitable); }
    [[nodiscard]] boost::asio::awaitable<bool> locked() { return locked(boost::asio::use_awaitable); }
};

}  // namespace valkeyxx
