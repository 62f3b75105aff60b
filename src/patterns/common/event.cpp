#include <valkeyxx/patterns/detail/event.hpp>

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

#include "base/annotated_atomic.hpp"

namespace valkeyxx::detail {

struct event::state {
    // Its number is its index plus 1.
    struct place {
        std::function<void()> then;
        std::size_t next_vacant = 0;
    };

    std::mutex mutex;
    base::annotated_atomic<bool> is_set{false};
    std::vector<place> watches;
    std::size_t first_vacant = 0;
};

event::event() : state_{std::make_shared<state>()} {}

void event::set() const noexcept {
    const auto kept = state_;  // whoever sees that the event is set may destroy this object
    if (!kept || kept->is_set.load()) return;
    decltype(state::watches) watches;
    {
        const std::lock_guard guard{kept->mutex};
        kept->is_set.store(true);
        watches.swap(kept->watches);
    }
    for (const state::place& one : watches) {
        if (one.then) one.then();
    }
}

bool event::is_set() const noexcept {
    return state_ && state_->is_set.load();
}

event::watch::watch(const event& watched, std::function<void()> then) : state_{watched.state_} {
    if (!state_) return;
    {
        const std::lock_guard guard{state_->mutex};
        if (!state_->is_set.load()) {
            if (state_->first_vacant == 0) {
                state_->watches.emplace_back();
                state_->first_vacant = state_->watches.size();
            }
            state::place& own = state_->watches[state_->first_vacant - 1];
            own.then = std::move(then);
            number_ = std::exchange(state_->first_vacant, own.next_vacant);
            return;
        }
    }
    then();
}

event::watch::~watch() {
    if (number_ == 0 || state_->is_set.load()) return;
    const std::lock_guard guard{state_->mutex};
    if (state_->is_set.load()) return;
    const auto number = static_cast<std::size_t>(number_);
    state_->watches[number - 1] = {.then = nullptr, .next_vacant = std::exchange(state_->first_vacant, number)};
}

}  // namespace valkeyxx::detail
