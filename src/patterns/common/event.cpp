#include <valkeyxx/patterns/detail/event.hpp>

#include <atomic>
#include <map>
#include <mutex>
#include <utility>

#include "base/annotated_atomic.hpp"

namespace valkeyxx::detail {

struct event::state {
    std::mutex mutex;
    base::annotated_atomic<bool> is_set{false};
    std::uint64_t last_number = 0;
    std::map<std::uint64_t, std::function<void()>> watches;
};

event::event() : state_{std::make_shared<state>()} {}

void event::set() const noexcept {
    const auto kept = state_;  // whoever sees that the event is set may destroy this object
    if (!kept) return;
    decltype(state::watches) watches;
    {
        const std::lock_guard guard{kept->mutex};
        kept->is_set.store(true);
        watches.swap(kept->watches);
    }
    for (const auto& [number, then] : watches) then();
}

bool event::is_set() const noexcept {
    return state_ && state_->is_set.load();
}

event::watch::watch(const event& watched, std::function<void()> then) : state_{watched.state_} {
    if (!state_) return;
    {
        const std::lock_guard guard{state_->mutex};
        if (!state_->is_set.load()) {
            number_ = ++state_->last_number;
            state_->watches.emplace(number_, std::move(then));
            return;
        }
    }
    then();
}

event::watch::~watch() {
    if (number_ == 0) return;
    const std::lock_guard guard{state_->mutex};
    state_->watches.erase(number_);
}

}  // namespace valkeyxx::detail
