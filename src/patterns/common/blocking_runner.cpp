// The runner for synchronous clients. Its tasks never suspend.
#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <list>
#include <mutex>

#include "io/thread.hpp"
#include "patterns/common/failures.hpp"
#include "patterns/common/runner.hpp"
#include "patterns/common/wake_up.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/client.hpp>

namespace valkeyxx::patterns::blocking {
namespace {

// Nothing wakes a thread when its cancel_scope is cancelled or the client is closed.
constexpr std::chrono::milliseconds check_interval{20};

// For a cancel_scope.
struct either_event {
    event first;
    event second;
    [[nodiscard]] bool stop_requested() const noexcept { return first.is_set() || second.is_set(); }
};

class sleeper {
  public:
    [[nodiscard]] event::watch wake_on(const event& e) const {
        return {e, [shared = state_] {
                    const std::lock_guard guard{shared->mutex};
                    shared->woken = true;
                    shared->changed.notify_one();
                }};
    }
    void sleep() const {
        std::unique_lock guard{state_->mutex};
        state_->changed.wait(guard, [this] { return state_->woken; });
    }
    void sleep_until(time_point until) const {
        std::unique_lock guard{state_->mutex};
        state_->changed.wait_until(guard, until, [this] { return state_->woken; });
    }

  private:
    struct state {
        std::mutex mutex;
        std::condition_variable changed;
        bool woken = false;
    };
    std::shared_ptr<state> state_ = std::make_shared<state>();
};

class subscription final : public channel_watch {
  public:
    subscription(client& c, const std::string& channel, event closed)
        : feed_{c.subscriber()}, closed_{std::move(closed)} {
        feed_.ssubscribe(channel);
    }
    task<result<void>> wait(time_point until, event stop) override { co_return receive(until, stop); }

  private:
    result<void> receive(time_point until, const event& stop) try {
        const cancel_scope scope{either_event{stop, closed_}};
        for (bool woken = false; now() < until;) {
            // One wake-up stands for all that have arrived.
            const auto m =
                woken ? feed_.try_next() : feed_.next(std::chrono::ceil<std::chrono::milliseconds>(until - now()));
            if (!m) break;
            woken = take_wake_up(feed_, *m) || woken;
        }
        return {};
    } catch (const exception& e) {
        return closed_.is_set() ? closed_error() : e.error();
    }

    subscriber feed_;
    event closed_;
};

class blocking_runner final : public runner {
  public:
    explicit blocking_runner(client& c) : client_{&c} {}
    ~blocking_runner() override { close(); }

    task<result<void>> wait(time_point until, event stop, event wake) override { co_return sleep(until, stop, wake); }

    task<> join(event done) override {
        const sleeper self;
        const auto watch = self.wake_on(done);
        self.sleep();
        co_return;
    }

    void spawn(task<> work) override {
        if (is_inherited()) throw exception{inherited_error()};
        std::unique_lock guard{mutex_};
        if (closed_.is_set()) {  // nobody would join a thread, and the task cannot block any more
            guard.unlock();
            std::move(work).get();
            return;
        }
        workers_->remove_if([](const worker& w) { return w.finished.is_set(); });
        has_spawned_ = true;
        worker& added = workers_->emplace_back();
        added.thread = io::start_thread([owned = std::make_shared<task<>>(std::move(work)), finished = added.finished] {
            task<>{std::move(*owned)}.get();
            finished.set();
        });
    }

    std::unique_ptr<channel_watch> subscribe(const std::string& channel) override {
        if (closed_.is_set()) throw exception{closed_error()};
        return std::make_unique<subscription>(*client_, channel, closed_);
    }

    void close() noexcept override {
        if (is_inherited()) {
            [[maybe_unused]] const auto* const of_parent = workers_.release();
            return;
        }
        closed_.set();
        std::list<worker> joined;  // after the mutex is unlocked
        const std::lock_guard guard{mutex_};
        joined.swap(*workers_);
    }

  private:
    struct worker {
        ~worker() {
            if (thread.get_id() == std::this_thread::get_id()) thread.detach();
            if (thread.joinable()) thread.join();
        }
        io::thread thread;
        event finished;
    };

    task<result<value>> execute(command<value> c, std::optional<event> stop) override { co_return call(c, stop); }

    result<value> call(const command<value>& c, const std::optional<event>& stop) {
        if (is_inherited()) return inherited_error();
        if (closed_.is_set()) return closed_error();
        std::optional<cancel_shield> shield;
        if (!stop) shield.emplace();
        const event ends = stop.value_or(event::never());
        std::optional<cancel_scope> scope;  // it makes calls slower if threads share the client
        if (has_spawned_ || ends.can_be_set()) scope.emplace(either_event{ends, closed_});
        auto reply = client_->try_execute(c);
        if (reply || !closed_.is_set()) return reply;
        return closed_error(reply.error());
    }

    result<void> sleep(time_point until, const event& stop, const event& wake) {
        const sleeper self;
        const auto on_stop = self.wake_on(stop);
        const auto on_wake = self.wake_on(wake);
        const auto on_close = self.wake_on(closed_);
        for (;;) {
            if (closed_.is_set()) return closed_error();
            if (auto usable = client_->usable(); !usable) return usable;
            if (stop.is_set() || this_thread_cancelled()) return cancelled_error();
            if (wake.is_set() || now() >= until) return {};
            self.sleep_until(std::min(until, after(check_interval)));
        }
    }

    client* client_;
    event closed_;
    std::atomic<bool> has_spawned_ = false;
    std::mutex mutex_;
    std::unique_ptr<std::list<worker>> workers_ = std::make_unique<std::list<worker>>();
};

}  // namespace
}  // namespace valkeyxx::patterns::blocking

namespace valkeyxx::patterns {

std::shared_ptr<runner> runner_for(client& c) {
    return std::make_shared<blocking::blocking_runner>(c);
}

}  // namespace valkeyxx::patterns
