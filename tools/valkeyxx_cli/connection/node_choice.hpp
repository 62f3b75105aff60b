// Which node runs a command that any node could run, and which node has run it.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <valkeyxx/client.hpp>
#include <valkeyxx/cluster.hpp>
#include <valkeyxx/config.hpp>
#include <valkeyxx/observer.hpp>

#include "valkeyxx_cli/connection/time_limit.hpp"

namespace valkeyxx::cli {

/// The command reports about one node or acts on it: INFO, CLIENT LIST, BGSAVE. Requires at least one word.
bool concerns_one_node(std::span<const std::string_view> words) noexcept;
/// Of those commands: without a target, the library sends it to several nodes, like CONFIG SET.
bool runs_on_several_nodes(std::span<const std::string_view> words) noexcept;
/// The reply is misleading if a user takes it for that of another node. False for advice and settings (MEMORY DOCTOR,
/// CONFIG GET), for which the output is the same as that of valkey-cli, and for SHUTDOWN, which has no reply.
bool tells_of_a_node(std::string_view name) noexcept;
/// The command may end or stop the node: SHUTDOWN, DEBUG.
bool may_end_a_node(std::string_view name) noexcept;

/// For CLI::Validator: what is wrong with the address of a node; empty if it is one.
std::string check_endpoint(const std::string& text);

/// Remembers which node ran the last command that was sent to a single node, and whether a node knew no topology.
class answer_watch final : public observer {
  public:
    [[nodiscard]] bool wants_commands() const override { return true; }
    void command_ended(const ended_command& what) override {
        const bool one = what.of == ended_command::scope::one && what.node != nullptr && what.why == nullptr;
        node_ = one ? std::optional{*what.node} : std::nullopt;
    }
    void refresh_failed(const endpoint& /*node*/, const error& why) override {
        if (why.which() == errc::no_topology) knew_no_topology_ = true;
    }
    /// Call these when no command is in flight.
    [[nodiscard]] const std::optional<endpoint>& node() const noexcept { return node_; }
    /// Whether a node has replied to the question for the topology, but knew none, like a node without slots that has
    /// not met others.
    [[nodiscard]] bool knew_no_topology() const noexcept { return knew_no_topology_; }

  private:
    std::optional<endpoint> node_{};
    bool knew_no_topology_ = false;
};

/// The node that the settings name, if they name exactly one.
struct named_node {
    std::optional<endpoint> address{};  ///< its address in the topology
    /// It is not in the topology, for example because it has no slots: only client_of_one() can send it commands.
    bool is_outside = false;
};

/// Connects, and finds the named node. Throws `exception`.
/// @param events  observes `nodes`
/// @param limit   of the whole call, with the command that follows
named_node find_named_node(cluster& nodes, const config& settings, const answer_watch& events, const time_limit& limit);

/// A client for the only node that the settings name, without the rest of its cluster.
client client_of_one(config settings);

}  // namespace valkeyxx::cli
