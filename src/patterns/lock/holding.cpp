#include "patterns/lock/holding.hpp"

#include <algorithm>
#include <utility>

namespace valkeyxx::patterns::locking {
namespace {

error lost_error(const lock_key& key, std::string_view reason, const std::optional<error>& cause = {}) noexcept try {
    return error{errc::lock_lost, "the lock \"" + key.terms().key + "\" is not held any more: " + std::string{reason} +
                                      (cause ? ": " + cause->message() : "")};
} catch (const std::bad_alloc&) {
    return error{{.code = errc::lock_lost}};
}

task<> call_listeners(std::shared_ptr<std::vector<holding::listener>> shared, error why) {
    const auto listeners = std::move(*shared);  // so that they are destroyed on this thread
    for (const auto& tell : listeners) tell(why);
    co_return;
}

}  // namespace

bool holding::is_held() const noexcept {
    const std::lock_guard guard{mutex_};
    return is_running();
}

bool holding::is_released() const noexcept {
    const std::lock_guard guard{mutex_};
    return is_released_;
}

lease_term holding::term() const noexcept {
    const std::lock_guard guard{mutex_};
    return term_;
}

task<result<void>> holding::apply(change what, milliseconds time, time_point deadline, event stop) {
    if (!is_held()) co_return lose_by_time();
    const time_point sent = now();
    const time_point from = term().end();
    time_point lease_end;
    {
        std::unique_lock guard{mutex_};
        lease_end = limit();
        deadline = std::min(deadline, lease_end);
        if (what == change::shorten && is_running()) {
            term_.shorten(sent, time);
            deadline = std::min(deadline, std::max(limit(), sent + last_command_time));
            wake_keeper(guard);
        }
    }
    auto ours = co_await key_->apply(what, time, deadline, stop, lease_end);
    if (what == change::prolong && ours && *ours && key_->terms().options.wait_for_replicas) {
        // It must not run twice. So the replicas confirm an extension to the same end.
        const auto rest = std::chrono::ceil<milliseconds>(base::later(from, time) - now());
        ours = co_await key_->apply(change::extend, std::max(rest, milliseconds{1}), deadline, stop, lease_end);
        if (!ours && ours.error().executed() == executed::no) {  // but the prolongation has run
            const error why = ours.error();
            ours = why.with(why.command(), why.node(), why.attempts(), executed::unknown);
        }
    }
    if (ours && !*ours) co_return lose_key();

    std::unique_lock guard{mutex_};
    if (ours) last_failure_.reset();
    // The last attempts before the end have so little time that their timeout says less than an earlier failure.
    if (!ours && (!last_failure_ || ours.error() != errc::timed_out)) last_failure_ = ours.error();
    term_.may_be_shortened_to(key_->late_lease());
    if (ours && what == change::shorten) co_return result<void>{};  // even if it is so short that it is over
    if (!is_running()) {
        guard.unlock();
        co_return lose_by_time();
    }
    if (!ours) co_return ours.error();
    if (what == change::renew || what == change::extend) term_.renewed(sent, time);
    if (what == change::prolong) term_.prolonged(sent, from, time);
    co_return result<void>{};
}

void holding::wake_keeper(std::unique_lock<std::mutex>& guard) {
    const event changed = limit_changed_;
    guard.unlock();
    changed.set();
}

void holding::keep() {
    if (has_keeper_) return;
    run_->spawn(run_keeper(shared_from_this()));
    has_keeper_ = true;
}

void holding::on_loss(listener tell) {
    keep();
    std::unique_lock guard{mutex_};
    listeners_.push_back(std::move(tell));
    warns_ = true;
    wake_keeper(guard);
    if (!is_held()) lose_by_time();
}

task<> holding::run_keeper(std::shared_ptr<holding> self) {
    try {
        co_await self->renew_until_end();
    } catch (const std::exception& e) {
        self->lose(e.what());
    }
}

task<> holding::renew_until_end() {
    const lock_settings& options = key_->terms().options;
    const milliseconds between_attempts = std::clamp(options.lease / 30, milliseconds{1}, milliseconds{250});
    time_point not_before = now();
    while (is_held()) {
        const event changed;
        time_point renewal = time_point::max();
        time_point end;
        time_point warning;
        {
            const std::lock_guard guard{mutex_};
            limit_changed_ = changed;
            if (options.renew) renewal = std::max(term_.renew_at(), not_before);
            end = limit();
            warning = term_.warn_at();
        }
        if (now() < renewal) {
            const auto waited = co_await run_->wait(std::min(renewal, end), ended_, changed);
            if (!waited) lose(waited.error().text());
            continue;
        }
        // A connection may hang while another one would work, so one attempt does not get all the time. It also ends in
        // time for a listener that is added meanwhile.
        const time_point deadline = std::min(after(options.lease / 3), now() < warning ? warning : end);
        const auto renewed = co_await apply(change::renew, options.lease, deadline, ended_);
        // Any other failure may pass. If it does not, the loss names it.
        if (!renewed && renewed.error() == errc::client_closed) lose(renewed.error().text());
        not_before = after(between_attempts);
    }
    lose_by_time();
}

error holding::lose_by_time() noexcept {
    std::unique_lock guard{mutex_};
    if (last_failure_)
        return end_with(lost_error(*key_, "its lease could not be extended in time", last_failure_), guard);
    return end_with(lost_error(*key_, now() < term_.end() ? "its lease is about to end" : "its lease has ended"),
                    guard);
}

error holding::lose(std::string_view reason) noexcept {
    std::unique_lock guard{mutex_};
    return end_with(lost_error(*key_, reason), guard);
}

error holding::end_with(const error& reason, std::unique_lock<std::mutex>& guard) noexcept {
    error why = loss_.value_or(reason);
    if (!was_held_to_release_) loss_ = why;
    auto listeners = std::exchange(listeners_, {});
    guard.unlock();
    ended_.set();
    tell_all(std::move(listeners), why);
    return why;
}

void holding::tell_all(std::vector<listener> listeners, const error& why) noexcept {
    if (!listeners.empty() && !run_->may_call_user()) {
        std::shared_ptr<std::vector<listener>> shared;
        try {
            shared = std::make_shared<std::vector<listener>>();
            shared->swap(listeners);
            return run_->spawn_for_user(call_listeners(shared, why));
        } catch (const std::exception&) {  // there is no thread for them, and they must be told all the same
            if (shared) shared->swap(listeners);
        }
    }
    const blocking_scope here;
    for (const auto& tell : listeners) tell(why);
}

std::optional<error> holding::release() noexcept {
    std::unique_lock guard{mutex_};
    if (!is_released_) was_held_to_release_ = is_running();
    is_released_ = true;
    if (!was_held_to_release_) {
        guard.unlock();
        return lose_by_time();  // the keeper may not have noticed it yet
    }
    const auto dropped = std::exchange(listeners_, {});
    guard.unlock();
    ended_.set();
    return std::nullopt;
}

}  // namespace valkeyxx::patterns::locking
