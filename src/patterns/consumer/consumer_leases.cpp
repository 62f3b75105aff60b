// How a consumer renews the leases of its jobs, and tells the server their outcomes.
#include <algorithm>
#include <optional>

#include "patterns/consumer/consumer.hpp"

namespace valkeyxx::patterns::consuming {
namespace {

bool is_done_or_failed(const held_job& one) {
    return one.state == job_state::done || one.state == job_state::retry;
}
bool is_due_at_renewal(const held_job& one) {
    return is_done_or_failed(one) || one.state == job_state::running || one.state == job_state::given_back;
}
bool is_dead(const held_job& one) {
    return one.state == job_state::dead;
}

}  // namespace

task<> consumer::keep(std::size_t stream, event reader_ended) {
    time_point renewal = now();
    for (;;) {
        const event changed = locked([&] { return streams_[stream].has_outcome; });
        const bool is_last = jobs_ended_.is_set();
        const time_point overdue = end_overdue_leases(stream);
        const time_point began = now();
        const auto wanted = began >= renewal ? is_due_at_renewal : is_done_or_failed;
        auto sent = co_await update(stream, wanted);
        if (sent && began >= renewal) renewal = began + options_.lease / 3;
        // These need a second key, and so have to wait while the slot moves. The others should not wait with them.
        if (sent) sent = co_await update(stream, is_dead);
        if (sent && is_last) {
            co_await run_->join(reader_ended);
            sent = co_await run_->send(streams_[stream].commands.leave(), out_of_time_);
            if (sent) co_return;
        }
        if (sent) sent = co_await run_->wait(std::min(renewal, overdue), out_of_time_, changed);
        if (sent) continue;
        const bool goes_on = co_await recover(sent.error(), out_of_time_);
        if (!goes_on) co_return;
    }
}

task<result<void>> consumer::update(std::size_t stream, bool (*wanted)(const held_job&)) {
    held_jobs jobs;
    held_jobs settled;
    std::optional<command<entry_problems>> request;
    locked([&] {
        for (const auto& one : ledger_.of(stream)) {
            if (!wanted(*one)) continue;
            jobs.push_back(one);
            if (one->has_outcome()) settled.push_back(one);
        }
        if (!jobs.empty()) request = streams_[stream].commands.update(jobs);
    });
    if (!request) co_return result<void>{};
    const auto problems = co_await run_->send(*request, out_of_time_);
    if (!problems) co_return problems.error();
    locked([&] { ledger_.forget(settled); });
    wake(room_changed_);
    for (const auto& [id, what] : *problems) {
        for (const auto& one : jobs) {
            if (one->entry.id == id) end_lease(*one);
        }
        tell_of_entry(stream, id, errc::unexpected_reply, what);
    }
    co_return result<void>{};
}

time_point consumer::end_overdue_leases(std::size_t stream) {
    if (options_.job_timeout.count() == 0) return time_point::max();
    time_point next = after(options_.job_timeout);
    for (const auto& one : locked([&] { return ledger_.of(stream); })) {
        const time_point limit = one->taken_at + options_.job_timeout;
        if (limit > now()) {
            next = std::min(next, limit);
        } else if (end_lease(*one)) {
            tell_of_entry(stream, one->entry.id, errc::timed_out, "takes longer than job_timeout");
        }
    }
    return next;
}

bool consumer::end_lease(held_job& one) {
    {
        const std::lock_guard lock{mutex_};
        if (one.state != job_state::running) return false;
        one.state = job_state::unleased;
    }
    one.entry.interrupt.cancel();
    return true;
}

}  // namespace valkeyxx::patterns::consuming
