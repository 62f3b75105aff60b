#include "patterns/consumer/job_ledger.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "patterns/common/option_range.hpp"

namespace valkeyxx::patterns::consuming {

void check_consumer(std::vector<std::string> streams, const std::string& group, const consumer_options& options) {
    require_range("the number of streams", static_cast<int>(streams.size()), 1, 100);
    std::sort(streams.begin(), streams.end());
    require_option(std::adjacent_find(streams.begin(), streams.end()) == streams.end(),
                   "a consumer must name each stream only once");
    require_option(!group.empty(), "the name of a consumer group must not be empty");
    require_range("consumer_options::concurrency", options.concurrency, 1, 1000);
    require_range("consumer_options::max_attempts", options.max_attempts, 1, std::numeric_limits<int>::max());
    require_time("consumer_options::lease", options.lease, 10);
    require_time("consumer_options::retry_pause", options.retry_pause, 0);
    require_time("consumer_options::max_retry_pause", options.max_retry_pause, 0);
    require_option(options.retry_pause <= options.max_retry_pause,
                   "consumer_options::retry_pause must not be longer than max_retry_pause");
    require_time("consumer_options::job_timeout", options.job_timeout, 0);
    require_time("consumer_options::check_interval", options.check_interval, 1);
    require_time("consumer_options::timeout", options.timeout, 1);
    require_time("consumer_options::stop_timeout", options.stop_timeout, 1);
}

std::chrono::milliseconds pause_after(std::int64_t attempt, const consumer_options& options) noexcept {
    auto pause = options.retry_pause;
    for (; attempt > 1 && pause.count() > 0 && pause < options.max_retry_pause; --attempt) pause *= 2;
    return std::min(pause, options.max_retry_pause);
}

int next_batch(int last, bool was_answered) noexcept {
    return was_answered ? std::clamp(2 * last, 1, largest_batch) : 0;
}

job_ledger::job_ledger(std::size_t streams, const consumer_options& options)
    : concurrency_{options.concurrency},
      max_attempts_{options.max_attempts},
      free_{options.concurrency},
      held_(streams) {}

int job_ledger::reserve(std::size_t stream, int most) {
    const int room = concurrency_ - static_cast<int>(held_[stream].size());
    if (room <= 0) return 0;
    if (std::find(asking_.begin(), asking_.end(), stream) == asking_.end()) asking_.push_back(stream);
    if (free_ == 0 || asking_.front() != stream) return 0;
    asking_.erase(asking_.begin());
    const int count = std::min({free_, room, most});
    free_ -= count;
    return count;
}

held_jobs job_ledger::admit(int reserved, const held_jobs& taken) {
    held_jobs to_run;
    for (const auto& one : taken) {
        held_jobs& held = held_[one->stream];
        const auto is_same = [&](const auto& old) {
            return old->entry.id == one->entry.id && old->digest == one->digest;
        };
        if (std::any_of(held.begin(), held.end(), is_same)) continue;  // a failover has lost its first delivery
        held.push_back(one);
        if (one->entry.attempt <= max_attempts_) {
            to_run.push_back(one);
        } else {
            one->state = job_state::dead;
            one->reason = "no attempts are left, and the last one has recorded no outcome: its consumer may have died";
        }
    }
    free_ += reserved - static_cast<int>(to_run.size());
    return to_run;
}

void job_ledger::succeed(held_job& one) noexcept {
    end(one, job_state::done);
}

void job_ledger::fail(held_job& one, std::string reason) {
    one.reason = std::move(reason);
    end(one, one.entry.attempt < max_attempts_ ? job_state::retry : job_state::dead);
}

void job_ledger::give_back(held_job& one) noexcept {
    end(one, job_state::given_back);
}

void job_ledger::end(held_job& one, job_state how) noexcept {
    one.state = how;
    ++free_;
}

void job_ledger::forget(const held_jobs& settled) {
    for (const auto& one : settled) std::erase(held_[one->stream], one);
}

}  // namespace valkeyxx::patterns::consuming
