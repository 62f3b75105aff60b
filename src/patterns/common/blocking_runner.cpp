// The runner for synchronous clients. Its tasks block their thread, except in the client's background_loop.
#include <algorithm>
#include <condition_variable>
#include <list>
#include <mutex>
#include <thread>
#include <vector>

#include "io/thread.hpp"
#include "patterns/common/client_share.hpp"
#include "patterns/common/failures.hpp"
#include "patterns/common/runner.hpp"
#include "patterns/common/wake_up.hpp"

#include <valkeyxx/cancel.hpp>
#include <valkeyxx/client.hpp>

namespace valkeyxx::patterns::blocking {
namespace {

// A cancel_scope can only be asked, since a signal handler may cancel it.
constexpr std::chrono::milliseconds check_interval{20};

// For a cancel_scope.
struct event_token {
    event stop;
    [[nodiscard]] bool stop_requested() const noexcept { return stop.is_set(); }
};

class sleeper {
  public:
    [[nodiscard]] event::watch wake_on(const event& e) const {
        return {e, [shared = state_] {
                    std::unique_lock guard{shared->mutex};
                    shared->woken = true;
                    guard.unlock();  // or the thread would wake up only to wait for the mutex
                    shared->changed.notify_one();
                }};
    }
    void sleep() const {
        std::unique_lock guard{state_->mutex};
        state_->changed.wait(guard, [this] { return state_->woken; });
    }
    void sleep_until(time_point until) const {
        if (until == time_point::max()) return sleep();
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
    subscription(client& c, const std::string& channel) : feed_{c.subscriber()} { feed_.ssubscribe(channel); }
    task<result<void>> wait(runner& /*run*/, time_point until, event stop) override { co_return receive(until, stop); }

  private:
    result<void> receive(time_point until, const event& stop) try {
        std::optional<cancel_scope> scope;
        if (stop.can_be_set()) scope.emplace(event_token{stop});
        for (bool woken = false; now() < until;) {
            // One wake-up stands for all that have arrived.
            const auto m =
                woken ? feed_.try_next() : feed_.next(std::chrono::ceil<std::chrono::milliseconds>(until - now()));
            if (!m) break;
            woken = take_wake_up(feed_, *m) || woken;
        }
        return {};
    } catch (const exception& e) {
        return e.error();
    }

    subscriber feed_;
};

class blocking_runner final : public runner {
  public:
    explicit blocking_runner(client& c) : client_{&c}, share_{client_share::of_client(c)} {}
    ~blocking_runner() override { close(); }

    task<result<void>> wait(time_point until, event stop, event wake) override {
        if (!is_in_background()) co_return sleep(until, stop, wake);
        if (wake.is_set()) co_return outcome_of_wait(stop);
        auto sleeping = share_->background->sleep(until, {stop, wake, closed_, share_->client_closed});
        co_await sleeping;
        co_return outcome_of_wait(stop);
    }

    task<> join(event done) override {
        if (is_in_background())
            return share_->background->sleep(time_point::max(), {done, event::never(), event::never(), event::never()});
        return block_until(std::move(done));
    }

    void spawn(task<> work) override {
        if (is_inherited()) throw exception{inherited_error()};
        const std::lock_guard guard{mutex_};
        if (closed_.is_set()) throw exception{closed_error()};
        // A closed client still runs it, so that the task can tell of that.
        if (const auto usable = client_->usable(); !usable && usable.error() != errc::client_closed) usable.value();
        if (task_ends_.size() == task_ends_.capacity()) {  // not each time, since thousands may run
            std::erase_if(task_ends_, [](const event& ended) { return ended.is_set(); });
            task_ends_.reserve((2 * task_ends_.size()) + 1);
        }
        const event ended;
        share_->background->start(*client_);
        share_->background->spawn(std::move(work), ended);
        task_ends_.push_back(ended);
    }

    void spawn_for_user(task<> work) override {
        if (is_inherited()) throw exception{inherited_error()};
        const std::lock_guard guard{mutex_};
        // The new thread joins those that have finished, since their thread_local objects may take long to end.
        auto earlier = std::make_shared<std::list<worker>>();
        for (auto next = workers_->begin(); next != workers_->end();) {
            const auto one = next++;
            if (one->finished.is_set()) earlier->splice(earlier->end(), *workers_, one);
        }
        worker& added = workers_->emplace_back();
        added.thread = io::thread{[owned = std::make_shared<task<>>(std::move(work)), finished = added.finished,
                                   earlier = std::move(earlier)] {
            task<>{std::move(*owned)}.get();
            earlier->clear();
            finished.set();
        }};
    }

    [[nodiscard]] bool may_call_user() const noexcept override { return !is_in_background(); }
    [[nodiscard]] waiting_lines& lines() const noexcept override { return share_->lines; }
    [[nodiscard]] replica_memory& replicas() const noexcept override { return share_->replicas; }

    detail::client_extension::shard shard_of(std::uint16_t slot) override {
        const bool may_ask = !closed_.is_set() && !is_in_background();
        const auto found = may_ask ? std::optional{client_share::shard_of(*client_, slot)} : std::nullopt;
        const std::lock_guard guard{mutex_};
        if (found) last_shard_ = *found;
        return last_shard_;
    }

    std::shared_ptr<const shard_map> topology() override {
        return !closed_.is_set() && !is_in_background() && client_->usable() ? client_->topology() : nullptr;
    }

    std::unique_ptr<channel_watch> subscribe(const std::string& channel) override {
        if (closed_.is_set()) throw exception{closed_error()};
        return std::make_unique<subscription>(*client_, channel);
    }

    void close() noexcept override { close_until(time_point::max()); }
    void close_within(std::chrono::milliseconds limit) noexcept override { close_until(after(limit)); }

  private:
    void close_until(time_point limit) noexcept {
        if (is_inherited()) {
            [[maybe_unused]] const auto* const of_parent = workers_.release();
            return;
        }
        closed_.set();
        std::list<worker> joined;  // after the mutex is unlocked
        std::unique_lock guard{mutex_};
        const std::vector<event> task_ends = std::exchange(task_ends_, {});
        guard.unlock();
        // First, since they may start workers.
        if (!share_->background->is_this_thread()) share_->background->await(task_ends);
        guard.lock();
        joined.swap(*workers_);
        guard.unlock();
        if (limit != time_point::max()) detach_late(joined, limit);
    }

    struct worker {
        ~worker() {
            if (thread.get_id() == std::this_thread::get_id()) thread.detach();
            if (thread.joinable()) thread.join();
        }
        io::thread thread;
        event finished;
    };

    static void detach_late(std::list<worker>& workers, time_point limit) noexcept {
        for (worker& one : workers) {
            if (!one.thread.joinable() || one.thread.get_id() == std::this_thread::get_id()) continue;
            // Polled, since a wait for the event would need memory.
            while (!one.finished.is_set() && now() < limit) std::this_thread::sleep_for(std::chrono::milliseconds{1});
            if (!one.finished.is_set()) one.thread.detach();
        }
    }

    [[nodiscard]] bool is_in_background() const noexcept {
        return share_->background->is_this_thread() && !blocking_scope::exists();
    }

    task<result<value>> execute(command<value> c, std::optional<event> stop) override {
        if (is_inherited()) co_return inherited_error();
        if (closed_.is_set()) co_return closed_error();
        if (!is_in_background()) co_return call(c, stop);
        const event ends = stop.value_or(event::never());
        if (ends.is_set()) co_return cancelled_error();
        auto sending = share_->background->execute(std::move(c), ends, closed_);
        auto reply = co_await sending;
        if (reply || !closed_.is_set()) co_return reply;
        co_return closed_error(reply.error());
    }

    result<value> call(const command<value>& c, const std::optional<event>& stop) {
        std::optional<cancel_shield> shield;
        if (!stop) shield.emplace();
        std::optional<cancel_scope> scope;  // it makes calls slower if threads share the client
        if (stop && stop->can_be_set()) scope.emplace(event_token{*stop});
        return client_->try_execute(c);
    }

    static task<> block_until(event done) {
        const sleeper self;
        const auto watch = self.wake_on(done);
        self.sleep();
        co_return;
    }

    result<void> outcome_of_wait(const event& stop) const {
        if (closed_.is_set() || share_->client_closed.is_set()) return closed_error();
        if (stop.is_set() || this_thread_cancelled()) return cancelled_error();
        return {};
    }

    result<void> sleep(time_point until, const event& stop, const event& wake) {
        if (is_inherited()) return inherited_error();
        const sleeper self;
        const auto on_stop = self.wake_on(stop);
        const auto on_wake = self.wake_on(wake);
        const auto on_close = self.wake_on(closed_);
        const auto on_client_close = self.wake_on(share_->client_closed);
        for (;;) {
            if (auto outcome = outcome_of_wait(stop); !outcome) return outcome;
            if (wake.is_set() || now() >= until) return {};
            self.sleep_until(detail::is_in_cancel_scope() ? std::min(until, after(check_interval)) : until);
        }
    }

    client* client_;
    std::shared_ptr<client_share> share_;
    event closed_;
    std::mutex mutex_;
    detail::client_extension::shard last_shard_;
    std::vector<event> task_ends_;  // in the background
    std::unique_ptr<std::list<worker>> workers_ = std::make_unique<std::list<worker>>();
};

}  // namespace
}  // namespace valkeyxx::patterns::blocking

namespace valkeyxx::patterns {

std::shared_ptr<runner> runner_for(client& c) {
    return std::make_shared<blocking::blocking_runner>(c);
}

}  // namespace valkeyxx::patterns
