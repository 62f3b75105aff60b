// The end of a turn: writes the output buffers, runs completion handlers without the lock, and sets the timer.
#include "client/engine/engine.hpp"
#include "io/context.hpp"

#include <algorithm>
#include <exception>
#include <iterator>
#include <new>
#include <utility>

namespace valkeyxx::clients {
namespace {

// After close(), completions may start commands, which are refused and may lead to further ones. This is more than the
// length of any such chain that ends.
constexpr int rounds_of_refusals = 64;

// How many calls of run_completions() are in progress in this thread, for all clients together.
thread_local constinit int completing_rounds = 0;

}  // namespace

void engine::run_timers(io::time_point now) {
    timers_.run(now);
}

void engine::start_pause(pause& p, io::time_point until) noexcept {
    if (closed_) {
        p.on_due(until);
        return;
    }
    pauses_.push_back(p);
    timers_.add(p, until);
}

void engine::cancel(pause& p) noexcept {
    timer_queue::remove(p);
    p.unlink();
}

void engine::flush_dirty() noexcept {
    const bool may_delay = !std::exchange(called_from_outside_, false);
    // A failed flush moves requests to other connections, which need a flush then, too. So do connections of requests
    // that are admitted because others have ended.
    do {
        if (room_is_waited_for()) [[unlikely]]
            admit_waiting();
        while (!dirty_.empty()) {
            connection& next = dirty_.front();
            dirty_.pop_front();
            if (may_delay && next.write_can_wait() && !loop_.stopped()) {
                next.delay_write();
            } else {
                next.flush_marked();
            }
        }
    } while (room_is_waited_for() && somebody_can_go());
    retired_.clear();
    retired_connections_.clear();
}

void engine::flush_soon() noexcept {
    if (drive_ == drive::by_waiters) {
        flush_dirty();
        arm_timer();
    } else if (!completing_here()) {
        called_from_outside_ = true;
        // Not immediately: commands that are submitted before the loop runs this leave in the same write.
        post_flush();
    }
}

void engine::visit::end() noexcept {
    engine_.flush_soon();
    // Without an event loop, nothing else runs the completions. If this thread is already running one, the outer call
    // runs the new ones, too.
    if (engine_.alone() && !engine_.completing_here()) [[unlikely]]
        engine_.end_turn(lock_);
}

void engine::post_flush() noexcept {
    if (std::exchange(flush_posted_, true)) return;
    io::post_made(loop_, [this] {
        return [self = self()] {
            std::unique_lock lock{self->mutex_};
            self->flush_posted_ = self->alone();
            self->end_turn(lock, flush::now);
        };
    });
    watched_.loop_has_work();
}

// The event loop may already know of replies on other connections, and their callbacks will start commands for the same
// nodes. If each turn wrote for itself, n connections that are readable together would lead to n writes to each node.
bool engine::flush_can_wait() const noexcept {
    if (has_waiters_ || one_shard() || closed_) return false;
    if (somebody_can_go()) return false;  // until they are admitted, a limit would refuse new commands
    return std::any_of(dirty_.begin(), dirty_.end(), [](const connection& c) { return c.awaits_reply(); }) &&
           !loop_.stopped();
}

void engine::end_turn(std::unique_lock<std::mutex>& lock, flush when) noexcept {
    if (inherited_) {
        const refusal here;
        while (!completions_.empty() && !completing_here()) run_completions(lock);
        return;
    }
    start_staged();  // of another thread, whose callback may take long
    int rounds = 0;
    while (!completions_.empty() || !dirty_.empty() || !retired_.empty() || !retired_connections_.empty() ||
           somebody_can_go()) {
        // Completions first: the commands that they submit leave in the same write.
        if (completions_.empty()) {
            if (rounds != 0 && when == flush::may_wait && flush_can_wait()) {
                post_flush();
                break;
            }
            flush_dirty();
            continue;
        }
        // Commands that completions start may end immediately (a cached reply, a refusal), and their completions may
        // start more of them. So the event loop reads from the network after each round: otherwise the client would
        // never process an invalidation. After close(), there are enough rounds for every chain of commands that ends,
        // and the event loop runs the remaining completions. Only the last turn must run all, since later ones would
        // find no client.
        if (drive_ == drive::by_loop && !is_last_ && rounds == (closed_ ? rounds_of_refusals : 1)) {
            flush_dirty();
            post_flush();
            break;
        }
        run_completions(lock);
        ++rounds;
    }
    if (!closed_) arm_timer();
}

void engine::run_completions(std::unique_lock<std::mutex>& lock) {
    completing here;
    here.round = ++rounds_;
    here.has_loop = !is_last_ && !inherited_;  // also if one of them destroys the client: the loop is still running
    here.left.swap(completions_);
    here.replies.swap(replies_);
    completing_.push_back(here);
    ++completing_rounds;
    const bool stages = !closed_ && !nothing_is_plain_ && staged_.open();
    lock.unlock();
    while (!here.left.empty()) {
        completion& c = here.left.front();
        here.left.pop_front();
        prefetch_call(std::next(here.left.begin()).pointed_node());  // the list is a ring, so there always is one
        try {
            c.run();
        } catch (...) {
            leave_to_loop(std::current_exception());
        }
    }
    lock.lock();
    start_staged();
    if (stages) staged_.close();
    if (here.replies && !replies_) reuse_replies(std::move(here.replies));
    --completing_rounds;
    completing_.erase(completing_.iterator_to(here));
    if (closed_) completed_.notify_all();
}

void engine::leave_to_loop(std::exception_ptr why) noexcept {
    const std::lock_guard lock{mutex_};
    const auto here = std::find_if(completing_.rbegin(), completing_.rend(),
                                   [](const completing& c) { return c.thread == std::this_thread::get_id(); });
    if (here == completing_.rend() || !here->has_loop) std::terminate();
    io::post_made(loop_, [&why] { return [why] { std::rethrow_exception(why); }; });
}

// If a completion closes the client, those that this thread has not run yet must run before the client is gone.
void engine::take_back_completions() noexcept {
    for (completing& c : completing_) {
        if (c.thread != std::this_thread::get_id()) continue;
        completions_.splice_after(completions_.last(), c.left);
        if (c.replies) c.replies->spare_in_use = true;
    }
}

std::uint64_t engine::close_and_tell(bool waits) {
    std::unique_lock lock{mutex_};
    take_back_completions();
    close();
    end_turn(lock);
    if (!waits || completing_anywhere()) return rounds_;
    // Not for completions that begin later: they may start commands, which are refused, and do so forever.
    completed_.wait(lock, [this, last = rounds_] {
        return std::none_of(completing_.begin(), completing_.end(), [last](const auto& c) { return c.round <= last; });
    });
    return rounds_;
}

void engine::leave_loop(bool waits) {
    std::unique_lock lock{mutex_};
    take_back_completions();
    close();
    is_last_ = true;
    end_turn(lock);
    while (waits && !completing_.empty() && !completing_here()) {
        completed_.wait(lock, [this] { return completing_.empty() || !completions_.empty(); });
        end_turn(lock);
    }
    flush_posted_ = true;  // nothing is ever posted to the loop
    timer_.reset();
}

bool engine::completing_here() const noexcept {
    return std::any_of(completing_.begin(), completing_.end(),
                       [](const completing& c) { return c.thread == std::this_thread::get_id(); });
}

bool engine::completing_anywhere() noexcept {
    return completing_rounds != 0;
}

void engine::arm_timer() noexcept {
    if (timers_.bound() >= armed_ || timers_.find_bound() >= armed_ || alone()) return;
    armed_ = timers_.bound();
    try {
        timer_->expires_at(armed_);
        timer_->async_wait([self = self()](boost::system::error_code ec) {
            if (ec) return;  // the timer was set again, or the client is closed
            const turn piece{*self};
            self->armed_ = io::time_point::max();
            self->run_timers(io::clock::now());
        });
    } catch (const std::bad_alloc&) {
        armed_ = io::time_point::max();
        post_flush();  // the end of that turn sets the timer
    }
}

}  // namespace valkeyxx::clients
