#include "patterns/consumer/stream_reader.hpp"

#include <utility>

namespace valkeyxx::patterns::consuming {

task<> stream_reader::run() {
    time_point next_check = now();
    int batch = 0;
    while (!state_.stopping.is_set()) {
        int count = 0;
        if (batch > 0) {
            count = co_await await_room(batch);
            if (count == 0) co_return;
        }
        const bool check = count > 0 && now() >= next_check;
        auto reply = co_await take(count, check);
        if (check && reply && !reply->may_have_more_free) next_check = after(state_.options.check_interval);
        const auto idle = std::chrono::ceil<std::chrono::milliseconds>(next_check - now());
        if (reply && std::cmp_less(reply->taken.size(), count) && idle.count() > 0) {
            const auto woken =
                co_await state_.tasks->send(commands_.await_entry(reply->last_id, idle), state_.stopping);
            if (!woken) reply = woken.error();
        }
        batch = next_batch(batch, reply.has_value());
        if (reply) continue;
        next_check = now();  // for the entries of a lost reply
        const bool goes_on = co_await state_.recover(reply.error(), state_.stopping);
        if (!goes_on) co_return;
    }
}

task<int> stream_reader::await_room(int most) {
    while (!state_.stopping.is_set()) {
        const event changed = jobs_.room.next();
        const int count = jobs_.use([&](job_ledger& ledger) { return ledger.reserve(stream_, most); });
        if (count > 0) {
            jobs_.room.announce();  // it is the turn of the next stream
            co_return count;
        }
        const auto waited = co_await state_.tasks->wait(time_point::max(), state_.stopping, changed);
        if (!waited) break;
    }
    co_return 0;
}

task<result<take_reply>> stream_reader::take(int count, bool check) {
    const auto request = jobs_.use([&](job_ledger& ledger) {
        return commands_.take(count, check, check && !ledger.runs_a_suspect(), ledger.of(stream_));
    });
    const time_point sent = now();
    // A stop does not cancel it: what it takes has to be given back afterwards.
    auto reply = co_await state_.tasks->send(request, state_.out_of_time);
    if (!reply) {
        hand_out(count, {});
        co_return reply;
    }
    for (const auto& one : reply->taken) {
        one->entry.stream = commands_.stream();
        one->stream = stream_;
        one->leased_at = sent;
        one->taken_at = now();
    }
    hand_out(count, reply->taken);
    for (const auto& [id, what, is_lost] : reply->problems)
        state_.tell_of_entry(commands_.stream(), id, errc::unexpected_reply, what);
    co_return reply;
}

void stream_reader::hand_out(int reserved, const held_jobs& taken) {
    const held_jobs to_run = jobs_.use([&](job_ledger& ledger) { return ledger.admit(reserved, taken); });
    for (const auto& one : to_run) workers_.submit(one);
    jobs_.room.announce();
    if (to_run.size() < taken.size()) jobs_.outcomes[stream_].announce();
    for (const auto& one : taken) {
        if (one->entry.attempt <= state_.options.max_attempts) continue;
        state_.tell_of_entry(commands_.stream(), one->entry.id, errc::timed_out,
                             "becomes a dead letter: " + one->reason);
    }
}

}  // namespace valkeyxx::patterns::consuming
