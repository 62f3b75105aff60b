// Starts an operation for a completion token; part of <valkeyxx/asio.hpp>.
#pragma once

#include <exception>
#include <utility>

#include <boost/asio/async_result.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/detail/same_asio.hpp>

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

/// The token gets `start` and `args`, and calls `start(handler, args...)`.
template <class Signature, class Start, class Token, class... Args>
auto start_operation(boost::asio::io_context& loop, Start start, Token&& token, Args&&... args) {
    return boost::asio::async_initiate<Token, Signature>(initiation<Start>{loop, std::move(start)}, token,
                                                         std::forward<Args>(args)...);
}

}  // namespace valkeyxx::detail
