#include "patterns/consumer/worker_pool.hpp"

#include <string>
#include <utility>

#include "patterns/common/user_call.hpp"

namespace valkeyxx::patterns::consuming {

void worker_pool::submit(const std::shared_ptr<held_job>& one) {
    if (state_.stopping.is_set()) return give_back(*one);
    std::unique_lock lock{mutex_};
    ready_.push_back(one);
    if (idle_.empty()) return;
    const event worker = idle_.back();
    idle_.pop_back();
    lock.unlock();
    worker.set();
}

std::shared_ptr<held_job> worker_pool::next_job(const event& has_work) {
    const std::lock_guard lock{mutex_};
    if (ready_.empty()) {
        idle_.push_back(has_work);
        return nullptr;
    }
    auto first = std::move(ready_.front());
    ready_.pop_front();
    return first;
}

task<> worker_pool::work(const detail::user_function<void, job>& function) {
    for (;;) {
        const event has_work;
        const auto next = next_job(has_work);
        if (state_.stopping.is_set()) {
            if (!next) co_return;
            give_back(*next);
        } else if (next) {
            const event::watch at_stop{state_.stopping, [next] { next->entry.interrupt.cancel(); }};
            const auto outcome = co_await call_user<void, job>(*state_.tasks, function, next->entry);
            record(*next, outcome.returned);
        } else {
            const event::watch at_stop{state_.stopping, [has_work] { has_work.set(); }};
            co_await state_.tasks->join(has_work);
        }
    }
}

void worker_pool::give_back(held_job& one) {
    jobs_.use([&](job_ledger& ledger) { ledger.give_back(one); });
    jobs_.outcomes[one.stream].announce();
}

void worker_pool::record(held_job& one, const result<void>& outcome) {
    const job_state ended = jobs_.use([&](job_ledger& ledger) {
        if (outcome) {
            ledger.succeed(one);
        } else if (state_.stopping.is_set()) {
            ledger.give_back(one);
        } else {
            ledger.fail(one, outcome.error().message());
        }
        return one.state;
    });
    jobs_.outcomes[one.stream].announce();
    jobs_.room.announce();
    if (outcome) return;
    state_.tell_of_entry(one.entry.stream, one.entry.id, outcome.error().which(),
                         "has failed in attempt " + std::to_string(one.entry.attempt) +
                             (ended == job_state::dead ? ", and becomes a dead letter: " : ": ") +
                             outcome.error().message());
}

task<> worker_pool::watch_times() {
    while (!state_.jobs_ended.is_set()) {
        const auto late = jobs_.use([](job_ledger& ledger) { return ledger.interrupt_late(now()); });
        for (const auto& [one, what] : late.interrupted) {
            state_.tell_of_entry(one->entry.stream, one->entry.id, errc::timed_out, what);
        }
        const auto waited = co_await state_.tasks->wait(late.next_look, state_.out_of_time, state_.jobs_ended);
        if (!waited) co_return;  // the client is closed, and so the run stops
    }
}

}  // namespace valkeyxx::patterns::consuming
