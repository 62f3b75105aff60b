#include "patterns/common/background_loop.hpp"

#include <algorithm>
#include <coroutine>
#include <functional>
#include <utility>

#include "patterns/common/failures.hpp"

namespace valkeyxx::patterns {
namespace {

thread_local constinit const background_loop* loop_of_this_thread = nullptr;

}  // namespace

// Requires the mutex of the loop.
struct background_loop::alarm {
    // An entry for the timetable, so that a task needs no memory to suspend.
    static timetable::node_type at(time_point time) {
        timetable one;
        return one.extract(one.emplace(time, std::make_shared<alarm>()));
    }

    std::coroutine_handle<> sleeper;
    std::optional<timetable::iterator> entry;
    bool has_rung = false;
};

struct background_loop::reply final : detail::receiver {
    reply(background_loop& of, std::shared_ptr<alarm> first) noexcept : loop{of}, awaited{std::move(first)} {}
    void deliver(reply_view view) noexcept override { outcome = detail::decode_safely<value>(view); }
    void fail(error why) noexcept override { outcome = std::move(why); }
    void finish() override {
        has_arrived = true;
        loop.ring(*awaited);
    }

    background_loop& loop;
    std::shared_ptr<alarm> awaited;
    bool has_arrived = false;
    result<value> outcome = value{};
};

class background_loop::suspension : public std::suspend_always {
  public:
    suspension(background_loop& loop, timetable::node_type& entry) noexcept : loop_{&loop}, entry_{&entry} {}

    [[gnu::noinline]] void await_suspend(std::coroutine_handle<> sleeper) const noexcept {
        const std::lock_guard guard{loop_->mutex_};
        alarm& one = *entry_->mapped();
        if (one.has_rung) entry_->key() = now();
        one.sleeper = sleeper;
        one.entry = loop_->suspended_.insert(std::move(*entry_));
        if (loop_->wake()) loop_->changed_.notify_one();
    }

  private:
    background_loop* loop_;
    timetable::node_type* entry_;
};

void background_loop::start(client& c) {
    const std::lock_guard guard{mutex_};
    if (stops_) throw exception{closed_error()};
    if (thread_.joinable()) return;
    calls_ = std::make_unique<detail::call_group>(c);
    thread_ = io::start_thread([self = shared_from_this()] { self->run(); });
}

void background_loop::stop() noexcept {
    std::unique_lock guard{mutex_};
    stops_ = true;
    if (!thread_.joinable()) return;
    if (wake()) changed_.notify_one();
    if (!is_this_thread()) task_ended_.wait(guard, [this] { return !calls_; });
    // A task that is left may wait for the caller: for a job that calls exit().
    if (!has_ended_) return thread_.detach();
    guard.unlock();
    thread_.join();
}

bool background_loop::is_this_thread() const noexcept {
    return loop_of_this_thread == this;
}

void background_loop::spawn(task<> work, event ended) {
    run_task(std::move(work), std::move(ended), alarm::at(now()));
}

detached background_loop::run_task(std::optional<task<>> work, event ended, timetable::node_type first_turn) {
    co_await suspension{*this, first_turn};
    co_await *work;
    work.reset();
    ended.set();
    const std::lock_guard guard{mutex_};
    task_ended_.notify_all();
}

void background_loop::await(const std::vector<event>& ends) noexcept {
    for (const event& ended : ends) {
        if (ended.is_set()) continue;
        std::unique_lock guard{mutex_};
        task_ended_.wait(guard, [&] { return ended.is_set(); });
    }
}

task<> background_loop::sleep(time_point until, std::array<event, 4> ends) {
    timetable::node_type entry = alarm::at(until);
    const std::function<void()> ring_it = [self = shared_from_this(), one = entry.mapped()] { self->ring(*one); };
    std::array<std::optional<event::watch>, 4> watches;
    for (std::size_t i = 0; i < ends.size(); ++i) {
        if (ends[i].can_be_set()) watches[i].emplace(ends[i], ring_it);
    }
    co_await suspension{*this, entry};
}

task<result<value>> background_loop::execute(command<value> c, event stop, event closed) {
    if (!calls_) co_return closed_error();
    // Nothing may throw while the call is in progress, so both waits are prepared before it.
    timetable::node_type any_event = alarm::at(time_point::max());
    timetable::node_type arrival = alarm::at(time_point::max());
    reply call{*this, any_event.mapped()};
    const std::function<void()> interrupt = [self = shared_from_this(), one = any_event.mapped()] { self->ring(*one); };
    const event::watch on_stop{stop, interrupt};
    const event::watch on_close{closed, interrupt};

    calls_->start(c.encoded(), call);
    co_await suspension{*this, any_event};
    if (!call.has_arrived) {
        call.awaited = arrival.mapped();
        calls_->cancel(call);
        co_await suspension{*this, arrival};
    }
    co_return std::move(call.outcome);
}

void background_loop::ring(alarm& one) noexcept {
    std::unique_lock guard{mutex_};
    if (std::exchange(one.has_rung, true) || !one.entry) return;
    auto entry = suspended_.extract(*one.entry);
    entry.key() = std::min(entry.key(), now());
    one.entry = suspended_.insert(std::move(entry));
    if (!wake()) return;
    guard.unlock();  // or the thread would wake up only to wait for the mutex
    changed_.notify_one();
}

bool background_loop::wake() noexcept {
    if (is_this_thread()) return false;
    if (std::exchange(waits_in_client_, false)) calls_->wake();
    return true;
}

void background_loop::run() {
    loop_of_this_thread = this;
    std::unique_lock guard{mutex_};
    for (;;) {
        // With a limit, or tasks that wake each other could keep the replies of others waiting.
        const time_point limit = after(std::chrono::milliseconds{1});
        while (!suspended_.empty() && suspended_.begin()->first <= std::min(now(), limit)) {
            const auto due = suspended_.extract(suspended_.begin());
            due.mapped()->entry.reset();
            guard.unlock();
            due.mapped()->sleeper.resume();
            guard.lock();
        }
        if (stops_ && calls_ && calls_->empty()) {
            calls_.reset();
            task_ended_.notify_all();
        }
        has_ended_ = stops_ && suspended_.empty();
        if (has_ended_) return;
        const time_point latest = after(std::chrono::hours{24});  // some systems cannot wait until time_point::max()
        const time_point next = suspended_.empty() ? latest : std::min(latest, suspended_.begin()->first);
        if (!calls_ || calls_->empty()) {
            changed_.wait_until(guard, next);
            continue;
        }
        waits_in_client_ = true;
        guard.unlock();
        calls_->wait(next - now());
        guard.lock();
        waits_in_client_ = false;
    }
}

}  // namespace valkeyxx::patterns
