#include "machine/machine.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "machine/work.hpp"

#include <valkeyxx/cancel.hpp>

namespace valkeyxx::simulation {

void wakeup::sleep_until(time_point deadline) {
    machine& here = machine::current();
    simulated_thread* const self = here.this_thread();
    sleepers_.push_back(self);
    here.pause_until(deadline);
    std::erase(sleepers_, self);
}

void wakeup::notify() {
    for (simulated_thread* const each : sleepers_) machine::current().wake_at(scheduler::now(), *each);
    sleepers_.clear();
}

std::shared_ptr<simulated_thread> machine::start_thread(task<> body) {
    unfinished_.push_back(std::make_shared<simulated_thread>(std::move(body)));
    wake_at(scheduler::now(), *unfinished_.back());
    return unfinished_.back();
}

void machine::sleep_for(duration time) {
    pause_until(scheduler::now() + time);
}

void machine::freeze(duration length) noexcept {
    frozen_until_ = std::max(frozen_until_, scheduler::now() + length);
}

void machine::pause_until(time_point deadline) {
    assert(running_ != nullptr && "only a simulated thread can wait");
    if (deadline != time_point::max()) wake_at(deadline, *running_);
    const cancel_shield own_scopes;  // They are thread_local, and so would apply to the other simulated threads.
    running_->fiber_.pause();
}

void machine::wake_at(time_point when, simulated_thread& who) {
    time_.at(when, [this, thread = who.weak_from_this(), turn = who.turns_] {
        const auto sleeper = thread.lock();
        if (!sleeper || sleeper->turns_ != turn) return;
        if (frozen()) {
            wake_at(frozen_until_, *sleeper);
        } else {
            run(*sleeper);
        }
    });
}

void machine::run(simulated_thread& who) {
    ++who.turns_;
    running_ = &who;
    client_work.counts = true;
    who.fiber_.resume();
    client_work.counts = false;
    running_ = nullptr;
    if (!who.finished()) return;
    who.ended_.notify();
    std::erase_if(unfinished_, [&who](const auto& each) { return each.get() == &who; });
}

}  // namespace valkeyxx::simulation
