#include "patterns/consumer/stream_reader.hpp"

#include <functional>
#include <utility>

#include "patterns/common/failures.hpp"

namespace valkeyxx::patterns::consuming {

task<> stream_reader::run() {
    event told = state_.all_told();
    while (!state_.stopping.is_set()) {
        int count = 0;
        if (plan_.batch() > 0) {
            count = co_await await_room(plan_.batch());
            if (count == 0) co_return;
        }
        const auto outcome = co_await read(count);
        if (outcome) continue;
        plan_.failed();
        const bool goes_on = co_await state_.recover(outcome.error(), state_.stopping, told);
        if (!goes_on) co_return;
    }
}

task<result<void>> stream_reader::read(int count) {
    if (plan_.awaits_suspect() && suspect_ended_.is_set()) plan_.check_now();
    const take_request wanted = plan_.request(count, now());
    if (wanted.check && !plan_.is_checking()) suspect_ended_ = jobs_.suspect_ended.next();
    const auto reply = co_await take(wanted);
    if (!reply) {
        if (count < 2 || !is_too_large(reply.error())) co_return reply.error();
        plan_.was_too_large(count);
        state_.tell(reply.error());
        co_return result<void>{};
    }
    if (reply->group == group_state::destroyed) {
        co_return about_group(
            "has disappeared, so it is not known which entries are finished. Create it with XGROUP "
            "CREATE at the ID after which jobs should run; a new consumer would run all entries");
    }
    result<void> waited;
    // So reports do not pile up.
    if (tell_of(*reply)) waited = co_await state_.tasks->wait(time_point::max(), state_.stopping, state_.all_told());
    if (waited && !reply->last_id.empty()) waited = co_await await_entry(reply->last_id);
    co_return waited;
}

bool stream_reader::tell_of(const take_reply& reply) {
    for (const auto& [id, what, is_lost] : reply.problems)
        state_.tell_of_entry(commands_.stream(), id, errc::unexpected_reply, what);
    const bool is_missing = reply.group == group_state::missing;
    if (!is_missing && (reply.group == group_state::usual || has_told_of_group_)) return !reply.problems.empty();
    has_told_of_group_ = true;
    const char* const what =
        is_missing ? "has disappeared. It is created again, since the stream has no entry that is known to have run"
                   : "delivers earlier IDs again: it was created again, set back, or has lost deliveries in a failover";
    state_.tell(about_group(what));
    return true;
}

error stream_reader::about_group(const char* what) const {
    return error{errc::unexpected_reply,
                 "the group '" + commands_.group() + "' of the stream '" + commands_.stream() + "' " + what};
}

task<result<void>> stream_reader::await_entry(std::string last_id) {
    const auto idle = std::chrono::ceil<std::chrono::milliseconds>(plan_.next_check() - now());
    if (idle.count() <= 0) co_return result<void>{};
    const event ends;
    const std::function<void()> end = [ends] { ends.set(); };
    const event::watch at_stop{state_.stopping, end};
    const event::watch after_suspect{plan_.awaits_suspect() ? suspect_ended_ : event::never(), end};
    const auto request = commands_.await_entry(last_id, idle);
    auto woken = co_await state_.tasks->send(request, ends);
    if (!woken && woken.error() == errc::cancelled && ends.is_set()) co_return result<void>{};
    co_return woken;
}

task<int> stream_reader::await_room(int most) {
    while (!state_.stopping.is_set()) {
        co_await jobs_.gather(*state_.tasks);
        const event changed = jobs_.room[stream_].next();
        const int count = jobs_.use([&](job_ledger& ledger) { return ledger.reserve(stream_, most); });
        if (count > 0) {
            jobs_.offer_room();  // it is the turn of the next stream
            co_return count;
        }
        const auto waited = co_await state_.tasks->wait(time_point::max(), state_.stopping, changed);
        if (!waited) break;
    }
    co_return 0;
}

task<result<take_reply>> stream_reader::take(take_request wanted) {
    auto request = jobs_.use(
        [&](job_ledger& ledger) { return commands_.take(wanted, !ledger.runs_a_suspect(), ledger.of(stream_)); });
    const time_point sent = now();
    // A stop does not cancel it: what it takes has to be given back afterwards.
    auto reply = co_await state_.tasks->send(std::move(request), state_.out_of_time);
    if (!reply) {
        hand_out(wanted.count, {});
        co_return reply;
    }
    const time_point arrived = now();
    plan_.answered(wanted, *reply, arrived);
    for (const auto& one : reply->taken) {
        one->entry.stream = commands_.stream();
        one->stream = stream_;
        one->leased_at = sent;
        one->taken_at = arrived;
        if (one->is_known_by_id && reply->group == group_state::usual) has_told_of_group_ = false;
    }
    hand_out(wanted.count, reply->taken);
    co_return reply;
}

void stream_reader::hand_out(int reserved, const held_jobs& taken) {
    const held_jobs to_run = jobs_.use([&](job_ledger& ledger) { return ledger.admit(reserved, taken); });
    workers_.submit(to_run);
    jobs_.offer_room();
    if (taken.empty()) return;
    jobs_.outcomes[stream_].announce();
    jobs_.admitted.announce();
    for (const auto& one : taken) {
        if (one->entry.attempt <= state_.options.max_attempts) continue;
        state_.tell_of_entry(commands_.stream(), one->entry.id, errc::timed_out,
                             "becomes a dead letter: " + one->reason);
    }
}

}  // namespace valkeyxx::patterns::consuming
