#include "topology/failover_wait.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::topology {

void failover_wait::elected(const endpoint& leader, const endpoint& leaving, time_point now) {
    forget(leader, now);
    elections_.push_back({.leader = leader, .leaving = leaving, .heard = now});
    if (primary_ == leaving) begin(now);
}

void failover_wait::promoted(const endpoint& leader) noexcept {
    for (election& e : elections_) e.has_promoted = e.has_promoted || e.leader == leader;
}

void failover_wait::aborted(const endpoint& leader, time_point now) noexcept {
    forget(leader, now);
    const bool has_other = std::ranges::any_of(elections_, [this](const election& e) { return primary_ == e.leaving; });
    if (now < until_ && !has_other) left_ = std::exchange(until_, now) - now;
}

void failover_wait::found(const endpoint& primary, std::uint64_t epoch) {
    if (primary_ == primary && epoch <= epoch_) return;
    primary_ = primary;
    epoch_ = epoch;
    until_ = last_heard_ = time_point::min();
    std::erase_if(elections_, [&primary](const election& e) { return e.has_promoted || e.leaving != primary; });
    if (!elections_.empty()) begin(elections_.back().heard);
}

void failover_wait::begin(time_point heard) noexcept {
    if (std::exchange(last_heard_, heard) <= heard - renewed_after) left_ = longest;
    if (heard >= until_) until_ = heard + std::exchange(left_, duration{});
}

void failover_wait::forget(const endpoint& leader, time_point now) noexcept {
    std::erase_if(elections_, [&](const election& e) { return e.leader == leader || e.heard + longest <= now; });
}

}  // namespace valkeyxx::topology
