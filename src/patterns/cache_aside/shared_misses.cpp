#include "patterns/cache_aside/shared_misses.hpp"

#include <utility>

namespace valkeyxx::patterns::caching {

shared_misses::caller::caller(shared_misses& all, const std::string& key, time_point began) : all_{all}, began_{began} {
    const std::lock_guard lock{all_.mutex_};
    miss_ = all_.misses_.try_emplace(key).first;
    ++miss_->second.callers;
    number_ = ++miss_->second.arrivals;
}

shared_misses::caller::~caller() {
    std::unique_lock lock{all_.mutex_};
    miss& state = miss_->second;
    if (state.leader == this) state.leader = nullptr;
    state.waiting.erase(number_);
    std::map<std::uint64_t, event> woken;
    if (has_shared_) {
        woken.swap(state.waiting);
    } else if (state.leader == nullptr && !state.waiting.empty()) {  // also if this one was woken to lead
        woken.insert(state.waiting.extract(state.waiting.begin()));
    }
    if (--state.callers == 0) all_.misses_.erase(miss_);
    lock.unlock();
    for (const auto& [number, changed] : woken) changed.set();
}

shared_misses::step shared_misses::caller::next(time_point time, std::chrono::milliseconds lease) {
    const std::lock_guard lock{all_.mutex_};
    miss& state = miss_->second;
    if (state.latest && state.latest->valid_at > began_) return {.ready = state.latest};
    if (state.leader != nullptr && time < state.leader_until)
        return {.until = state.leader_until, .changed = state.waiting[number_]};
    state.waiting.erase(number_);
    state.leader = this;
    state.leader_until = time + lease;
    return {.leads = true};
}

void shared_misses::caller::share(const answer& found) {
    const std::lock_guard lock{all_.mutex_};
    miss& state = miss_->second;
    has_shared_ = true;
    if (!state.latest || state.latest->valid_at < found.valid_at) state.latest = std::make_shared<answer>(found);
}

}  // namespace valkeyxx::patterns::caching
