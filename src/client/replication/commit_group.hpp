// The connections on which the confirmed writes for one primary share their WAITs. See decision 030.
//
// One connection takes commands while another one is in WAIT, so no command is written behind a WAIT. Commands run in
// the order in which they enter: each waits here until those on the other connection have their replies, and until the
// shared connection has answered what it had before. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "client/engine/nodes/side_channel.hpp"
#include "client/replication/replica_wait.hpp"

namespace valkeyxx::clients {

class commit_group final : public side_channel, private request_holder {
  public:
    class owner {
      public:
        [[nodiscard]] virtual std::unique_ptr<replica_wait> make_wait() = 0;

      protected:
        ~owner() = default;
    };

    commit_group(engine& e, owner& who, routing::node_id node) noexcept : engine_{e}, owner_{who}, node_{node} {}

    /// Takes over the request, unless this throws. step() sends it.
    /// @param turn          greater than that of any earlier request
    /// @param after_shared  it must not overtake what the shared connection has
    void enter(request& r, std::uint64_t turn, bool after_shared);
    /// Requests before this turn have their replies, or have left.
    [[nodiscard]] std::uint64_t first_open() const noexcept;
    [[nodiscard]] bool has_unanswered() const noexcept override { return queued_ != 0 || !has_all_replies(); }

    /// Whether step() would do something.
    [[nodiscard]] bool can_step() const noexcept;
    /// Whether can_step() is false until a request enters or has its reply, or a WAIT or connection ends.
    [[nodiscard]] bool only_awaits_replicas() const noexcept;
    /// Sends requests and WAITs, and returns the connections that are idle.
    void step() noexcept;
    /// Sends requests, but no WAIT behind them.
    void send_due() noexcept;
    [[nodiscard]] bool is_idle() const noexcept override { return queued_ == 0 && links_.empty(); }

    /// Requests that have not been sent follow their slots to other nodes.
    void send_back_moved() noexcept;
    /// Fails all its requests that are not in flight, and leaves the connections.
    void close(const error& why) noexcept;

    /// Whether a WAIT has found too few replicas, and is repeated.
    [[nodiscard]] bool is_stalled() const noexcept override;
    [[nodiscard]] bool is_silent() const noexcept override;
    [[nodiscard]] bool is_silent_like(const connection& shared) const noexcept override;
    [[nodiscard]] amount load() const noexcept override;
    void for_each_queued(const std::function<void(request&)>& use) const override;
    [[nodiscard]] routing::node_id node() const noexcept { return node_; }
    [[nodiscard]] std::size_t queued() const noexcept { return queued_; }
    /// One for each connection.
    [[nodiscard]] const std::vector<std::unique_ptr<replica_wait>>& links() const noexcept { return links_; }

  private:
    struct entry {
        request* who;  // nullptr: it has left
        std::uint64_t turn;
        std::uint64_t shared_end;  // the position on the shared connection after those that it waits for
    };
    static constexpr std::uint64_t not_known = ~std::uint64_t{0};  // requests wait at that connection

    [[nodiscard]] bool has_all_replies() const noexcept;
    [[nodiscard]] bool is_due(const entry& e) const noexcept;
    [[nodiscard]] bool can_fix_ends() const noexcept;
    [[nodiscard]] bool can_send() const noexcept;
    [[nodiscard]] replica_wait* open_link() const noexcept;
    [[nodiscard]] bool may_ask(const replica_wait& link) const noexcept;
    [[nodiscard]] bool has_passed_checkpoint() const noexcept;
    [[nodiscard]] std::uint64_t first_queued() const noexcept;
    request& take(std::size_t index) noexcept;
    void send_queued() noexcept;
    void send(request& r);
    void choose_link();
    void give_back_idle() noexcept;
    void remove(request& r) noexcept override { take(r.position); }
    void give_up(engine& e, request& r, giving_up why) override;
    [[nodiscard]] send_progress how_far() const noexcept override { return send_progress::on_its_way; }

    engine& engine_;
    owner& owner_;
    const routing::node_id node_;
    std::vector<entry> queue_;  // request::position is the index
    std::size_t front_ = 0;     // the first that has not left, if there is one
    std::size_t queued_ = 0;
    std::size_t queued_bytes_ = 0;
    bool has_unknown_ends_ = false;
    std::vector<std::unique_ptr<replica_wait>> links_;
    std::vector<std::unique_ptr<replica_wait>> spare_;  // has room for all links
    replica_wait* current_ = nullptr;                   // has got the last request; only it has unanswered ones

    std::uint64_t next_turn_ = 0;
    std::uint64_t first_open_ = 0;  // at least
    // When `current_` has answered everything before this position, so have all requests before this turn.
    std::uint64_t checkpoint_position_ = 0;
    std::uint64_t checkpoint_turn_ = 0;
};

}  // namespace valkeyxx::clients
