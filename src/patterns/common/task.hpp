// The coroutine type in which the patterns are written, once for all kinds of client.
#pragma once

#include <atomic>
#include <cassert>
#include <coroutine>
#include <cstddef>
#include <exception>
#include <optional>
#include <utility>

#include "base/annotated_atomic.hpp"

#include <valkeyxx/detail/call_memory.hpp>

namespace valkeyxx::patterns {

/// Continues a coroutine when it has suspended and what it waits for has finished, in any order and on any threads. If
/// that finishes at once, the coroutine does not suspend, so a loop does not fill the stack.
class continuation {
  public:
    /// The result for await_suspend(), after the work was started.
    [[nodiscard]] bool suspend(std::coroutine_handle<> waiting) noexcept {
        waiting_ = waiting;
        return !other_is_done_.exchange(true);
    }
    /// This object may be gone afterwards.
    void finish() noexcept {
        if (other_is_done_.exchange(true)) waiting_.resume();
    }

  private:
    std::coroutine_handle<> waiting_;
    base::annotated_atomic<bool> other_is_done_{false};
};

template <class T>
class task_value {
  public:
    void return_value(T returned) { value_.emplace(std::move(returned)); }
    T take() { return *std::move(value_); }  // NOLINT(bugprone-unchecked-optional-access): the task has returned

  private:
    std::optional<T> value_;
};

template <>
class task_value<void> {
  public:
    void return_void() noexcept {}
    void take() noexcept {}
};

/// Starts when it is awaited, and passes its value or exception on.
template <class T = void>
class [[nodiscard]] task {
  public:
    struct promise_type : task_value<T> {
        struct at_end : std::suspend_always {
            void await_suspend(std::coroutine_handle<promise_type> self) noexcept { self.promise().next.finish(); }
        };

        task get_return_object() noexcept { return task{std::coroutine_handle<promise_type>::from_promise(*this)}; }
        std::suspend_always initial_suspend() noexcept { return {}; }
        at_end final_suspend() noexcept { return {}; }
        void unhandled_exception() noexcept { thrown = std::current_exception(); }

        // NOLINTNEXTLINE(misc-new-delete-overloads): the next line frees it
        static void* operator new(std::size_t size) { return detail::allocate_call(size); }
        static void operator delete(void* frame, std::size_t size) noexcept { detail::free_call(frame, size); }

        promise_type() noexcept = default;  // an aggregate would be initialized with the coroutine's arguments

        continuation next;
        std::exception_ptr thrown;
    };

    task(task&& other) noexcept : frame_{std::exchange(other.frame_, {})} {}
    task& operator=(task&&) = delete;
    ~task() {
        if (frame_) frame_.destroy();
    }

    /// Runs a task of a synchronous runner, which never suspends.
    T get() && {
        frame_.resume();
        assert(frame_.done());
        return awaiter{frame_}.await_resume();
    }

    struct awaiter {
        [[nodiscard]] bool await_ready() const noexcept { return false; }
        bool await_suspend(std::coroutine_handle<> waiting) noexcept {
            frame.resume();
            return frame.promise().next.suspend(waiting);
        }
        T await_resume() {
            if (frame.promise().thrown) std::rethrow_exception(frame.promise().thrown);
            return frame.promise().take();
        }

        std::coroutine_handle<promise_type> frame;
    };
    awaiter operator co_await() const noexcept { return awaiter{frame_}; }

  private:
    explicit task(std::coroutine_handle<promise_type> frame) noexcept : frame_{frame} {}

    std::coroutine_handle<promise_type> frame_;
};

/// A coroutine whose caller does not wait for it.
struct detached {
    struct promise_type {
        detached get_return_object() noexcept { return {}; }
        std::suspend_never initial_suspend() noexcept { return {}; }
        std::suspend_never final_suspend() noexcept { return {}; }
        void return_void() noexcept {}
        [[noreturn]] void unhandled_exception() noexcept { std::terminate(); }
    };
};

}  // namespace valkeyxx::patterns
