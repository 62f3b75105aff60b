#include "client/engine/order/retry_queue.hpp"

#include <cassert>
#include <utility>

#include "client/engine/engine.hpp"
#include "client/engine/requests/give_up.hpp"

namespace valkeyxx::clients {

void retry_queue::add(order_entry& e, routing::node_id shard) {
    node& at = nodes_[shard];
    at.waiting.push_back(e);
    ++at.sum.count;
    at.sum.bytes += e.who.wire_size();
    e.who.order.waits_for = shard;
    e.who.waited.failed_probes = at.failed_probes;
    e.who.move_to(*this);
}

void retry_queue::add(order_entry& e, routing::node_id shard, routing::node_id line) {
    auto& in = nodes_[line].line;
    add(e, shard);
    e.line = line;
    in.insert(in.end(), e);
}

void retry_queue::remove(request& r) noexcept {
    assert(r.is_held_by(*this));
    order_entry& e = *r.order.entry;
    node& at = nodes_.find(r.order.waits_for)->second;
    count_retries(e, at);
    --at.sum.count;
    at.sum.bytes -= r.wire_size();
    e.at_shard.unlink();
    e.in_line.unlink();
    timer_queue::remove(e);
    r.move_to(request::place::nowhere);
}

void retry_queue::give_up(engine& e, request& r, giving_up why) {
    const bool is_fenced = r.order.entry->is_in(fence);
    remove(r);
    if (!is_fenced || why == giving_up::cancelled || r.route.last_error)
        return end_unsent(e, r, why, r.order.waits_for);
    e.fail(r, error{errc::timed_out, "not sent: an earlier write for its slot was given up, and may still run"},
           executed::no);
}

order_entry* retry_queue::first_in(routing::node_id line) const noexcept {
    const auto found = nodes_.find(line);
    return found == nodes_.end() || found->second.line.empty() ? nullptr : &*found->second.line.begin();
}

auto retry_queue::load_of(routing::node_id shard) const noexcept -> load {
    const auto found = shard != routing::no_node ? nodes_.find(shard) : nodes_.end();
    return found != nodes_.end() ? found->second.sum : load{};
}

void retry_queue::count_retry_for(routing::node_id shard) noexcept {
    if (const auto found = nodes_.find(shard); found != nodes_.end()) ++found->second.failed_probes;
}

void retry_queue::count_retries(order_entry& e, const node& at) noexcept {
    const auto failed = at.failed_probes - std::exchange(e.who.waited.failed_probes, at.failed_probes);
    e.who.route.attempt.count_retries(static_cast<std::uint16_t>(failed));
}

}  // namespace valkeyxx::clients
