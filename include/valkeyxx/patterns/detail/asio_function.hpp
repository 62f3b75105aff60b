// Runs a user's coroutine for a pattern. Internal.
#pragma once

#include <exception>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include <boost/asio/associated_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include <valkeyxx/patterns/detail/user_function.hpp>

namespace valkeyxx::detail {

template <class R, class Function>
struct coroutines_need_valkeyxx_patterns_asio_hpp {
    template <class... Args>
    static void start(boost::asio::io_context& loop, std::shared_ptr<Function> function, completion<R> done,
                      const Args&... args) {
        const auto executor = boost::asio::get_associated_executor(*function, loop.get_executor());
        boost::asio::co_spawn(executor, call(std::move(function), args...),
                              [done = std::move(done)](std::exception_ptr thrown, outcome returned) {
                                  if (!returned) returned.emplace(error{errc::cancelled, "the coroutine has thrown"});
                                  done(*std::move(returned), std::move(thrown));
                              });
    }

  private:
    using outcome = std::optional<result<R>>;  // co_spawn needs a default value

    template <class... Args>
    static boost::asio::awaitable<outcome> call(std::shared_ptr<Function> function, const Args&... args) {
        auto work = (*function)(args...);
        if constexpr (std::is_void_v<typename decltype(work)::value_type>) {
            co_await std::move(work);
            co_return returned_as<R>::from();
        } else {
            auto returned = co_await std::move(work);
            co_return returned_as<R>::from(std::move(returned));
        }
    }
};

}  // namespace valkeyxx::detail
