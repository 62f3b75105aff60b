// The synchronous client of a cluster.
//
//   vk::cluster cluster{"valkey://127.0.0.1:7000,127.0.0.1:7001"};
//   cluster.execute(set("user:1", "ada"));
//   std::optional<std::string> name = cluster.execute(get("user:1"));
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include <valkeyxx/client.hpp>
#include <valkeyxx/detail/no_url.hpp>
#include <valkeyxx/shard_map.hpp>

namespace valkeyxx {

/// A synchronous client for a cluster: sends each command to the node that serves its key, and follows changes of the
/// topology. See `client` for its calls, threads and errors.
class cluster : public client {
  public:
    /// The URL or `config::seeds` names one or more nodes of the cluster. Throws `exception` with `invalid_url` or
    /// `invalid_argument` if the configuration is invalid. Does not connect.
    explicit cluster(std::string_view url);
    explicit cluster(config settings);
    cluster(std::string_view, int) = delete;    // write "valkey://host:port" or config{.seeds = {{host, port}}}
    explicit cluster(detail::no_url) = delete;  // write "valkey://host:port" or config{.seeds = {{host, port}}}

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
