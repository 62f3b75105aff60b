// A command for several nodes or slots: starts its parts and joins their results.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "client/connection/request.hpp"
#include "client/engine/fanout/open_parts.hpp"
#include "client/engine/replication/replica_wait.hpp"
#include "client/engine/replication/write_tracker.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/fanout/gather.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class scatter final : public substitute, private replica_wait::owner {
  public:
    /// Splits the command as its description requires.
    scatter(engine& e, request& whole, routing::spread how);
    /// Sends the command to the nodes that the caller has chosen.
    /// @param each  the owner gets the reply of each node instead of one joined reply
    scatter(engine& e, request& whole, target to, bool each);
    ~scatter() override;

    [[nodiscard]] std::optional<topology_need> needs() const noexcept override;
    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;

  private:
    class part;

    part& add_part();
    void aim_at_nodes();
    void aim_at_shard_of(routing::node_id primary);
    void aim_at_head_of(std::uint16_t slot);
    void aim_at_reader();
    void pin_to(routing::node_id node);
    void take_apart();
    void choose_connections();
    void replicas_counted() noexcept override {}
    void begin_wait();
    void add_waits_apart();
    [[nodiscard]] replica_wait& add_leases();
    [[nodiscard]] std::optional<error> objection_to_wait(const part& p, bool has_reply) const noexcept;
    void replied(std::size_t index, reply_view reply) noexcept;
    void failed(std::size_t index, error why) noexcept;
    [[nodiscard]] error not_a_member(const endpoint& node) const noexcept;
    void one_done() noexcept;
    [[nodiscard]] std::optional<error> outcome() const;
    void finish() noexcept;

    engine& engine_;
    request& whole_;
    command_facts facts_;  // of the whole command, before it was split
    routing::spread how_ = routing::spread::one;
    std::optional<target> to_;
    bool each_ = false;
    io::time_point called_ = io::clock::now();
    std::optional<write_tracker::ticket> wait_;          // set for WAIT and WAITAOF
    std::vector<std::unique_ptr<replica_wait>> leases_;  // for parts that do not use the shared connections
    std::vector<routing::fragment> fragments_;
    std::vector<std::unique_ptr<part>> parts_;
    std::optional<routing::gather> gather_;
    std::vector<error> errors_;
    bool no_memory_ = false;  // to store the result of a part
    open_parts open_;
};

}  // namespace valkeyxx::clients
