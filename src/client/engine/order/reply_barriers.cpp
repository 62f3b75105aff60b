#include "client/engine/order/reply_barriers.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace valkeyxx::clients {

bool reply_barriers::barrier::passed() const noexcept {
    const reply_source::progress now = at->progress_now();
    if (now.first_without_room && *now.first_without_room <= last) return false;
    if (now.generation != generation) return true;  // the connection was lost, and its requests have returned
    if (now.is_down) return true;                   // nothing was sent, and the requests have returned
    if (!end_known) {
        if (now.has_queued) return false;
        end = now.next;
        end_known = true;
    }
    end = std::min(end, now.next);  // which decreases when requests are removed that were not sent
    return now.oldest >= end;
}

reply_barriers::barrier& reply_barriers::make(source c, std::uint64_t last) {
    if (++made_ == 0) ++made_;
    const auto generation = c->progress_now().generation;
    all_.push_back({.number = made_, .at = std::move(c), .generation = generation, .last = last});
    return all_.back();
}

std::uint32_t reply_barriers::add(source c, bool own_reason) {
    const reply_source::progress now = c->progress_now();
    // If many commands are refused one after the other, all of them wait for the last one and share a barrier.
    if (!all_.empty()) {
        const barrier& b = all_.back();
        if (b.at == c && b.generation == now.generation && b.end_known && b.end == now.next && !b.slots &&
            b.own_reason == own_reason) {
            return b.number;
        }
    }
    barrier& b = make(std::move(c), 0);
    b.end_known = !now.has_queued;  // else a transaction holds some back, which have no position yet
    if (b.end_known) b.end = now.next;
    b.own_reason = own_reason;
    return b.number;
}

void reply_barriers::add(source c, const routing::slot_set& slots, std::uint64_t last) {
    make(std::move(c), last).slots = std::make_unique<routing::slot_set>(slots);
}

void reply_barriers::add(source c, const routing::key_marks& keys, std::uint64_t last) {
    auto marks = std::make_unique<routing::key_marks>(keys);
    make(std::move(c), last).keys = std::move(marks);
}

std::uint32_t reply_barriers::for_all_with(routing::order_key keys) const noexcept {
    const auto found = std::ranges::find_if(all_, [keys](const barrier& b) { return b.keys && b.keys->meets(keys); });
    return found != all_.end() ? found->number : 0;
}

void reply_barriers::add(source c, const command& apart) noexcept {
    const auto generation = c->progress_now().generation;
    const auto known = std::find_if(all_.begin(), all_.end(), [&](const barrier& b) {
        return b.at == c && b.generation == generation && b.whose == apart.whose && b.slot == apart.slot;
    });
    const bool first = known == all_.end();
    barrier& b = first ? make(std::move(c), apart.number) : *known;
    b.only = first || b.only == apart.number ? apart.number : 0;
    b.last = std::max(b.last, apart.number);
    b.end_known = false;
    b.own_reason = true;
    b.whose = apart.whose;
    b.slot = apart.slot;
}

std::uint32_t reply_barriers::before(const request& r, routing::node_id target) const noexcept {
    for (const barrier& b : all_) {
        const bool concerned =
            b.number == r.order.barrier ||
            (b.whose == r.order.caller && routing::may_share_keys(b.slot, r.route.attempt.ordered_by()) &&
             b.only != r.number()) ||
            (b.slots && r.order.caller->since <= b.last && b.slots->has(r.route.attempt.slot()) &&
             b.at->progress_now().node != target);
        if (concerned && !b.passed()) return b.number;
    }
    return 0;
}

bool reply_barriers::hold(std::uint32_t number, std::uint16_t slot) {
    const auto found = std::find_if(all_.begin(), all_.end(), [=](const barrier& b) { return b.number == number; });
    if (std::find(found->held.begin(), found->held.end(), slot) == found->held.end()) found->held.push_back(slot);
    return found->own_reason;
}

bool reply_barriers::any_passed() const noexcept {
    return std::any_of(all_.begin(), all_.end(), [](const barrier& b) { return b.passed(); });
}

std::optional<std::vector<std::uint16_t>> reply_barriers::take_passed() noexcept {
    const auto over = std::find_if(all_.begin(), all_.end(), [](const barrier& b) { return b.passed(); });
    if (over == all_.end()) return std::nullopt;
    auto slots = std::move(over->held);
    all_.erase(over);
    return slots;
}

}  // namespace valkeyxx::clients
