#include <valkeyxx/optimistic.hpp>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <utility>

#include "base/later.hpp"
#include "client/engine/requests/transaction.hpp"
#include "io/jitter.hpp"
#include "routing/retry/backoff.hpp"
#include "routing/retry/redirect.hpp"

#include <valkeyxx/command_id.hpp>

namespace valkeyxx::detail {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::microseconds shortest{100};
constexpr std::chrono::microseconds longest{20'000};

// Unlike a failure of the connection or the node, such as MOVED or LOADING.
bool may_depend_on_data(const error& why) {
    if (why.may_have_run()) return false;
    if (why == errc::server_error) return !routing::is_waited_out(why, retry_on::everything);
    return why == errc::unexpected_reply || why == errc::invalid_argument;
}

}  // namespace

void optimistic_course::sends(const transaction& t) noexcept {
    const command_facts& facts = transaction_access::facts(t);
    own_retries_ = facts.own_retries ? std::optional{static_cast<retry_on>(facts.retries)} : std::nullopt;
    is_empty_ = t.empty();
}

bool optimistic_course::threw(bool harmless, result<pipeline_result>& done) {
    try {
        throw;
    } catch (const exception& e) {
        done = e.error();
        return harmless && may_depend_on_data(e.error());
    } catch (...) {
        if (harmless) thrown_ = std::current_exception();  // which is null if the thread is being cancelled
        if (!thrown_) throw;
        return true;
    }
}

void optimistic_course::checked(result<pipeline_result> check, result<pipeline_result>& done) {
    const std::exception_ptr thrown = std::exchange(thrown_, nullptr);
    is_empty_ = true;
    if (!check && check.error() == errc::transaction_conflict) {
        done = std::move(check);
    } else if (thrown) {
        std::rethrow_exception(thrown);
    }
}

bool optimistic_course::again(result<pipeline_result>& done, bool harmless, const config& settings, time_point now) {
    if (done) return false;
    const error why = done.error();
    const routing::redirect to = routing::read_redirect(why.text());
    // The session is on the node of the watched keys, and cannot follow a redirect for other slots.
    if (to.by_cluster() && to.slot != watched_) {
        done = error{errc::cross_slot, "all keys must be in the slot of the watched keys: " + why.text()}.with(
            why.command(), why.node(), why.attempts(), why.executed());
        return false;
    }
    // After a conflict it is certain what has run, and build() must expect to be called again. But one that writes
    // only in the session may have caused the conflict itself, and would then write once for each try.
    if (!harmless && why == errc::transaction_conflict && is_empty_) {
        done = error{errc::transaction_conflict,
                     "a watched key has changed, and what the function has written in the session has run all the "
                     "same: add its writes to the transaction"}
                   .with(why.command(), why.node(), why.attempts(), executed::unknown);
        return false;
    }
    if (!harmless && why != errc::transaction_conflict) return false;
    if (retries_ < settings.max_retries && routing::is_waited_out(why, own_retries_.value_or(settings.retries))) {
        return wait_out(done, settings, now);
    }
    if (why == errc::transaction_conflict) retries_ = 0;  // the transaction got through, so the disturbance is over
    if (own_retries_ && why != errc::transaction_conflict && !routing::is_waited_out(why, *own_retries_)) return false;
    return routing::passes_by_itself(why) && use_try();
}

// The time counts from the first failure, not from the call: build() and conflicts may take any time.
bool optimistic_course::wait_out(result<pipeline_result>& done, const config& settings, time_point now) {
    using std::chrono::microseconds;
    if (retries_++ == 0) {
        deadline_ = base::later(now, settings.command_timeout);
        delay_ = {};
    }
    if (now >= deadline_) {
        const error last = done.error();
        const error late{errc::timed_out, "not completed within the deadline; the last error was: " + last.text()};
        done = late.with(last.command(), last.node(), retries_, last.executed());
        return false;
    }
    const auto pause = routing::pause_after<microseconds>(
        retries_, delay_, settings.retry_delay, settings.max_retry_delay, settings.pauses, io::dice_of_thread());
    delay_ = std::min(pause, std::chrono::ceil<microseconds>(deadline_ - now));
    return true;
}

bool optimistic_course::use_try() {
    ++tried_;
    delay_ = io::jitter(0us, std::min(shortest * (std::int64_t{1} << std::min(tried_, 10)), longest));
    return --left_ > 0;
}

command<void> watch(const strings& keys) {
    return command<void>{encoded_command{command_id::watch, keys.view(), encoded_command::keys::all}};
}

}  // namespace valkeyxx::detail
