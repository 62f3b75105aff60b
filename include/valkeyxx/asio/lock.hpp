// The coroutine form of lock.hpp.
//
//   vk::async_lock lock{cluster, "reports"};
//   if (co_await lock.acquire(5s)) {
//       ...
//       co_await lock.release();
//   }
#pragma once

#include <chrono>
#include <concepts>
#include <string>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/lock.hpp>

namespace valkeyxx {

/// As `lock`, but its destructor does not release it: call release(), or the lock is held until its lease ends. The
/// object must outlive the coroutines that it returns. Not thread-safe; only one coroutine may use it at a time.
class async_lock {
  public:
    async_lock(async_client& c, std::string name, lock_options options = {})
        : client_{&c},
          terms_{std::move(name), detail::new_lock_token(), options.lease},
          retry_every_{options.retry_every} {}
    template <std::convertible_to<std::chrono::milliseconds> Duration>
    async_lock(async_client& c, std::string name, const Duration& lease)
        : async_lock{c, std::move(name), lock_options{.lease = lease}} {}

    boost::asio::awaitable<bool> try_acquire() {
        for (;;) {
            auto c = terms_.acquire();
            const auto holder = co_await client_->try_execute(std::move(c), boost::asio::use_awaitable);
            if (terms_.falls_back(holder)) continue;
            if (const auto ours = hold_.answered(holder, terms_)) co_return *ours;
            auto renewing = ask(detail::lock_change::renew(terms_), true);
            const auto renewed = co_await std::move(renewing);
            if (hold_.renewed(renewed)) co_return true;
        }
    }
    boost::asio::awaitable<bool> acquire(std::chrono::milliseconds patience) {
        const auto executor = co_await boost::asio::this_coro::executor;
        detail::lock_course course{patience, retry_every_};
        for (;;) {
            auto trying = try_acquire();
            const bool ours = co_await std::move(trying);
            if (ours) co_return true;
            const auto pause = course.next();
            if (!pause) co_return false;
            boost::asio::steady_timer timer{executor, *pause};
            co_await timer.async_wait(boost::asio::use_awaitable);
        }
    }
    boost::asio::awaitable<result<void>> release() { return release(hold_.begin_release()); }
    boost::asio::awaitable<result<void>> extend(std::chrono::milliseconds lease) {
        return ask(detail::lock_change::extend(terms_, lease), held());
    }
    boost::asio::awaitable<result<void>> prolong(std::chrono::milliseconds more) {
        return ask(detail::lock_change::prolong(terms_, more), held());
    }

    /// Ask the server whether this object, or any owner, holds the lock. Throw `exception`.
    [[nodiscard]] boost::asio::awaitable<bool> owned() {
        auto c = terms_.holder();
        auto to = on_primary();
        const auto holder = co_await client_->execute(std::move(c), std::move(to), boost::asio::use_awaitable);
        co_return holder == terms_.token();
    }
    [[nodiscard]] boost::asio::awaitable<bool> locked() {
        auto c = terms_.locked();
        auto to = on_primary();
        co_return co_await client_->execute(std::move(c), std::move(to), boost::asio::use_awaitable);
    }

    [[nodiscard]] bool held() const noexcept { return hold_.held(); }
    [[nodiscard]] const std::string& token() const noexcept { return terms_.token(); }

  private:
    boost::asio::awaitable<result<void>> release(bool held) {
        auto releasing = ask(detail::lock_change::release(terms_), held);
        auto released = co_await std::move(releasing);
        hold_.released(released);
        co_return released;
    }
    boost::asio::awaitable<result<void>> ask(detail::lock_change change, bool held) {
        if (auto why = change.refusal(held)) co_return *std::move(why);
        for (;;) {
            auto c = change.question();
            auto answer = co_await client_->try_execute(std::move(c), boost::asio::use_awaitable);
            if (auto outcome = change.answered(std::move(answer))) co_return *std::move(outcome);
        }
    }

    async_client* client_;
    detail::lock_terms terms_;
    std::chrono::milliseconds retry_every_;
    detail::lock_hold hold_;
};

}  // namespace valkeyxx
