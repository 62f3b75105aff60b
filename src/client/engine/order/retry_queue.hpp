// Requests that wait for a retry, or for others of their caller. Those for the same slot share a queue and continue in
// their order, so that retries do not swap "SET k 1, SET k 2".
//
// On a single server, a command can span slots: see order_key.hpp. As soon as such a command waits, the requests of all
// slots share one queue, until it continues.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"

namespace valkeyxx::clients {

class retry_queue {
  public:
    using group = boost::intrusive::list<request>;

    /// Called under the engine's lock when a group has waited long enough.
    class owner {
      public:
        /// Must remove all requests from `ready`.
        virtual void resume(group& ready) noexcept = 0;

      protected:
        ~owner() = default;
    };

    retry_queue(owner& who, timer_queue& timers) noexcept : owner_{who}, timers_{timers} {}

    [[nodiscard]] bool empty() const noexcept { return queues_.empty(); }

    /// Whether an earlier request for its slot waits that this one must not overtake. If so, the caller adds this one,
    /// too.
    [[nodiscard]] bool blocks(const request& r) const noexcept;
    /// The request waits until `until`, or as long as those that already wait for its slot.
    /// @param own_reason  other requests for the slot need not wait behind it
    /// @param shard  the primary that it waits for, if known
    /// @param any    it waits for a topology: all such requests share one queue, whatever their slots
    void add(request& r, io::time_point until, bool own_reason, routing::node_id shard, bool any);
    /// The same without a time: the request continues with the others for its slot, or after let_pass().
    void join(request& r, bool own_reason, routing::node_id shard, bool any) { place(r, own_reason, shard, any); }
    /// The requests that wait for the slot continue, if there are any.
    void release(std::uint16_t slot) noexcept;
    /// The same, unless one of them waits for a time.
    void let_pass(std::uint16_t slot) noexcept;
    /// The waiting requests of the same caller and slot that were submitted before `r`.
    [[nodiscard]] std::vector<request*> earlier_of_caller(const request& r);
    /// The first of them whose number is higher than `after`; nullptr if there is none.
    [[nodiscard]] request* earlier_of_caller(const request& r, std::uint64_t after) noexcept;
    /// How many requests wait for a primary.
    [[nodiscard]] std::size_t count_for(routing::node_id shard) const noexcept {
        return shard < loads_.size() ? loads_[shard].count : 0;
    }
    /// The size of these requests.
    [[nodiscard]] std::size_t bytes_for(routing::node_id shard) const noexcept {
        return shard < loads_.size() ? loads_[shard].bytes : 0;
    }
    void remove(request& r) noexcept;
    /// Removes the first request of a group that has left the queue.
    static request& take_first(group& from) noexcept;

    /// Removes all groups and passes each to `use(group&)`, which must empty it.
    template <class Use>
    void take_all(Use use) {
        auto all = std::exchange(queues_, {});
        for (auto& [slot, together] : all) {
            for (const request& r : together.waiting) leave(r);
        }
        for (auto& [slot, together] : all) use(together.waiting);
    }

  private:
    struct queue final : timed {
        queue(retry_queue& r, std::uint16_t s) noexcept : room{r}, slot{s} {}
        void on_due(io::time_point /*now*/) noexcept override { room.release(slot); }

        retry_queue& room;
        std::uint16_t slot;
        bool own_reason = true;
        bool timed = false;         // a request waits for a time
        group waiting;              // by number
        request* newest = nullptr;  // the last one that was added, if it still waits
    };

    // Requests without keys have no order, but share the queue `no_slot`.
    [[nodiscard]] routing::order_key queue_for(routing::order_key slot) const noexcept;
    template <class Queues, class Use>
    static bool any_for(Queues& queues, routing::order_key slot, Use use);
    // Moves the requests of all slots to this queue.
    void join_all(queue& common) noexcept;
    static bool is_earlier_sibling(const request& one, const request& of) noexcept;
    queue& place(request& r, bool own_reason, routing::node_id shard, bool any);
    void leave(const request& r) noexcept;

    owner& owner_;
    timer_queue& timers_;

    std::unordered_map<std::uint16_t, queue> queues_;
    struct crowd {
        std::size_t count = 0;
        std::size_t bytes = 0;
    };
    std::vector<crowd> loads_;  // by the node that requests wait for
};

}  // namespace valkeyxx::clients
