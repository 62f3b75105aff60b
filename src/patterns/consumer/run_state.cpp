#include "patterns/consumer/run_state.hpp"

#include <algorithm>

#include "io/jitter.hpp"
#include "patterns/common/failures.hpp"

namespace valkeyxx::patterns::consuming {

void run_state::stop() const noexcept {
    event{stopping}.set();  // a copy, since run() may return and its caller destroy this object
}

void run_state::fail(const error& why) {
    {
        const std::lock_guard lock{mutex_};
        if (outcome_) outcome_ = why;
    }
    stop();
}

result<void> run_state::outcome() {
    const std::lock_guard lock{mutex_};
    return outcome_;
}

void run_state::tell(const error& why) {
    if (!options.on_error) return;
    if (tasks->may_call_user()) return call_on_error(why);
    {
        const std::lock_guard lock{mutex_};
        untold_.emplace_back(why, event{});
        if (untold_.size() > 1) return;
    }
    try {
        tasks->spawn_for_user(telling());
    } catch (const std::exception&) {  // there is no thread for it, and it must be told all the same
        const blocking_scope here;
        tell_untold();
    }
}

task<> run_state::telling() {
    tell_untold();
    co_return;
}

void run_state::tell_untold() {
    for (bool has_more = true; has_more;) {
        std::unique_lock lock{mutex_};
        const auto [why, told] = untold_.front();
        lock.unlock();
        call_on_error(why);
        lock.lock();
        untold_.pop_front();
        has_more = !untold_.empty();
        lock.unlock();
        told.set();
    }
}

event run_state::all_told() {
    event now_already;
    now_already.set();
    const std::lock_guard lock{mutex_};
    return untold_.empty() ? now_already : untold_.back().second;
}

void run_state::call_on_error(const error& why) {
    try {
        options.on_error(why);
    } catch (...) {
        fail(error_of(std::current_exception()));
    }
}

void run_state::tell_of_entry(const std::string& stream, const std::string& id, errc code, const std::string& what) {
    tell(error{code, "the entry " + id + " of the stream '" + stream + "' " + what});
}

task<bool> run_state::recover(error why, event until, event& told) {
    if (why == errc::cancelled && until.is_set()) co_return false;
    if (is_outage(why)) {
        if (told.is_set()) {
            tell(why);
            told = all_told();
        }
    } else {
        fail(why);
        if (jobs_ended.is_set()) co_return false;  // until then, their acknowledgements are worth a try
    }
    const auto longest = std::min(std::chrono::milliseconds{400}, options.lease / 5);
    const auto paused = co_await tasks->pause(io::jitter(longest / 2, longest), until);
    co_return paused.has_value();
}

}  // namespace valkeyxx::patterns::consuming
