// Tells plain callbacks from handlers that need Asio, and finds the allocator of a handler. Internal.
//
// Asio's traits are only declared here. A program that has not included their definitions has no handler that they
// would know more about than its member types say.
#pragma once

#include <concepts>
#include <exception>
#include <memory>
#include <type_traits>
#include <utility>

#include <valkeyxx/result.hpp>

namespace boost::asio {
template <typename T, typename Allocator>
struct associated_allocator;
template <typename T, typename CancellationSlot>
struct associated_cancellation_slot;
template <typename T, typename Executor>
struct associated_executor;
}  // namespace boost::asio

namespace valkeyxx::detail {

/// The default that a trait of Asio returns for a handler that has nothing of its own.
struct not_associated {};

template <template <class, class> class Trait, class Handler>
concept has_associated =
    requires { requires !std::is_same_v<typename Trait<Handler, not_associated>::type, not_associated>; };

template <class Handler>
concept bound_by_members =
    requires { typename Handler::executor_type; } || requires { typename Handler::cancellation_slot_type; };

/// A handler with its own executor or cancellation slot. Asio's adapters pass these on without member types.
template <class Handler>
concept bound = bound_by_members<Handler> || has_associated<boost::asio::associated_executor, Handler> ||
                has_associated<boost::asio::associated_cancellation_slot, Handler>;

/// The handler returns void. This distinguishes callbacks from completion tokens, some of which (use_future, deferred)
/// can be called with any arguments.
template <class Handler, class Outcome>
concept returns_nothing = std::invocable<Handler, Outcome> && std::is_void_v<std::invoke_result_t<Handler, Outcome>>;

template <class Handler, class Outcome>
concept callback = returns_nothing<Handler&, Outcome> && !bound<Handler>;

template <class Handler, class T>
inline constexpr bool takes_value_or_exception = std::invocable<Handler, std::exception_ptr, T>;
template <class Handler>
inline constexpr bool takes_value_or_exception<Handler, void> = std::invocable<Handler, std::exception_ptr>;

template <class Handler, class T>
concept takes_only_result = returns_nothing<Handler, result<T>> && !takes_value_or_exception<Handler, T>;

/// execute() passes a `result<T>` to this handler, not an exception and a value. Asio calls a handler as an rvalue.
template <class Handler, class T>
concept takes_result = returns_nothing<Handler&, result<T>> || takes_only_result<Handler, T>;

/// The same for scans, subscribers and sentinels. There, a handler that is bound by its members and accepts any
/// arguments gets an exception and a value, as completion tokens do.
template <class Handler, class T>
concept prefers_result =
    takes_result<Handler, T> && (!bound_by_members<Handler> || !takes_value_or_exception<Handler&, T>);

template <class Handler>
concept names_allocator = requires { typename Handler::allocator_type; };
template <class Handler>
concept returns_allocator = requires(const Handler& handler) { handler.get_allocator(); };

/// Asio's trait does not compile for a type that has an `allocator_type` for another purpose.
template <class Handler>
concept suits_allocator_trait = !names_allocator<Handler> || returns_allocator<Handler>;
template <class Handler>
concept trait_finds_allocator =
    suits_allocator_trait<Handler> && has_associated<boost::asio::associated_allocator, Handler>;

/// The associated allocator of a handler; std::allocator if it has none.
template <class Handler>
[[nodiscard]] auto allocator_of(const Handler& handler) noexcept {
    using standard = std::allocator<void>;
    if constexpr (trait_finds_allocator<Handler>) {
        return boost::asio::associated_allocator<Handler, standard>::get(handler, standard{});
    } else if constexpr (names_allocator<Handler> && returns_allocator<Handler>) {
        return handler.get_allocator();
    } else {
        return standard{};
    }
}

template <class Handler>
using allocator_for = decltype(detail::allocator_of(std::declval<const Handler&>()));

template <class Allocator>
inline constexpr bool is_standard_allocator = false;
template <class T>
inline constexpr bool is_standard_allocator<std::allocator<T>> = true;

template <class Handler>
concept has_allocator = !is_standard_allocator<allocator_for<Handler>>;

}  // namespace valkeyxx::detail
