// The asynchronous client of a cluster.
//
//   vk::async_cluster cluster{"valkey://127.0.0.1:7000"};                       // has its own thread
//   cluster.execute(get("user:1"), [](vk::result<std::optional<std::string>> r) { ... });
//
// With <valkeyxx/asio.hpp>, calls take any Asio completion token, and the client can use your io_context:
//
//   vk::async_cluster cluster{co_await asio::this_coro::executor, config};
//   auto name = co_await cluster.execute(get("user:1"), asio::use_awaitable);
#pragma once

#include <concepts>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <valkeyxx/async_client.hpp>
#include <valkeyxx/detail/no_url.hpp>
#include <valkeyxx/detail/same_asio.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx {

/// An asynchronous client for a cluster: sends each command to the node that serves its key, and follows changes of the
/// topology. See `async_client` for its calls, threads and errors.
class async_cluster : public async_client {
  public:
    /// A client with its own thread. Throws `exception` with `invalid_url` or `invalid_argument`. Does not connect.
    explicit async_cluster(std::string_view url);
    explicit async_cluster(config settings);
    async_cluster(std::string_view, int) = delete;    // write "valkey://host:port" or config{.seeds = {{host, port}}}
    explicit async_cluster(detail::no_url) = delete;  // write "valkey://host:port" or config{.seeds = {{host, port}}}
    /// A client that uses your io_context. At least one thread has to run it, and it must outlive the client.
    [[VALKEYXX_SAME_ASIO]] async_cluster(boost::asio::io_context& loop, config settings);
    /// A client that uses the io_context of an executor, which may be a strand or an any_io_executor. Requires
    /// <valkeyxx/asio.hpp>.
    template <class Executor>
        requires(!std::convertible_to<const Executor&, std::string_view> && !std::same_as<Executor, config>)
    async_cluster(const Executor& executor, config settings)
        : async_cluster{detail::context_of(executor), std::move(settings)} {}
    /// Both with a URL.
    template <class Loop, std::convertible_to<std::string_view> Url>
        requires(!std::convertible_to<Loop, std::string_view>)
    async_cluster(Loop&& loop, const Url& url) : async_cluster{std::forward<Loop>(loop), parse_url(url).value()} {}

    /// The primary that serves the key's slot; nullopt if it is not known.
    [[nodiscard]] std::optional<endpoint> node_for(std::string_view key) const;
    /// All nodes of the known topology; empty before the first command. See topology() for the shards they belong to.
    [[nodiscard]] std::vector<node_info> nodes() const { return topology()->nodes(); }
    /// As nodes(), but only those with this role.
    [[nodiscard]] std::vector<node_info> primaries() const { return topology()->primaries(); }
    [[nodiscard]] std::vector<node_info> replicas() const { return topology()->replicas(); }
    /// The node with this address or ID, as far as the topology is known; nullopt if there is none.
    [[nodiscard]] std::optional<node_info> find_node(const endpoint& address) const;
    [[nodiscard]] std::optional<node_info> find_node_by_id(std::string_view id) const;
    /// Any primary or replica, another one each time; nullopt before the first command.
    [[nodiscard]] std::optional<node_info> random_node() const;
    /// The primary that gets commands without keys. It stays the same as long as it answers. nullopt before the first
    /// command.
    [[nodiscard]] std::optional<endpoint> default_node() const;
    /// Chooses the default node. Returns false, and changes nothing, if the node is not in the topology.
    [[nodiscard]] bool set_default_node(const endpoint& node);
};

}  // namespace valkeyxx
