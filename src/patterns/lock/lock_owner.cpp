#include "patterns/lock/lock_owner.hpp"

#include <algorithm>
#include <utility>

#include "io/jitter.hpp"
#include "patterns/common/failures.hpp"
#include "patterns/common/option_range.hpp"

namespace valkeyxx::patterns::locking {

lock_owner::lock_owner(std::shared_ptr<runner> run, std::string name, const lock_settings& options,
                       milliseconds command_timeout)
    : run_{std::move(run)},
      options_{options},
      key_{std::make_shared<lock_key>(run_, std::move(name), options, command_timeout)},
      token_{key_->terms().token} {
    if (options.lease < no_lease) throw exception{refusal("has a negative lease: give at least 1 ms, or 0 for none")};
    if (options.renew && options.lease == no_lease) throw exception{refusal("has no lease to renew: set `lease`")};
    require_range("lock_options::confirmed_by", options.confirmed_by, 0, detail::call_options::most_replicas);
}

task<result<bool>> lock_owner::try_acquire(event stop) {
    return attempt(single_call_deadline(now(), options_.lease), std::move(stop));
}

task<result<bool>> lock_owner::acquire(milliseconds patience, event stop) {
    patience_term times{now(), patience};
    std::optional<waiting_lines::place> in_line;
    for (;;) {
        const time_point began = now();
        auto outcome = co_await attempt(times.deadline(began, options_.lease), stop);
        const bool is_final = outcome ? *outcome : !is_outage(outcome.error());
        if (in_line && outcome && *outcome) in_line->succeed();
        if (is_final || now() >= times.end()) co_return outcome;
        if (outcome) times.answered_in(now() - began);

        if (options_.wake_waiters && !in_line) in_line.emplace(run_->lines(), name_of_line());
        // An attempt that has failed may have set the key. Nobody else would find that out.
        const time_point end = in_line && outcome ? times.end() : std::min(next_attempt(), times.end());
        auto waiting = in_line ? wait_in_line(*in_line, end, stop) : run_->wait(end, stop, event::never());
        const auto waited = co_await waiting;
        if (!waited) co_return waited.error();
    }
}

// The first of a line makes the attempts for all. So they must agree on how often, and on what can make one fail.
std::string lock_owner::name_of_line() const {
    return std::to_string(options_.retry_every.count()) + ':' + std::to_string(options_.confirmed_by) +
           (options_.fencing ? ":f" : ":") + (options_.wait_for_replicas ? "w:" : ":") + key_->terms().key;
}

task<result<void>> lock_owner::wait_in_line(waiting_lines::place& own, time_point end, event stop) {
    auto waited = co_await run_->wait(end, stop, own.turn());
    if (!waited || !own.turn().is_set()) co_return waited;
    auto listening = own.listen(*run_, key_->terms().channel(), std::min(next_attempt(), end), stop);
    waited = co_await listening;
    co_return waited;
}

// Between half of `retry_every` and one and a half times as long, so that waiters do not retry together.
time_point lock_owner::next_attempt() const {
    const auto shortest =
        std::clamp<milliseconds>(options_.retry_every / 2, milliseconds{1}, std::chrono::hours{24 * 365});
    return after(io::jitter(shortest, shortest * 3));
}

task<result<bool>> lock_owner::attempt(time_point deadline, event stop) {
    const auto held = current();
    if (held) {
        const auto renewed = co_await held->apply(change::renew, options_.lease, deadline, stop);
        if (renewed) co_return true;
        if (renewed.error() != errc::lock_lost) co_return renewed.error();
    }
    if (key_->is_endangered()) {
        if (key_->may_have_token()) {
            const event cancellable = stop.can_be_set() ? stop : event{};  // this release is no clean-up
            const auto removed = co_await key_->apply(change::release, no_lease, deadline, cancellable);
            if (!removed) co_return removed.error();
        }
        key_ = key_->with_new_token();
        token_ = key_->terms().token;
    }
    auto taken = co_await take(deadline, stop);
    co_return taken;
}

// The lease counts from the start of the command, which may have waited for a connection or a failover. If that has
// used much of it, a second command starts it again.
task<result<bool>> lock_owner::take(time_point deadline, event stop) {
    for (bool is_second = false;; is_second = true) {
        const lease_term term{now(), options_.lease};
        const auto number = co_await key_->take(deadline, stop);
        if (!number) co_return number.error();
        if (*number == 0) {
            set_current(nullptr);
            co_return false;
        }
        if (!is_second && now() >= term.half_over_at()) continue;
        if (now() >= term.end()) {
            const error slow{errc::timed_out, "the lease of the lock \"" + key_->terms().key +
                                                  "\" was over before the server's reply came: choose a longer one"};
            co_return slow.with({}, {}, 2, executed::yes);
        }
        auto held = std::make_shared<holding>(run_, key_, term);
        if (options_.renew) held->keep();
        fencing_number_ = *number;
        set_current(std::move(held));
        co_return true;
    }
}

task<result<void>> lock_owner::release(const event& stop) {
    if (const auto held = current()) held->release();
    return remove_key(stop);
}

task<result<void>> lock_owner::remove_key(event stop) {
    const auto held = current();
    if (!held && !needs_release()) co_return acquired().error();
    time_point deadline = after(last_command_time);
    if (held) deadline = std::max(deadline, held->term().end());
    if (!held && options_.lease == no_lease) deadline = time_point::max();

    const auto removed = co_await key_->apply(change::release, no_lease, deadline, stop);
    if (removed) set_current(nullptr);
    const auto loss = held ? held->release() : std::nullopt;
    if (loss) co_return *loss;
    if (!removed) co_return removed.error();
    if (*removed) co_return result<void>{};
    if (held) co_return held->lose_key();
    co_return error{errc::lock_lost, "the lock \"" + key_->terms().key + "\" is not held: its acquisition has failed"};
}

task<result<void>> lock_owner::extend(milliseconds lease, event stop) {
    if (lease <= milliseconds{0}) co_return refusal_of_time(lease);
    const auto held = acquired();
    if (!held) co_return held.error();
    // Beside a renewal, it would be unknown which of the two the server has run last.
    const change what =
        !options_.renew && (*held)->term().is_shortened_by(now(), lease) ? change::shorten : change::extend;
    auto outcome = co_await (*held)->apply(what, lease, time_point::max(), stop);
    co_return outcome;
}

task<result<void>> lock_owner::prolong(milliseconds more, event stop) {
    if (more < milliseconds{0}) co_return refusal_of_time(more);
    const auto held = acquired();
    if (!held) co_return held.error();
    if (!(*held)->term().has_end()) {
        co_return error{errc::lock_lost,
                        "the lock \"" + key_->terms().key + "\" has no lease to add to: call extend()"};
    }
    auto outcome = co_await (*held)->apply(change::prolong, more, time_point::max(), stop);
    co_return outcome;
}

time_point lock_owner::question_deadline() const {
    const auto held = current();
    if (!held || !held->is_held()) return single_call_deadline(now(), options_.lease);
    return std::max(held->term().end(), after(last_command_time));
}

task<result<bool>> lock_owner::owned(event stop) {
    auto ours = co_await key_->has_token(question_deadline(), stop);
    const auto held = current();
    if (held && ours && !*ours) held->lose_key();
    co_return ours;
}

task<result<bool>> lock_owner::locked(event stop) {
    return key_->exists(question_deadline(), std::move(stop));
}

bool lock_owner::is_held() const noexcept {
    const auto held = current();
    return held && held->is_held();
}

result<std::int64_t> lock_owner::fencing_number() const {
    if (!options_.fencing) return refusal("has no fencing number: set `fencing` in its options");
    if (fencing_number_ == 0) return refusal("has no fencing number yet: call acquire() first");
    return fencing_number_.load();
}

result<void> lock_owner::on_loss(holding::listener tell) {
    if (!tell) return refusal("cannot call an empty function: pass one to on_loss()");
    const auto held = acquired();
    if (!held) return held.error();
    (*held)->on_loss(std::move(tell));
    return {};
}

void lock_owner::close() noexcept {
    if (const auto held = current()) held->release();
    run_->close();
}

std::shared_ptr<holding> lock_owner::current() const noexcept {
    if (run_->is_inherited()) return nullptr;
    const std::lock_guard guard{mutex_};
    return current_;
}

void lock_owner::set_current(std::shared_ptr<holding> next) noexcept {
    const std::lock_guard guard{mutex_};
    current_ = std::move(next);
}

result<std::shared_ptr<holding>> lock_owner::acquired() const {
    if (run_->is_inherited()) return inherited_error();
    auto held = current();
    if (!held || held->is_released()) return refusal("is not held: call acquire() first");
    return held;
}

error lock_owner::refusal(const std::string& why) const {
    return error{errc::invalid_argument, "the lock \"" + key_->terms().key + "\" " + why};
}

error lock_owner::refusal_of_time(milliseconds time) const {
    return refusal("cannot be extended by " + std::to_string(time.count()) + " ms: to end it, call release()");
}

}  // namespace valkeyxx::patterns::locking
