// How a consumer starts, stops and deals with errors.
#include "patterns/consumer/consumer.hpp"

#include <algorithm>
#include <utility>

#include "io/jitter.hpp"
#include "patterns/common/failures.hpp"
#include "patterns/common/names.hpp"

namespace valkeyxx::patterns::consuming {

consumer::consumer(std::shared_ptr<runner> run, const strings& streams, const std::string& group,
                   consumer_options options)
    : run_{std::move(run)}, options_{std::move(options)}, ledger_{streams.size(), options_} {
    const std::vector<std::string> keys(streams.view().begin(), streams.view().end());
    check_consumer(keys, group, options_);
    const std::string token = random_token();
    for (const std::string& stream : keys) streams_.push_back({group_commands{stream, group, options_, token}});
}

task<result<void>> consumer::run(detail::user_function<void, job> work, event cancelled) {
    if (has_run_.exchange(true)) co_return error{errc::invalid_argument, "a consumer runs only once; create a new one"};
    work_ = std::move(work);
    // A task of its own, so that the caller's cancel_scope does not cut the stop short.
    const event ended = start(supervise());
    try {
        const auto waited = co_await run_->wait(time_point::max(), cancelled, stopping_);
        if (!waited && waited.error() != errc::cancelled) fail(waited.error());
    } catch (...) {
        fail(error_of(std::current_exception()));  // the jobs still use the caller's function
    }
    stop();
    co_await run_->join(ended);
    work_ = nullptr;
    co_return locked([&] { return outcome_; });
}

void consumer::stop() const noexcept {
    event{stopping_}.set();  // a copy, since run() may return and its caller destroy this object
}

task<> consumer::supervise() {
    std::vector<event> workers;
    std::vector<event> others;
    workers.reserve(static_cast<std::size_t>(options_.concurrency));
    others.reserve(2 * streams_.size());
    for (int i = 0; i < options_.concurrency; ++i) workers.push_back(start(run_jobs()));
    for (std::size_t stream = 0; stream < streams_.size(); ++stream) {
        others.push_back(start(read(stream)));
        others.push_back(start(keep(stream, others.back())));
    }

    co_await run_->join(stopping_);
    interrupt_jobs();
    for (const event& ended : workers) co_await run_->join(ended);
    jobs_ended_.set();
    for (stream_state& stream : streams_) wake(stream.has_outcome);

    const time_point deadline = after(options_.stop_timeout);
    bool is_late = false;
    for (const event& ended : others) {
        const auto waited = co_await run_->wait(deadline, out_of_time_, ended);
        is_late = is_late || (waited && !ended.is_set());
    }
    out_of_time_.set();
    for (const event& ended : others) co_await run_->join(ended);
    if (is_late) {
        tell(error{errc::timed_out,
                   "a shard did not answer within stop_timeout; the consumer's unacknowledged entries there run again "
                   "after their lease"});
    }
}

void consumer::interrupt_jobs() {
    for (std::size_t stream = 0; stream < streams_.size(); ++stream) {
        for (const auto& one : locked([&] { return ledger_.of(stream); })) one->entry.interrupt.cancel();
    }
}

event consumer::start(task<> work) {
    event ended;
    try {
        run_->spawn(guard(shared_from_this(), std::move(work), ended));
    } catch (...) {
        fail(error_of(std::current_exception()));  // the system has no more threads
        ended.set();
    }
    return ended;
}

task<> consumer::guard(std::shared_ptr<consumer> self, task<> work, event ended) {
    try {
        co_await work;
    } catch (...) {
        self->fail(error_of(std::current_exception()));
    }
    ended.set();
}

task<result<std::vector<stream_lag>>> consumer::lag(event cancelled) {
    std::vector<stream_lag> all;
    for (const stream_state& stream : streams_) {
        const auto behind = co_await run_->send(stream.commands.lag(), cancelled);
        if (!behind) co_return behind.error();
        const auto dead = co_await run_->send(stream.commands.count_dead(), cancelled);
        if (!dead) co_return dead.error();
        const auto& [waiting, pending, age] = *behind;
        all.push_back({stream.commands.stream(), waiting, pending, *dead, std::chrono::milliseconds{age}});
    }
    co_return all;
}

task<bool> consumer::recover(error why, event until) {
    if (why == errc::cancelled && until.is_set()) co_return false;
    if (!is_outage(why)) {
        fail(why);
        co_return false;
    }
    tell(why);
    const auto longest = std::min(std::chrono::milliseconds{400}, options_.lease / 5);
    const auto paused = co_await run_->pause(io::jitter(longest / 2, longest), until);
    co_return paused.has_value();
}

void consumer::fail(const error& why) {
    locked([&] {
        if (outcome_) outcome_ = why;  // later errors mostly follow from the first
    });
    stop();
}

void consumer::tell(const error& why) const {
    if (options_.on_error) options_.on_error(why);
}

void consumer::tell_of_entry(std::size_t stream, const std::string& id, errc code, const std::string& what) const {
    tell(error{code, "the entry " + id + " of the stream '" + streams_[stream].commands.stream() + "' " + what});
}

void consumer::wake(event& changed) {
    locked([&] { return std::exchange(changed, event{}); }).set();
}

}  // namespace valkeyxx::patterns::consuming
