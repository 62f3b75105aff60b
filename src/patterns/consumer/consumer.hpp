// The tasks of a consumer. For each stream, one takes entries, and one renews leases and records outcomes. Further
// tasks, `concurrency` in number, run the user's function.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "patterns/common/runner.hpp"
#include "patterns/consumer/group_commands.hpp"
#include "patterns/consumer/job_ledger.hpp"

namespace valkeyxx::patterns::consuming {

class consumer : public std::enable_shared_from_this<consumer> {
  public:
    consumer(std::shared_ptr<runner> run, const strings& streams, const std::string& group, consumer_options options);

    [[nodiscard]] runner& tasks() const noexcept { return *run_; }

    task<result<void>> run(detail::user_function<void, job> work, event cancelled);
    void stop() const noexcept;
    task<result<std::vector<stream_lag>>> lag(event cancelled);

  private:
    struct stream_state {
        group_commands commands;
        event has_outcome = {};
    };

    /// Returns the event of its end.
    event start(task<> work);
    static task<> guard(std::shared_ptr<consumer> self, task<> work, event ended);
    task<> supervise();
    void interrupt_jobs();

    task<> read(std::size_t stream);
    task<int> await_room(std::size_t stream, int most);
    task<result<take_reply>> take(std::size_t stream, int count, bool check);
    void hand_out(std::size_t stream, int reserved, const held_jobs& taken);

    task<> run_jobs();
    void record(held_job& one, const result<void>& outcome);

    task<> keep(std::size_t stream, event reader_ended);
    task<result<void>> update(std::size_t stream, bool (*wanted)(const held_job&));
    /// Returns when the next job will be overdue, at the earliest.
    time_point end_overdue_leases(std::size_t stream);
    /// False if it has ended before.
    bool end_lease(held_job& one);

    /// Pauses after an outage. False if the task has to end.
    task<bool> recover(error why, event until);
    void fail(const error& why);
    void tell(const error& why) const;
    void tell_of_entry(std::size_t stream, const std::string& id, errc code, const std::string& what) const;
    /// Wakes the tasks that have a copy of the event, and replaces it.
    void wake(event& changed);
    template <class Function>
    auto locked(Function function) {
        const std::lock_guard lock{mutex_};
        return function();
    }

    std::shared_ptr<runner> run_;
    consumer_options options_;
    detail::user_function<void, job> work_;
    std::atomic<bool> has_run_ = false;

    // The stages of a stop.
    event stopping_;
    event jobs_ended_;
    event out_of_time_;

    std::mutex mutex_;  // for what follows, and for the states of jobs
    std::vector<stream_state> streams_;
    job_ledger ledger_;
    event room_changed_;
    std::deque<std::shared_ptr<held_job>> ready_;
    std::vector<event> idle_workers_;
    result<void> outcome_;
};

}  // namespace valkeyxx::patterns::consuming
