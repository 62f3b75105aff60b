#include "routing/retry/attempt.hpp"

#include <algorithm>

#include "routing/reads/reader_choice.hpp"
#include "routing/retry/backoff.hpp"

namespace valkeyxx::routing {
namespace {

duration pause_before(int retry, duration last, duration longest, const retry_policy& policy, base::random& dice) {
    using namespace std::chrono_literals;
    if (policy.pause_before == nullptr) {
        return pause_after(retry, last, policy.first_delay, longest, policy.pauses, dice);
    }
    return std::clamp<time_span>((*policy.pause_before)(retry), 1ms, 24h);
}

}  // namespace

step attempt::start_over(router& routes, const retry_policy& policy) noexcept {
    so_far_.whole = false;
    if (!so_far_.over) {
        so_far_.over = true;
        return start(routes, policy);
    }
    step s = back_off(false, routes, policy);
    s.own_reason = true;
    return s;
}

step attempt::start_elsewhere(router& routes, const retry_policy& policy) noexcept {
    if (so_far_.needs_successor && routes.is_primary(at_)) return finish(verdict::refused);
    so_far_.needs_successor = false;
    if (subject_.pinned != no_node) {
        step s = sent_to(at_ = subject_.pinned);
        s.reading = subject_.by_reader;
        return s;
    }
    if (subject_.shard != no_node) {
        at_ = routes.head_of_own_shard(subject_.shard);
        if (at_ == no_node && policy.one_server) at_ = routes.primary(0);  // it was not known as a replica
        return at_ != no_node ? sent_to(at_) : finish(verdict::nowhere);
    }
    switch (subject_.route) {
        case key_route::cross_slot:
            return finish(verdict::cross_slot);
        case key_route::named_node:
            at_ = routes.implied_node();
            if (at_ == no_node) return finish(verdict::no_target);
            break;
        case key_route::any:
        case key_route::owners:  // where it is not taken apart, any node can refuse it
            at_ = subject_.by_channel    ? routes.publisher_for(subject_.slot)
                  : subject_.any_will_do ? routes.random_primary()
                                         : routes.default_node();
            break;
        case key_route::slot:
        case key_route::unlisted:
            at_ = subject_.reads && !subject_.promised ? choose_reader(routes, subject_.slot, readers(policy)).node
                                                       : routes.primary(subject_.slot);
            so_far_.reading = at_ != no_node && routes.is_replica(at_);
            break;
    }
    if (at_ != no_node) {
        step s = sent_to(at_);
        s.reading = so_far_.reading;
        return s;
    }
    // No node is known to serve it. The wait ends early if a topology arrives; the delay is only an upper limit.
    return {.act = action::wait, .refresh = true, .delay = policy.max_delay};
}

read_from attempt::readers(const retry_policy& policy) const noexcept {
    return subject_.policy != read_from::primary ? subject_.policy : policy.reads;
}

step attempt::back_off(bool refresh, router& routes, const retry_policy& policy, duration longest) noexcept {
    so_far_.whole = false;
    if (++so_far_.retries > policy.max_retries) return finish(verdict::exhausted, refresh);
    if (subject_.route == key_route::any && subject_.pinned == no_node) routes.replace_default_node(at_);
    so_far_.last_delay = pause_before(so_far_.retries, so_far_.last_delay, longest, policy, routes.random());
    return {.act = action::wait, .refresh = refresh, .delay = so_far_.last_delay};
}

// A replica cannot answer at the moment, but another node of the shard can, without a wait. This happens at most once
// for each replica, since it is not chosen again before it has recovered.
step attempt::read_elsewhere(router& routes, const retry_policy& policy) noexcept {
    routes.set_health(at_, health::silent);
    if (++so_far_.retries > policy.max_retries) return finish(verdict::exhausted);
    return start_elsewhere(routes, policy);
}

}  // namespace valkeyxx::routing
