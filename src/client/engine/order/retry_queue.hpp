// Holds the requests that wait in the engine, and counts them for their shards. It knows nothing of their order.
//
// A request may stand in the line of a node: see node_gate. A line is sorted by number. Requires the engine's lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include <boost/intrusive/list.hpp>
#include <boost/intrusive/set.hpp>

#include "client/connection/request.hpp"
#include "client/engine/order/order_entry.hpp"

namespace valkeyxx::clients {

class retry_queue final : public request_holder {
    using no_size = boost::intrusive::constant_time_size<false>;

  public:
    // Lines that are for no node. That of `no_node` waits for a topology.
    static constexpr routing::node_id successor = routing::no_node - 1;  ///< the node that will replace the primary
    static constexpr routing::node_id lookup = routing::no_node - 2;     ///< see command_resolver
    static constexpr routing::node_id fence = routing::no_node - 3;      ///< see write_fences

    using group = boost::intrusive::list<
        order_entry, no_size,
        boost::intrusive::member_hook<order_entry, decltype(order_entry::at_shard), &order_entry::at_shard>>;

    /// The request waits here, and counts for the node, which may be `no_node`. Changes nothing if it throws.
    void add(order_entry& e, routing::node_id shard);
    /// The same, in a line.
    void add(order_entry& e, routing::node_id shard, routing::node_id line);
    void remove(request& r) noexcept override;
    void give_up(engine& e, request& r, giving_up why) override;

    /// nullptr: the line is empty.
    [[nodiscard]] order_entry* first_in(routing::node_id line) const noexcept;
    [[nodiscard]] bool holds_for(routing::node_id line) const noexcept { return first_in(line) != nullptr; }
    /// Whether a request is in the line that was submitted before `r`.
    [[nodiscard]] bool holds_earlier_for(routing::node_id line, const request& r) const noexcept {
        const order_entry* const first = first_in(line);
        return first != nullptr && first->number() < r.number();
    }
    /// How many requests wait for a primary.
    [[nodiscard]] std::size_t count_for(routing::node_id shard) const noexcept { return load_of(shard).count; }
    /// The size of these requests.
    [[nodiscard]] std::size_t bytes_for(routing::node_id shard) const noexcept { return load_of(shard).bytes; }
    /// Counts a retry for each of them. It takes no time: they get the count when they leave.
    void count_retry_for(routing::node_id shard) noexcept;

    /// Calls `use` with each request that counts for the shard, after counting its retries. It may splice() that one.
    template <class Use>
    void for_each_of(routing::node_id shard, Use use) noexcept {
        const auto found = nodes_.find(shard);
        if (found == nodes_.end()) return;
        for (auto next = found->second.waiting.begin(); next != found->second.waiting.end();) {
            order_entry& e = *next++;
            count_retries(e, found->second);
            use(e);
        }
    }
    template <class Use>
    void for_each(Use use) noexcept {
        for (const auto& [shard, unused] : nodes_) for_each_of(shard, use);
    }
    /// The request is still here, but only `to` lists it. Each of these must be removed next.
    static void splice(order_entry& e, group& to) noexcept {
        e.at_shard.unlink();
        e.in_line.unlink();
        to.push_back(e);
    }

  private:
    struct by_number {
        bool operator()(const order_entry& a, const order_entry& b) const noexcept { return a.number() < b.number(); }
    };
    struct load {
        std::size_t count = 0;
        std::size_t bytes = 0;
    };
    struct node {
        group waiting;
        load sum;
        std::uint16_t failed_probes = 0;  // wraps around
        mutable boost::intrusive::multiset<
            order_entry, no_size, boost::intrusive::compare<by_number>,
            boost::intrusive::member_hook<order_entry, decltype(order_entry::in_line), &order_entry::in_line>>
            line;
    };

    [[nodiscard]] load load_of(routing::node_id shard) const noexcept;
    static void count_retries(order_entry& e, const node& at) noexcept;

    std::unordered_map<routing::node_id, node> nodes_;
};

}  // namespace valkeyxx::clients
