// Clients for Valkey Sentinel: they follow the primary of a service, or run commands on the sentinels.
//
//   vk::sentinel watch{"valkey+sentinel://10.0.0.1:26379,10.0.0.2:26379/mymaster"};
//   vk::client primary = watch.primary();                     // follows the primary over any number of failovers
//   vk::client replica = watch.replica();                     // reads from the replicas in turn
//   watch.execute(sentinel_ckquorum("mymaster"));
//
// For a single client, `vk::client{"valkey+sentinel://..."}` is enough: it does the same as `primary()`.
#pragma once

#include <concepts>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/client.hpp>
#include <valkeyxx/detail/listener.hpp>
#include <valkeyxx/detail/no_url.hpp>
#include <valkeyxx/detail/same_asio.hpp>
#include <valkeyxx/endpoint.hpp>
#include <valkeyxx/sentinel_commands.hpp>

namespace valkeyxx {

/// A client for the sentinels in `config::seeds`. It sends each command to one of them, always the same as long as it
/// answers. `on_all_nodes()` selects all of them, `on(endpoint)` a single one. Thread-safe, as every client.
class sentinel : public client {
  public:
    /// Does not connect. `config::service` may be empty if each call names a service. Throws `exception` with
    /// `invalid_url` or `invalid_argument` if the configuration is invalid.
    explicit sentinel(std::string_view url);
    explicit sentinel(config settings);
    explicit sentinel(detail::no_url) = delete;  // write "valkey+sentinel://host:port"

    /// Creates a client that follows the primary of the service; the default is `config::service`. The client reads
    /// from the primary too, whatever `config::reads` says. It is independent of this object and may outlive it. Throws
    /// `exception` with `invalid_argument` if no service is named.
    [[nodiscard]] client primary(std::string_view service = {}) const;
    /// The same, but `change` can first change the client's configuration. Example:
    /// `watch.primary("orders", [](vk::config& c) { c.command_timeout = 1s; })`
    [[nodiscard]] client primary(std::string_view service, const std::function<void(config&)>& change) const;
    /// As primary(), but commands that only read go to the replicas: in turn, or as `config::reads` says. The primary
    /// answers if no replica is available. Writes go to the primary.
    [[nodiscard]] client replica(std::string_view service = {}) const;
    [[nodiscard]] client replica(std::string_view service, const std::function<void(config&)>& change) const;

    /// Finds the address of the primary. Asks all sentinels at the same time, and then the node that they name for its
    /// role. Waits up to `config::command_timeout` until a primary is available. Errors: `no_topology` if no sentinel
    /// answers or none monitors the service; `timed_out`, whose text says what is wrong with the primary.
    [[nodiscard]] result<endpoint> try_find_primary(std::string_view service = {}) const;
    /// As try_find_primary(), but throws `exception`.
    [[nodiscard]] endpoint find_primary(std::string_view service = {}) const {
        return try_find_primary(service).value();
    }
    /// The replicas that a sentinel considers up, except those that have `replica-announced no`. Errors: ERR if the
    /// sentinel does not monitor the service.
    [[nodiscard]] result<std::vector<endpoint>> try_find_replicas(std::string_view service = {});
    [[nodiscard]] std::vector<endpoint> find_replicas(std::string_view service = {}) {
        return try_find_replicas(service).value();
    }

  private:
    config settings_;
};

/// The asynchronous form of `sentinel`. Thread-safe.
class async_sentinel : public async_client {
  public:
    /// The object and each client that it creates have their own threads.
    explicit async_sentinel(std::string_view url);
    explicit async_sentinel(config settings);
    explicit async_sentinel(detail::no_url) = delete;  // write "valkey+sentinel://host:port"
    /// The object and its clients use your io_context. At least one thread has to run it, and it must outlive them. The
    /// clients share their connections to the sentinels (see sentinel_link.hpp).
    [[VALKEYXX_SAME_ASIO]] async_sentinel(boost::asio::io_context& loop, config settings);
    template <std::convertible_to<std::string_view> Url>
    async_sentinel(boost::asio::io_context& loop, const Url& url) : async_sentinel{loop, parse_url(url).value()} {}

    /// As sentinel::primary(): creates a client that follows the primary of the service.
    [[nodiscard]] async_client primary(std::string_view service = {}) const;
    [[nodiscard]] async_client primary(std::string_view service, const std::function<void(config&)>& change) const;
    /// As sentinel::replica(): creates a client whose reads go to the replicas.
    [[nodiscard]] async_client replica(std::string_view service = {}) const;
    [[nodiscard]] async_client replica(std::string_view service, const std::function<void(config&)>& change) const;

    /// As sentinel::find_primary(). The handler is a callback that takes a `result<endpoint>`, or an Asio token with
    /// the signature `void(std::exception_ptr, endpoint)`. `service` may be empty: `config::service`.
    template <class Handler>
    auto find_primary(std::string_view service, Handler&& handler) const {
        return find<endpoint>(
            [this, name = std::string{service}](found<endpoint> done) { start_find_primary(name, std::move(done)); },
            std::forward<Handler>(handler));
    }
    /// As sentinel::find_replicas(), with a `result<std::vector<endpoint>>`.
    template <class Handler>
    auto find_replicas(std::string_view service, Handler&& handler) {
        return find<std::vector<endpoint>>(
            [this, name = std::string{service}](found<std::vector<endpoint>> done) {
                start_find_replicas(name, std::move(done));
            },
            std::forward<Handler>(handler));
    }

  private:
    template <class T>
    using found = detail::listener_ptr<result<T>>;

    /// @param start  called with the listener that takes the result
    template <class T, class Start, class Handler>
    auto find(Start start, Handler&& handler) const {
        if constexpr (detail::callback<std::decay_t<Handler>, result<T>>) {
            if (!state_) {
                std::forward<Handler>(handler)(result<T>{detail::moved_from()});
                return;
            }
            start(detail::listener_for<result<T>>(std::forward<Handler>(handler)));
        } else {
            return detail::token_call<result<T>, Handler, detail::started_call<T>>::execute(
                context(), std::move(start), std::forward<Handler>(handler));
        }
    }
    void start_find_primary(std::string_view service, found<endpoint> done) const;
    void start_find_replicas(std::string_view service, found<std::vector<endpoint>> done);
    [[nodiscard]] async_client follow(config settings) const;

    config settings_;
    boost::asio::io_context* loop_ = nullptr;  // nullptr: each client has its own thread
};

}  // namespace valkeyxx
