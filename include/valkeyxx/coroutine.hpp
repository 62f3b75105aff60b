// Calls of asynchronous clients and sessions for any C++20 coroutine type, without Asio.
//
//   auto name = co_await vk::co_execute(cluster, get("user:1"));        // throws vk::exception
//   auto n = co_await vk::co_try_execute(cluster, incr("hits"));        // a vk::result
//
// The call starts at the co_await. The coroutine continues where a callback would run, so it must not wait there. It
// must not be destroyed while it is suspended: close the client, which ends the call with `client_closed`.
//
// boost::asio::awaitable accepts only Asio's own operations. For that type, see <valkeyxx/asio.hpp>.
#pragma once

#include <utility>

#include <valkeyxx/command.hpp>
#include <valkeyxx/detail/awaiters.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx {

/// `co_await` returns the `R`, or throws `exception`.
template <class Client, class R>
auto co_execute(Client& client, command<R> c) {
    return detail::awaiter_for_command<Client, R, true>{client, std::move(c)};
}

/// Runs the command on the nodes that `to` selects, and combines their replies.
template <class Client, class R>
auto co_execute(Client& client, command<R> c, target to) {
    return detail::awaiter<result<R>, true, Client, command<R>, target>{client, std::move(c), std::move(to)};
}

/// Runs several commands as one pipeline. `co_await` returns a tuple of their replies, or throws the first error.
template <class Client, class A, class B, class... More>
auto co_execute(Client& client, const command<A>& a, const command<B>& b, const command<More>&... more) {
    using several = detail::several_commands<false, A, B, More...>;
    return detail::awaiter<typename several::outcome, true, Client, several>{client, several{a, b, more...}};
}

/// `co_await` returns the `pipeline_result`, which has the errors of single commands.
template <class Client>
auto co_execute(Client& client, pipeline batch) {
    return detail::awaiter<pipeline_result, false, Client, pipeline>{client, std::move(batch)};
}

/// `co_await` returns the `pipeline_result`, or throws `exception`.
template <class Client>
auto co_execute(Client& client, transaction t) {
    return detail::awaiter<result<pipeline_result>, true, Client, transaction>{client, std::move(t)};
}

/// As co_execute(), but `co_await` returns a `result` and does not throw errors.
template <class Client, class R>
auto co_try_execute(Client& client, command<R> c) {
    return detail::awaiter_for_command<Client, R, false>{client, std::move(c)};
}

template <class Client, class R>
auto co_try_execute(Client& client, command<R> c, target to) {
    return detail::awaiter<result<R>, false, Client, command<R>, target>{client, std::move(c), std::move(to)};
}

/// `co_await` returns a tuple with the `result` of each command.
template <class Client, class A, class B, class... More>
auto co_try_execute(Client& client, const command<A>& a, const command<B>& b, const command<More>&... more) {
    using several = detail::several_commands<true, A, B, More...>;
    return detail::awaiter<typename several::outcome, false, Client, several>{client, several{a, b, more...}};
}

template <class Client>
auto co_try_execute(Client& client, transaction t) {
    return detail::awaiter<result<pipeline_result>, false, Client, transaction>{client, std::move(t)};
}

}  // namespace valkeyxx
