#include "topology/failover_wait.hpp"

#include <algorithm>

namespace valkeyxx::topology {

void failover_wait::elected(const endpoint& leader, const endpoint& leaving, time_point now) {
    aborted(leader);
    failovers_.push_back({.leader = leader, .leaving = leaving, .heard = now});
}

void failover_wait::promoted(const endpoint& leader) noexcept {
    for (failover& f : failovers_) f.has_promoted = f.has_promoted || f.leader == leader;
}

void failover_wait::aborted(const endpoint& leader) noexcept {
    std::erase_if(failovers_, [&](const failover& f) { return f.leader == leader; });
}

void failover_wait::asked(time_point now) noexcept {
    std::erase_if(failovers_, [&](const failover& f) { return primary_ != f.leaving && f.heard + patience <= now; });
    for (failover& f : failovers_) f.unconfirmed_since = f.unconfirmed_since.value_or(now);
}

// A sentinel of another deployment may have a newer epoch, too, but does not know the server.
bool failover_wait::names_successor(const sentinel_report& says, const endpoint& leaving) const noexcept {
    if (!says.primary || says.primary == leaving) return false;
    return says.state.address == leaving ||
           (says.state.epoch > epoch_ &&
            std::ranges::contains(says.replicas, leaving, &commands::sentinel_replica::address));
}

void failover_wait::reported(const endpoint& sentinel, const sentinel_report& says, time_point asked, time_point now) {
    if (says.leads_failover && says.primary == says.state.address) return elected(sentinel, says.state.address, now);
    bool has_ended = false;
    for (failover& f : failovers_) {
        const bool is_leader = f.leader == sentinel;
        const bool has_successor = names_successor(says, f.leaving);
        const bool is_not_aborted = is_leader && !says.tells_state && now < f.heard + longest_unseen;
        if (has_successor || is_not_aborted) {
            f.has_promoted = f.has_promoted || has_successor;
            f.unconfirmed_since.reset();
            f.ticks = 0;
        } else if (is_leader && says.tells_state && asked >= f.heard) {
            has_ended = true;
        }
    }
    if (has_ended) aborted(sentinel);
}

void failover_wait::found(const endpoint& primary, std::uint64_t epoch) {
    const bool is_new = primary_ != primary || epoch > epoch_;
    primary_ = primary;
    epoch_ = epoch;
    if (is_new) std::erase_if(failovers_, [&](const failover& f) { return f.has_promoted || f.leaving != primary; });
}

// Time alone proves nothing, since a synchronous client reads no answer between its calls. It has no ticks then.
void failover_wait::tick(time_point now) noexcept {
    constexpr int least_ticks = 4;
    for (failover& f : failovers_) f.ticks += f.unconfirmed_since ? 1 : 0;
    std::erase_if(failovers_, [now](const failover& f) {
        return f.ticks >= least_ticks && now - f.unconfirmed_since.value_or(now) >= patience;
    });
}

const endpoint* failover_wait::leader() const noexcept {
    const auto open = std::ranges::find_if(failovers_, [this](const failover& f) { return primary_ == f.leaving; });
    return open != failovers_.end() ? &open->leader : nullptr;
}

}  // namespace valkeyxx::topology
