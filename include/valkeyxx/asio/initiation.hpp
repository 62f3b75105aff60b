// Starts an operation for a completion token; part of <valkeyxx/asio.hpp>.
#pragma once

#include <concepts>
#include <exception>
#include <type_traits>
#include <utility>

#include <boost/asio/async_result.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/detail/same_asio.hpp>
#include <valkeyxx/detail/wrong_handler.hpp>

namespace valkeyxx::detail {

inline const bool has_same_asio = asio_support();  // or the program does not link

template <class R>
struct signature_or_throw {
    using type = void(std::exception_ptr, R);
};
template <>
struct signature_or_throw<void> {
    using type = void(std::exception_ptr);
};

/// What a token calls to start the operation, at once or later. Tokens such as cancel_after ask for its executor.
template <class Start>
class initiation {
  public:
    using executor_type = boost::asio::io_context::executor_type;

    initiation(boost::asio::io_context& loop, Start start) : loop_{&loop}, start_{std::move(start)} {}

    [[nodiscard]] executor_type get_executor() const noexcept { return loop_->get_executor(); }

    template <class Handler, class... Args>
    void operator()(Handler&& handler, Args&&... args) const {
        start_(std::forward<Handler>(handler), std::forward<Args>(args)...);
    }

  private:
    boost::asio::io_context* loop_;
    Start start_;
};

/// Asio takes all that it does not know as a token for a handler.
template <class Token, class Signature>
concept is_handler =
    std::is_same_v<typename boost::asio::async_result<Token, Signature>::completion_handler_type, Token>;

/// Whether the token is, or binds, a handler that does not take these arguments.
template <class Token, class... Args>
consteval bool is_wrong_handler(void (*signature)(Args...)) {
    if constexpr (is_handler<Token, void(Args...)> && !requires { typename Token::target_type; }) {
        return !std::is_invocable_v<Token, Args...>;
    } else if constexpr (requires(Token& binder) {
                             { binder.get() } -> std::same_as<typename Token::target_type&>;
                         }) {
        return detail::is_wrong_handler<typename Token::target_type>(signature);
    } else {
        return false;
    }
}

/// What a callback takes in place of these arguments. Only declared.
template <class Outcome>
Outcome callback_parameter(void (*)(Outcome));
template <class T>
result<T> callback_parameter(void (*)(std::exception_ptr, T));
result<void> callback_parameter(void (*)(std::exception_ptr));

/// The token gets `start` and `args`, and calls `start(handler, args...)`.
template <class Signature, class Start, class Token, class... Args>
auto start_operation(boost::asio::io_context& loop, Start start, Token&& token, Args&&... args) {
    constexpr Signature* signature = nullptr;
    if constexpr (detail::is_wrong_handler<std::decay_t<Token>>(signature)) {
        wrong_callback<decltype(detail::callback_parameter(signature))>::execute(token);
    } else {
        return boost::asio::async_initiate<Token, Signature>(initiation<Start>{loop, std::move(start)}, token,
                                                             std::forward<Args>(args)...);
    }
}

}  // namespace valkeyxx::detail
