// What the nodes of the imitated cluster answer, and how often they were asked. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "large/cluster/members.hpp"
#include "large/layout.hpp"

namespace valkeyxx::bench::large {

class answers {
  public:
    using request = std::vector<std::string>;

    struct traffic {
        long long commands = 0;
        long long reply_bytes = 0;
    };

    answers(layout slots, std::vector<std::uint16_t> ports);

    /// The reply in RESP3. A command that is not imitated gets the error of a server that does not know it.
    std::string reply(std::size_t node, int connection, const request& words);

    /// Since the start, at all nodes.
    /// @param name  such as "GET" or "CLUSTER SLOTS"
    traffic traffic_of(const std::string& name);
    /// The replicas of the first so many shards take over, all at once.
    void promote(std::size_t shards);
    /// Each shard channel, and the node at which it was last subscribed.
    std::map<std::string, std::size_t> channels();

  private:
    using peer = std::pair<std::size_t, int>;  // a node, and one of its connections

    std::optional<std::string> about_key(peer from, const std::string& name, const request& words);
    std::optional<std::string> about_node(std::size_t node, const std::string& name, const request& words);
    std::optional<std::string> about_connection(peer from, const std::string& name, const request& words);

    std::mutex mutex_;
    layout layout_;
    std::vector<std::string> keys_;
    members members_;
    std::set<peer> read_only_;
    std::map<peer, long long> subscriptions_;
    std::map<std::string, std::size_t> channels_;
    std::map<std::string, traffic> traffic_;
};

}  // namespace valkeyxx::bench::large
