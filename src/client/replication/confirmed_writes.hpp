// Writes that succeed only when replicas have them: chooses their connection, keeps their replies, and decides what
// becomes of those that are not confirmed. See decision 030. Requires the engine's lock.
//
// Most of them run in the commit_group of their primary, and so do other commands that must not overtake them. A write
// that has a connection to itself (in a session, apart, blocking) is confirmed there. request::own() has its number of
// replicas.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "client/replication/commit_group.hpp"
#include "routing/replication/doubtful_writes.hpp"
#include "routing/replication/later_writes.hpp"
#include "routing/replication/slot_turns.hpp"

namespace valkeyxx::clients {

class confirmed_writes final : private replica_wait::owner, private commit_group::owner {
  public:
    explicit confirmed_writes(engine& e) noexcept;
    /// Requires that no request has started.
    void set_one_shard(bool one_shard) noexcept { doubts_.set_one_shard(one_shard); }

    /// Whether something is in progress here.
    [[nodiscard]] bool is_active() const noexcept { return is_active_; }
    /// Whether the command cannot be a plain request.
    [[nodiscard]] bool needs_tracking(const command_facts& command) const noexcept;
    /// nullptr: the node has none that is in use.
    [[nodiscard]] commit_group* group_of(routing::node_id node) const noexcept {
        return node < groups_.size() && groups_[node] && !groups_[node]->is_idle() ? groups_[node].get() : nullptr;
    }

    /// Sets how many replicas must confirm the request.
    void choose_replicas(request& r);
    /// A command of a user starts that may be a write.
    void begin_write(const request& r);
    /// For a request that is about to be sent. False: the caller sends it as usual.
    [[nodiscard]] bool divert(request& r, const routing::step& s);
    /// A confirmed write has a reply that is no error.
    void replied(request& write, reply_view reply) noexcept;
    /// A confirmed write ends with an error, and may have run.
    /// @param on  the connection that it has been sent on, if that is still open
    void in_doubt(request& write, connection* on) noexcept;

    /// The error of a write that has its reply, if its deadline passes now.
    [[nodiscard]] error timeout_of(const request& write) const;

    /// Whether step() would do something.
    [[nodiscard]] bool can_step() const noexcept;
    /// Sends what may be sent. Called before output buffers are written, so that commands and their WAIT leave
    /// together.
    void step() noexcept;
    /// Whether a group has so many requests that its primary should begin with them while callbacks start more.
    [[nodiscard]] bool has_enough() const noexcept { return has_enough_; }
    /// Sends them without a WAIT. @param of_all  also the requests of the other groups
    void send_ahead(bool of_all) noexcept;
    void topology_changed() noexcept;
    /// Fails all requests that are not in flight.
    void close(const error& why) noexcept;

  private:
    // For a connection that is not in a group.
    struct own_wait {
        std::unique_ptr<replica_wait> wait;
        bool holds = false;            // no lease keeps the connection
        bool awaits_replicas = false;  // it is in `asking_waits_`
    };

    // Whether a command for the node would overtake one in its group that may have the same keys.
    [[nodiscard]] bool is_before(const command_facts& command, routing::node_id node) const noexcept;
    void enter(request& r, const routing::step& s);
    // From now on, step() looks at the group of the node.
    void activate(routing::node_id node) noexcept;
    [[nodiscard]] replica_wait& wait_on(connection& c);
    [[nodiscard]] static bool can_ask(const own_wait& own) noexcept;
    [[nodiscard]] static bool is_over(const own_wait& own) noexcept;
    // Sends a wrapped write again after a pause.
    void repeat_after_pause(request& write);
    [[nodiscard]] bool may_repeat(const request& write) const noexcept;

    void confirmed(request& write, reply_view reply) noexcept override;
    void not_confirmed(request& write, const error& why, bool may_pass) noexcept override;
    [[nodiscard]] bool has_other_write(const replica_wait& asking, routing::order_key keys) const noexcept override;
    void wait_has_ended(const connection& on) noexcept override;
    void give_up(request& write, giving_up why) noexcept override;
    [[nodiscard]] std::unique_ptr<replica_wait> make_wait() override;

    engine& engine_;
    routing::doubtful_writes doubts_;
    std::vector<std::shared_ptr<commit_group>> groups_;  // by node
    // The groups that step() looks at; has room for all. Among a thousand, most only await their replicas.
    std::vector<commit_group*> active_;
    enum class activity : std::uint8_t { idle, active, awaits_replicas };
    std::vector<activity> activity_;    // by node
    std::size_t awaiting_ = 0;          // how many have the last one
    std::list<own_wait> own_waits_;     // that step() looks at
    std::list<own_wait> asking_waits_;  // the others: their WAIT has no reply yet
    std::unordered_map<const connection*, std::list<own_wait>::iterator> waits_by_connection_;
    routing::slot_turns entered_;  // the turns of commands in the groups
    routing::later_writes written_;
    std::uint64_t turns_ = 0;
    routing::doubtful_writes::carrier waits_made_ = 0;
    bool is_active_ = false;
    bool has_enough_ = false;
};

[[nodiscard]] confirmed_writes& commits_of(engine& e) noexcept;

}  // namespace valkeyxx::clients
