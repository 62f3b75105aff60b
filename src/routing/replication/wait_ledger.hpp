// Decides whether the reply to WAIT or WAITAOF is true for the writes of a client.
//
// The server counts the replicas that have the writes of the connection on which WAIT arrives. If that connection has
// carried none, it counts all replicas. So the count is misleading if writes went another way: on a connection that has
// ended since, on an exclusive one, or to another node than the one that serves their slot now.
//
// A doubt lasts until a WAIT has reported it and the client has written again. So a second WAIT does not confirm what
// the first could not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "routing/node_id.hpp"

#include <valkeyxx/error.hpp>

namespace valkeyxx::routing {

class wait_ledger {
  public:
    enum class doubt : std::uint8_t {
        none,
        reconnected,       ///< the connection that carried writes has ended
        other_connection,  ///< the last write ran in a session or has blocked, and WAIT is not sent there
        apart,             ///< a write ran apart, and none has followed it on the shared connection
        retried,           ///< a write is sent again, and may run after WAIT
    };
    /// Stands for the time at which a WAIT was started.
    using ticket = std::uint64_t;

    /// All other functions require that the ID of their node is less than this.
    void reserve(std::size_t nodes) {
        if (nodes > nodes_.size()) nodes_.resize(nodes);
    }

    /// The shared connection to the node carries commands that may be writes.
    void may_write(node_id node) noexcept { nodes_[node].shared = writes::open; }
    /// A write has succeeded at the node.
    void wrote(node_id node, bool on_shared_connection) noexcept;
    /// The write on an exclusive connection that wrote() has just noted has begun after the end of all writes on the
    /// shared connection. So the caller of those may have made it, too.
    void follows_shared_writes(node_id node) noexcept;
    /// The shared connection may have carried a write after that exclusive one, without a call of wrote().
    void may_have_written_since(node_id node) noexcept { nodes_[node].followed_at = 0; }
    /// A write has succeeded that ran apart from the shared connection. It may be that of any caller.
    /// @param last_started  the number of the last command that has started so far
    void wrote_apart(node_id node, std::uint64_t last_started) noexcept;
    /// The write with this number is at the node, and WAIT will count for it. Replies on two connections can arrive in
    /// another order than the writes ran. So only a write that has started after the reply to another is known to be
    /// the later one.
    void wrote_as(node_id node, std::uint64_t number) noexcept;
    /// A connection that carried such writes has ended, so WAIT cannot be sent there.
    void apart_connection_ended(node_id node) noexcept { nodes_[node].apart_ended = has_writes_apart(node); }
    /// Whether doubt::apart does not hold for a WAIT that is also sent on the connections of these writes.
    [[nodiscard]] bool can_ask_apart(node_id node) const noexcept { return !nodes_[node].apart_ended; }
    [[nodiscard]] bool has_writes_apart(node_id node) const noexcept { return nodes_[node].apart != writes::none; }
    /// The same for any node.
    [[nodiscard]] bool has_writes_apart() const noexcept { return nodes_apart_ != 0; }
    /// The node has writes for slots that another node serves. Has no effect while it has none.
    void is_not_owner(node_id node) noexcept { nodes_[node].not_owner = nodes_[node].has_writes(); }
    /// The node has lost slots while its shared connection had commands without a reply.
    void owes_replies(node_id node) noexcept { nodes_[node].owes_replies = true; }
    /// Whether that has happened since the last call.
    [[nodiscard]] bool take_owed_replies(node_id node) noexcept {
        return std::exchange(nodes_[node].owes_replies, false);
    }
    /// The shared connection to the node has ended.
    void connection_ended(node_id node) noexcept;
    /// A write has run, or may have run, on a connection to the node that has ended.
    void wrote_before(node_id node) noexcept { nodes_[node].ended = writes::open; }
    /// A write for the node will be sent again.
    void retries(node_id node) noexcept { nodes_[node].retried_at = ++now_; }

    /// The nodes that a WAIT has to ask in addition to those that serve its slots.
    [[nodiscard]] std::vector<node_id> former_owners() const;
    [[nodiscard]] ticket begin_wait() const noexcept { return now_; }
    /// A write on an exclusive connection may be that of another caller, such as a consumer of the same queue. It is no
    /// reason for doubt if the shared connection has a new write to count for, and it did not follow that write.
    /// @param own_exclusive  it is known to be that of this caller
    /// @param asks_exclusive  the WAIT is also sent on the connections of all such writes
    [[nodiscard]] doubt doubt_at(node_id node, ticket begun, bool own_exclusive,
                                 bool asks_exclusive = false) const noexcept;
    /// Whether writes on exclusive connections can be a reason for doubt.
    [[nodiscard]] bool has_exclusive_writes(node_id node) const noexcept {
        return nodes_[node].exclusive != writes::none;
    }
    /// The connection of such a write has ended, so WAIT cannot be sent there.
    void exclusive_connection_ended(node_id node) noexcept {
        nodes_[node].exclusive_ended = has_exclusive_writes(node);
    }
    [[nodiscard]] bool can_ask_exclusive(node_id node) const noexcept { return !nodes_[node].exclusive_ended; }
    /// The caller gets the result of a WAIT at the node, be it a count or an error.
    void reported(node_id node) noexcept;

  private:
    // `open`: no WAIT has ended since.
    enum class writes : std::uint8_t { none, reported, open };
    struct record {
        writes shared = writes::none;     // on the current shared connection
        writes ended = writes::none;      // on earlier ones
        writes exclusive = writes::none;  // after the last write on the shared connection
        writes apart = writes::none;
        bool exclusive_ended = false;
        bool apart_ended = false;
        bool not_owner = false;
        bool owes_replies = false;
        ticket retried_at = 0;
        ticket followed_at = 0;         // see follows_shared_writes(); 0: no write does
        std::uint64_t apart_until = 0;  // commands up to this number may have run before those writes

        [[nodiscard]] bool has_writes() const noexcept {
            return shared != writes::none || ended != writes::none || exclusive != writes::none ||
                   apart != writes::none;
        }
        void replace(writes before, writes after) noexcept;
        void forget_exclusive() noexcept;
    };

    void forget_reported() noexcept;

    std::vector<record> nodes_;
    std::size_t nodes_apart_ = 0;  // whose `apart` is not `none`
    ticket now_ = 0;
    bool any_reported_ = false;
};

/// The error of a WAIT whose count would mislead; nullopt for `none`.
[[nodiscard]] std::optional<error> error_for(wait_ledger::doubt why) noexcept;

}  // namespace valkeyxx::routing
