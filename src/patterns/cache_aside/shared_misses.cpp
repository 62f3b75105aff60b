#include "patterns/cache_aside/shared_misses.hpp"

#include <utility>

namespace valkeyxx::patterns::caching {

shared_misses::caller::caller(shared_misses& all, const std::string& key, time_point began) : all_{all}, began_{began} {
    const std::lock_guard lock{all_.mutex_};
    miss_ = all_.misses_.try_emplace(key).first;
    ++miss_->second.callers;
}

shared_misses::caller::~caller() {
    std::unique_lock lock{all_.mutex_};
    miss& state = miss_->second;
    if (state.leader == this) state.leader = nullptr;
    const event changed = has_led_ ? state.changed : event::never();
    if (--state.callers == 0) all_.misses_.erase(miss_);
    lock.unlock();
    changed.set();
}

shared_misses::step shared_misses::caller::next(time_point time, std::chrono::milliseconds lease) {
    const std::lock_guard lock{all_.mutex_};
    miss& state = miss_->second;
    if (state.latest && state.latest->valid_at > began_) return {.ready = state.latest};
    if (state.leader != nullptr && time < state.leader_until) {
        if (state.changed.is_set()) state.changed = event{};
        return {.until = state.leader_until, .changed = state.changed};
    }
    state.leader = this;
    state.leader_until = time + lease;
    has_led_ = true;
    return {.leads = true};
}

void shared_misses::caller::share(const answer& found) {
    const std::lock_guard lock{all_.mutex_};
    miss& state = miss_->second;
    if (!state.latest || state.latest->valid_at < found.valid_at) state.latest = std::make_shared<answer>(found);
}

}  // namespace valkeyxx::patterns::caching
