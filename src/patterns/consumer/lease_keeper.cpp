#include "patterns/consumer/lease_keeper.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "patterns/common/failures.hpp"

namespace valkeyxx::patterns::consuming {
namespace {

bool is_dead(const held_job& one) {
    return one.state == job_state::dead;
}
bool is_done_by_id(const held_job& one) {
    return one.state == job_state::done && one.is_known_by_id;
}
bool has_other_outcome(const held_job& one) {
    return one.has_outcome() && !is_dead(one) && !is_done_by_id(one);
}
bool is_due_at_renewal(const held_job& one) {
    return has_other_outcome(one) || one.state == job_state::running;
}

}  // namespace

task<> lease_keeper::run(event reader_ended) {
    event told = state_.all_told();
    for (;;) {
        co_await jobs_.gather(*state_.tasks);
        const event changed = jobs_.outcomes[stream_].next();
        const bool is_last = state_.jobs_ended.is_set();
        // Neither depends on the other: without its replicas, a command fails and still takes effect.
        const auto wanted = now() >= renewal() ? is_due_at_renewal : has_other_outcome;
        auto sent = co_await update(wanted);
        const auto acknowledged = co_await acknowledge();
        if (sent) sent = acknowledged;
        if (sent) sent = co_await write_dead_letters();
        if (sent && is_last) {
            co_await state_.tasks->join(reader_ended);
            sent = co_await send(commands_.leave());
            if (sent) co_return;
        }
        if (sent) sent = co_await state_.tasks->wait(renewal(), state_.out_of_time, changed);
        if (sent) continue;
        const bool goes_on = co_await state_.recover(sent.error(), state_.out_of_time, told);
        if (!goes_on) co_return;
    }
}

time_point lease_keeper::renewal() {
    return jobs_.use([this](job_ledger& ledger) { return ledger.renewal_of(stream_); });
}

task<result<void>> lease_keeper::acknowledge() {
    held_jobs done;
    const bool leaves_room = jobs_.use([&](job_ledger& ledger) {
        for (const auto& one : ledger.of(stream_)) {
            if (is_done_by_id(*one)) done.push_back(one);
        }
        return ledger.acknowledging(done.size());
    });
    if (done.empty()) co_return result<void>{};
    auto sending = state_.tasks->send(commands_.acknowledge(done), state_.out_of_time);
    if (leaves_room) jobs_.room[stream_].announce();
    const auto others = co_await sending;
    jobs_.use([&](job_ledger& ledger) {
        ledger.acknowledged(others.has_value());
        if (!others) return;
        for (const auto& one : done) one->is_known_by_id = !std::ranges::contains(*others, one->entry.id);
        std::erase_if(done, [](const auto& one) { return !one->is_known_by_id; });
        ledger.forget(done);
    });
    if (!others) co_return others.error();
    if (!leaves_room) jobs_.room[stream_].announce();
    if (others->empty()) co_return result<void>{};
    co_return co_await update(has_other_outcome);
}

// These need a second key, which a moving slot or an ACL may refuse. That must not hold up the other jobs.
task<result<void>> lease_keeper::write_dead_letters() {
    auto sent = co_await update(is_dead);
    if (sent || sent.error() != errc::server_error || is_outage(sent.error())) co_return sent;
    for (const auto& one : jobs_.use([&](job_ledger& ledger) { return ledger.postpone_dead(stream_); })) {
        state_.tell_of_entry(commands_.stream(), one->entry.id, sent.error().which(),
                             "stays pending, since '" + dead_letter_stream(commands_.stream()) +
                                 "' cannot be written: " + sent.error().text());
    }
    co_return co_await update(has_other_outcome);
}

task<result<void>> lease_keeper::update(bool (*wanted)(const held_job&)) {
    held_jobs all;
    held_jobs settled;
    std::optional<command<entry_problems>> request;
    jobs_.use([&](job_ledger& ledger) {
        for (const auto& one : ledger.of(stream_)) {
            if (!wanted(*one)) continue;
            all.push_back(one);
            if (one->has_outcome()) settled.push_back(one);
        }
        if (!all.empty()) request = commands_.update(all);
    });
    if (!request) co_return result<void>{};
    const time_point began = now();
    auto sent = co_await send(*std::move(request));
    if (!sent) co_return sent;
    jobs_.use([&](job_ledger& ledger) {
        job_ledger::renew(all, began);
        ledger.forget(settled);
    });
    jobs_.room[stream_].announce();
    co_return sent;
}

task<result<void>> lease_keeper::send(command<entry_problems> request) {
    const auto problems = co_await state_.tasks->send(std::move(request), state_.out_of_time);
    if (!problems) co_return problems.error();
    jobs_.use([&](job_ledger& ledger) {
        for (const auto& [id, what, is_lost] : *problems) ledger.end_lease(stream_, id, is_lost);
    });
    for (const auto& [id, what, is_lost] : *problems) {
        state_.tell_of_entry(commands_.stream(), id, is_lost ? errc::lock_lost : errc::unexpected_reply, what);
    }
    co_return result<void>{};
}

}  // namespace valkeyxx::patterns::consuming
