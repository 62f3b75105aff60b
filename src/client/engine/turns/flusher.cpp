#include "client/engine/turns/flusher.hpp"

#include <algorithm>
#include <utility>

#include "client/engine/engine.hpp"
#include "io/context.hpp"

namespace valkeyxx::clients {
namespace {

[[gnu::always_inline]] inline bool requests_wait_in(engine& e) noexcept {
    return e.limits().has_waiting() || e.order().has_woken() || e.gate().has_waiting() || hooks::has_waiting(e);
}

}  // namespace

bool flusher::has_waiting() const noexcept {
    return requests_wait_in(engine_);
}

[[gnu::noinline]] bool flusher::can_resume() const noexcept {
    return engine_.limits().can_admit() || engine_.order().has_woken() || engine_.gate().can_resume() ||
           hooks::can_resume(engine_);
}

void flusher::flush(std::unique_lock<std::mutex>* lock) noexcept {
    const bool is_from_outside = std::exchange(called_from_outside_, false);
    const bool may_delay = !is_from_outside && !engine_.is_synchronous();
    // Limited, since other threads can add work during each of them: this one would never get to read.
    int unlocked_writes = is_from_outside && lock != nullptr ? 16 : 0;
    // A failed flush moves requests to other connections, which need a flush then, too. So do connections of requests
    // that are admitted because others have ended.
    do {
        if (requests_wait_in(engine_)) [[unlikely]]
            resume();
        while (!dirty_.empty()) {
            connection& next = dirty_.front();
            dirty_.pop_front();
            if (may_delay && next.write_can_wait() && !engine_.loop().stopped()) {
                next.delay_write();
            } else if (unlocked_writes != 0) {
                --unlocked_writes;
                next.flush_marked(*lock);
            } else {
                next.flush_marked();
            }
        }
    } while (requests_wait_in(engine_) && can_resume());
}

void flusher::write_all() noexcept {
    while (!dirty_.empty()) {
        connection& next = dirty_.front();
        dirty_.pop_front();
        next.flush_marked();
    }
}

[[gnu::noinline]] void flusher::resume() noexcept {
    engine_.order().resume();
    engine_.gate().resume();
    hooks::resume(engine_);
    engine_.limits().admit_waiting();
    hooks::before_writing(engine_);
}

// The event loop may already know of replies on other connections, and their callbacks will start commands for the same
// nodes. If each turn wrote for itself, n connections that are readable together would lead to n writes to each node.
bool flusher::can_wait() const noexcept {
    if (engine_.is_synchronous() || engine_.one_shard() || engine_.closed()) return false;
    if (can_resume()) return false;  // until they are admitted, a limit would refuse new commands
    return std::any_of(dirty_.begin(), dirty_.end(), [](const connection& c) { return c.awaits_reply(); }) &&
           !engine_.loop().stopped();
}

}  // namespace valkeyxx::clients
