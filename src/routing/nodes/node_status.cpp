#include "routing/nodes/node_status.hpp"

#include <utility>

#include "base/refused_login.hpp"

namespace valkeyxx::routing {

node_state node_status::state() const noexcept {
    if (is_unreachable())
        return base::is_refused_login(dialling_.why()) ? node_state::refusing : node_state::unreachable;
    if (scope_ != refusal_scope::none) return node_state::refusing;
    return open_.silent || limit_.is_overloaded() ? node_state::slow : node_state::healthy;
}

const error* node_status::why() const noexcept {
    if (is_unreachable()) return &dialling_.why();
    return scope_ != refusal_scope::none ? &*refusal_ : nullptr;
}

// A command that would not be retried does not wait either: it is sent, and gets its own failure.
obstacle node_status::obstacle_for(const command_traits& command) const noexcept {
    const auto retries = [&](retry_on after) { return (command.retries & after) == after; };
    if (may_return() && (command.shared || !open_.any)) {
        return retries(retry_on::connection) ? obstacle::unreachable : obstacle::none;
    }
    if (is_in_scope(command, scope_) && retries(retried_by_)) return obstacle::refusal;
    return limit_.applies() && command.shared ? obstacle::limit : obstacle::none;
}

bool node_status::is_down() const noexcept {
    return may_return() || scope_ == refusal_scope::keys || open_.silent;
}

bool node_status::review(connections open, bool awaited) noexcept {
    open_ = open;
    if (is_unreachable()) {  // it may return as another process
        scope_ = refusal_scope::none;
        limit_.end();
        if (!may_return()) probe_ = probe::none;
    } else if (scope_ == refusal_scope::none) {
        probe_served(awaited);
    }
    return std::exchange(reviewed_, state()) != state();
}

bool node_status::refused(refusal_scope scope, retry_on retried_by, const error& why, time_point now) {
    refusal_ = why;
    refused_at_ = now;
    refusals_.note(now);
    retried_by_ = retried_by;
    limit_.end();
    return std::exchange(scope_, scope) != scope && scope != refusal_scope::keys;
}

bool node_status::may_probe(time_point now, bool at_once) const noexcept {
    if (is_unreachable() && dialling_.under_way()) return false;
    return now >= probe_at_ || (at_once && !has_probe());
}

void node_status::probe_sent(const command_traits& command, time_point until) noexcept {
    probe_ = command.shared ? probe::shared : probe::exclusive;
    probe_at_ = until;
}

void node_status::pause_probes(duration pause, time_point now) noexcept {
    probe_ = probe::none;
    pause_ = pause;
    probe_at_ = now + pause;
    // A probe that may not connect shows nothing.
    if (is_unreachable() && dialling_.pauses_all(now)) probe_at_ = std::max(probe_at_, dialling_.next_attempt());
}

void node_status::probe_served(bool awaited) noexcept {
    probe_ = probe::none;
    scope_ = refusal_scope::none;
    if (is_unreachable()) return;
    pause_ = {};
    probe_at_ = {};
    if (awaited && !limit_.applies()) limit_.came_back();
}

void node_status::advance(time_point now, bool awaited, std::size_t in_flight) noexcept {
    if (scope_ != refusal_scope::none) {
        const bool blocks = probe_ == probe::exclusive && now >= probe_at_;
        if (blocks || (!awaited && now - refused_at_ >= refusal_lasts)) probe_served(awaited);
    } else if (awaited) {
        limit_.reached(now);
    } else {
        limit_.relax(in_flight, now);
    }
}

void node_status::answered(duration latency, std::size_t in_flight) noexcept {
    latency_ = latency_ == duration{} ? latency : (latency_ * 3 + latency) / 4;
    limit_.answered(latency, in_flight);
}

}  // namespace valkeyxx::routing
