// Requests that wait for a retry, or for others of their caller. Those for the same slot share a queue and continue in
// their order, so that retries do not swap "SET k 1, SET k 2".
//
// On a single server, a command can span slots: see order_key.hpp. As soon as such a command waits, the requests of all
// slots share one queue, until it continues.
//
// A queue may wait for a node instead of a time: see node_gate. Then it is *held*, and its requests continue one by
// one, in the order of their numbers together with those of the node's other queues.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/request.hpp"
#include "client/connection/timer_queue.hpp"
#include "client/engine/order/requests_by_slot.hpp"

namespace valkeyxx::clients {

class retry_queue final : public request_holder {
  public:
    using group = boost::intrusive::list<request>;
    /// In the place of a node: the one that will replace the primary. It has no probes and no limit.
    static constexpr routing::node_id successor = routing::no_node - 1;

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
    void join(request& r, bool own_reason, routing::node_id shard, bool any);
    /// The request waits for the node, which may be `no_node`.
    /// @param reads_pass  reads of other callers need not wait behind it
    void hold(request& r, routing::node_id node, bool reads_pass, bool any);
    /// The request waits for the `successor`, and counts for the primary. Reads of other callers pass it.
    void hold_for_successor(request& r, routing::node_id primary);
    [[nodiscard]] bool holds_for(routing::node_id node) const noexcept { return first_for(node) != nullptr; }
    /// Whether its queue is held. Requires that the request is here.
    [[nodiscard]] bool waits_for_node(const request& r) const noexcept {
        const auto found = queues_.find(key_of(static_cast<std::uint16_t>(r.position), r.order.waits_for));
        return found != queues_.end() && found->second.is_held();  // A request that was just released has no queue.
    }
    /// Whether a request waits for the node that was submitted before `r`.
    [[nodiscard]] bool holds_earlier_for(routing::node_id node, const request& r) const noexcept;
    /// The first request that waits for the node continues. Requires holds_for().
    void release_first_for(routing::node_id node) noexcept;
    /// Counts a retry for each request that waits for the node. It takes no time: they get the count when they leave.
    void count_retry_for(routing::node_id node) noexcept {
        if (node < loads_.size()) ++loads_[node].failed_probes;
    }
    /// The requests that wait for the slot continue, if there are any.
    void release(std::uint16_t slot) noexcept;
    /// The same, unless one of them waits for a time.
    void let_pass(std::uint16_t slot) noexcept;
    /// The waiting requests of the same caller and slot that were submitted before `r`.
    [[nodiscard]] std::vector<request*> earlier_of_caller(const request& r);
    /// The first of them whose number is higher than `after`; nullptr if there is none.
    [[nodiscard]] request* earlier_of_caller(const request& r, std::uint64_t after) noexcept;
    /// Whether the requests for its slot wait for their node, and for a reason that lets reads pass.
    [[nodiscard]] bool holds_only_writes_of(const request& r) const noexcept;
    /// The request goes on waiting, but without `lacks_script`.
    void forget_lost_script(request& r) noexcept {
        lost_scripts_.remove(r);
        refused_repeats_.remove(r);
        r.order.lacks_script = false;
    }
    /// The first request with `lacks_script` that was submitted before `r` and may share this with it; or nullptr.
    /// Requests that may have a record do not count.
    [[nodiscard]] request* lost_script_before(const request& r, requests_by_slot::sharing what) const noexcept {
        return lost_scripts_.first_before(r, what);
    }
    /// The same among the requests that may have a record.
    [[nodiscard]] request* refused_repeat_before(const request& r, requests_by_slot::sharing what) const noexcept {
        return refused_repeats_.first_before(r, what);
    }
    /// The same for a request with `holds_keys` that may share a key with it.
    [[nodiscard]] bool holds_key_of(const request& r) const noexcept {
        return key_holders_.first_before(r, requests_by_slot::sharing::key) != nullptr;
    }

    /// How many requests wait for a primary.
    [[nodiscard]] std::size_t count_for(routing::node_id shard) const noexcept {
        return shard < loads_.size() ? loads_[shard].count : 0;
    }
    /// The size of these requests.
    [[nodiscard]] std::size_t bytes_for(routing::node_id shard) const noexcept {
        return shard < loads_.size() ? loads_[shard].bytes : 0;
    }
    void remove(request& r) noexcept override;
    void give_up(engine& e, request& r, giving_up why) override;
    /// Removes the first request of a group that has left the queue.
    static request& take_first(group& from) noexcept;

    /// Removes all requests.
    [[nodiscard]] group take_all() noexcept;

    struct summary {
        bool is_held;
        routing::node_id node;  ///< if it is held
        bool has_slots;
        std::uint16_t slot;  ///< one of them
    };
    /// The queues continue for which `test(summary)` holds.
    template <class Test>
    void release_if(Test test) noexcept {
        for (auto& [key, q] : queues_) {
            const auto slot = static_cast<std::uint16_t>(key < routing::no_slot ? key : 0);
            const summary about{.is_held = q.is_held(), .node = q.node, .has_slots = has_slots(key), .slot = slot};
            if (!q.in_release.is_linked() && test(about)) to_release_.push_back(q);
        }
        while (!to_release_.empty()) release_queue(to_release_.front());
    }
    /// Removes the requests that wait for the node, and for which `test(request)` holds. All have their retries
    /// counted.
    template <class Test>
    [[nodiscard]] group take_if(routing::node_id node, Test test) noexcept {
        group taken;
        if (!holds_for(node)) return taken;
        line& all = lines_.find(node)->second;
        // A queue that loses its first request moves back, and may be looked at again.
        for (auto next = all.begin(); next != all.end();) {
            queue& q = *next++;
            auto each = q.waiting.begin();
            for (std::size_t left = q.waiting.size(); left != 0; --left) {  // the queue may be gone after the last one
                request& r = *each++;
                count_retries(r);
                if (!test(r)) continue;
                remove(r);
                taken.push_back(r);
            }
        }
        return taken;
    }

  private:
    // An order_key; or, from `by_node` on, the queue of the requests for one node that keep no order.
    using queue_key = std::uint32_t;
    static constexpr std::uint16_t by_node = routing::every_slot + 1;
    using auto_unlink = boost::intrusive::link_mode<boost::intrusive::auto_unlink>;

    struct queue final : timed {
        queue(retry_queue& r, queue_key k) noexcept : room{r}, key{k} {}
        void on_due(io::time_point /*now*/) noexcept override { room.release_queue(*this); }
        [[nodiscard]] bool is_held() const noexcept { return in_line.is_linked(); }

        retry_queue& room;
        queue_key key;
        routing::node_id node = routing::no_node;  // if it is held
        std::uint64_t first = 0;                   // the number of its first request, if it is held
        bool own_reason = true;
        bool reads_pass = true;     // also if `own_reason` is false
        bool timed = false;         // a request waits for a time
        group waiting;              // by number
        request* newest = nullptr;  // the last one that was added, if it still waits
        boost::intrusive::set_member_hook<auto_unlink> in_line;
        boost::intrusive::list_member_hook<auto_unlink> in_release;
    };
    struct by_first_request {
        bool operator()(const queue& a, const queue& b) const noexcept { return a.first < b.first; }
    };
    // The held queues of one node.
    using line = boost::intrusive::multiset<
        queue, boost::intrusive::member_hook<queue, decltype(queue::in_line), &queue::in_line>,
        boost::intrusive::compare<by_first_request>, boost::intrusive::constant_time_size<false>>;

    [[nodiscard]] static bool has_slots(queue_key key) noexcept {
        return key < routing::no_slot || key == routing::every_slot;
    }
    [[nodiscard]] const queue* first_for(routing::node_id node) const noexcept;
    // Puts the queue at its place in the line, which must exist.
    void line_up(queue& q, routing::node_id node) noexcept;
    void release_queue(queue& q) noexcept;
    void release_in_steps(queue_key key) noexcept;
    void count_retries(request& r) noexcept;
    queue& place_for_slot(request& r, bool own_reason, routing::node_id shard, bool any);
    [[nodiscard]] static queue_key key_of(std::uint16_t in, routing::node_id node) noexcept {
        return in == by_node ? by_node + node : in;
    }
    // Requests without keys have no order, but share the queue `no_slot`.
    [[nodiscard]] routing::order_key queue_for(routing::order_key slot) const noexcept;
    template <class Queues, class Use>
    static bool any_for(Queues& queues, routing::order_key slot, Use use);
    // Moves the requests of all slots to this queue.
    void join_all(queue& common) noexcept;
    static bool is_earlier_sibling(const request& one, const request& of) noexcept;
    queue& place_held(request& r, routing::node_id node, bool reads_pass, bool any);
    queue& place(request& r, std::uint16_t in, routing::node_id shard);
    void leave(request& r) noexcept;

    owner& owner_;
    timer_queue& timers_;

    std::unordered_map<routing::node_id, line> lines_;
    boost::intrusive::list<queue, boost::intrusive::member_hook<queue, decltype(queue::in_release), &queue::in_release>,
                           boost::intrusive::constant_time_size<false>>
        to_release_;
    std::unordered_map<queue_key, queue> queues_;
    requests_by_slot lost_scripts_;
    requests_by_slot refused_repeats_;
    requests_by_slot key_holders_;
    struct crowd {
        std::size_t count = 0;
        std::size_t bytes = 0;
        std::uint16_t failed_probes = 0;  // wraps around
    };
    std::vector<crowd> loads_;  // by the node that requests wait for
};

}  // namespace valkeyxx::clients
