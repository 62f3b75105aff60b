// Requests that exceed the limits. They wait for the limits of the client in `admission`, and for those of their shard
// in the shard_limit of its connection. In the latter they do not count as in progress, so a full shard does not block
// the others. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "client/connection/admission.hpp"
#include "client/connection/request.hpp"
#include "client/engine/requests/large_calls.hpp"

namespace valkeyxx::clients {

class request_limits {
  public:
    request_limits(engine& e, admission& of_client) noexcept;

    /// Whether so many commands, of `bytes` bytes together, may start at once.
    [[nodiscard]] bool has_room(std::size_t commands, std::size_t bytes) const noexcept {
        return admission_.open_to(commands, bytes);
    }
    /// The same whichever shards they are for.
    [[nodiscard]] bool has_plenty_of_room(std::size_t commands, std::size_t bytes) const noexcept {
        return admission_.freely_open_to(commands, bytes);
    }
    /// Whether the requests in progress use room that may be kept for some shards.
    [[nodiscard]] bool is_nearly_full() const noexcept { return admission_.needs_reserve(0, 0); }
    /// Whether the client has so much in progress that one shard may be near its limits.
    [[nodiscard]] bool may_fill_a_shard() const noexcept;
    [[nodiscard]] large_calls& large() noexcept { return large_; }
    /// For a call for which the client has no room: whether it waits, since only large calls have taken that room.
    /// @param first  its first command
    [[nodiscard]] bool may_wait_behind_large(const command_facts& first, call_size call) const noexcept;

    /// For a request for which the client may have no room. False: it has failed, or waits.
    [[nodiscard]] bool admits(request& r);
    /// From now on the request counts towards the limits of the client.
    void count(request& r) noexcept {
        admission_.enter(r.wire_size());
        r.room.counted = true;
    }
    /// The same for plain requests.
    void count(std::size_t commands, std::size_t bytes) noexcept { admission_.enter(commands, bytes); }
    /// The requests of its substitute count instead of this one.
    void count_substitute_of(request& whole) noexcept;

    /// Makes room for count_sharing() with the nodes that are known now.
    void reserve_sharing();
    /// So many more calls count for the shard of this primary, or fewer: they share a request with another one.
    void count_sharing(routing::node_id node, std::ptrdiff_t change) noexcept {
        sharing_[node] += static_cast<std::size_t>(change);
    }

    /// For a request for which the shard of `c` may have no room. False: it has failed, or waits.
    [[nodiscard]] bool shard_admits(request& r, connection& c);
    /// For a new request. True: it has failed, or waits, since too many requests of its shard wait for a retry.
    [[nodiscard]] bool is_kept_by_retries(request& r);
    /// For a request that has not been sent. True: earlier ones wait for room in its shard, and it waits behind them.
    [[nodiscard]] bool waits_behind_others(request& r);

    [[nodiscard]] bool has_waiting() const noexcept { return !admission_.waiting().empty() || !full_.empty(); }
    /// Whether admit_waiting() would start a request.
    [[nodiscard]] bool can_admit() const noexcept {
        return admission_.next_can_go() || (!full_.empty() && any_shard_queue_moves());
    }
    void admit_waiting() noexcept;
    /// In layout::undecided, new calls wait in their order. Whether one of this size will have room afterwards.
    [[nodiscard]] bool has_room_after_pause(std::size_t bytes) const noexcept {
        return admission_.takes_after_pause(bytes);
    }
    /// An attempt to reach the seed has failed in layout::undecided. That counts as a retry for each waiting request.
    void count_retry() noexcept {
        for (request& r : admission_.waiting()) r.route.attempt.count_retries(1);
    }
    /// Applies the limits of the new layout, and ends the pause of layout::undecided.
    void layout_is_decided() noexcept;
    /// Fails those of the requests that wait for the limits of the client which `which` selects.
    void refuse_waiting(const error& why, const std::function<bool(const request&)>& which) noexcept;

    [[nodiscard]] std::size_t in_progress() const noexcept { return admission_.commands(); }
    [[nodiscard]] std::size_t waiting() const noexcept;

    /// Fails the requests that wait, and admits no more.
    void close(const error& why) noexcept;
    /// In a forked child: the requests that wait belong to the parent.
    void inherit() noexcept;

  private:
    struct client_queue final : request_holder {
        explicit client_queue(admission& of) noexcept : limit{of} {}
        void remove(request& r) noexcept override;
        void give_up(engine& e, request& r, giving_up why) override;
        admission& limit;
    };
    // A request waits in the shard_limit of its request::wire_state::on.
    struct shard_queues final : request_holder {
        void remove(request& r) noexcept override;
        void give_up(engine& e, request& r, giving_up why) override;
    };

    // These say for an error what is in progress in the client, and in a shard.
    [[nodiscard]] std::string load() const;
    [[nodiscard]] std::string load_of(const connection& c) const;
    // Whether it is a confirmed write, and others wait for the replicas of that node in vain.
    [[nodiscard]] bool is_stalled(const request& r, const connection& c) const noexcept;
    [[nodiscard]] bool is_answering(routing::node_id node) const noexcept;
    [[nodiscard]] bool may_wait_behind_large(const request& r, const connection& c) const noexcept;
    void wait_for_room(request& r, connection& c);
    struct amount {
        std::size_t commands;
        std::size_t bytes;
        std::size_t sharing = 0;  // further calls that share these commands
    };
    // What is in progress for the shard of this primary.
    [[nodiscard]] amount held_by(routing::node_id node) const noexcept;
    [[nodiscard]] bool shard_takes(const connection& c, const request& r) const noexcept;
    [[nodiscard]] bool leaves_room_for_others(const connection& c, const request& r) const noexcept;
    // Whether the next request in the queue can be sent. Its slot may have moved to another node meanwhile.
    [[nodiscard]] bool shard_queue_moves(connection& c) const noexcept;
    [[nodiscard]] bool any_shard_queue_moves() const noexcept;

    engine& engine_;
    admission& admission_;
    large_calls large_;
    client_queue for_client_{admission_};
    shard_queues for_shards_;
    std::vector<std::size_t> sharing_;  // by node: see count_sharing()
    // What the reserve keeps for all shards, and for how many more decisions that counts: see leaves_room_for_others().
    mutable call_size kept_;
    mutable std::size_t kept_lasts_ = 0;
    std::vector<connection*> full_;  // connections whose shard has requests that wait for room
    admission::queue of_parent_;     // in a forked child; neither used nor destroyed
};

}  // namespace valkeyxx::clients
