#include "client/engine/order/retry_queue.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {

namespace {

constexpr std::uint16_t no_slot = slot_count;

}  // namespace

// Requests without keys have no order, but may share a queue.
std::uint16_t retry_queue::slot_of(const request& r) noexcept {
    return r.route.attempt.has_slot() ? r.route.attempt.slot() : no_slot;
}

bool retry_queue::blocks(const request& r) const noexcept {
    // Reads from replicas may return old data anyway, so they do not wait behind writes for the primary.
    if (!r.route.attempt.has_slot() || r.route.attempt.reads()) return false;
    const auto found = queues_.find(r.route.attempt.slot());
    if (found == queues_.end()) return false;
    if (!found->second.own_reason) return true;
    const group& waiting = found->second.waiting;
    return r.order.caller != nullptr && r.order.caller->waiting != 0 &&
           std::any_of(waiting.begin(), waiting.end(), [&r](const request& w) { return is_earlier_sibling(w, r); });
}

bool retry_queue::is_earlier_sibling(const request& one, const request& of) noexcept {
    return one.order.caller == of.order.caller && one.number() < of.number();
}

std::vector<request*> retry_queue::earlier_of_caller(const request& r) {
    std::vector<request*> earlier;
    const auto found = queues_.find(slot_of(r));
    if (r.order.caller == nullptr || !r.route.attempt.leads_to_primary() || found == queues_.end()) return earlier;
    for (request& each : found->second.waiting) {
        if (is_earlier_sibling(each, r)) earlier.push_back(&each);
    }
    return earlier;
}

request* retry_queue::earlier_of_caller(const request& r, std::uint64_t after) noexcept {
    const auto found = queues_.find(slot_of(r));
    if (r.order.caller == nullptr || !r.route.attempt.leads_to_primary() || found == queues_.end()) return nullptr;
    group& waiting = found->second.waiting;  // ordered by number
    const auto first = std::find_if(waiting.begin(), waiting.end(), [&](const request& each) {
        return each.number() > after && is_earlier_sibling(each, r);
    });
    return first == waiting.end() ? nullptr : &*first;
}

auto retry_queue::place(request& r, bool own_reason, routing::node_id shard, bool any) -> queue& {
    // Everything that can throw comes first.
    if (shard != routing::no_node && shard >= loads_.size()) loads_.resize(shard + 1);
    const std::uint16_t slot = any ? no_slot : slot_of(r);
    queue& together = queues_.try_emplace(slot, *this, slot).first->second;
    r.order.waits_for = shard;
    if (shard != routing::no_node) {
        ++loads_[shard].count;
        loads_[shard].bytes += r.bytes().size();
    }
    if (r.order.caller != nullptr) ++r.order.caller->waiting;
    r.order.waits_in = slot;
    r.move_to(request::place::waiting);
    auto next = together.waiting.end();
    if (!together.waiting.empty() && together.waiting.back().number() > r.number()) {
        // Refused requests return before later ones that already wait: one after the other, and there may be many.
        const bool after_newest = together.newest != nullptr && together.newest->number() <= r.number();
        next = after_newest ? group::s_iterator_to(*together.newest) : together.waiting.begin();
        while (next->number() <= r.number()) ++next;
    }
    together.waiting.insert(next, r);
    together.newest = &r;
    together.own_reason = together.own_reason && own_reason;
    return together;
}

void retry_queue::add(request& r, io::time_point until, bool own_reason, routing::node_id shard, bool any) {
    queue& together = place(r, own_reason, shard, any);
    if (std::exchange(together.timed, true)) return;
    timers_.add(together, until);
}

void retry_queue::leave(const request& r) noexcept {
    if (r.order.caller != nullptr) --r.order.caller->waiting;
    if (r.order.waits_for >= loads_.size()) return;
    --loads_[r.order.waits_for].count;
    loads_[r.order.waits_for].bytes -= r.bytes().size();
}

void retry_queue::remove(request& r) noexcept {
    assert(r.where() == request::place::waiting);
    leave(r);
    r.move_to(request::place::nowhere);
    const auto found = queues_.find(r.order.waits_in);
    found->second.waiting.erase(group::s_iterator_to(r));
    if (found->second.newest == &r) found->second.newest = nullptr;
    if (!found->second.waiting.empty()) return;
    queues_.erase(found);
}

request& retry_queue::take_first(group& from) noexcept {
    request& r = from.front();
    from.pop_front();
    r.move_to(request::place::nowhere);
    return r;
}

void retry_queue::release(std::uint16_t slot) noexcept {
    const auto found = queues_.find(slot);
    if (found == queues_.end()) return;
    group ready;
    ready.swap(found->second.waiting);
    queues_.erase(found);  // this may be the queue that has called this function
    for (const request& r : ready) leave(r);
    owner_.resume(ready);
}

void retry_queue::let_pass(std::uint16_t slot) noexcept {
    const auto found = queues_.find(slot);
    if (found != queues_.end() && !found->second.timed) release(slot);
}

}  // namespace valkeyxx::clients
