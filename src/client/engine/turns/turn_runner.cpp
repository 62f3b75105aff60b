#include "client/engine/turns/turn_runner.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <new>
#include <thread>

#include "client/engine/engine.hpp"
#include "io/context.hpp"
#include "io/event.hpp"

#include <valkeyxx/detail/prefetch.hpp>

namespace valkeyxx::clients {
namespace {

// After close(), completions may start commands, which are refused and may lead to further ones. This is more than the
// length of any such chain that ends.
constexpr int rounds_of_refusals = 64;

// Completions that only get cached replies run without a look at the network, which costs more than several of them.
constexpr int rounds_of_hits = 64;
constexpr std::chrono::milliseconds time_for_hits{1};

constexpr std::chrono::milliseconds between_looks_at_pops{1};

// How many calls of run_completions() are in progress in this thread, for all clients together.
thread_local constinit int completing_rounds = 0;

// Replies take 22 bytes and more. This is enough for what one read brings.
constexpr std::size_t kept_replies = 262144;
// Nodes refer to them with 32 bits.
constexpr std::size_t most_replies = std::size_t{1} << 30U;

}  // namespace

turn_runner::turn_runner(engine& e) : engine_{e}, output_{e}, timer_{std::make_unique<io::timer>(e.loop())} {}

turn_runner::~turn_runner() = default;

stored_replies* turn_runner::more_room_for_replies(std::size_t bytes) noexcept try {
    if (!replies_) replies_ = std::make_unique<stored_replies>();
    if (replies_->text.size() + bytes > most_replies) return nullptr;
    static_cast<void>(replies_->text.prepare(bytes));
    return replies_.get();
} catch (const std::bad_alloc&) {
    return nullptr;
}

void turn_runner::reuse_replies(std::unique_ptr<stored_replies> done) noexcept {
    done->spare_in_use = false;
    done->text.clear();
    done->text.trim(kept_replies);
    done->nodes.clear();
    if (done->nodes.capacity() * sizeof(resp::node) > kept_replies) done->nodes = std::vector<resp::node>{};
    replies_ = std::move(done);
}

void turn_runner::start_all_staged() noexcept {
    engine_.called(engine_.times().now());
    io::time_point now{};  // read once for all cached reads
    bool is_plain = true;  // A run looks at all commands first, so it is not tried for each of many tracked ones.
    for (auto rest = staged_.take(); !rest.empty(); rest = rest.subspan(1)) {
        if (is_plain && rest.front()->facts().how != handling::cached)
            rest = rest.subspan(engine_.writer().write(rest));
        if (rest.empty()) return;
        request& next = *rest.front();
        if (next.facts().how == handling::cached) {
            if (now == io::time_point{}) now = io::clock::now();
            hooks::submit_cached(engine_, next, now);
        } else {
            is_plain = engine_.submit(next);
        }
    }
}

void turn_runner::start_pause(pause& p, io::time_point until) noexcept {
    if (engine_.closed()) {
        p.on_due(until);
        return;
    }
    pauses_.push_back(p);
    engine_.timers().add(p, until);
}

void turn_runner::cancel(pause& p) noexcept {
    timer_queue::remove(p);
    p.unlink();
}

void turn_runner::flush_soon() noexcept {
    if (engine_.driven() == drive::by_waiters) {
        flush_now();
        if (engine_.timers().bound() < armed_) arm_timer();
    } else if (!completing_here()) {
        output_.called_from_outside();
        // Not immediately: commands that are submitted before the loop runs this leave in the same write.
        post_flush();
    }
}

void turn_runner::flush_soon(std::unique_lock<std::mutex>& lock) noexcept {
    if (engine_.driven() != drive::by_waiters) return flush_soon();
    output_.called_from_outside();
    flush_now(&lock);
    if (engine_.timers().bound() < armed_) arm_timer();
}

bool turn_runner::at_rest() const noexcept {
    return engine_.driven() == drive::by_waiters && has_nothing_to_flush();
}

void turn_runner::flush_if_needed() noexcept {
    if (!has_nothing_to_flush() || !completions_.empty()) flush_soon();
}

[[gnu::always_inline]] inline bool turn_runner::has_nothing_to_flush() const noexcept {
    return output_.empty() && retired_.empty() && retired_connections_.empty() && !output_.has_waiting() &&
           engine_.timers().bound() >= armed_;
}

void turn_runner::end_call(std::unique_lock<std::mutex>& lock) noexcept {
    // The turn whose completion this is takes care of the write and of further completions.
    const bool in_turn =
        engine_.driven() == drive::by_loop && !completing_.empty() && completing_.back().thread == io::this_thread_id();
    if (in_turn) {
        if (hooks::send_ahead(engine_)) [[unlikely]]
            output_.write_all();
        return;
    }
    if (!flush_posted_ && !engine_.is_synchronous() && !completing_here()) {
        // As flush_soon(). But the thread of the event loop may run at once, and should find the lock free.
        output_.called_from_outside();
        flush_posted_ = was_posted_unlocked_ = true;
        ++posting_.plain();
        lock.unlock();
        post_turn();
        posting_.fetch_sub(1);  // from now on, the client may be destroyed
        return;
    }
    flush_soon();
    // Without an event loop, nothing else runs the completions. If this thread is already running one, the outer call
    // runs the new ones, too.
    if (!has_loop() && !completing_here()) [[unlikely]]
        end_turn(lock);
}

bool turn_runner::has_loop() const noexcept {
    return !engine_.inherited() && timer_;
}

[[gnu::always_inline]] inline void turn_runner::flush_now(std::unique_lock<std::mutex>* lock) noexcept {
    if (!engine_.inherited()) [[likely]]
        output_.flush(lock);
    if (!retired_.empty() || !retired_connections_.empty()) [[unlikely]]
        destroy_retired();
}

[[gnu::noinline]] void turn_runner::destroy_retired() noexcept {
    retired_.clear();
    retired_connections_.clear();
}

void turn_runner::post_flush() noexcept {
    // The caller may run the event loop next, and must not find it empty because another thread is slow to post.
    const bool may_be_late = std::exchange(was_posted_unlocked_, false) && posting_.load() != 0 && has_loop();
    if (std::exchange(flush_posted_, true) && !may_be_late) return;
    post_turn();
    engine_.watched().loop_has_work();
}

// Does not require the lock.
void turn_runner::post_turn() noexcept {
    io::post_made(engine_.loop(), [this] {
        return [this, self = engine_.self()] {
            std::unique_lock lock{self->mutex()};
            flush_posted_ = !has_loop();
            end_turn(lock, flush::now);
        };
    });
}

void turn_runner::end_turn(std::unique_lock<std::mutex>& lock, flush when) noexcept {
    if (engine_.inherited()) {
        const refusal here;
        while (!completions_.empty() && !completing_here()) run_completions(lock);
        return;
    }
    start_staged();  // of another thread, whose callback may take long
    int rounds = 0;
    int most_rounds = 1;
    const auto hit_before_turn = last_hit_;
    bool only_of_others = false;  // the completions that wait were added by other threads during the last round
    while (!completions_.empty() || !output_.empty() || !retired_.empty() || !retired_connections_.empty() ||
           output_.can_resume()) {
        // Completions first: the commands that they submit leave in the same write.
        if (completions_.empty()) {
            if (rounds != 0 && when == flush::may_wait && output_.can_wait()) {
                post_flush();
                break;
            }
            flush_now(&lock);
            only_of_others = false;
            continue;
        }
        // Commands that completions start may end immediately (a cached reply, a refusal), and their completions may
        // start more of them. So the event loop reads from the network after each round: otherwise the client would
        // never process an invalidation. After close(), there are enough rounds for every chain of commands that ends,
        // and the event loop runs the remaining completions. Refused calls of other threads get no further round, since
        // they can come faster than they run. Only the last turn must run all, since later ones would find no client.
        if (engine_.driven() == drive::by_loop && !is_last_ &&
            rounds >= (engine_.closed() && !only_of_others ? most_rounds - 1 + rounds_of_refusals : most_rounds)) {
            flush_now();
            post_flush();
            break;
        }
        const auto hit_before_round = last_hit_;
        const std::uint64_t chained_before_round = chained_;
        run_completions(lock);
        only_of_others = chained_ == chained_before_round;
        ++rounds;
        if (last_hit_ != hit_before_round && output_.empty() && rounds < rounds_of_hits &&
            last_hit_ - hit_before_turn < time_for_hits)
            ++most_rounds;
    }
    engine_.closed() ? keep_timer_for_pops() : arm_timer();
}

void turn_runner::run_completions(std::unique_lock<std::mutex>& lock) {
    completing here;
    here.round = ++rounds_;
    here.has_loop =
        !is_last_ && !engine_.inherited();  // also if one of them destroys the client: the loop is still running
    here.left.swap(completions_);
    here.replies.swap(replies_);
    if (here.replies) here.replies->left = &here.left;
    completing_.push_back(here);
    ++completing_rounds;
    const bool stages =
        !engine_.closed() && !engine_.tracks_all() && engine_.plain().allows_staging() && staged_.open();
    lock.unlock();
    while (!here.left.empty()) {
        completion& c = here.left.front();
        here.left.pop_front();
        // The list is a ring, so there always is a next one.
        detail::prefetch_range<0, 128>(detail::address_number(std::next(here.left.begin()).pointed_node()));
        try {
            c.run();
        } catch (...) {
            leave_to_loop(std::current_exception());
        }
    }
    lock.lock();
    if (here.replies && !replies_) reuse_replies(std::move(here.replies));
    start_staged();
    if (stages) staged_.close();
    --completing_rounds;
    completing_.erase(completing_.iterator_to(here));
    if (engine_.closed()) completed_.notify_all();
}

void turn_runner::leave_to_loop(std::exception_ptr why) noexcept {
    const std::lock_guard lock{engine_.mutex()};
    const auto here = std::find_if(completing_.rbegin(), completing_.rend(),
                                   [](const completing& c) { return c.thread == io::this_thread_id(); });
    if (here == completing_.rend() || !here->has_loop) std::terminate();
    io::post_made(engine_.loop(), [&why] { return [why] { std::rethrow_exception(why); }; });
}

// If a completion closes the client, those that this thread has not run yet must run before the client is gone.
void turn_runner::take_back_completions() noexcept {
    for (completing& c : completing_) {
        if (c.thread != io::this_thread_id()) continue;
        completions_.splice_after(completions_.last(), c.left);
        if (c.replies) c.replies->spare_in_use = true;
    }
}

// The event loop may be stopped, or this may be its thread. So this thread reads the connections, too.
void turn_runner::await_pops(std::unique_lock<std::mutex>& lock) noexcept {
    end_turn(lock);
    if (completing_anywhere()) return;
    while (!engine_.inherited() && engine_.exclusive().has_ending_pops()) {
        lock.unlock();
        io::event{}.wait_until(io::clock::now() + between_looks_at_pops);
        lock.lock();
        engine_.exclusive().look_at_pops();
        end_turn(lock);
    }
}

void turn_runner::close_and_tell() {
    std::unique_lock lock{engine_.mutex()};
    take_back_completions();
    engine_.close();
    await_pops(lock);
    if (completing_anywhere()) return;
    // Not for completions that begin later: they may start commands, which are refused, and do so forever.
    completed_.wait(lock, [this, last = rounds_] {
        return std::none_of(completing_.begin(), completing_.end(), [last](const auto& c) { return c.round <= last; });
    });
}

void turn_runner::leave_loop() {
    std::unique_lock lock{engine_.mutex()};
    take_back_completions();
    engine_.close();
    is_last_ = true;
    if (completing_anywhere() && !engine_.inherited()) engine_.exclusive().abandon_pops();
    await_pops(lock);
    while (!completing_.empty() && !completing_here()) {
        completed_.wait(lock, [this] { return completing_.empty() || !completions_.empty(); });
        end_turn(lock);
    }
    flush_posted_ = true;  // nothing is ever posted to the loop
    timer_.reset();
    while (posting_.load() != 0) std::this_thread::yield();
}

bool turn_runner::completing_here() const noexcept {
    return std::any_of(completing_.begin(), completing_.end(),
                       [](const completing& c) { return c.thread == io::this_thread_id(); });
}

bool turn_runner::completing_anywhere() noexcept {
    return completing_rounds != 0;
}

void turn_runner::arm_timer() noexcept {
    if (engine_.timers().bound() >= armed_ || engine_.timers().find_bound() >= armed_ || !has_loop()) return;
    armed_ = engine_.timers().bound();
    try {
        timer_->expires_at(armed_);
        timer_->async_wait([this, self = engine_.self()](boost::system::error_code ec) {
            if (ec) return;                 // the timer was set again, or the client is closed
            if (self->inherited()) return;  // timers would read and close the connections of the parent
            const engine::turn piece{*self};
            armed_ = io::time_point::max();
            self->run_timers(io::clock::now());
        });
    } catch (const std::bad_alloc&) {
        armed_ = io::time_point::max();
        post_flush();  // the end of that turn sets the timer
    }
}

void turn_runner::stop() noexcept {
    is_stopped_ = true;
    while (!pauses_.empty()) {
        pause& p = pauses_.front();
        timer_queue::remove(p);
        p.on_due(io::clock::now());
    }
    keep_timer_for_pops();
}

// A timer of a closed client must not keep the event loop running.
void turn_runner::keep_timer_for_pops() noexcept {
    if (!has_loop()) return;
    if (engine_.exclusive().has_ending_pops()) return arm_timer();
    timer_->cancel();
}

void turn_runner::inherit() noexcept {
    flush_posted_ = true;            // nothing is ever posted to the loop
    armed_ = io::time_point::min();  // and no timer is set
    of_parent_.waiting = std::move(completions_);
    std::construct_at(&completions_);  // if a thread was changing the queue, the move has not left it empty
    of_parent_.running = std::move(completing_);
    of_parent_.substitutes = std::move(retired_);
    of_parent_.connections = std::move(retired_connections_);
}

}  // namespace valkeyxx::clients
