// The background thread of a synchronous client, which does the I/O at full load: see decision 023.
#include <algorithm>
#include <new>
#include <system_error>
#include <utility>

#include "client/engine/threads/leader_follower.hpp"
#include "io/context.hpp"

namespace valkeyxx::clients {
namespace {

using namespace std::chrono_literals;

constexpr auto review_interval = 200ms;
// How long the event loop waits for the background thread, unless somebody gives it work: longer and longer while it
// has none. It connects, and keeps the time; connections that are ready do not need it.
constexpr auto shortest_loop_pause = 1ms;
constexpr auto longest_loop_pause = 8ms;
// Then connections get their turn.
constexpr int most_loop_handlers = 64;

}  // namespace

// If the system refuses a file, a thread or memory, callers continue without the thread until the next sample.
void leader_follower::begin_thread_if_needed() {
    if (!load_.needs_thread(io::clock::now()) || over_ || !thread_ended_ || !engine_.settings().io_thread) return;
    if (thread_.joinable()) thread_.join();
    if (!watch_.open()) return;
    try {
        thread_ = io::start_thread([this] { run_thread(); });
        thread_ended_ = false;
        engine_.set_drive(drive::by_loop);
    } catch (const std::system_error&) {
        watch_.close();
    } catch (const std::bad_alloc&) {
        watch_.close();
    }
}

bool leader_follower::leave_to_thread(queued_call& submits, waiter& w) {
    w.is_queued_ = true;
    w.wake_.join(group_);
    const auto taken = calls_.add(submits);
    if (taken == call_queue::taken::no) {
        w.is_queued_ = false;
        return false;
    }
    if (taken == call_queue::taken::first) watch_.wake();
    w.wake_.wait();
    return true;
}

void leader_follower::begin(queued_call& e) {
    ++queued_callers_;
    e.begin(e);
}

void leader_follower::begin_calls() {
    engine_.called(io::clock::now());
    calls_.take_all([this](queued_call& e) { begin(e); });
    together_ = std::max(together_, queued_callers_);
}

void leader_follower::read_replies(std::span<const std::uint32_t> arrived) {
    const engine::turn replies{engine_};
    reads_replies_ = true;
    engine_.watched().read(arrived);
    reads_replies_ = false;
    half_of_callers_ = (answered_.size() + queued_callers_ + sleepers_.size() + 1) / 2;
}

// Half of the callers at a time: the servers work on the next commands of one half while the other half runs. Callers
// on the same processor run during the yield, so their commands share a write. Without it, halves only cost more.
void leader_follower::wake_answered() noexcept {
    const bool yields = processor_.allowed();
    wake(answered_, yields ? half_of_callers_ : answered_.size());
    if (yields && !calls_.any()) processor_.yield();
}

// One round of the background thread: what has arrived, what threads have left, and the event loop.
void leader_follower::serve() {
    watched_connections& connections = engine_.watched();
    const auto arrived = watch_.wait(loop_pause_, [&] {
        return calls_.any() || !answered_.empty() || connections.has_loop_work() || loop_due_ == io::time_point{} ||
               over_;
    });
    if (!arrived.empty()) read_replies(arrived);
    if (!answered_.empty()) wake_answered();
    if (calls_.any()) {
        const engine::turn commands{engine_};
        begin_calls();
    }
    const auto now = io::clock::now();
    const bool asked = connections.take_loop_work();
    if (!asked && now < loop_due_) return;
    int handlers = 0;
    while (handlers < most_loop_handlers && engine_.loop().poll_one() != 0) ++handlers;
    // Whether there were handlers says nothing: Asio also counts the events of sockets that the watch serves.
    // The announcements of sentinels may arrive there.
    loop_pause_ =
        asked || engine_.uses_sentinel() ? shortest_loop_pause : std::min(2 * loop_pause_, longest_loop_pause);
    loop_due_ = handlers == most_loop_handlers ? io::time_point{} : now + loop_pause_;
}

// Accepts queued calls. Requires that the watch is open, and closes it.
void leader_follower::serve_full_load(std::unique_lock<std::mutex>& lock) {
    if (!engine_.report().wants_starts()) calls_.reopen();  // a queued call would start its command on this thread
    loop_due_ = io::time_point{};                           // at once: callers may have posted work
    engine_.watched().begin(watch_);
    do {
        lock.unlock();
        const auto until = io::clock::now() + review_interval;
        while (!over_ && io::clock::now() < until) serve();
        wake(answered_, answered_.size());
        lock.lock();
    } while (!over_ && load_.still_needs_thread(io::clock::now()));
    together_ = 0;
    engine_.watched().end();
    watch_.close();
    engine_.called(
        io::clock::now());  // user code may have blocked this thread: the deadlines of queued calls can be over
    calls_.close([this](queued_call& e) { begin(e); });
}

// Waits until the queued calls that have started have ended. A command that blocks can take hours. False: callers meet
// again in the meantime, and the watch is open.
bool leader_follower::finish_calls(std::unique_lock<std::mutex>& lock) {
    if (queued_callers_ != 0) engine_.flush_soon();
    while (queued_callers_ != 0) {
        if (std::exchange(together_, 0) > 1 && !over_ && watch_.open()) return false;
        lock.unlock();
        engine_.loop().run_one_for(review_interval);
        lock.lock();
    }
    return true;
}

void leader_follower::run_thread() {
    std::unique_lock lock{engine_.mutex()};
    // Two threads in the event loop could take the events that should wake each other.
    while (driver_ != nullptr) {
        driver_left_.reset();
        io::post(engine_.loop(), [] {});
        lock.unlock();
        driver_left_.wait_until(io::clock::now() + 1ms);
        lock.lock();
    }
    do {
        serve_full_load(lock);
    } while (!finish_calls(lock));
    lock.unlock();
    {
        const engine::turn last{engine_};  // its end wakes the remaining waiters
        engine_.set_drive(drive::by_waiters);
        pass_on();
    }
    lock.lock();
    thread_ended_ = true;
}

void leader_follower::end_thread() {
    {
        const std::lock_guard lock{engine_.mutex()};
        over_ = true;
        if (thread_.joinable()) {
            watch_.wake();
            io::post(engine_.loop(), [] {});
        }
    }
    if (thread_.joinable()) thread_.join();
}

}  // namespace valkeyxx::clients
