// A command for several nodes or slots: starts its parts and joins their results.
#pragma once

#include <cstddef>
#include <memory>
#include <new>
#include <optional>
#include <span>
#include <vector>

#include "client/engine/exclusive/call_leases.hpp"
#include "client/engine/requests/child_request.hpp"
#include "client/fanout/flush_check.hpp"
#include "client/fanout/open_parts.hpp"
#include "routing/fanout/fanout.hpp"
#include "routing/fanout/gather.hpp"

#include <valkeyxx/target.hpp>

namespace valkeyxx::clients {

class scatter final : public substitute, private child_request::parent {
  public:
    /// Splits the command as its description requires.
    scatter(engine& e, request& whole, routing::spread how);
    /// Sends the command to the nodes that the caller has chosen.
    /// @param each  the owner gets the reply of each node instead of one joined reply
    scatter(engine& e, request& whole, target to, bool each);

    [[nodiscard]] bool needs_topology() const noexcept override { return busy_seed() == routing::no_node; }
    [[nodiscard]] std::optional<topology_need> needs() const noexcept override;
    void start() override;
    void give_up(giving_up why) noexcept override;
    void postpone(io::time_point deadline) noexcept override;
    [[nodiscard]] bool unnoticed() const noexcept override;
    [[nodiscard]] connection* awaited() const noexcept override;

  private:
    using part = child_request;

    // Where a part goes whose keys do not decide that.
    struct destination {
        endpoint at;                               // to name in an error if the part was never sent
        routing::node_id node = routing::no_node;  // `no_node`: it is not part of the cluster
        bool follows_primary = false;              // of the node's shard
        bool reading = false;                      // on the connection for reads from replicas
        bool is_optional = false;                  // it is not in the topology, and may not be ready
        bool is_missed = false;                    // the command is for it, but is not sent
        bool may_run_script = false;               // a replica that gets SCRIPT KILL, and may fail
        io::time_point sent_at{};                  // to such a replica
    };

    void make_parts(std::size_t count);
    void start_at_nodes();
    void start_fragments() noexcept;
    void keep(std::size_t index, reply_view reply) noexcept try {
        gather_->add(index, reply);
    } catch (const std::bad_alloc&) {
        no_memory_ = true;
    }
    [[nodiscard]] std::span<part> parts() const noexcept { return {parts_.get(), size_}; }
    void aim_at_nodes();
    [[nodiscard]] std::optional<error> objection_to_nodes() const;
    [[nodiscard]] routing::node_id busy_seed() const noexcept;
    void aim_at_shard_of(routing::node_id primary);
    void aim_at_all_shards();
    void aim_at_unlisted(routing::node_id node, bool is_replica);
    void aim_at_members(bool only_replicas);
    // Logs that the command goes on without this node.
    void report_left_out(routing::node_id node, const error& why) const noexcept;
    void aim_at_running_scripts();
    void aim_at_channels();
    void found_script() noexcept;
    void aim(part& p, const destination& to) noexcept;
    [[nodiscard]] bool tries_again(part& p, const error& why) noexcept;
    [[nodiscard]] bool is_needless(const destination& to, const error& why) const noexcept;
    void aim_at_head_of(std::uint16_t slot);
    void aim_at_reader();
    void pin_to(routing::node_id node);
    void take_apart();
    void replied(part& p, reply_view reply) noexcept override;
    void failed(part& p, error why) noexcept override;
    [[nodiscard]] void* started() const noexcept override { return whole_.started(); }
    [[nodiscard]] error not_a_member(const destination& to) const noexcept;
    [[nodiscard]] bool is_outdated(const error& why) const noexcept;
    // Leaves the command to a new scatter. False: there is no memory for that.
    [[nodiscard]] bool starts_again() noexcept;
    void one_done() noexcept;
    [[nodiscard]] std::optional<error> outcome() const;
    void finish() noexcept;

    // For a command that was split by slot: see scatter_plain.cpp.
    // Starts all parts; those that cannot be plain are tracked.
    void start_plain() noexcept;
    // Returns the rest, from the first part that must be tracked.
    [[nodiscard]] std::span<part> write_plain(std::span<part> rest) const noexcept;
    request::taken take_replies(const unread_replies& offered) noexcept override;
    void before_tracking(request& p) noexcept override { p.trace.began = began_; }
    // Tells the observer of the first `count` replies.
    void report_answered(const unread_replies& offered, std::size_t count) const noexcept;

    engine& engine_;
    request& whole_;
    command_facts facts_;  // of the whole command, before it was split
    routing::spread how_ = routing::spread::one;
    std::optional<target> to_;
    bool each_ = false;
    bool is_for_all_shards_ = false;
    bool is_for_one_shard_ = false;  // as the layout was at the start
    io::time_point called_ = io::clock::now();
    std::optional<call_leases> leases_;  // for parts that do not use the shared connections
    // One of these two has an element for each part.
    routing::split_command split_;
    std::vector<destination> destinations_;
    std::unique_ptr<part[]> parts_;
    std::size_t size_ = 0;
    std::span<part> plain_;               // all parts, if start_plain() has started them
    mutable std::size_t first_open_ = 0;  // all of these before this one have a result
    io::time_point began_{};              // when they were started, if the observer wants commands
    std::optional<routing::gather> gather_;
    std::optional<flush_check> flush_;
    std::vector<error> errors_;
    std::size_t needless_ = 0;  // parts whose failure does not count
    bool has_found_script_ = false;
    bool no_memory_ = false;  // to store the result of a part
    open_parts open_;
};

}  // namespace valkeyxx::clients
