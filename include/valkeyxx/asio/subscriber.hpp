// Completion tokens for subscribers; part of <valkeyxx/asio.hpp>.
#pragma once

#include <atomic>
#include <exception>
#include <memory>
#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/cancellation_type.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/asio/hand_over.hpp>
#include <valkeyxx/asio/initiation.hpp>
#include <valkeyxx/async_subscriber.hpp>
#include <valkeyxx/detail/call.hpp>
#include <valkeyxx/error.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx::detail {

/// A call in progress. It takes its result on the handler's executor, just before it calls the handler. So if the call
/// is cancelled before that, the message stays in the queue for the next call.
/// @tparam TakesResult  the handler gets a `result`, not an exception and a value
template <class Question, class Handler, bool TakesResult>
class token_wait final : public subscriber_wait, public in_call_memory {
  public:
    token_wait(subscriber_access from, std::shared_ptr<boost::asio::io_context> loop, const Question& what, Handler h)
        : loop_{std::move(loop)},
          from_{std::move(from)},
          what_{what},
          handler_{std::move(h)},
          work_{boost::asio::get_associated_executor(handler_, loop_->get_executor())} {}
    token_wait(const token_wait&) = delete;
    token_wait& operator=(const token_wait&) = delete;
    ~token_wait() {
        if (in_slot_ != nullptr) in_slot_->call = nullptr;
    }

    [[nodiscard]] Handler& handler() noexcept { return handler_; }

    /// From here on, the call frees itself.
    static void start(call_owner<token_wait> self) {
        auto slot = boost::asio::get_associated_cancellation_slot(self->handler_);
        if (slot.is_connected()) self->in_slot_ = &slot.template emplace<canceller>(self.get());
        self.release()->wait();
    }
    void queued() noexcept override { loop_work_.emplace(loop_->get_executor()); }
    void wake() noexcept override {
        // The call may end on another thread before this function returns.
        const auto until_passed = std::move(loop_work_);
        loop_work_.reset();
        detail::pass_later(work_.get_executor(), *loop_, detail::allocator_of(handler_),
                           [self = call_owner<token_wait>{this}]() mutable { finish(std::move(self)); });
    }

  private:
    using value_type = typename Question::value_type;
    using loop_executor = boost::asio::io_context::executor_type;
    using executor_type = boost::asio::associated_executor_t<Handler, loop_executor>;

    // Belongs to the cancellation slot, and is used on the handler's executor. It or the call may be destroyed first.
    struct canceller {
        token_wait* call;

        explicit canceller(token_wait* of) noexcept : call{of} {}
        canceller(const canceller&) = delete;
        canceller& operator=(const canceller&) = delete;
        ~canceller() {
            if (call != nullptr) call->in_slot_ = nullptr;
        }
        void operator()(boost::asio::cancellation_type type) const {
            if (call != nullptr && type != boost::asio::cancellation_type::none) call->cancel();
        }
    };

    void wait() noexcept {
        try {
            if (from_.wait(*this, what_.interest(), true)) return;
        } catch (const std::bad_alloc&) {
            cannot_wait_ = true;
        }
        wake();
    }

    void cancel() {
        cancelled_ = true;
        // If the wait cannot be stopped, it has ended already and will see the cancellation.
        if (from_.stop_waiting(*this)) wake();
    }

    // nullopt: another call has taken it, or it was for others.
    std::optional<result<value_type>> answer() {
        if (cancelled_) {
            from_.pass_on();
            return result<value_type>{error{errc::cancelled, "cancelled"}};
        }
        if (cannot_wait_) return result<value_type>{error{{.code = errc::out_of_memory}}};
        return answer_safely(what_, from_);
    }

    static void finish(call_owner<token_wait> self) {
        auto outcome = self->answer();
        if (!outcome) return self.release()->wait();
        if (self->in_slot_ != nullptr) boost::asio::get_associated_cancellation_slot(self->handler_).clear();
        const auto loop = std::move(self->loop_);  // the handler may run on it
        complete(detail::release_call(self.release()), *std::move(outcome));
    }

    static void complete(Handler done, result<value_type>&& outcome) {
        if constexpr (TakesResult) {
            std::move(done)(std::move(outcome));
        } else {
            auto why = outcome ? std::exception_ptr{} : std::make_exception_ptr(exception{outcome.error()});
            if constexpr (std::is_void_v<value_type>) {
                std::move(done)(std::move(why));
            } else if (outcome) {
                std::move(done)(std::move(why), *std::move(outcome));
            } else {
                std::move(done)(std::move(why), value_type{});
            }
        }
    }

    std::shared_ptr<boost::asio::io_context> loop_;  // keeps the loop of a client alive, which may have no other owner
    subscriber_access from_;
    Question what_;
    Handler handler_;
    boost::asio::executor_work_guard<executor_type> work_;
    // While the call waits. Unlike a command, it may have no connection or timer that keeps the client's loop running.
    std::optional<boost::asio::executor_work_guard<loop_executor>> loop_work_;
    canceller* in_slot_ = nullptr;
    std::atomic<bool> cancelled_ = false;
    bool cannot_wait_ = false;  // for lack of memory
};

template <class Question, class Token>
struct asio_subscriber_call {
    using value_type = typename Question::value_type;
    // A callback that is bound to an executor or a cancellation slot.
    static constexpr bool gets_result = prefers_result<Token, value_type>;

    template <class T>
    static auto execute(subscriber_access from, std::shared_ptr<boost::asio::io_context> loop, const Question& what,
                        T&& token) {
        boost::asio::io_context& of_client = *loop;
        auto start = [kept = std::move(loop), what](auto handler, subscriber_access access) {
            using owned = token_wait<Question, decltype(handler), gets_result>;
            const Question asked = detail::begin_asking(what, access);
            owned::start(
                call_owner<owned>{detail::new_call<owned>(std::move(handler), std::move(access), kept, asked)});
        };
        using signature =
            std::conditional_t<gets_result, void(result<value_type>), typename signature_or_throw<value_type>::type>;
        return detail::start_operation<signature>(of_client, std::move(start), std::forward<T>(token), std::move(from));
    }
};

}  // namespace valkeyxx::detail
