// Finds all nodes of a cluster, a Sentinel service or a single server with its replicas, and asks many of them at
// the same time.
//
//   survey servers{settings};
//   for (const auto& node : servers.run({.of_servers = {{"SLOWLOG", "GET"}}}, 2s).nodes) ...
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/shared_list.hpp"
#include "cli/connection/node_link.hpp"
#include "cli/connection/server_replies.hpp"

namespace valkeyxx::cli {

enum class deployment_kind : std::uint8_t { single_server, service, cluster };

struct node_visit;

struct survey_questions {
    std::vector<question> of_servers{};
    std::vector<question> of_sentinels{};
    bool follows_replication = true;   ///< of a single server: also find the servers that its INFO names
    bool limits_each_query = false;    ///< the time limit is for each query to a node, not for all of them together
    bool ends_at_silence = false;      ///< a node that stops answering after the first PING has failed, too
    std::string_view step = "asking";  ///< names the round in the progress on a terminal
    /// Called on the thread of each visit, at its end. It may remove large `answers` that it has read.
    std::function<void(node_visit&)> after_visit{};
};

/// What the server at one address has said.
struct node_visit {
    endpoint address{};
    std::optional<error> failure{};          ///< why it has said nothing; all results then have this error
    result<value> ping = value{};            ///< an error such as LOADING, BUSY or NOPERM does not end the visit
    std::chrono::microseconds round_trip{};  ///< of a PING on an open connection
    result<value> info = value{};            ///< the default sections of INFO
    std::chrono::steady_clock::time_point info_at{};  ///< when that came
    bool is_sentinel = false;
    bool is_in_cluster = false;
    std::string id{};                     ///< its own ID in a cluster; empty if it does not tell
    shared_list<listed_node> view{};      ///< the nodes that it knows: from CLUSTER, SENTINEL or INFO
    std::optional<error> view_refused{};  ///< the error of CLUSTER NODES in a cluster, or of SENTINEL
    node_answers answers{};               ///< to the caller's questions
};

struct surveyed_node {
    /// The address is the announced one. In a cluster, the flags are those that another node gives it; role, slots and
    /// open slots are its own words if it has answered, without slots that a node with a higher epoch has taken.
    listed_node listed{};
    /// Why the announced address does not lead to it. `unknown_node`: another server answers there, or it has none.
    std::optional<error> failure{};
    /// nullopt: it was not reached. In spite of a `failure`, it may have been reached at an address in the URL.
    std::optional<node_visit> visit{};
    std::optional<std::size_t> shard{};  ///< in the order of slots; nullopt: without slots, or a sentinel
};

struct survey_result {
    deployment_kind kind = deployment_kind::single_server;
    std::vector<surveyed_node> nodes{};  ///< each once: by shard, primaries first; sentinels last
};

/// Starts from the nodes that it has found if those of the URL are gone. Keeps its connections between calls if there
/// are few nodes, and otherwise closes each after its visit. Its threads end with each call. Not thread-safe.
class survey {
  public:
    /// Does not connect.
    explicit survey(config settings);

    /// Throws `exception` if no server answers, or none tells its nodes.
    /// @param limit  for each node, without the time for which it waits for its turn
    survey_result run(const survey_questions& questions, std::chrono::milliseconds limit);
    /// The same visits, not joined, of every address that was tried: those of the URL first. Returns also if all fail.
    std::vector<node_visit> visit_all(const survey_questions& questions, std::chrono::milliseconds limit);
    /// Asks servers, not sentinels.
    /// @param read  gets a position in `addresses` and the answers from there. Called on several threads at once
    void ask(std::span<const endpoint> addresses, std::span<const question> questions, std::chrono::milliseconds limit,
             const std::function<void(std::size_t, const node_answers&)>& read);

  private:
    class round;

    [[nodiscard]] std::shared_ptr<node_link> link_to(const endpoint& address, bool is_sentinel) const;

    config settings_;
    std::map<endpoint, std::shared_ptr<node_link>> links_{};  // those that stay open
    std::vector<listed_node> reached_{};                      // in the last run that succeeded
    std::optional<deployment_kind> kind_{};
};

}  // namespace valkeyxx::cli
