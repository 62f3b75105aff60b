// The event loop: a Boost.Asio io_context, of the library or of the user.
#pragma once

#include <new>
#include <type_traits>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io/clock.hpp"
#include "io/forward.hpp"
#include "io/reserve.hpp"

namespace valkeyxx::io {

/// Concrete, not any_io_executor: a type-erased executor costs several virtual calls and copies for each wait.
class timer : public boost::asio::basic_waitable_timer<clock, boost::asio::wait_traits<clock>, context::executor_type> {
  public:
    using basic_waitable_timer::basic_waitable_timer;
};

/// While it exists, the event loop waits for work instead of ending.
class work_guard : public boost::asio::executor_work_guard<context::executor_type> {
  public:
    explicit work_guard(context& loop) noexcept : executor_work_guard{loop.get_executor()} {}
};

/// Asio finds the scheduler of an event loop by its type. If that fails, it starts a second one on a new thread.
inline bool finds_scheduler(context& loop) {
    return boost::asio::has_service<boost::asio::detail::io_context_impl>(loop);
}

/// Runs the handler that `make()` returns once, from the event loop, even if memory for it cannot be allocated now. A
/// failed attempt consumes the handler, so `make` may be called twice.
template <class Make>
void post_made(context& loop, Make make) {
    try {
        boost::asio::post(loop, make());
    } catch (const std::bad_alloc&) {
        boost::asio::post(loop, reserved{make()});
    }
}

/// Runs `piece` once, from the event loop. Throws std::bad_alloc if memory for it cannot be allocated, except for
/// trivially copyable handlers: these use the reserve.
template <class Piece>
void post(context& loop, Piece&& piece) {
    if constexpr (std::is_trivially_copyable_v<std::remove_cvref_t<Piece>>) {
        post_made(loop, [&piece] { return piece; });
    } else {
        boost::asio::post(loop, std::forward<Piece>(piece));
    }
}

}  // namespace valkeyxx::io
