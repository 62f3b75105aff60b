#include "client/engine/reply_barriers.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace valkeyxx::clients {

bool reply_barriers::barrier::passed() const noexcept {
    const auto& line = at->limit().waiting();  // requests that wait for room, in the order of submission
    if (!line.empty() && line.front().number() <= last) return false;
    if (at->generation() != generation) return true;      // the connection was lost, and its requests have returned
    if (!at->ready() && at->backlog() == 0) return true;  // nothing was sent, and the requests have returned
    if (!end_known) {
        if (at->queued() != 0) return false;
        end = at->next();
        end_known = true;
    }
    end = std::min(end, at->next());  // which decreases when requests are removed that were not sent
    return at->oldest() >= end;
}

reply_barriers::barrier& reply_barriers::make(connection& c, std::uint64_t last) {
    if (++made_ == 0) ++made_;
    all_.push_back({.number = made_, .at = c.shared_from_this(), .generation = c.generation(), .last = last});
    return all_.back();
}

std::uint32_t reply_barriers::add(connection& c, bool alone) {
    // If many commands are refused one after the other, all of them wait for the last one and share a barrier.
    if (!all_.empty()) {
        const barrier& b = all_.back();
        if (b.at.get() == &c && b.generation == c.generation() && b.end_known && b.end == c.next() && !b.slots &&
            b.alone == alone) {
            return b.number;
        }
    }
    barrier& b = make(c, 0);
    b.end_known = c.queued() == 0;  // else a transaction holds some back, which have no position yet
    if (b.end_known) b.end = c.next();
    b.alone = alone;
    return b.number;
}

void reply_barriers::add(connection& c, const routing::slot_set& slots, std::uint64_t last) {
    make(c, last).slots = std::make_unique<routing::slot_set>(slots);
}

void reply_barriers::add(connection& c, const caller* whose, std::uint16_t slot, std::uint64_t last) noexcept {
    const auto known = std::find_if(all_.begin(), all_.end(), [&](const barrier& b) {
        return b.at.get() == &c && b.generation == c.generation() && b.whose == whose && b.slot == slot;
    });
    const bool first = known == all_.end();
    barrier& b = first ? make(c, last) : *known;
    b.only = first || b.only == last ? last : 0;
    b.last = std::max(b.last, last);
    b.end_known = false;
    b.alone = true;
    b.whose = whose;
    b.slot = slot;
}

std::uint32_t reply_barriers::before(const request& r, routing::node_id target) const noexcept {
    for (const barrier& b : all_) {
        const bool concerned =
            b.number == r.order.barrier ||
            (b.whose == r.order.caller && b.slot == r.route.attempt.slot() && b.only != r.number()) ||
            (b.slots && r.order.caller->since <= b.last && b.at->node() != target &&
             b.slots->has(r.route.attempt.slot()));
        if (concerned && !b.passed()) return b.number;
    }
    return 0;
}

bool reply_barriers::hold(std::uint32_t number, std::uint16_t slot) {
    const auto found = std::find_if(all_.begin(), all_.end(), [=](const barrier& b) { return b.number == number; });
    if (std::find(found->held.begin(), found->held.end(), slot) == found->held.end()) found->held.push_back(slot);
    return found->alone;
}

bool reply_barriers::any_passed() const noexcept {
    return !empty() && std::any_of(all_.begin(), all_.end(), [](const barrier& b) { return b.passed(); });
}

std::optional<std::vector<std::uint16_t>> reply_barriers::take_passed() noexcept {
    const auto over = std::find_if(all_.begin(), all_.end(), [](const barrier& b) { return b.passed(); });
    if (over == all_.end()) return std::nullopt;
    auto slots = std::move(over->held);
    all_.erase(over);
    return slots;
}

}  // namespace valkeyxx::clients
