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
    try {
        if (options.on_error) options.on_error(why);
    } catch (...) {
        fail(error_of(std::current_exception()));
    }
}

void run_state::tell_of_entry(const std::string& stream, const std::string& id, errc code, const std::string& what) {
    tell(error{code, "the entry " + id + " of the stream '" + stream + "' " + what});
}

task<bool> run_state::recover(error why, event until) {
    if (why == errc::cancelled && until.is_set()) co_return false;
    if (is_outage(why)) {
        tell(why);
    } else {
        fail(why);
        if (jobs_ended.is_set()) co_return false;  // until then, their acknowledgements are worth a try
    }
    const auto longest = std::min(std::chrono::milliseconds{400}, options.lease / 5);
    const auto paused = co_await tasks->pause(io::jitter(longest / 2, longest), until);
    co_return paused.has_value();
}

}  // namespace valkeyxx::patterns::consuming
