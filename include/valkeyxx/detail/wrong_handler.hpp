// What the compiler says if an asynchronous call has no handler, or one that does not fit. Internal.
#pragma once

#include <exception>
#include <string_view>
#include <type_traits>

#include <valkeyxx/detail/attributes.hpp>
#include <valkeyxx/detail/handler_kinds.hpp>
#include <valkeyxx/result.hpp>

namespace valkeyxx {
class pipeline_result;
}

namespace valkeyxx::detail {

/// Always false. Compilers print it with its argument: the type that the callback has to take.
template <class Parameter>
inline constexpr bool callback_takes = false;

template <class Parameter>
inline constexpr bool is_result = false;
template <class T>
inline constexpr bool is_result<result<T>> = true;

/// Stands in for the code that would start the call, so that no further errors follow. With `auto`, Clang names the
/// line of the call.
template <class Parameter>
struct wrong_callback {
    static auto execute(auto&&... /*call*/) {
        if constexpr (is_result<Parameter>) {
            static_assert(callback_takes<Parameter>,
                          "the last argument must be a callback that takes a valkeyxx::result<T>, by value or as a "
                          "const reference, and returns nothing");
        } else if constexpr (std::is_same_v<Parameter, pipeline_result>) {
            static_assert(callback_takes<Parameter>,
                          "the last argument must be a callback that takes a valkeyxx::pipeline_result, by value or as "
                          "a const reference, and returns nothing");
        } else {
            static_assert(callback_takes<Parameter>,
                          "the last argument must be a callback that takes a std::tuple with a valkeyxx::result<T> for "
                          "each command, and returns nothing");
        }
    }
};

/// The same for a handler that may be right, but needs a header that the program has not included.
template <class Parameter, bool OfPattern>
struct missing_header {
    static auto execute(auto&&... /*call*/) {
        if constexpr (OfPattern) {
            static_assert(callback_takes<Parameter>,
                          "the last argument must be a callback that takes a valkeyxx::result<T> and returns nothing; "
                          "for a token or another handler of Asio, #include <valkeyxx/patterns/asio.hpp>");
        } else {
            static_assert(callback_takes<Parameter>,
                          "the last argument must be a callback that takes the result of the call (usually a "
                          "valkeyxx::result<T>) and returns nothing; for a token or another handler of Asio, "
                          "#include <valkeyxx/asio.hpp>");
        }
    }
};

/// A function, or an object with one operator() that is no template. No token of Asio is one.
template <class Handler>
concept has_fixed_parameters = std::is_pointer_v<Handler> || requires { &Handler::operator(); };

template <class Handler, class Parameter>
inline constexpr bool suits_asio = std::is_invocable_v<Handler, Parameter> && bound<Handler>;
template <class Handler, class T>
inline constexpr bool suits_asio<Handler, result<T>> =
    takes_value_or_exception<Handler, T> || returns_nothing<Handler, result<T>>;

template <class Call>
concept is_defined = requires { sizeof(Call); };

/// `Call`, which a header for Asio defines to start a call for a handler that is no plain callback. Without that
/// header, a class that says what is wrong.
/// @tparam Parameter  what a callback takes
template <class Call, class Parameter, class Handler, bool OfPattern = false>
using call_or_advice =
    std::conditional_t<is_defined<Call>, Call,
                       std::conditional_t<has_fixed_parameters<Handler> && !suits_asio<Handler, Parameter>,
                                          wrong_callback<Parameter>, missing_header<Parameter, OfPattern>>>;

// A namespace of its own, or a call with a client as its argument would find all functions of `detail`.
namespace of_clients {

VALKEYXX_BEGIN_REFUSALS

/// The calls of a synchronous client, for the asynchronous ones.
struct calls_without_handler {
    template <class Sent>
    void execute(const Sent&) VALKEYXX_REFUSED(
        "an asynchronous call needs a callback that takes its result, or an Asio token, as its last argument");
    template <class Sent>
    void try_execute(const Sent&) VALKEYXX_REFUSED(
        "an asynchronous call needs a callback that takes its result, or an Asio token, as its last argument");
    template <class Word, class... More>
    void execute(std::string_view, const Word&, const More&...) VALKEYXX_REFUSED(
        "an asynchronous call takes a command and a callback: execute(valkeyxx::raw(name, words...), callback)");
    template <class Word, class... More>
    void try_execute(std::string_view, const Word&, const More&...) VALKEYXX_REFUSED(
        "an asynchronous call takes a command and a callback: try_execute(valkeyxx::raw(name, words...), callback)");
};

VALKEYXX_END_REFUSALS

}  // namespace of_clients
}  // namespace valkeyxx::detail
