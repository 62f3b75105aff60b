#include "patterns/common/waiting_lines.hpp"

#include <utility>

namespace valkeyxx::patterns {

waiting_lines::place::place(waiting_lines& all, const std::string& name) : all_{all} {
    std::list<event> added{turn_};
    position_ = added.begin();
    const std::lock_guard guard{all_.mutex_};
    line_ = all_.lines_.try_emplace(name).first;
    std::list<event>& turns = line_->second.turns;
    if (turns.empty()) turn_.set();  // it has no watches yet
    turns.splice(turns.end(), added);
}

waiting_lines::place::~place() {
    by_name::node_type ended;  // its subscription ends without the mutex
    event next = event::never();
    {
        const std::lock_guard guard{all_.mutex_};
        line& own = line_->second;
        const bool was_first = position_ == own.turns.begin();
        own.turns.erase(position_);
        if (own.turns.empty()) {
            ended = all_.lines_.extract(line_);
        } else if (was_first) {
            own.owes_attempt = !has_succeeded_;
            next = own.turns.front();
        }
    }
    next.set();
}

task<result<void>> waiting_lines::place::listen(runner& run, std::string channel, time_point until, event stop) {
    line& own = line_->second;
    if (std::exchange(own.owes_attempt, false)) co_return result<void>{};
    // The start of the subscription ends a wait too, so a message before it is not missed.
    if (!own.messages) own.messages = run.subscribe(channel);
    auto waited = co_await own.messages->wait(run, until, stop);
    if (!waited && waited.error() != errc::cancelled) own.messages.reset();  // it may have ended for good
    co_return waited;
}

}  // namespace valkeyxx::patterns
