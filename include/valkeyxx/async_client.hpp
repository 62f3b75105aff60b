// The asynchronous client of a single server, and the interface that all asynchronous clients share.
//
//   vk::async_client client{"valkey://127.0.0.1:6379"};                         // has its own thread
//   client.execute(get("user:1"), [](vk::result<std::optional<std::string>> r) { ... });
//
// With <valkeyxx/asio.hpp>, calls take any Asio completion token, and the client can use your io_context:
//
//   vk::async_client client{co_await asio::this_coro::executor, config};
//   auto name = co_await client.execute(get("user:1"), asio::use_awaitable);
#pragma once

#include <concepts>
#include <memory>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/call.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/detail/no_url.hpp>
#include <valkeyxx/detail/receiver.hpp>
#include <valkeyxx/detail/same_asio.hpp>
#include <valkeyxx/detail/several_commands.hpp>
#include <valkeyxx/detail/visit_call.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/transaction.hpp>

namespace boost::asio {
class io_context;
}

namespace valkeyxx {

class async_command_monitor;
class async_session;
class async_subscriber;
struct subscriber_options;

namespace detail {
template <class R, bool Throws>
class command_awaiter;
class client_extension;
class scan_operation;
}  // namespace detail

/// An asynchronous client for one server, its cluster, or a service that sentinels monitor (see `client`).
/// `async_cluster` derives from it. Thread-safe.
///
/// Every call takes a completion handler: a callback, or an Asio completion token. It is called exactly once: a
/// callback on a thread that runs the event loop, the handler of a token on its associated executor. If close() or the
/// destructor ends a call, its callback runs on the thread that called them. An exception that a callback throws leaves
/// io_context::run(), as usual with Asio; on the client's own thread, or in the destructor, it terminates the program.
///
/// If a callback takes a string result by reference, the client may reuse its memory afterwards: move or copy it.
///
/// Commands that are started in the same turn of the event loop are sent with one write to each node; for a busy node,
/// see `config::delay_writes`. The commands of a pipeline keep their order. So do separate commands for one key: one
/// that a later write has overtaken fails instead of running late. See docs/guarantees.md#order.
///
/// Calls with an Asio token support cancellation: they then fail with `errc::cancelled`, but a blocking pop that has
/// taken an element returns it. See docs/errors.md#cancel-a-call. For the executor and allocator of a handler, see
/// docs/async.md.
///
/// In a forked child process, all calls fail with `after_fork`, and callbacks run before the call returns
/// (docs/threads.md).
class async_client : detail::of_clients::calls_without_handler {
  public:
    /// A client with its own thread. Throws `exception` with `invalid_url` or `invalid_argument`. Does not connect.
    explicit async_client(std::string_view url);
    explicit async_client(config settings);
    async_client(std::string_view, int) = delete;    // write "valkey://host:port" or config{.seeds = {{host, port}}}
    explicit async_client(detail::no_url) = delete;  // write "valkey://host:port" or config{.seeds = {{host, port}}}
    /// A client that uses your io_context. At least one thread has to run it, and it must outlive the client.
    [[VALKEYXX_SAME_ASIO]] async_client(boost::asio::io_context& loop, config settings);
    /// A client that uses the io_context of an executor, which may be a strand or an any_io_executor. Requires
    /// <valkeyxx/asio.hpp>.
    template <class Executor>
        requires(!std::convertible_to<const Executor&, std::string_view> && !std::same_as<Executor, config>)
    async_client(const Executor& executor, config settings)
        : async_client{detail::context_of(executor), std::move(settings)} {}
    /// Both with a URL.
    template <class Loop, std::convertible_to<std::string_view> Url>
        requires(!std::convertible_to<Loop, std::string_view>)
    async_client(Loop&& loop, const Url& url) : async_client{std::forward<Loop>(loop), parse_url(url).value()} {}
    async_client(async_client&&) noexcept;
    async_client& operator=(async_client&&) noexcept;
    /// Calls close(). If the client has its own thread, the destructor also waits until that thread has run the
    /// functions that were posted to it, unless it is called on that thread.
    /// If a callback of another client destroys this one, the destructor waits for callbacks that run on other threads.
    /// So callbacks of two clients must not destroy each other's client. In a callback, the destructor cannot wait for
    /// the replies to blocking pops: call close(), and destroy the client when they have completed.
    ~async_client();

    /// Starts a command. `handler` is a callback that takes a `result<R>`, or an Asio token with the signature
    /// `void(std::exception_ptr, R)`: `co_await` returns the `R` or throws `exception`.
    template <class R, class Handler>
    auto execute(command<R> c, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<R>>) {
            start_call(std::move(c), std::forward<Handler>(handler));
        } else if constexpr (detail::takes_result<std::decay_t<Handler>, R>) {
            try_execute(std::move(c), std::forward<Handler>(handler));
        } else {
            return detail::token_call<result<R>, Handler, R>::execute(*this, std::move(c),
                                                                      std::forward<Handler>(handler));
        }
    }

    /// Runs the command on the nodes that `to` selects, and combines their replies.
    template <class R, class Handler>
    auto execute(command<R> c, target to, Handler&& handler) {
        if constexpr (detail::takes_result<std::decay_t<Handler>, R>) {
            try_execute(std::move(c), std::move(to), std::forward<Handler>(handler));
        } else {
            return detail::token_call<result<R>, Handler, R>::execute(*this, std::move(c),
                                                                      std::forward<Handler>(handler), std::move(to));
        }
    }

    /// As execute(), but the signature of a token is `void(result<R>)`: `co_await` returns errors and does not throw.
    template <class R, class Handler>
    auto try_execute(command<R> c, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<R>>) {
            start_call(std::move(c), std::forward<Handler>(handler));
        } else {
            return detail::token_call<result<R>, Handler>::execute(*this, std::move(c), std::forward<Handler>(handler));
        }
    }

    /// The same on the nodes that `to` selects.
    template <class R, class Handler>
    auto try_execute(command<R> c, target to, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, result<R>>) {
            const target joined = detail::target_access::for_result<R>(std::move(to));
            start_call(std::move(c), std::forward<Handler>(handler), &joined);
        } else {
            return detail::token_call<result<R>, Handler>::execute(*this, std::move(c), std::forward<Handler>(handler),
                                                                   std::move(to));
        }
    }

    /// Runs several commands as one pipeline. The last argument is the handler. It gets the replies as one tuple, or
    /// the first error; the other commands still run. Example: `auto [name, visits] = co_await execute(get("name"),
    /// incr("visits"), asio::use_awaitable)`
    template <class A, class B, class Next, class... Rest>
    auto execute(const command<A>& a, const command<B>& b, Next&& next, Rest&&... rest) {
        return detail::execute_several<false>(
            *this, std::forward_as_tuple(a, b, std::forward<Next>(next), std::forward<Rest>(rest)...),
            std::index_sequence_for<A, B, Rest...>{});
    }
    /// The same, but the handler gets a tuple with the `result` of each command.
    template <class A, class B, class Next, class... Rest>
    auto try_execute(const command<A>& a, const command<B>& b, Next&& next, Rest&&... rest) {
        return detail::execute_several<true>(
            *this, std::forward_as_tuple(a, b, std::forward<Next>(next), std::forward<Rest>(rest)...),
            std::index_sequence_for<A, B, Rest...>{});
    }
    /// What these two call. Internal.
    template <bool Each, class... R, class Handler>
    auto execute(detail::several_commands<Each, R...> all, Handler&& handler) {
        using several = decltype(all);
        using kept = std::decay_t<Handler>;
        if constexpr (detail::callback<kept, typename several::outcome>) {
            start_pipeline(std::move(all.batch),
                           detail::several_callback<several, kept>{std::forward<Handler>(handler)});
        } else {
            return detail::token_call<typename several::outcome, Handler, several>::execute(
                *this, std::move(all), std::forward<Handler>(handler));
        }
    }

    /// Starts a command and passes its reply, without decoding it, to `use(result<reply_view>)`. The view is valid only
    /// during that call. `use` runs as any other callback does, and may call the client. Usually nothing is allocated.
    template <class R, class Use>
    void visit(command<R> c, Use&& use) {
        constexpr bool fits = detail::callback<std::decay_t<Use>, result<reply_view>>;
        static_assert(fits,
                      "visit() needs a plain callback that takes a valkeyxx::result<reply_view> and returns nothing");
        if constexpr (fits) {
            using owned = detail::visit_call<R, std::decay_t<Use>>;
            auto* started = detail::new_call<owned>(std::forward<Use>(use), std::move(c));
            run(started->encoded(), nullptr, *started, started->storage());
        }
    }

    /// Runs a command on several nodes. The handler takes a `result<std::vector<node_result<R>>>` with the result of
    /// each node. It is an error only if the command could not be started.
    template <class R, class Handler>
    auto execute_each(command<R> c, target to, Handler&& handler) {
        using outcome = result<std::vector<node_result<R>>>;
        if constexpr (detail::callback<std::decay_t<Handler>, outcome>) {
            using owned = detail::each_call<R, std::decay_t<Handler>>;
            auto* started = detail::new_call<owned>(std::forward<Handler>(handler), std::move(c));
            if (auto* const ticket = started->ticket()) {
                run(started->encoded(), &to, true, *started, started->storage(), *ticket);
            } else {
                run_each(started->encoded(), to, *started, started->storage());
            }
        } else {
            return detail::token_call<outcome, Handler>::execute(*this, std::move(c), std::forward<Handler>(handler),
                                                                 std::move(to));
        }
    }

    /// Starts the commands of a pipeline. The handler takes a `pipeline_result`, and is called when each command has a
    /// reply or an error.
    template <class Handler>
    auto execute(pipeline batch, Handler&& handler) {
        if constexpr (detail::callback<std::decay_t<Handler>, pipeline_result>) {
            start_pipeline(std::move(batch), std::forward<Handler>(handler));
        } else {
            return detail::token_call<pipeline_result, Handler>::execute(*this, std::move(batch),
                                                                         std::forward<Handler>(handler));
        }
    }

    /// Runs a transaction. A callback takes a `result<pipeline_result>`; the signature of a token is
    /// `void(std::exception_ptr, pipeline_result)`. See client::try_execute() for the errors.
    template <class Handler>
    auto execute(transaction t, Handler&& handler) {
        return detail::execute_transaction(*this, std::move(t), std::forward<Handler>(handler));
    }
    /// As execute(), but the signature of a token is `void(result<pipeline_result>)`.
    template <class Handler>
    auto try_execute(transaction t, Handler&& handler) {
        return detail::try_execute_transaction(*this, std::move(t), std::forward<Handler>(handler));
    }

    // The forms without a handler, which do not compile.
    using detail::of_clients::calls_without_handler::execute;
    using detail::of_clients::calls_without_handler::try_execute;

    /// Starts a session, which has a connection of its own. See async_session.hpp.
    [[nodiscard]] async_session new_session();

    /// Creates a subscriber for Pub/Sub messages; a client can have any number. Requires
    /// <valkeyxx/async_subscriber.hpp>.
    async_subscriber subscriber();
    async_subscriber subscriber(const subscriber_options& options);

    /// Creates a stream of the commands that the selected nodes run for all their clients (MONITOR). Requires
    /// <valkeyxx/async_command_monitor.hpp>. Throws `exception` with `invalid_argument` for on_random_node().
    async_command_monitor command_monitor(const target& nodes = on_all_nodes());
    async_command_monitor command_monitor(const target& nodes, const subscriber_options& options);

    /// The nodes in use, and the slots that each shard serves. There are no shards before the first command, except for
    /// a client of a single server.
    [[nodiscard]] std::shared_ptr<const shard_map> topology() const;
    /// Asks for a newer topology, also if `config::auto_refresh` is off. Returns at once. To wait for the answer,
    /// execute topology_refresh() instead.
    void refresh_topology();
    /// `config::command_timeout`.
    [[nodiscard]] std::chrono::milliseconds command_timeout() const;
    /// `config::confirmed_by`.
    [[nodiscard]] int confirmed_by() const;
    /// Fails with `client_closed` or `after_fork` if all calls do. Asks no server.
    result<void> usable() const;
    /// A copy of the counters of the client. Asks no server.
    [[nodiscard]] stats statistics() const;
    /// Statistics of each node that the client uses or has used.
    [[nodiscard]] std::vector<node_stats> node_statistics() const;
    /// Statistics of the client-side cache (`config::cache`); all 0 if it is off.
    [[nodiscard]] cache_stats cache_statistics() const;
    /// Remove replies from the client-side cache, as the functions of `client` do.
    void clear_cache();
    void forget_cached(std::string_view key);
    template <class R>
    void forget_cached(const command<R>& c) {
        forget_reply(c.encoded());
    }

    /// Closes all connections, as client::disconnect() does.
    void disconnect();
    /// Fails all unfinished calls, and all later ones, with `client_closed`. Runs their callbacks before it returns,
    /// and waits for callbacks that run on other threads. If a callback of any client calls close(), it does not wait
    /// for other threads, since these could be waiting for it. May be called more than once.
    ///
    /// A blocking pop that has taken an element returns it. close() waits at most `config::suspect_after` for such
    /// replies. In a callback it does not wait for them: the pops then complete on the event loop.
    ///
    /// If a callback starts another command each time it is called, these callbacks continue on the event loop after
    /// close() has returned. The destructor waits for them, so they have to stop when the error is `client_closed`.
    void close();

    /// The io_context that the client uses. If it belongs to the client, it ends with it and its subscribers: functions
    /// that were posted still run, but waits for timers and the coroutines that wait for them are destroyed.
    [[nodiscard, VALKEYXX_SAME_ASIO]] boost::asio::io_context& context() const;

  private:
    struct not_owned {
        void operator()(clients::engine* /*e*/) const noexcept {}
    };
    // Null if the object was moved from. Declared before state_, since callbacks may start commands while that is being
    // destroyed.
    std::unique_ptr<clients::engine, not_owned> engine_;

  protected:
    async_client(config settings, detail::server_kind servers);
    async_client(boost::asio::io_context& loop, config settings, detail::server_kind servers);

    struct state;
    // Leaves the state alone in a forked child process: it is the parent's.
    struct let_go {
        void operator()(state* s) const noexcept;
    };
    detail::movable_state<std::unique_ptr<state, let_go>> state_;

  private:
    friend class async_session;
    friend class detail::client_extension;
    template <class R, bool Throws>
    friend class detail::command_awaiter;
    friend class detail::scan_operation;
    template <class Client, class Handler>
    friend void detail::start_transaction(Client&, transaction, Handler&&);

    void forget_reply(const encoded_command& c);

    template <class R, class Handler>
    void start_call(command<R>&& c, Handler&& handler, const target* to = nullptr) {
        using owned = detail::call<command<R>, std::decay_t<Handler>>;
        // Deletes itself after it has called the handler.
        auto* started = detail::new_call<owned>(std::forward<Handler>(handler), std::move(c));
        if (auto* const ticket = started->ticket()) [[unlikely]] {
            run(started->sent().encoded(), to, false, *started, started->storage(), *ticket);
        } else {
            run(started->sent().encoded(), to, *started, started->storage());
        }
    }

    template <class Handler>
    void start_pipeline(pipeline batch, Handler&& handler) {
        using owned = detail::pipeline_call<std::decay_t<Handler>>;
        detail::call_owner<owned> started{detail::new_call<owned>(std::forward<Handler>(handler), std::move(batch))};
        if (!engine_) [[unlikely]] {
            refuse_all(started->commands(), started->into());
            started.release()->finish();
            return;
        }
        // These throw only if the pipeline has not begun, since there is no memory for it.
        if (auto* const ticket = started->ticket()) [[unlikely]] {
            run(started->commands(), started->into(), *started, *ticket);
        } else {
            run(started->commands(), started->into(), *started);
        }
        static_cast<void>(started.release());  // deletes itself after it has called the handler
    }

    // For an object that was moved from: each command fails.
    static void refuse_all(const pipeline& batch, pipeline_result& into);

    void run(const encoded_command& c, const target* to, detail::receiver& r, detail::call_storage& storage);
    void run_each(const encoded_command& c, const target& to, detail::receiver& r, detail::call_storage& storage);
    void run(const pipeline& batch, pipeline_result& into, detail::receiver& r);
    void run(const transaction& t, detail::receiver& r, detail::call_storage& storage, detail::cancel_ticket* ticket);
    // For calls that can be cancelled.
    void run(const encoded_command& c, const target* to, bool each, detail::receiver& r, detail::call_storage& storage,
             detail::cancel_ticket& ticket);
    void run(const pipeline& batch, pipeline_result& into, detail::receiver& r, detail::cancel_ticket& ticket);
};

}  // namespace valkeyxx
