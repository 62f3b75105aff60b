#include "client/engine/order/retry_queue.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <optional>
#include <utility>

#include "client/engine/requests/give_up.hpp"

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
        return std::any_of(queues.begin(), queues.end(), [&](auto& q) { return has_slots(q.first) && use(q.second); });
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
        // The first request of a held queue has left it alone.
        if (q.is_held() && q.first >= r.number()) return false;
        if (r.order.follows_write && q.waiting.front().number() < r.number()) return true;
        if (!q.own_reason && !(q.reads_pass && r.facts().info->has(command_flags::readonly))) return true;
        if (!has_siblings) return false;
        if (is_earlier(q.waiting.back())) return true;  // usual if many short pipelines wait
        // In the common queue, a caller's commands continue together, whatever their keys: this needs no long search.
        const auto is_sibling = [&r](const request& w) { return w.order.caller == r.order.caller; };
        if (q.key != every_slot) return std::any_of(q.waiting.begin(), q.waiting.end(), is_earlier);
        const auto first = std::find_if(q.waiting.begin(), q.waiting.end(), is_sibling);
        return first != q.waiting.end() && first->number() < r.number();
    });
}

bool retry_queue::holds_only_writes_of(const request& r) const noexcept {
    return !any_for(queues_, r.route.attempt.ordered_by(),
                    [](const queue& q) { return !q.is_held() || !q.reads_pass; });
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
            if (each.number() >= r.number()) break;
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
            return each.number() >= r.number() || (each.number() > after && is_earlier_sibling(each, r));
        });
        if (found != q.waiting.end() && found->number() < (first != nullptr ? first : &r)->number()) first = &*found;
        return false;
    });
    return first;
}

void retry_queue::join_all(queue& common) noexcept {
    std::optional<routing::node_id> held_for;
    for (auto each = queues_.begin(); each != queues_.end();) {
        queue& other = each->second;
        if (!has_slots(other.key) || &other == &common) {
            ++each;
            continue;
        }
        for (request& r : other.waiting) r.position = every_slot;
        common.waiting.splice(common.waiting.end(), other.waiting);
        common.own_reason = common.own_reason && other.own_reason;
        common.reads_pass = common.reads_pass && other.reads_pass;
        if (other.in_release.is_linked() && !common.in_release.is_linked()) to_release_.push_back(common);
        if (other.is_held()) held_for = other.node;
        if (other.timed && (!std::exchange(common.timed, true) || other.due() < common.due())) {
            timers_.add(common, other.due());
        }
        each = queues_.erase(each);
    }
    common.waiting.sort([](const request& a, const request& b) { return a.number() < b.number(); });
    if (held_for) line_up(common, *held_for);
}

auto retry_queue::place(request& r, std::uint16_t in, routing::node_id shard) -> queue& {
    // Everything that can throw comes first.
    if (shard != routing::no_node && shard >= loads_.size()) loads_.resize(shard + 1);
    const auto [entry, added] = queues_.try_emplace(key_of(in, shard), *this, key_of(in, shard));
    queue& together = entry->second;
    try {
        if (r.order.lacks_script) (r.may_have_record() ? refused_repeats_ : lost_scripts_).add(r);
        if (r.order.holds_keys) key_holders_.add(r);
    } catch (const std::bad_alloc&) {
        lost_scripts_.remove(r);
        refused_repeats_.remove(r);
        if (added) queues_.erase(entry);
        throw;
    }
    if (added && in == every_slot) join_all(together);
    r.order.waits_for = shard;
    if (shard != routing::no_node) {
        ++loads_[shard].count;
        loads_[shard].bytes += r.wire_size();
        r.waited.failed_probes = loads_[shard].failed_probes;
    }
    if (r.order.caller != nullptr) ++r.order.caller->waiting;
    r.position = in;
    r.move_to(*this);
    auto next = together.waiting.end();
    if (!together.waiting.empty() && together.waiting.back().number() > r.number()) {
        // Refused requests return before later ones that already wait: one after the other, and there may be many.
        const bool after_newest = together.newest != nullptr && together.newest->number() <= r.number();
        next = after_newest ? group::s_iterator_to(*together.newest) : together.waiting.begin();
        while (next->number() <= r.number()) ++next;
    }
    together.waiting.insert(next, r);
    together.newest = &r;
    return together;
}

auto retry_queue::place_for_slot(request& r, bool own_reason, routing::node_id shard, bool any) -> queue& {
    queue& together = place(r, any ? no_slot : queue_for(r.route.attempt.ordered_by()), shard);
    together.own_reason = together.own_reason && own_reason;
    together.reads_pass = together.reads_pass && own_reason;
    // The others wait for what their first request waits for. When that is over, each finds its own reason again.
    if (&together.waiting.front() == &r) together.in_line.unlink();
    return together;
}

void retry_queue::join(request& r, bool own_reason, routing::node_id shard, bool any) {
    place_for_slot(r, own_reason, shard, any);
}

void retry_queue::hold(request& r, routing::node_id node, bool reads_pass, bool any) {
    lines_.try_emplace(node);
    line_up(place_held(r, node, reads_pass, any), node);
}

void retry_queue::hold_for_successor(request& r, routing::node_id primary) {
    lines_.try_emplace(successor);
    queue& together = place_held(r, primary, true, false);
    line_up(together, successor);
    // The queue has waited for the primary itself. Its reads need no successor, so each request finds its reason again.
    if (!together.reads_pass && &together.waiting.front() == &r && !std::exchange(together.timed, true))
        timers_.add(together, io::clock::now());
}

auto retry_queue::place_held(request& r, routing::node_id node, bool reads_pass, bool any) -> queue& {
    const routing::attempt& tried = r.route.attempt;
    const bool has_order = tried.ordered_by() != no_slot && (!tried.reads() || node == routing::no_node);
    queue& together = place(r, any ? no_slot : has_order ? queue_for(tried.ordered_by()) : by_node, node);
    together.own_reason = false;
    together.reads_pass = together.reads_pass && reads_pass;
    return together;
}

void retry_queue::line_up(queue& q, routing::node_id node) noexcept {
    if (q.is_held() && q.node == node && q.first == q.waiting.front().number()) return;
    q.in_line.unlink();
    q.node = node;
    q.first = q.waiting.front().number();
    lines_.find(node)->second.insert(q);
}

auto retry_queue::first_for(routing::node_id node) const noexcept -> const queue* {
    const auto found = lines_.find(node);
    return found == lines_.end() || found->second.empty() ? nullptr : &*found->second.begin();
}

bool retry_queue::holds_earlier_for(routing::node_id node, const request& r) const noexcept {
    const queue* const first = first_for(node);
    return first != nullptr && first->first < r.number();
}

void retry_queue::release_first_for(routing::node_id node) noexcept {
    request& r = lines_.find(node)->second.begin()->waiting.front();
    remove(r);
    group ready;
    ready.push_back(r);
    owner_.resume(ready);
}

void retry_queue::add(request& r, io::time_point until, bool own_reason, routing::node_id shard, bool any) {
    queue& together = place_for_slot(r, own_reason, shard, any);
    if (std::exchange(together.timed, true)) return;
    timers_.add(together, until);
}

void retry_queue::count_retries(request& r) noexcept {
    if (r.order.waits_for >= loads_.size()) return;
    const std::uint16_t now = loads_[r.order.waits_for].failed_probes;
    r.route.attempt.count_retries(static_cast<std::uint16_t>(now - std::exchange(r.waited.failed_probes, now)));
}

void retry_queue::leave(request& r) noexcept {
    count_retries(r);
    if (r.order.lacks_script) {
        lost_scripts_.remove(r);
        refused_repeats_.remove(r);
    }
    if (r.order.holds_keys) key_holders_.remove(r);
    if (r.order.caller != nullptr) --r.order.caller->waiting;
    if (r.order.waits_for >= loads_.size()) return;
    --loads_[r.order.waits_for].count;
    loads_[r.order.waits_for].bytes -= r.wire_size();
}

void retry_queue::remove(request& r) noexcept {
    assert(r.is_held_by(*this));
    leave(r);
    r.move_to(request::place::nowhere);
    const auto found = queues_.find(key_of(static_cast<std::uint16_t>(r.position), r.order.waits_for));
    found->second.waiting.erase(group::s_iterator_to(r));
    if (found->second.newest == &r) found->second.newest = nullptr;
    if (found->second.waiting.empty()) {
        queues_.erase(found);
    } else if (found->second.is_held()) {
        line_up(found->second, found->second.node);
    }
}

void retry_queue::give_up(engine& e, request& r, giving_up why) {
    remove(r);
    end_unsent(e, r, why, r.order.waits_for);
}

auto retry_queue::take_all() noexcept -> group {
    group all;
    for (auto& [key, together] : queues_) all.splice(all.end(), together.waiting);
    queues_.clear();
    for (request& r : all) leave(r);
    return all;
}

request& retry_queue::take_first(group& from) noexcept {
    request& r = from.front();
    from.pop_front();
    r.move_to(request::place::nowhere);
    return r;
}

void retry_queue::release(std::uint16_t slot) noexcept {
    const auto found = queues_.find(queue_for(slot));
    if (found != queues_.end()) release_queue(found->second);
}

// If each of many writes for one key waits for the one before it, most would come back at each release. So the release
// ends when some have. The rest continue with these, which have a reason to be released again.
void retry_queue::release_in_steps(queue_key key) noexcept {
    constexpr int step = 8;
    std::optional<std::uint64_t> last;
    for (auto found = queues_.find(key); found != queues_.end(); found = queues_.find(key)) {
        queue& q = found->second;
        auto next = q.waiting.begin();
        for (int back = 0; last && next != q.waiting.end() && next->number() <= *last; ++next) {
            if (next->order.holds_keys && ++back == step) return;
        }
        group ready;
        bool takes_all = false;  // The owner must see a command that was split together with the later ones.
        for (int taken = 0; next != q.waiting.end() && (taken < step || takes_all || next->number() == last); ++taken) {
            request& r = *next;
            next = q.waiting.erase(next);
            last = r.number();
            takes_all = takes_all || r.route.attempt.was_split();
            leave(r);
            ready.push_back(r);
        }
        if (ready.empty()) return;
        q.newest = nullptr;
        if (q.waiting.empty()) queues_.erase(found);
        owner_.resume(ready);
    }
}

void retry_queue::release_queue(queue& q) noexcept {
    if (q.own_reason && q.key < no_slot && q.waiting.front().order.holds_keys && !queues_.contains(every_slot)) {
        timer_queue::remove(q);
        q.timed = false;
        q.in_release.unlink();
        return release_in_steps(q.key);
    }
    group ready;
    ready.swap(q.waiting);
    queues_.erase(queues_.find(q.key));  // this may be the queue that has called this function
    for (request& r : ready) leave(r);
    owner_.resume(ready);
}

void retry_queue::let_pass(std::uint16_t slot) noexcept {
    const auto found = queues_.find(queue_for(slot));
    if (found != queues_.end() && !found->second.timed) release(slot);
}

}  // namespace valkeyxx::clients
