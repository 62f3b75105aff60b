// The synchronous client for whatever servers its URL leads to, and the interface that all synchronous clients share.
//
//   vk::client client{"valkey://127.0.0.1:6379"};
//   client.execute(set("user:1", "ada"));
//   std::optional<std::string> name = client.execute(get("user:1"));
#pragma once

#include <chrono>
#include <concepts>
#include <exception>
#include <memory>
#include <optional>
#include <string_view>
#include <tuple>
#include <vector>

#include <valkeyxx/command.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/detail/exceptions.hpp>
#include <valkeyxx/detail/layout.hpp>
#include <valkeyxx/detail/movable_state.hpp>
#include <valkeyxx/detail/no_url.hpp>
#include <valkeyxx/detail/own_text.hpp>
#include <valkeyxx/detail/receiver.hpp>
#include <valkeyxx/detail/reply_tuple.hpp>
#include <valkeyxx/detail/several_commands.hpp>
#include <valkeyxx/pipeline.hpp>
#include <valkeyxx/shard_map.hpp>
#include <valkeyxx/stats.hpp>
#include <valkeyxx/target.hpp>
#include <valkeyxx/transaction.hpp>

namespace valkeyxx {

class client;
class command_monitor;
class session;
class subscriber;
struct subscriber_options;

namespace detail {
class call_group;
class client_extension;
class running_pipeline;
class waiting_scan;
/// Blocks the calling thread for this time, or until the client is closed or the thread's calls are cancelled.
void pause(client& c, std::chrono::microseconds time);
}  // namespace detail

/// A synchronous client for one server, or for the whole cluster if that server is a node of one: see
/// `config::never_cluster`. With `config::service` it follows the primary of a service that sentinels monitor, over any
/// number of failovers. It sends reads to that service's replicas, or to `config::replicas`, if `config::reads` says
/// so. `cluster` derives from `client`, so a function that takes a `client&` works with both.
///
/// Thread-safe: any number of threads can share a client. Ordinary commands share one connection to each node. The
/// client connects on first use. The calling threads do its I/O, so nothing happens between calls; the next call
/// detects and replaces a connection that has died in the meantime. While many threads keep the client at full
/// load, it runs a thread of its own for the I/O (`config::io_thread`).
///
/// Functions that return a plain value throw `exception` when they fail; those that start with `try_` return a
/// `result`. In a forked child process, all calls fail with `after_fork` (docs/threads.md).
class client {
  public:
    /// A client for the server that the URL or `config::seeds` names, or for the service that the named sentinels
    /// monitor. Throws `exception` with `invalid_url` or `invalid_argument` if the configuration is invalid. Does not
    /// connect.
    explicit client(std::string_view url);
    explicit client(config settings);
    client(std::string_view, int) = delete;    // write "valkey://host:port" or config{.seeds = {{host, port}}}
    explicit client(detail::no_url) = delete;  // write "valkey://host:port" or config{.seeds = {{host, port}}}
    client(client&&) noexcept;
    client& operator=(client&&) noexcept;
    /// Requires that no thread is inside a call.
    ~client();

    /// Connects, so that problems show early; without it, the first command connects. A cluster client finds the
    /// topology and connects to one node. Throws `exception`, for example with `no_topology`, `not_a_cluster` or
    /// `timed_out`.
    void connect();

    /// Runs a command and returns its decoded reply. Throws `exception`.
    ///
    /// A command without keys that concerns all shards or nodes (DBSIZE, KEYS, FLUSHALL, SCRIPT LOAD ...) runs on all
    /// of them. Their replies are combined as the command's request and response policies in Valkey's documentation
    /// require. If some of the nodes fail, the error is `partly_failed`.
    template <class R>
    R execute(const command<R>& c) {
        return try_execute(c).value();
    }
    /// Runs a command that is given by its name and arguments, as `raw` does. Example: `execute("OBJECT", "HELP")`
    template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
    R execute(const Name& name, const Words&... words) {  // without braces: execute("GET", "user:1")
        return try_execute<R>(name, words...).value();
    }
    /// Runs a command and returns its reply as a `T`. Example: `int n = execute<int>(get("visits"))`
    template <class T, class R>
        requires(!std::same_as<T, R>)
    T execute(const command<R>& c) {
        return try_execute<T>(c).value();
    }
    /// Runs several commands as one pipeline, and returns their replies. For a command without a reply value it is a
    /// `std::monostate`. If commands fail, the others still run; then it throws the first error. Example:
    /// `auto [name, visits] = execute(get("name"), incr("visits"))`
    template <class A, class B, class... More>
    auto execute(const command<A>& a, const command<B>& b, const command<More>&... more) {
        return detail::values_of(try_execute(a, b, more...));
    }
    /// Runs the command on the nodes that `to` selects, and combines their replies.
    template <class R>
    R execute(const command<R>& c, const target& to) {
        return try_execute(c, to).value();
    }

    /// As execute(), but returns the error. It can have any `errc`; `error::executed()` says whether the command ran.
    template <class R>
    result<R> try_execute(const command<R>& c) {
        detail::result_receiver<R> call{detail::hint_for(c)};
        run(c.encoded(), nullptr, call);
        return call.take();
    }
    template <class R = value, std::convertible_to<std::string_view> Name, class... Words>
    result<R> try_execute(const Name& name, const Words&... words) {
        VALKEYXX_TRY {
            return try_execute(raw<R>(name, words...));
        }
        VALKEYXX_CATCH(const exception&) {  // the type does not fit the command
            return detail::caught_error();
        }
    }
    template <class T, class R>
        requires(!std::same_as<T, R>)
    result<T> try_execute(const command<R>& c) {
        VALKEYXX_TRY {
            return try_execute(c.template as<T>());
        }
        VALKEYXX_CATCH(const exception&) {  // the type does not fit the command
            return detail::caught_error();
        }
    }
    template <class R>
    result<R> try_execute(const command<R>& c, const target& to) {
        detail::result_receiver<R> call{detail::hint_for(c)};
        if (to.many()) {
            const target joined = detail::target_access::for_result<R>(to);
            run(c.encoded(), &joined, call);
        } else {
            run(c.encoded(), &to, call);
        }
        return call.take();
    }

    /// Runs several commands as one pipeline, and returns the result of each.
    template <class A, class B, class... More>
    [[nodiscard]] std::tuple<result<A>, result<B>, result<More>...> try_execute(const command<A>& a,
                                                                                const command<B>& b,
                                                                                const command<More>&... more) {
        using several = detail::several_commands<true, A, B, More...>;
        return several::read(execute(several{a, b, more...}.batch));
    }

    /// Runs a command on several nodes and returns the result of each, in no particular order. Throws `exception` if
    /// the command cannot be started: there is no topology, or no such node.
    template <class R>
    [[nodiscard]] std::vector<node_result<R>> execute_each(const command<R>& c, const target& to) {
        struct call final : detail::part_collector<R, node_result<R>> {
            using detail::part_collector<R, node_result<R>>::part_collector;
        } call{detail::hint_for(c)};
        run_each(c.encoded(), to, call);
        return call.take().value();
    }

    /// Runs a command and passes its reply, without decoding it, to `use(reply_view)` before visit() returns. The view
    /// is valid only during that call. Nothing is allocated. `use` runs while the client holds its lock, so it must not
    /// call the client. visit() rethrows what `use` throws.
    template <class R, class Use>
    result<void> visit(const command<R>& c, Use&& use) {
        static_assert(std::invocable<Use&, reply_view&>, "visit() needs a callback that takes a valkeyxx::reply_view");
        struct call final : detail::receiver {
            explicit call(Use& u) : use{u} {}
            Use& use;
            std::optional<error> why;
            std::exception_ptr thrown;
            void deliver(reply_view reply) noexcept override {
                VALKEYXX_TRY {
                    use(reply);
                }
                VALKEYXX_CATCH(...) {
                    thrown = std::current_exception();
                }
            }
            void fail(error e) noexcept override { why = std::move(e); }
        } call{use};
        run(c.encoded(), nullptr, call);
        if (call.thrown) std::rethrow_exception(call.thrown);
        if (call.why) return *std::move(call.why);
        return {};
    }

    /// Runs the commands of a pipeline and returns when each has a reply or an error. The errors are in the result;
    /// they are not thrown.
    pipeline_result execute(const pipeline& batch);
    /// The same, into an existing result, whose memory is reused.
    void execute(const pipeline& batch, pipeline_result& into);

    /// Runs a transaction (MULTI ... EXEC). The result has the reply or the error of each command. Throws `exception`
    /// if the server did not run the transaction, or if its reply was lost.
    pipeline_result execute(const transaction& t) { return try_execute(t).value(); }
    /// As execute(), but returns the error. `server_error`: the server rejected one of the commands or the transaction
    /// (EXECABORT), and none of the commands ran. `cross_slot`, `invalid_argument`: nothing was sent. Others as for a
    /// command.
    result<pipeline_result> try_execute(const transaction& t);

    /// Starts a session, which has a connection of its own. See session.hpp.
    [[nodiscard]] session new_session();

    /// Creates a subscriber for Pub/Sub messages; a client can have any number. It connects when a thread first waits
    /// for it. Requires <valkeyxx/subscriber.hpp>.
    valkeyxx::subscriber subscriber();
    valkeyxx::subscriber subscriber(const subscriber_options& options);

    /// Creates a stream of the commands that the selected nodes run for all their clients (MONITOR). Requires
    /// <valkeyxx/command_monitor.hpp>. Throws `exception` with `invalid_argument` for on_random_node().
    valkeyxx::command_monitor command_monitor(const target& nodes = on_all_nodes());
    valkeyxx::command_monitor command_monitor(const target& nodes, const subscriber_options& options);

    /// The nodes in use, and the slots that each shard serves. There are no shards before the first command, except for
    /// a client of a single server.
    [[nodiscard]] std::shared_ptr<const shard_map> topology() const;
    /// Asks for a newer topology, also if `config::auto_refresh` is off. Returns at once; the answer arrives during the
    /// next calls. To wait for it, execute topology_refresh() instead. The client of a single server has nothing to ask
    /// for.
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
    /// Removes all replies from the client-side cache. Replies that are on their way are not cached either. The same
    /// applies to the next two functions.
    void clear_cache();
    /// Removes the replies that depend on a key.
    void forget_cached(std::string_view key);
    /// Removes the reply to one command: `forget_cached(get("user:1"))`
    template <class R>
    void forget_cached(const command<R>& c) {
        forget_reply(c.encoded());
    }

    /// Closes all connections, for example after the network has changed; the next command connects again. Unfinished
    /// commands end as after any lost connection: they are repeated if that is safe, or fail with `connection_lost`.
    /// Sessions fail in the same way, and subscribers report a gap. A blocking pop that has taken an element returns
    /// it, if the reply arrives within `config::suspect_after`.
    void disconnect();
    /// Fails all unfinished commands, and all later ones, with `client_closed`. A blocking pop that has taken an
    /// element returns it: close() waits at most `config::suspect_after` for such replies. May be called more than
    /// once.
    void close();

  protected:
    friend class session;
    friend class detail::call_group;
    friend class detail::client_extension;
    friend class detail::running_pipeline;
    friend void detail::pause(client& c, std::chrono::microseconds time);

    client(config settings, detail::server_kind servers);

    struct state;
    // Leaves the state alone in a forked child process: it is the parent's.
    struct let_go {
        void operator()(state* s) const noexcept;
    };
    detail::movable_state<std::unique_ptr<state, let_go>> state_;

  private:
    friend class detail::waiting_scan;

    void forget_reply(const encoded_command& c);

    void run(const encoded_command& c, const target* to, detail::receiver& r);
    void run_each(const encoded_command& c, const target& to, detail::receiver& r);
    void run(const encoded_command& c, const target* to, bool each, detail::receiver& r);
};

}  // namespace valkeyxx
