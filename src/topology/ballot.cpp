#include "topology/ballot.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace valkeyxx::topology {
namespace {

// Whether each slot has the same primary in both maps. Replicas may differ: correct nodes may disagree which ones are
// up.
bool same_owners(const shard_map& a, const shard_map& b) {
    for (std::uint16_t slot = 0; slot < slot_count; ++slot) {
        const auto* x = a.shard_of(slot);
        const auto* y = b.shard_of(slot);
        if ((x == nullptr) != (y == nullptr)) return false;
        if (x != nullptr && x->primary.address != y->primary.address) return false;
    }
    return true;
}

}  // namespace

ballot::outcome ballot::add(view v) {
    views_.push_back(std::move(v));
    const view& last = views_.back();
    if (sure(last)) return outcome::enough;
    // The view is doubtful but says nothing new. During an outage all nodes report a failing cluster, so there is no
    // point in asking each of them. But a node that is cut off would not know of a failover.
    if (!is_awaited_ && says_nothing_new(last) && !(last.facts && last.facts->is_cut_off)) return outcome::enough;
    return views_.size() < most_votes ? outcome::ask_more : outcome::enough;
}

bool ballot::says_nothing_new(const view& v) const noexcept {
    return current_ != nullptr && epoch_of(v) == epoch_ && same_owners(v.map, *current_);
}

std::size_t ballot::support(const view& v) const noexcept {
    return static_cast<std::size_t>(std::count_if(views_.begin(), views_.end(), [&](const view& other) {
        return epoch_of(other) == epoch_of(v) && same_owners(other.map, v.map);
    }));
}

const view* ballot::winner() const noexcept {
    const view* best = nullptr;
    const auto worth = [this](const view& v) {
        return std::tuple{!v.may_be_foreign, sure(v), epoch_of(v), !v.facts || v.facts->ok, support(v)};
    };
    for (const view& v : views_) {
        if (best == nullptr || worth(v) > worth(*best)) best = &v;
    }
    if (best == nullptr || current_ == nullptr || sure(*best)) return best;
    // A MOVED may have brought newer information since.
    if (says_nothing_new(*best)) return nullptr;
    if (epoch_of(*best) >= epoch_) return best;
    // All answers are older than the known epoch. Either the cluster was set up again: then its nodes work or agree. Or
    // these nodes are a minority that was cut off: then the known map is better.
    return best->facts->ok || support(*best) > 1 ? best : nullptr;
}

}  // namespace valkeyxx::topology
