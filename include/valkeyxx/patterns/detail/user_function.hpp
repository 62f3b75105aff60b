// One form for the functions that users give to a pattern: plain ones, those with a callback, and coroutines. Internal.
#pragma once

#include <concepts>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include <valkeyxx/patterns/detail/operation.hpp>
#include <valkeyxx/result.hpp>

namespace boost::asio {
template <typename T, typename Executor>
class awaitable;
}

namespace valkeyxx::detail {

/// Calls the completion now or later, on any thread, or throws. The arguments live until then.
template <class R, class... Args>
using user_function = std::function<void(completion<R>, const Args&...)>;

template <class T>
inline constexpr bool is_awaitable = false;
template <class T, class Executor>
inline constexpr bool is_awaitable<boost::asio::awaitable<T, Executor>> = true;

/// Coroutines require #include <valkeyxx/patterns/asio.hpp>.
template <class R, class Function>
struct coroutines_need_valkeyxx_patterns_asio_hpp;

template <class R>
struct returned_as {
    static result<R> from() {
        static_assert(std::is_void_v<R>, "the loader must return the value");
        return {};
    }
    template <class T>
    static result<R> from(T returned) {
        static_assert(std::convertible_to<T, R>,
                      "the function for a job returns void or result<void>; a loader returns T or std::optional<T>, or "
                      "a result of these");
        return result<R>{std::in_place, std::move(returned)};
    }
    template <class T>
    static result<R> from(result<T> returned) {
        if (!returned) return returned.error();
        if constexpr (std::is_void_v<T>) {
            return from();
        } else {
            return from(*std::move(returned));
        }
    }
};

/// @param function  points to it
template <class R, class... Args, class Pointer>
user_function<R, Args...> plain_function(Pointer function) {
    return [function](const completion<R>& done, const Args&... args) {
        if constexpr (std::is_void_v<decltype((*function)(args...))>) {
            (*function)(args...);
            done(returned_as<R>::from(), nullptr);
        } else {
            done(returned_as<R>::from((*function)(args...)), nullptr);
        }
    };
}

template <class R, class... Args, class Function>
user_function<R, Args...> any_function(boost::asio::io_context& loop, Function function) {
    auto owned = std::make_shared<Function>(std::move(function));
    if constexpr (!std::invocable<Function&, const Args&...>) {
        return [owned](const completion<R>& done, const Args&... args) {
            const auto finish = [done](result<R> outcome) { done(std::move(outcome), nullptr); };
            (*owned)(args..., std::function<void(result<R>)>{finish});
        };
    } else if constexpr (is_awaitable<std::invoke_result_t<Function&, const Args&...>>) {
        return [owned, &loop](completion<R> done, const Args&... args) {
            coroutines_need_valkeyxx_patterns_asio_hpp<R, Function>::start(loop, owned, std::move(done), args...);
        };
    } else {
        return plain_function<R, Args...>(std::move(owned));
    }
}

}  // namespace valkeyxx::detail
