// How a consumer takes entries and runs them.
#include <algorithm>
#include <iterator>
#include <utility>

#include "patterns/common/user_call.hpp"
#include "patterns/consumer/consumer.hpp"

namespace valkeyxx::patterns::consuming {

task<> consumer::read(std::size_t stream) {
    time_point next_check = now();
    int batch = 0;
    while (!stopping_.is_set()) {
        int count = 0;
        if (batch > 0) {
            count = co_await await_room(stream, batch);
            if (count == 0) co_return;
        }
        const bool check = count > 0 && now() >= next_check;
        auto reply = co_await take(stream, count, check);
        if (check && reply && !reply->may_have_more_free) next_check = after(options_.check_interval);
        const auto idle = std::chrono::ceil<std::chrono::milliseconds>(next_check - now());
        if (reply && std::cmp_less(reply->taken.size(), count) && idle.count() > 0) {
            const auto woken =
                co_await run_->send(streams_[stream].commands.await_entry(reply->last_id, idle), stopping_);
            if (!woken) reply = woken.error();
        }
        batch = next_batch(batch, reply.has_value());
        if (reply) continue;
        next_check = now();  // for the entries of a lost reply
        const bool goes_on = co_await recover(reply.error(), stopping_);
        if (!goes_on) co_return;
    }
}

task<int> consumer::await_room(std::size_t stream, int most) {
    while (!stopping_.is_set()) {
        const event changed = locked([&] { return room_changed_; });
        const int count = locked([&] { return ledger_.reserve(stream, most); });
        if (count > 0) {
            wake(room_changed_);  // it is the turn of the next stream
            co_return count;
        }
        const auto waited = co_await run_->wait(time_point::max(), stopping_, changed);
        if (!waited) break;
    }
    co_return 0;
}

task<result<take_reply>> consumer::take(std::size_t stream, int count, bool check) {
    const group_commands& commands = streams_[stream].commands;
    const auto request = locked([&] { return commands.take(count, check, ledger_.of(stream)); });
    // A stop does not cancel it: what it takes has to be given back afterwards.
    auto reply = co_await run_->send(request, out_of_time_);
    if (!reply) {
        hand_out(stream, count, {});
        co_return reply;
    }
    for (const auto& one : reply->taken) {
        one->entry.stream = commands.stream();
        one->stream = stream;
        one->taken_at = now();
    }
    hand_out(stream, count, reply->taken);
    for (const auto& [id, what] : reply->problems) tell_of_entry(stream, id, errc::unexpected_reply, what);
    co_return reply;
}

void consumer::hand_out(std::size_t stream, int reserved, const held_jobs& taken) {
    std::vector<event> workers;
    held_jobs dead;
    locked([&] {
        for (auto& one : ledger_.admit(reserved, taken)) {
            ready_.push_back(std::move(one));
            if (idle_workers_.empty()) continue;
            workers.push_back(idle_workers_.back());
            idle_workers_.pop_back();
        }
        std::copy_if(taken.begin(), taken.end(), std::back_inserter(dead),
                     [](auto& one) { return one->has_outcome(); });
    });
    for (const event& worker : workers) worker.set();
    wake(room_changed_);
    if (!dead.empty()) wake(streams_[stream].has_outcome);
    for (const auto& one : dead) {
        tell_of_entry(stream, one->entry.id, errc::timed_out, "becomes a dead letter: " + one->reason);
    }
}

task<> consumer::run_jobs() {
    while (!stopping_.is_set()) {
        const event has_work;
        const auto next = locked([&] {
            std::shared_ptr<held_job> first;
            if (ready_.empty() || stopping_.is_set()) {  // or interrupt_jobs() could miss it
                idle_workers_.push_back(has_work);
            } else {
                first = std::move(ready_.front());
                ready_.pop_front();
            }
            return first;
        });
        if (next) {
            const auto outcome = co_await call_user<void, job>(*run_, work_, next->entry);
            record(*next, outcome.returned);
        } else {
            const event::watch at_stop{stopping_, [has_work] { has_work.set(); }};
            co_await run_->join(has_work);
        }
    }
}

void consumer::record(held_job& one, const result<void>& outcome) {
    const job_state state = locked([&] {
        if (outcome) {
            ledger_.succeed(one);
        } else if (stopping_.is_set()) {
            ledger_.give_back(one);
        } else {
            ledger_.fail(one, outcome.error().message());
        }
        return one.state;
    });
    wake(streams_[one.stream].has_outcome);
    wake(room_changed_);
    if (outcome) return;
    tell_of_entry(one.stream, one.entry.id, outcome.error().which(),
                  "has failed in attempt " + std::to_string(one.entry.attempt) +
                      (state == job_state::dead ? ", and becomes a dead letter: " : ": ") + outcome.error().message());
}

}  // namespace valkeyxx::patterns::consuming
