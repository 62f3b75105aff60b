#include "patterns/consumer/consumer.hpp"

#include <utility>

#include "patterns/common/names.hpp"

namespace valkeyxx::patterns::consuming {

consumer::consumer(std::shared_ptr<runner> run, const strings& streams, const std::string& group,
                   consumer_options options)
    : state_{std::move(run), std::move(options)}, jobs_{streams.size(), state_.options} {
    const std::vector<std::string> keys(streams.view().begin(), streams.view().end());
    check_consumer(keys, group, state_.options);
    const std::string token = random_token();
    for (const std::string& stream : keys) streams_.emplace_back(stream, group, state_.options, token);
    for (std::size_t i = 0; i < streams_.size(); ++i) {
        readers_.emplace_back(i, streams_[i], state_, jobs_, workers_);
        keepers_.emplace_back(i, streams_[i], state_, jobs_);
    }
}

task<result<void>> consumer::run(detail::user_function<void, job> work, event cancelled) {
    if (has_run_.exchange(true)) co_return error{errc::invalid_argument, "a consumer runs only once; create a new one"};
    work_ = std::move(work);
    // A task of its own, so that the caller's cancel_scope does not cut the stop short.
    const event ended = start(supervise());
    try {
        const auto waited = co_await tasks().wait(time_point::max(), cancelled, state_.stopping);
        if (!waited && waited.error() != errc::cancelled) state_.fail(waited.error());
    } catch (...) {
        state_.fail(error_of(std::current_exception()));  // the jobs still use the caller's function
    }
    stop();
    co_await tasks().join(ended);
    work_ = nullptr;
    co_return state_.outcome();
}

task<> consumer::supervise() {
    std::vector<event> workers;
    std::vector<event> others;
    workers.reserve(static_cast<std::size_t>(state_.options.concurrency));
    others.reserve(2 * streams_.size() + 1);
    others.push_back(start(workers_.watch_times()));
    for (int i = 0; i < state_.options.concurrency; ++i) workers.push_back(start(workers_.work(work_)));
    for (std::size_t stream = 0; stream < streams_.size(); ++stream) {
        others.push_back(start(readers_[stream].run()));
        others.push_back(start(keepers_[stream].run(others.back())));
    }

    co_await tasks().join(state_.stopping);
    for (const event& ended : workers) co_await tasks().join(ended);
    state_.jobs_ended.set();
    for (change& outcome : jobs_.outcomes) outcome.announce();

    const time_point deadline = after(state_.options.stop_timeout);
    bool is_late = false;
    for (const event& ended : others) {
        const auto waited = co_await tasks().wait(deadline, state_.out_of_time, ended);
        is_late = is_late || (waited && !ended.is_set());
    }
    state_.out_of_time.set();
    for (const event& ended : others) co_await tasks().join(ended);
    if (is_late) {
        state_.tell(
            error{errc::timed_out,
                  "a shard did not answer within stop_timeout; the consumer's unacknowledged entries there run again "
                  "after their lease"});
    }
}

event consumer::start(task<> work) {
    event ended;
    try {
        tasks().spawn(guard(shared_from_this(), std::move(work), ended));
    } catch (...) {
        state_.fail(error_of(std::current_exception()));  // the system has no more threads
        ended.set();
    }
    return ended;
}

task<> consumer::guard(std::shared_ptr<consumer> self, task<> work, event ended) {
    try {
        co_await work;
    } catch (...) {
        self->state_.fail(error_of(std::current_exception()));
    }
    ended.set();
}

task<result<std::vector<stream_lag>>> consumer::lag(event cancelled) {
    std::vector<stream_lag> all;
    for (const group_commands& stream : streams_) {
        const auto behind = co_await tasks().send(stream.lag(), cancelled);
        if (!behind) co_return behind.error();
        const auto dead = co_await tasks().send(stream.count_dead(), cancelled);
        if (!dead) co_return dead.error();
        const auto& [waiting, pending, age] = *behind;
        all.push_back({stream.stream(), waiting, pending, *dead, std::chrono::milliseconds{age}});
    }
    co_return all;
}

}  // namespace valkeyxx::patterns::consuming
