#include "topology/failover_wait.hpp"

#include <utility>

namespace valkeyxx::topology {

void failover_wait::elected(const endpoint& leader, const endpoint& leaving, time_point now) {
    if (primary_ != leaving) {
        early_ = election{.leader = leader, .leaving = leaving, .heard = now};
        return;
    }
    if (std::exchange(last_heard_, now) <= now - renewed_after) left_ = longest;
    if (now < until_) return;
    leader_ = leader;
    until_ = now + std::exchange(left_, duration{});
}

void failover_wait::aborted(const endpoint& leader, time_point now) noexcept {
    if (early_ && early_->leader == leader) early_.reset();
    if (now < until_ && leader == leader_) left_ = std::exchange(until_, now) - now;
}

void failover_wait::found(const endpoint& primary, std::uint64_t epoch) {
    if (primary_ == primary && epoch <= epoch_) return;
    primary_ = primary;
    epoch_ = epoch;
    until_ = last_heard_ = time_point::min();
    const auto early = std::exchange(early_, std::nullopt);
    if (early && early->leaving == primary) elected(early->leader, primary, early->heard);
}

}  // namespace valkeyxx::topology
