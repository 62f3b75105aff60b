// Connects an asynchronous operation of a pattern with a callback or a completion token. Internal.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include <valkeyxx/detail/handler_kinds.hpp>
#include <valkeyxx/detail/wrong_handler.hpp>
#include <valkeyxx/patterns/detail/event.hpp>
#include <valkeyxx/result.hpp>

namespace boost::asio {
class io_context;
}

namespace valkeyxx::detail {

/// Called once. If the operation has thrown, it gets the exception, and an error that describes it.
template <class T>
using completion = std::function<void(result<T>, std::exception_ptr)>;

/// Starts an operation, which ends early when the event is set.
template <class T>
using operation = std::function<void(event stop, completion<T> done)>;

/// Starts an operation for a handler that is no plain callback; defined in <valkeyxx/patterns/asio.hpp>.
template <class T, bool Throws>
struct asio_pattern_call;

/// A callback takes a `result<T>`.
/// @tparam Throws  the signature of a token is `void(std::exception_ptr, T)`, not `void(result<T>)`
template <class T, bool Throws = true, class Handler>
auto start_pattern(boost::asio::io_context& loop, std::type_identity_t<operation<T>> start, Handler&& handler) {
    using handler_type = std::decay_t<Handler>;
    if constexpr (callback<handler_type, result<T>>) {
        start(event::never(), [owned = std::make_shared<handler_type>(std::forward<Handler>(handler))](
                                  result<T> outcome, const std::exception_ptr&) { (*owned)(std::move(outcome)); });
    } else {
        constexpr bool throws = Throws && !prefers_result<handler_type, T>;
        return call_or_advice<asio_pattern_call<T, throws>, result<T>, handler_type, true>::execute(
            loop, std::move(start), std::forward<Handler>(handler));
    }
}

}  // namespace valkeyxx::detail
