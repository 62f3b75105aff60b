#include "client/engine/order/retry_queue.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include <valkeyxx/slot.hpp>

namespace valkeyxx::clients {

using routing::every_slot;
using routing::no_slot;

routing::order_key retry_queue::queue_for(routing::order_key slot) const noexcept {
    return slot != no_slot && queues_.contains(every_slot) ? every_slot : slot;
}

// Calls `use` with each queue that may have requests for these keys, until it returns true.
template <class Queues, class Use>
bool retry_queue::any_for(Queues& queues, routing::order_key slot, Use use) {
    if (slot == no_slot) return false;
    auto found = queues.find(every_slot);
    if (found == queues.end() && slot == every_slot) {
        return std::any_of(queues.begin(), queues.end(), [&](auto& q) { return q.first != no_slot && use(q.second); });
    }
    if (found == queues.end()) found = queues.find(slot);
    return found != queues.end() && use(found->second);
}

bool retry_queue::blocks(const request& r) const noexcept {
    // Reads from replicas may return old data anyway, so they do not wait behind writes for the primary.
    if (r.route.attempt.reads()) return false;
    const bool has_siblings = r.has_caller() && r.order.caller->waiting != 0;
    const auto is_earlier = [&r](const request& w) { return is_earlier_sibling(w, r); };
    return any_for(queues_, r.route.attempt.ordered_by(), [&](const queue& q) {
        if (!q.own_reason) return true;
        if (!has_siblings) return false;
        // In the common queue, a caller's commands continue together, whatever their keys: this needs no long search.
        const auto is_sibling = [&r](const request& w) { return w.order.caller == r.order.caller; };
        if (q.slot != every_slot) return std::any_of(q.waiting.begin(), q.waiting.end(), is_earlier);
        const auto first = std::find_if(q.waiting.begin(), q.waiting.end(), is_sibling);
        return first != q.waiting.end() && first->number() < r.number();
    });
}

bool retry_queue::is_earlier_sibling(const request& one, const request& of) noexcept {
    return one.order.caller == of.order.caller && one.number() < of.number() &&
           routing::may_share_keys(one.route.attempt.ordered_by(), of.route.attempt.ordered_by());
}

std::vector<request*> retry_queue::earlier_of_caller(const request& r) {
    std::vector<request*> earlier;
    if (!r.has_caller() || !r.route.attempt.is_ordered()) return earlier;
    any_for(queues_, r.route.attempt.ordered_by(), [&](queue& q) {
        for (request& each : q.waiting) {
            if (is_earlier_sibling(each, r)) earlier.push_back(&each);
        }
        return false;
    });
    std::stable_sort(earlier.begin(), earlier.end(), [](auto* a, auto* b) { return a->number() < b->number(); });
    return earlier;
}

request* retry_queue::earlier_of_caller(const request& r, std::uint64_t after) noexcept {
    request* first = nullptr;
    if (!r.has_caller() || !r.route.attempt.is_ordered()) return first;
    any_for(queues_, r.route.attempt.ordered_by(), [&](queue& q) {
        const auto found = std::find_if(q.waiting.begin(), q.waiting.end(), [&](const request& each) {
            return each.number() > after && is_earlier_sibling(each, r);
        });
        if (found != q.waiting.end() && (first == nullptr || found->number() < first->number())) first = &*found;
        return false;
    });
    return first;
}

void retry_queue::join_all(queue& common) noexcept {
    for (auto each = queues_.begin(); each != queues_.end();) {
        queue& other = each->second;
        if (other.slot == no_slot || &other == &common) {
            ++each;
            continue;
        }
        for (request& r : other.waiting) r.order.waits_in = every_slot;
        common.waiting.splice(common.waiting.end(), other.waiting);
        common.own_reason = common.own_reason && other.own_reason;
        if (other.timed && (!std::exchange(common.timed, true) || other.due() < common.due())) {
            timers_.add(common, other.due());
        }
        each = queues_.erase(each);
    }
    common.waiting.sort([](const request& a, const request& b) { return a.number() < b.number(); });
}

auto retry_queue::place(request& r, bool own_reason, routing::node_id shard, bool any) -> queue& {
    // Everything that can throw comes first.
    if (shard != routing::no_node && shard >= loads_.size()) loads_.resize(shard + 1);
    const std::uint16_t slot = any ? no_slot : queue_for(r.route.attempt.ordered_by());
    const auto [entry, added] = queues_.try_emplace(slot, *this, slot);
    queue& together = entry->second;
    if (added && slot == every_slot) join_all(together);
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
    const auto found = queues_.find(queue_for(slot));
    if (found == queues_.end()) return;
    group ready;
    ready.swap(found->second.waiting);
    queues_.erase(found);  // this may be the queue that has called this function
    for (const request& r : ready) leave(r);
    owner_.resume(ready);
}

void retry_queue::let_pass(std::uint16_t slot) noexcept {
    const auto found = queues_.find(queue_for(slot));
    if (found != queues_.end() && !found->second.timed) release(slot);
}

}  // namespace valkeyxx::clients
