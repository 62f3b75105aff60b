#include "machine/event_loop.hpp"

#include <utility>

namespace valkeyxx::simulation {

void event_loop::post(task<> handler) {
    if (shut_down_) return;
    if (!by_threads_) return machine::current().time().after({}, std::move(handler));
    ready_.push_back(std::move(handler));
    news_.notify();
}

void event_loop::add(std::vector<task<>>& events, task<> handler) {
    if (shut_down_) return;
    if (!by_threads_) return handler();
    events.push_back(std::move(handler));
    news_.notify();
}

bool event_loop::poll_one() {
    if (stopped_) return false;
    if (left_in_pass_ == 0) {
        for (auto* const events : {&sockets_, &timers_}) {
            for (task<>& handler : *events) ready_.push_back(std::move(handler));
            events->clear();
        }
        left_in_pass_ = ready_.size();
    }
    if (left_in_pass_ == 0) return false;
    --left_in_pass_;
    task<> handler = std::move(ready_.front());
    ready_.pop_front();
    handler();
    return true;
}

bool event_loop::run_one_until(time_point deadline) {
    while (!stopped_ && scheduler::now() < deadline) {
        if (poll_one()) return true;
        news_.sleep_until(deadline);
    }
    return false;
}

void event_loop::stop() {
    stopped_ = true;
    news_.notify();
}

void event_loop::shut_down() noexcept {
    stopped_ = shut_down_ = true;
    ready_.clear();
    sockets_.clear();
    timers_.clear();
}

}  // namespace valkeyxx::simulation
