// Asio's completion tokens for the asynchronous classes of this folder.
//
//   auto decision = co_await limiter.take("user:1", asio::use_awaitable);
#pragma once

#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/patterns/detail/asio_function.hpp>
#include <valkeyxx/patterns/detail/operation.hpp>

namespace valkeyxx::detail {

template <class T, bool Throws>
struct asio_pattern_call {
    template <class Token>
    static auto execute(boost::asio::io_context& loop, operation<T> begin, Token&& token) {
        using signature = std::conditional_t<Throws, typename signature_or_throw<T>::type, void(result<T>)>;
        return detail::start_operation<signature>(
            loop, [&loop](auto handler, const operation<T>& started) { run(loop, std::move(handler), started); },
            std::forward<Token>(token), std::move(begin));
    }

  private:
    template <class Handler>
    static void run(boost::asio::io_context& loop, Handler handler, const operation<T>& begin) {
        using boost::asio::cancellation_type;
        auto slot = boost::asio::get_associated_cancellation_slot(handler);
        auto done = std::make_shared<asio_handler<Handler>>(std::move(handler), loop);  // clears the slot in the end
        const event stop = slot.is_connected() ? event{} : event::never();
        if (slot.is_connected()) {
            // `total` demands that the operation has had no effect, which one of several commands cannot promise.
            slot.assign([stop](cancellation_type type) {
                if (!!(type & (cancellation_type::terminal | cancellation_type::partial))) stop.set();
            });
        }
        begin(stop, [done](result<T> outcome, [[maybe_unused]] const std::exception_ptr& thrown) {
            if constexpr (!Throws) {
                done->complete(std::move(outcome));
            } else if (!thrown) {
                value_or_throw<T>(std::move(*done))(std::move(outcome));
            } else if constexpr (std::is_void_v<T>) {
                done->complete(std::exception_ptr{thrown});
            } else {
                done->complete(std::exception_ptr{thrown}, T{});
            }
        });
    }
};

}  // namespace valkeyxx::detail
