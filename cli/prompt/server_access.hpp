// The clients of a prompt, for one choice of settings.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "cli/exec/command_runner.hpp"

namespace valkeyxx::cli::prompt {

/// The constructor and the functions that return a client throw `exception`.
class server_access {
  public:
    /// Learns the nodes of a cluster, so that commands outlast the failure of the named one.
    /// @param known  nodes of the cluster to use if the named one does not answer
    server_access(config settings, const run_choices& choices, const std::vector<endpoint>& known);

    [[nodiscard]] command_runner& runner() { return runner_; }
    /// For keys and channels.
    [[nodiscard]] client& routed();
    /// For commands without keys: the named node, if there is one.
    [[nodiscard]] client& named();
    /// Empty unless it is a cluster.
    [[nodiscard]] std::vector<endpoint> cluster_nodes();
    [[nodiscard]] bool is_cluster() { return runner_.servers().settings().cluster; }
    /// Whether replies can come from different nodes.
    [[nodiscard]] bool has_several_nodes();
    /// The node at which the last command has ended.
    [[nodiscard]] std::optional<endpoint> last_node() const;

  private:
    class node_watch;

    std::shared_ptr<node_watch> watch_;
    command_runner runner_;
    std::optional<node_link> named_;
    bool is_one_node_;  // by --node
};

}  // namespace valkeyxx::cli::prompt
