// What co_execute() returns. Internal.
#pragma once

#include <coroutine>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/detail/attributes.hpp>

namespace valkeyxx {
class async_cluster;
}

namespace valkeyxx::detail {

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

/// Moves the result of a co_await out of the outcome of its call.
template <bool Throws, class Outcome>
auto awaited_value(Outcome& outcome) {
    if constexpr (Throws) {
        return std::move(outcome).value();
    } else {
        return std::move(outcome);
    }
}

/// @tparam Outcome  what the callback of the call gets
/// @tparam Throws   the result of co_await is the value of the outcome
template <class Outcome, bool Throws, class Client, class... Sent>
class [[nodiscard]] awaiter {
  public:
    explicit awaiter(Client& client, Sent&&... sent) : client_{client}, sent_{std::move(sent)...} {}

    [[nodiscard]] bool await_ready() const noexcept { return false; }
    // Not inlined: a compiler might then keep `start` in the frame of the coroutine, which another thread may destroy.
    [[VALKEYXX_NOINLINE]] bool await_suspend(std::coroutine_handle<> waiting) {
        const auto done = [this, waiting](Outcome&& outcome) {
            outcome_.emplace(std::move(outcome));
            if (!awaiter_start::takes_over(this)) waiting.resume();
        };
        awaiter_start start{this};
        std::apply([&](Sent&... sent) { client_.execute(std::move(sent)..., done); }, sent_);
        return !start.has_taken_over();  // another thread may have resumed the coroutine and destroyed this object
    }
    auto await_resume() { return awaited_value<Throws>(*outcome_); }

  private:
    Client& client_;
    std::tuple<Sent...> sent_;
    std::optional<Outcome> outcome_;
};

/// The same for the most common call, a command of a client. It is the receiver itself, so the call needs no memory
/// besides the frame of the coroutine.
template <class R, bool Throws>
class [[nodiscard]] command_awaiter final : private receiver {
  public:
    command_awaiter(async_client& client, command<R>&& sent) noexcept
        : receiver{is_known<R>}, client_{client}, sent_{std::move(sent)} {}
    /// Only before the co_await.
    command_awaiter(command_awaiter&& other) noexcept : command_awaiter{other.client_, std::move(other.sent_)} {}
    command_awaiter& operator=(command_awaiter&&) = delete;
    ~command_awaiter() = default;

    [[nodiscard]] bool await_ready() const noexcept { return false; }
    // Not inlined, as that of `awaiter`.
    [[VALKEYXX_NOINLINE]] bool await_suspend(std::coroutine_handle<> waiting) {
        waiting_ = waiting;
        awaiter_start start{this};
        client_.run(sent_.encoded(), nullptr, *this, storage_);
        return !start.has_taken_over();  // another thread may have resumed the coroutine and destroyed this object
    }
    auto await_resume() { return awaited_value<Throws>(*outcome_); }

  private:
    // Lets `outcome_` be decoded in place.
    struct decoded {
        reply_view reply;
        reply_hint hint;
        explicit operator result<R>() const noexcept { return decode_safely<R>(reply, hint); }
    };

    void deliver(reply_view reply) noexcept override {
        note_misread(outcome_.emplace(decoded{reply, detail::hint_for(sent_)}));
    }
    void deliver_text(std::string text) noexcept override {
        note_misread(outcome_.emplace(decode_text<R>(std::move(text), detail::hint_for(sent_))));
    }
    void fail(error why) noexcept override { outcome_.emplace(std::move(why)); }
    void finish() override {
        if (!awaiter_start::takes_over(this)) waiting_.resume();
    }
    bool complete(reply_view reply, spare_text& /*spare*/) override {
        deliver(reply);
        if (misread() != nullptr) [[unlikely]]
            return false;
        waiting_.resume();  // there is no reply before the start has returned, unless on another thread
        return true;
    }

    async_client& client_;
    command<R> sent_;
    std::coroutine_handle<> waiting_;
    std::optional<result<R>> outcome_;
    call_storage storage_;
};

/// For a command without a target. Classes of the user get the general one: they may have an execute() of their own.
template <class Client, class R, bool Throws>
using awaiter_for_command =
    std::conditional_t<std::is_same_v<Client, async_client> || std::is_same_v<Client, async_cluster>,
                       command_awaiter<R, Throws>, awaiter<result<R>, Throws, Client, command<R>>>;

}  // namespace valkeyxx::detail
