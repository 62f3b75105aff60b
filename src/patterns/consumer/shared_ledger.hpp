// The ledger of a consumer for its tasks, which may run on several threads, and the changes that they wait for.
#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

#include "patterns/common/runner.hpp"
#include "patterns/consumer/job_ledger.hpp"

namespace valkeyxx::patterns::consuming {

/// Something that happens again and again. Take next() before you look at what it stands for.
class change {
  public:
    [[nodiscard]] event next() {
        const std::lock_guard lock{mutex_};
        if (!next_.can_be_set()) next_ = event{};
        return next_;
    }
    void announce() {
        std::unique_lock lock{mutex_};
        const event awaited = std::exchange(next_, event::never());
        lock.unlock();
        awaited.set();
    }

  private:
    std::mutex mutex_;
    event next_ = event::never();  // until a task asks for it
};

class shared_ledger {
  public:
    shared_ledger(std::size_t streams, const consumer_options& options)
        : room(streams), outcomes(streams), ledger_{streams, options} {}

    /// The states of jobs may only be read in such a function.
    template <class Function>
    auto use(Function function) {
        const std::lock_guard lock{mutex_};
        return function(ledger_);
    }

    /// Wakes the one stream whose turn it is.
    void offer_room() {
        if (const auto next = use([](job_ledger& ledger) { return ledger.next_in_line(); })) room[*next].announce();
    }

    /// See job_ledger::gathers_until().
    task<> gather(runner& tasks) {
        const event ended = batch_ended.next();
        const time_point until = use([](job_ledger& ledger) { return ledger.gathers_until(now()); });
        if (until <= now()) co_return;
        // The caller's next command gets the same error.
        [[maybe_unused]] const auto waited = co_await tasks.wait(until, event::never(), ended);
    }

    // For each stream.
    std::vector<change> room;
    std::vector<change> outcomes;  ///< also for new jobs
    // For all.
    change admitted;
    change batch_ended;
    change suspect_ended;

  private:
    std::mutex mutex_;
    job_ledger ledger_;
};

}  // namespace valkeyxx::patterns::consuming
