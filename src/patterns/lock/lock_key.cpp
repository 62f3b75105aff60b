#include "patterns/lock/lock_key.hpp"

#include <algorithm>
#include <utility>

#include "patterns/common/failures.hpp"
#include "patterns/common/names.hpp"
#include "patterns/common/replicated_write.hpp"
#include "routing/retry/not_offered.hpp"

#include <valkeyxx/commands/generic.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/config.hpp>

namespace valkeyxx::patterns::locking {
namespace {

// NOPERM can also be about the key.
bool refuses_scripts(const error& why) {
    return routing::is_not_offered(why) ? routing::is_not_offered(why, "eval") && !is_unconfirmed(why)
                                        : routing::runs_no_scripts(why);
}

}  // namespace

lock_key::lock_key(std::shared_ptr<runner> run, std::string name, const lock_settings& options,
                   milliseconds command_timeout)
    : run_{std::move(run)},
      commands_{.key = std::move(name), .token = random_token(), .options = options},
      command_timeout_{command_timeout} {}

std::shared_ptr<lock_key> lock_key::with_new_token() const {
    auto next = std::make_shared<lock_key>(run_, commands_.key, commands_.options, command_timeout_);
    next->sets_by_script_ = sets_by_script_.load();
    return next;
}

template <class R>
task<result<R>> lock_key::send(const command<R>& c, time_point deadline, const event& stop, bool cleans_up) {
    const auto left = std::max(std::chrono::ceil<milliseconds>(deadline - now()), milliseconds{1});
    const command<R> limited = left < command_timeout_ ? c.within(left) : c;
    return cleans_up && !stop.can_be_set() ? run_->clean_up(limited) : run_->send(limited, stop);
}

task<result<std::int64_t>> lock_key::take(time_point deadline, event stop) {
    const bool had_token = may_have_token_.exchange(true);
    auto taking = commands_.needs_scripts() ? claim(deadline, stop) : set_or_renew(deadline, stop);
    auto number = co_await taking;
    may_have_token_ = number ? *number != 0 : had_token || number.error().executed() != executed::no;
    if (number) co_return number;
    // A cancellation may end the wait for replicas at any try.
    const bool is_cancelled = number.error() == errc::cancelled;
    if (is_unconfirmed(number.error()) || (is_cancelled && commands_.options.wait_for_replicas && may_have_token_)) {
        // The key would keep others out for a whole lease. If this fails too, may_have_token() stays true.
        const event until = is_cancelled ? event::never() : stop;
        static_cast<void>(co_await apply(change::release, no_lease, after(last_command_time), until));
    }
    co_return number;
}

replica_terms lock_key::terms_until(time_point deadline) const noexcept {
    return {.least = commands_.options.confirmed_by,
            .waits_for_online = commands_.options.wait_for_replicas,
            .deadline = deadline,
            .command_timeout = command_timeout_};
}

task<result<std::int64_t>> lock_key::claim(time_point deadline, event stop) {
    replica_terms terms = terms_until(deadline);
    terms.expects_no_write = had_other_owner_;
    const replicated_script call = [this](const replica_try& how) { return commands_.claim(how); };
    const auto reply = co_await write_replicated(*run_, commands_.key, call, terms, stop);
    if (!reply) {
        if (!refuses_scripts(reply.error())) co_return reply.error();
        co_return with_advice(reply.error(),
                              "a lock works without scripts only with `wait_for_replicas = false`, and without "
                              "`renew` (name a lease), `fencing` and `confirmed_by`");
    }
    auto number = decode<std::int64_t>(reply->view());
    had_other_owner_ = number && *number == 0;
    co_return number;
}

task<result<bool>> lock_key::renew(milliseconds lease, time_point deadline, time_point lease_end, event stop) {
    replica_terms terms = terms_until(deadline);
    terms.lease_end = lease_end;
    const replicated_script call = [this, lease](const replica_try& how) { return commands_.renewal(lease, how); };
    const auto reply = co_await write_replicated(*run_, commands_.key, call, terms, stop);
    if (!reply) co_return reply.error();
    co_return decode<bool>(reply->view());
}

task<result<std::int64_t>> lock_key::set_or_renew(time_point deadline, event stop) {
    for (;;) {
        const auto set = sets_by_script_ ? commands_.set_if_free_by_script() : commands_.set_if_free();
        const auto holder = co_await send(set, deadline, stop);
        if (!holder) {
            if (routing::is_syntax_error(holder.error()) && !sets_by_script_.exchange(true)) continue;
            co_return holder.error();
        }
        if (*holder != commands_.token) co_return holder->has_value() ? 0 : 1;
        const auto renewed = co_await apply(change::extend, commands_.options.lease, deadline, stop);
        if (!renewed) {
            const error& why = renewed.error();  // the key has the token, whatever became of this command
            co_return why.with(why.command(), why.node(), why.attempts(), executed::unknown);
        }
        if (*renewed) co_return 1;
    }
}

task<result<bool>> lock_key::apply(change what, milliseconds time, time_point deadline, event stop,
                                   time_point lease_end) {
    const bool releases = what == change::release;
    if (releases) has_released_ = true;
    auto sending = [&] {
        if (what == change::renew || what == change::extend) return renew(time, deadline, lease_end, stop);
        const auto c = commands_.by_script(what, time);
        return what == change::shorten ? replace_lease(c, time, deadline, stop) : send(c, deadline, stop, releases);
    }();
    auto ours = co_await sending;
    if (!ours && !commands_.needs_scripts() && routing::runs_no_scripts(ours.error())) {
        auto plain = co_await apply_without_script(what, time, deadline, stop);
        // If neither way is left, the first refusal says what is missing.
        if (plain || !(routing::is_not_offered(plain.error()) || routing::is_syntax_error(plain.error())))
            ours = std::move(plain);
    }
    if (releases && ours) may_have_token_ = false;
    co_return ours;
}

task<result<bool>> lock_key::apply_without_script(change what, milliseconds time, time_point deadline, event stop) {
    const bool renews = what == change::renew || what == change::extend;
    if (renews || what == change::prolong) {
        const auto question = commands::pttl(commands_.key).as<std::int64_t>().read(read_from::primary);
        const auto answer = co_await send(question, deadline, stop);
        if (answer) {
            const bool has_no_limit = *answer == -1;
            if (*answer <= 0 && !(has_no_limit && renews)) co_return false;
            const milliseconds left{*answer};
            if (what == change::prolong) time = std::min(time, milliseconds::max() - left) + left;
            if (renews && time != no_lease) time = has_no_limit ? no_lease : std::max(time, left);
        } else if (what != change::extend || !routing::is_not_offered(answer.error())) {
            co_return answer.error();
        }
    }
    const auto c = commands_.without_script(what, time);
    auto sending = what == change::release ? send(c, deadline, stop, true) : replace_lease(c, time, deadline, stop);
    auto ours = co_await sending;
    co_return ours;
}

// If such a command arrives late, it undoes a longer extension. So the client may repeat it only after that is noted.
task<result<bool>> lock_key::replace_lease(command<bool> c, milliseconds lease, time_point deadline, event stop) {
    const auto single = c.retry(retry_on::nothing);
    auto ours = co_await send(single, deadline, stop);
    if (ours) co_return ours;
    const bool repeats = is_outage(ours.error()) && ours.error() != errc::timed_out;
    if (repeats || ours.error().may_have_run()) late_lease_ = shorter(late_lease_, lease);
    if (repeats) ours = co_await send(c, deadline, stop);
    co_return ours;
}

task<result<bool>> lock_key::has_token(time_point deadline, event stop) {
    const auto question = commands::get(commands_.key).read(read_from::primary);
    const auto holder = co_await send(question, deadline, stop);
    if (!holder) co_return holder.error();
    co_return *holder == commands_.token;
}

task<result<bool>> lock_key::exists(time_point deadline, event stop) {
    const auto question = commands::exists(commands_.key).as<bool>().read(read_from::primary);
    auto found = co_await send(question, deadline, stop);
    co_return found;
}

}  // namespace valkeyxx::patterns::locking
